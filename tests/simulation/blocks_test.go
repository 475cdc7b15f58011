//go:build linux

package simulation

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// blockCase is a schedule that ends in a block.
type blockCase struct {
	reason string
	plan   plan
	// repair is what the runbook says where the way out is to end the fault. Otherwise a person applies a remedy.
	repair string
}

// blocked is a schedule whose faults end at that time after settledAt.
func blocked(topology int, heal time.Duration, faults ...fault) plan {
	p := scripted(topology)
	p.people.drawn = true
	p.heal = settledAt + heal

	p.end = p.heal + 10*time.Second
	p.limit = p.heal + limitAt - healAt
	for _, f := range append(faults, fault{at: heal - time.Second, what: "tell-blocks"}) {
		f.at += settledAt
		p.hit(f)
	}

	return p
}

func blockCases() map[string]blockCase {
	const s = time.Second
	gone := func(at time.Duration, who string) fault { return fault{at: at, what: "never", who: who} }
	changed := func(p plan, change func(*plan)) plan { change(&p); return p }
	none := func(p *plan) { p.topology.none = true }
	alone := fault{what: "cast-off", who: "node:0", length: 50 * s} // it acknowledges alone after a while
	leaseLost := []fault{gone(0, "node:0"), {at: 2 * s, what: "lease-delete"}}

	return map[string]blockCase{
		"Lease and primary of three": {reason: ag.ReasonAuthorityLost, plan: blocked(threeSync, 10*s, leaseLost...)},
		"Lease and primary of two":   {reason: ag.ReasonAuthorityLost, plan: blocked(twoSync, 10*s, leaseLost...)},
		"Lease and primary, witness": {reason: ag.ReasonAuthorityLost, plan: blocked(withWitness, 10*s, leaseLost...)},
		"Lease and primary, NONE": {
			reason: ag.ReasonAuthorityLost,
			plan:   changed(blocked(threeSync, 10*s, leaseLost...), none),
		},
		"resource and primary": {
			reason: "NoPrimary",
			plan:   blocked(threeSync, 10*s, gone(0, "node:0"), fault{at: 2 * s, what: "recreate"}),
		},
		"resource and primary, NONE": {
			reason: "NoPrimary",
			plan:   changed(blocked(threeSync, 10*s, gone(0, "node:0"), fault{at: 2 * s, what: "recreate"}), none),
		},
		"resource and both synchronous replicas": {
			reason: "NoPrimary",
			plan: blocked(twoSyncAndAsync, 10*s,
				gone(0, "node:0"), gone(0, "node:1"), fault{at: 2 * s, what: "recreate"}),
		},
		"a primary that wrote alone": {
			reason: ag.ReasonNotEnoughAnswers,
			plan:   blocked(twoSync, 45*s, alone, gone(40*s, "node:0")),
		},
		"the policy has a limit": {
			reason: ag.ReasonDataLossNotBounded,
			plan: changed(blocked(twoSync, 45*s, fault{what: "max-lag"}, alone, gone(40*s, "node:0")), func(p *plan) {
				p.people.lossAfter = 10 * s
			}),
		},
		"a forced primary is lost": {
			reason: ag.ReasonAbandonedHistory,
			plan: changed(blocked(twoSync, 200*s,
				fault{what: "cast-off", who: "node:1", length: 50 * s}, fault{
					at:   45 * s,
					what: "order-force",
					who:  "node:1",
				},
				gone(120*s, "node:1")), func(p *plan) { p.people.lossAfter = 30 * s }),
		},
		"only a Manual replica is left": {
			reason: ag.ReasonNoSafeCandidate,
			plan:   changed(blocked(withWitness, 10*s, gone(0, "node:0")), func(p *plan) { p.people.manual = 2 }),
		},
		"no secondary is synchronized": {
			reason: ag.ReasonAllCandidatesRefused,
			plan: blocked(threeSyncRequired, 30*s,
				fault{what: "hand-suspend", who: "node:1"}, fault{what: "hand-suspend", who: "node:2"},
				gone(20*s, "node:0")),
		},
		"automatic failover is off": {
			reason: ag.ReasonAutomaticFailoverOff,
			plan:   changed(blocked(threeSync, 10*s, gone(0, "node:0")), func(p *plan) { p.people.noAutomatic = true }),
		},
		"the primary of NONE": {
			reason: ag.ReasonOldPrimaryNotFenced,
			plan:   changed(blocked(threeSync, 10*s, gone(0, "node:0")), none),
		},
		"the primary of NONE, and a secondary that is behind": {
			reason: ag.ReasonAutomaticFailoverOff,
			plan: changed(blocked(threeSync, 50*s,
				fault{what: "cast-off", who: "node:2", length: 45 * s}, gone(40*s, "node:0")), none),
		},
		"no write lease": {
			reason: ag.ReasonWriteLeaseUnusable,
			plan:   blocked(threeSync, 10*s, gone(0, "node:0"), fault{at: s, what: "no-write-lease"}),
		},
		"paused": {
			reason: ag.ReasonPaused,
			plan:   blocked(threeSync, 10*s, fault{what: "pause"}, gone(5*s, "node:0")),
		},
		"a required secondary": {reason: ag.ReasonCommitsWait, plan: blocked(twoSyncAll, 10*s, gone(0, "node:1"))},
		"one of two required": {
			reason: ag.ReasonCommitsWait,
			plan:   blocked(threeSyncAll, 10*s, gone(0, "node:1")),
		},
		"one of two required, NONE": {
			reason: ag.ReasonCommitsWait,
			plan:   changed(blocked(threeSyncAll, 10*s, gone(0, "node:1")), none),
		},
		"both secondaries": {
			reason: ag.ReasonCommitPending,
			plan:   blocked(threeSync, 60*s, gone(0, "node:1"), gone(0, "node:2")),
		},
		"a suspended copy": {
			reason: ag.ReasonCopySuspended,
			plan:   blocked(twoSyncAll, 10*s, fault{what: "hand-suspend", who: "node:1"}),
		},
		"a FORCE that suspends a copy": {
			reason: ag.ReasonForcedByHand,
			plan: changed(blocked(threeSync, 20*s,
				fault{what: "kill", who: "node:0"}, gone(s, "node:0"), fault{
					at:   10 * s,
					what: "unconfirmed-force",
					who:  "node:1",
				}), none),
		},
		"a FORCE of the only one left": {
			reason: ag.ReasonPrimaryNotFollowed,
			plan: changed(blocked(threeSync, 20*s,
				fault{what: "kill", who: "node:0"}, gone(s, "node:0"), gone(s, "node:2"), fault{
					at:   10 * s,
					what: "unconfirmed-force",
					who:  "node:1",
				}), none),
		},
		"a FORCE that nobody saw": {
			reason: ag.ReasonTwoPrimaries,
			plan: blocked(threeSync, 80*s,
				fault{what: "cast-off", who: "node:2", length: 42 * s}, fault{
					at:     39 * s,
					what:   "api-away",
					length: 40 * s,
				},
				gone(40*s, "node:0"), fault{at: 43 * s, what: "unconfirmed-force", who: "node:2"}),
		},
		"a copy outside the group": {
			reason: ag.ReasonCopyInTheWay,
			plan: blocked(threeSyncRequired, 200*s,
				fault{what: "take-out", who: "node:1"}, fault{at: 5 * s, what: "log-backup", who: "node:0"}, fault{
					at:   8 * s,
					what: "log-backup",
					who:  "node:0",
				}, gone(10*s, "node:2")),
		},
		"the last copy is outside the group": {
			reason: ag.ReasonNotEnoughAnswers,
			plan: blocked(twoSync, 45*s,
				alone, gone(40*s, "node:0"), fault{at: 41 * s, what: "take-out", who: "node:1"}),
		},
		"the last replica is between DROP and JOIN": {
			reason: ag.ReasonNotEnoughAnswers,
			plan: blocked(twoSync, 10*s,
				gone(0, "node:0"), fault{
					at:   s,
					what: "statement",
					who:  "node:1",
					other: "EXEC sp_set_session_context @key = N'external_cluster', @value = N'yes'; " +
						"DROP AVAILABILITY GROUP [ag1]",
				}),
		},
		"three of five": {
			reason: ag.ReasonPromiseMissing,
			plan: blocked(fiveSync, 40*s, fault{what: "move", who: "node:1"},
				fault{at: 30 * s, what: "hand-offline", who: "node:1"}, gone(31*s, "node:2"), gone(31*s, "node:3"),
				gone(31*s, "node:4")),
		},
		"the primary is cut off from the API server": {
			reason: ag.ReasonPrimaryCutOff,
			repair: "Repair the network between the primary's node and the API server",
			plan:   blocked(threeSync, 60*s, fault{what: "cut-control", who: "node:0", length: time.Hour}),
		},
		"a refused promotion": {
			reason: ag.ReasonPromotionRefused,
			repair: "Remove the cause",
			plan:   refusedPromotion(),
		},
		"a slow promotion": {
			reason: ag.ReasonPromotionPending,
			repair: "Wait: the replica recovers its databases",
			plan: changed(blocked(threeSync, 70*s, gone(0, "node:0")), func(p *plan) {
				p.timings.PromotionMin = 50 * s
				p.timings.PromotionMax = 51 * s
			}),
		},
		"a secondary does not reach the new primary": {
			reason: ag.ReasonAttemptsUsedUp,
			repair: "Check that port 5022 is open between all pods",
			plan: blocked(threeSync, 80*s, gone(0, "node:0"), fault{
				what:   "cast-off",
				who:    "node:1",
				length: time.Hour,
			}),
		},
		"a primary that keeps crashing": {
			reason: ag.ReasonCrashLoopDelay,
			repair: "Wait: the primary takes its role again",
			plan: blocked(threeSync, 44*s, fault{what: "crash-loop-delay", other: "60"},
				fault{what: "kill", who: "node:0"},
				fault{at: 40 * s, what: "kill", who: "node:1"}),
		},
		"a manager cannot be sealed": {
			reason: ag.ReasonManagersNotSealed,
			repair: "Make port 8443 of the pods reachable",
			plan: blocked(threeSync, 90*s, fault{
				what:   "cut-manager",
				who:    "node:2",
				length: time.Hour,
			}, gone(5*s, "node:0")),
		},
	}
}

