//go:build linux

package simulation

import (
	"slices"
	"testing"
	"time"
)

func TestOrdinarySchedulesAreWhatTheClassSays(t *testing.T) {
	t.Parallel()
	const seeds = 1000
	three := 0

	forMinutes := 0
	drawn := map[string]bool{}
	for seed := uint64(1); seed <= seeds; seed++ {
		p := ordinaryPlan(seed)
		switch {
		case p.topology.k != nil:
			t.Fatalf("seed %v sets the required secondaries: %+v", seed, p)
		case p.topology.require:
			t.Fatalf("seed %v requires durability: %+v", seed, p)
		case p.topology.none:
			t.Fatalf("seed %v has the cluster type NONE: %+v", seed, p)
		case p.people != (people{drawn: true}):
			t.Fatalf("seed %v has other actions of people than the drawn ones: %+v", seed, p)
		case len(p.released)+len(p.of020) > 0:
			t.Fatalf("seed %v has instance managers of a release: %+v", seed, p)
		}

		if p.topology.name == topologies()[threeSync].name {
			three++
		}

		for _, f := range p.faults {
			drawn[f.what] = true
		}

		if slices.ContainsFunc(p.faults, func(f fault) bool { return f.aim == "" && f.length >= 2*time.Minute }) {
			forMinutes++
		}
	}

	if three != seeds/2 || forMinutes < seeds/20 {
		t.Errorf("of %d schedules %d have three replicas, and %d a cut that lasts for minutes",
			seeds, three, forMinutes)
	}

	for _, what := range []string{
		"kill", "poweroff", "cut-endpoints", "cut-all-endpoints", "api-away", "delete-pod", "evict", "cordon", "drain",
		"move",
	} {
		if !drawn[what] {
			t.Errorf("no schedule has the fault %s", what)
		}
	}
}

// Without both secondaries k falls to 0. It is recorded again soon after they are back, or no failover
// would be possible.
func TestTheCommitRuleReturnsWithEvictedSecondaries(t *testing.T) {
	t.Parallel()

	p := ordinaryWith(2,
		fault{at: quiet, what: "evict", who: "secondary:0", length: 20 * time.Second},
		fault{at: quiet + 10*time.Second, what: "evict", who: "secondary:1", length: 10 * time.Second})
	if r := simulate(t, p, passwords(t), testing.Verbose()); r.failed() {
		t.Error(r.text())
	}
}

// A suspended copy of one database leaves the group writable, which is not enough.
func TestStrictHealingNoticesACopyThatDoesNotFollow(t *testing.T) {
	t.Parallel()
	p := ordinaryWith(2, fault{at: quiet, what: "hand-suspend", who: "node:1"})
	p.limit = p.heal + time.Minute

	r := simulate(t, p, passwords(t), testing.Verbose())
	if want := "I3, healing: 1m0s after all faults ended, the copies on ag1-1 are [NOT " +
		"SYNCHRONIZING, SYNCHRONIZED]"; !slices.Equal(r.violations, []string{want}) {
		t.Errorf("want %q\n%s", want, r.text())
	}
}

// A former primary latches Msg 41104 and needs the whole ladder. It crashes when the last step has just worked.
func TestAReplicaThatRestartsAfterItsLastRepairStepComesBack(t *testing.T) {
	t.Parallel()
	p := ordinaryWith(133318,
		fault{at: quiet + 3*time.Second, what: "poweroff", who: "primary", length: 16 * time.Second},
		fault{at: quiet + 105*time.Second, what: "crash-at", who: "node:0", other: "harden"})
	drawServers(p.dice("servers").Rand, &p)

	if r := simulate(t, p, passwords(t), testing.Verbose()); r.failed() {
		t.Error(r.text())
	}
}
