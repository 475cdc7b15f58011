//go:build linux

package simulation

import (
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// cutReadings are the readings that change what a primary without its secondaries looks like.
func cutReadings() map[string]engine.Readings {
	return map[string]engine.Readings{
		"usual":               {},
		"commits wait":        {UnmetWaits: true, OfflineWrites: true},
		"secondaries resolve": {SecondaryResolvesOnPrimaryLoss: true},
		"flat numbers":        {FlatSequence: true, OwnConnectionUnknown: true},
		"primaries dial":      {PrimariesDial: true, BystandersStay: true, IdleStaysSynchronizing: true},
	}
}

// brief is a plan with one fault, which ends soon after that fault.
func brief(topology int, f fault) plan {
	p := scripted(topology, f)
	p.heal = f.at + f.length + time.Second
	p.end = p.heal + 30*time.Second
	p.limit = p.heal + 200*time.Second

	return p
}

// Only the primary's replication traffic is dropped. Another replica takes over long before the network is repaired.
func TestSlow_APrimaryThatIsCutOffFromItsSecondariesIsReplaced(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	for _, topology := range []int{threeSync, withWitness, fiveSync} {
		for name, readings := range cutReadings() {
			p := brief(topology, fault{at: settledAt, what: "cut-endpoints", who: "primary", length: time.Minute})
			p.readings = readings
			t.Run(p.topology.name+", "+name, func(t *testing.T) {
				t.Parallel()

				r := simulate(t, p, passwords(t), testing.Verbose())
				if r.failed() || r.gap > 30*time.Second {
					t.Errorf("writes were down for %s, want at most 30 s\n%s", r.gap, r.text())
				}

				if primaries := r.seen.Primaries(); len(primaries) != 1 || primaries[0] == r.seen.Replicas[0].Name {
					t.Errorf("the primaries are %v, want one other than the first replica", primaries)
				}
			})
		}
	}
}

// No replica has a majority, so a failover would help nobody. The repair steps must not use up their
// attempts meanwhile.
func TestSlow_ReplicasThatAreAllCutOffFromEachOtherWaitForTheNetwork(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	for _, length := range []time.Duration{40 * time.Second, 200 * time.Second} {
		for name, readings := range cutReadings() {
			p := brief(threeSync, fault{at: settledAt, what: "cut-all-endpoints", length: length})
			p.readings = readings
			t.Run(length.String()+", "+name, func(t *testing.T) {
				t.Parallel()

				r := simulate(t, p, passwords(t), testing.Verbose())
				if r.failed() || r.gap > length+15*time.Second {
					t.Errorf("writes were down for %s after the repair, want at most 15 s\n%s", r.gap-length, r.text())
				}

				if len(r.status.History) > 1 || !slices.Equal(r.seen.Primaries(), []string{r.seen.Replicas[0].Name}) {
					t.Errorf("the primary has changed: %+v", r.status.History)
				}
			})
		}
	}
}

// The controller cannot reach the primary either, so the failover includes the full wait.
func TestAPrimaryThatReachesOnlyTheAPIServerIsReplaced(t *testing.T) {
	t.Parallel()

	r := simulate(t, brief(threeSync, fault{
		at:     settledAt,
		what:   "only-api",
		who:    "primary",
		length: 2 * time.Minute,
	}), passwords(t), testing.Verbose())
	if r.failed() || r.gap > 70*time.Second {
		t.Errorf("writes were down for %s, want at most 70 s\n%s", r.gap, r.text())
	}
}

// Without its secondaries the primary keeps k. It lowers k when a person has promoted it again with FORCE.
func TestAPrimaryWhoseSecondariesAreGoneWritesAgainOnRequest(t *testing.T) {
	t.Parallel()
	const order = 100 * time.Second

	p := scripted(threeSync, fault{at: settledAt, what: "never", who: "node:1"}, fault{
		at:   settledAt,
		what: "never",
		who:  "node:2",
	},
		fault{at: settledAt + order, what: "order-force", who: "node:0"})
	r := simulate(t, p, passwords(t), testing.Verbose())
	if r.failed() || r.gap < order || r.gap > order+20*time.Second {
		t.Errorf("writes were down for %s, want them back within 20 s of the request after %s\n%s",
			r.gap, order, r.text())
	}
}

// A secondary suspends its databases for a stop, and the cut keeps that from the primary. It is elected
// as soon as it is back.
func TestAReplicaThatIsPromotedAfterAStopResumesItsDatabases(t *testing.T) {
	t.Parallel()
	p := ordinaryWith(2, fault{at: settledAt, what: "cut-endpoints", who: "primary", length: time.Minute},
		fault{at: settledAt + 40*time.Millisecond, what: "evict", who: "secondary:0", length: 6 * time.Second})

	r := simulate(t, p, passwords(t), testing.Verbose())
	if r.failed() || !slices.Equal(r.seen.Primaries(), []string{r.seen.Replicas[1].Name}) {
		t.Errorf("the primaries are %v, want the evicted replica\n%s", r.seen.Primaries(), r.text())
	}
}