// The advice of each block makes the group writable, and loses nothing that it does not say.
func TestSlow_TheAdviceOfEachBlockWorks(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	o := passwords(t)
	for name, c := range blockCases() {
		t.Run(c.reason+", "+name, func(t *testing.T) {
			t.Parallel()

			r := simulate(t, c.plan, o, true)
			want := followsPrefix + c.reason + ":"
			if c.repair != "" {
				want = repairsPrefix + c.reason + ":"
				if e, _ := reasons.Find(c.reason); !strings.Contains(strings.Join(e.Do, "\n"), c.repair) {
					t.Errorf("the runbook does not say %q", c.repair)
				}
			}

			if r.failed() || !slices.ContainsFunc(r.trace, func(l string) bool { return strings.Contains(l, want) }) {
				t.Errorf("want a line with %q and no violation\n%s", want, r.text())
			}
		})
	}
}

func TestEachReasonOfABlockHasACase(t *testing.T) {
	t.Parallel()
	const answer = "it answers a request, and blocks nothing"
	without := map[string]string{
		ag.ReasonStaleView:         answer,
		ag.ReasonUnknownReplica:    answer,
		ag.ReasonOnPrimaryOnly:     answer,
		ag.ReasonAlreadyPrimary:    answer,
		ag.ReasonOperationInFlight: answer,
		ag.ReasonNotInitialized:    "there is no group yet that could be made writable",
	}

	source, err := os.ReadFile("../../pkg/sql/ag/reason.go")
	if err != nil {
		t.Fatal(err)
	}

	all := regexp.MustCompile(`\bReason\w+\s+= "(\w+)"`).FindAllStringSubmatch(string(source), -1)
	if len(all) == 0 {
		t.Fatal("no reasons found")
	}

	covered := map[string]bool{}
	for _, c := range blockCases() {
		covered[c.reason] = true
	}

	for _, m := range all {
		if reason := m[1]; !covered[reason] && without[reason] == "" {
			t.Errorf("no schedule in blockCases carries out the advice of %s", reason)
		}
	}
}
