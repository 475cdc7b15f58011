//go:build linux

package simulation

import (
	"testing"
	"time"
)

// After each of these faults, no secondary follows the new primary by itself.
func TestDatabasesThatAwaitASecondaryGetOne(t *testing.T) {
	t.Parallel()

	for name, p := range map[string]plan{
		"a wake":              brief(threeSync, fault{at: settledAt, what: "hibernate", length: time.Minute}),
		"a lost node":         brief(threeSync, fault{at: settledAt, what: "never", who: "primary"}),
		"a switchover of two": brief(twoSync, fault{at: settledAt, what: "move", who: "secondary:0"}),
	} {
		p.readings.DatabasesAwaitSecondary = true

		t.Run(name, func(t *testing.T) {
			t.Parallel()

			r := simulate(t, p, passwords(t), testing.Verbose())
			if r.failed() || r.promotions < 2 || len(r.commands) > 0 {
				t.Errorf("want writes on a new primary without a person\n%s", r.text())
			}
		})
	}
}

// While commits wait for a secondary, the election needs no is_failover_ready, also beside a witness.
func TestAFailoverDoesWithoutAMarkThatGoesWithThePrimary(t *testing.T) {
	t.Parallel()

	const offFor = 2 * time.Minute

	for _, topology := range []int{threeSync, withWitness} {
		p := brief(topology, fault{at: settledAt, what: "poweroff", who: "primary", length: offFor})
		p.readings.MarkShownOnlyWithPrimary = true

		r := simulate(t, p, passwords(t), testing.Verbose())
		if r.failed() || r.gap > offFor/2 {
			t.Errorf("%s: no writes for %s\n%s", p.topology.name, r.gap, r.text())
		}
	}
}
