//go:build linux

package simulation

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Whatever the policy forces, the commits that the checker misses span no more than maxReplicationLagSeconds.
func TestAForcedFailoverLosesNoMoreThanItsLimit(t *testing.T) {
	t.Parallel()

	if !long.Run() {
		t.Skip("it takes a minute: KUBECTL_MSSQL_LONG=1")
	}

	seeds := uint64(80)
	lossy := 0
	for seed := uint64(1); seed <= seeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := simulate(t, lagPlan(seed), passwords(t), false)
			if r.failed() {
				t.Error(simulate(t, lagPlan(seed), passwords(t), true).text())
			}

			if r.lost > 0 {
				lossy++
				t.Logf("lost %s of at most %s", r.lost.Round(time.Second), r.plan.people.maxLag)
			}
		})
	}

	if lossy < int(seeds)/10 {
		t.Errorf("only %d of %d schedules have lost commits, which shows too little", lossy, seeds)
	}
}

// The primary writes without its secondary from second 15 on, and is lost after so long. No controller
// that saw it is left.
func aloneFor(d time.Duration, more ...fault) plan {
	const s = time.Second
	p := scripted(twoSync, append(more,
		fault{at: settledAt, what: "cast-off", who: "node:0", length: time.Hour},
		fault{at: settledAt + d, what: "poweroff", who: "node:0", length: time.Hour},
		fault{at: settledAt + d + s, what: "kill-controller"})...)
	p.people = people{drawn: true, lossAfter: 30 * s, maxLag: 70 * s}
	p.heal = settledAt + d + 110*s
	p.end = p.heal + 30*s
	p.limit = p.heal + 300*s

	return p
}

func TestTheBoundForLagOutlivesTheController(t *testing.T) {
	t.Parallel()
	const s = time.Second

	cutOff := fault{at: settledAt + 35*s, what: "cut-control", who: "node:0", length: time.Hour}
	forgets := fault{at: settledAt + 122*s, what: "kill", who: "node:1"}
	for name, tt := range map[string]struct {
		plan    plan
		forced  bool
		without string // the rule without which too much is lost
	}{
		"within the limit":                   {plan: aloneFor(40 * s), forced: true},
		"beyond it, by the word of its peer": {plan: aloneFor(120*s, cutOff), without: ag.RuleLagReportsFromPeers},
		"beyond it, and the peer has restarted": {
			plan:    aloneFor(120*s, cutOff, forgets),
			without: ag.RuleLagReportMustBeNewest,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			if !tt.forced && !long.Run() {
				t.Skip("it takes two runs: KUBECTL_MSSQL_LONG=1")
			}

			if r := simulate(t, tt.plan, passwords(t), testing.Verbose()); r.failed() || (r.lost > 0) != tt.forced {
				t.Errorf("lost %s, want a forced failover: %v\n%s", r.lost, tt.forced, r.text())
			}

			if tt.without == "" {
				return
			}

			tt.plan.without = []string{tt.without}
			if r := simulate(t, tt.plan, passwords(t), false); r.lost <= tt.plan.people.maxLag {
				t.Errorf("without the rule %q only %s are lost", tt.without, r.lost)
			}
		})
	}
}

func TestADroppedEndpointIsRecreated(t *testing.T) {
	t.Parallel()

	for i, topology := range []int{threeSync, twoSync, withWitness} {
		for j, who := range []string{"primary", "secondary:0", "secondary:1"} {
			p := brief(topology, fault{at: quiet, what: "drop-endpoint", who: who})
			t.Run(p.topology.name+", "+who, func(t *testing.T) {
				t.Parallel()
				sample(t, 3*i+j, 9)

				r := simulate(t, p, passwords(t), testing.Verbose())
				if r.failed() || r.gap > 20*time.Second || len(r.status.History) > 1 {
					t.Errorf("writes were down for %s, want at most 20 s and no failover\n%s", r.gap, r.text())
				}

				for _, x := range r.seen.Replicas[1:] {
					if x.SeenByPrimary == nil || !x.SeenByPrimary.Connected {
						t.Errorf("%s is not connected\n%s", x.Name, r.text())
					}
				}
			})
		}
	}
}

// SQL Server answers each JOIN with "no connection", which uses up no attempt of the step.
func TestASecondaryThatCannotConnectIsCountedAndJoinsLater(t *testing.T) {
	t.Parallel()

	if !long.Run() {
		t.Skip("the counting has a test of its own: KUBECTL_MSSQL_LONG=1")
	}

	p := brief(threeSync, fault{what: "cut-endpoints", who: "node:2", length: 150 * time.Second})
	p.hit(fault{at: 145 * time.Second, what: "keep-status"})
	p.end += time.Minute

	r := simulate(t, p, passwords(t), testing.Verbose())
	if r.failed() {
		t.Fatal(r.text())
	}

	told := func(s v1alpha1.SetupStatus) bool {
		return s.Step == "refused: join ag1-2" && strings.Contains(s.LastError, "Msg")
	}
	if s := r.kept[0]; s.BootstrapAttempts < 3 || !slices.ContainsFunc(s.Memory.Setup, told) {
		t.Errorf("during the cut: %d attempts, %+v", s.BootstrapAttempts, s.Memory.Setup)
	}

	if s := r.status; s.BootstrapAttempts != 0 || !r.seen.Replicas[2].SeenByPrimary.Connected {
		t.Errorf("after it: %d attempts, %+v", s.BootstrapAttempts, s.Memory.Setup)
	}
}
