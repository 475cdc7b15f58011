//go:build linux

package simulation

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// A person's FAILOVER beside a primary that does not notice it: what the new primary has
// acknowledged is kept, whoever is primary in the end, and the group can be written again.
func TestSlow_AFailoverByHandKeepsWhatWasAcknowledged(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	o := passwords(t)
	for i, topology := range topologies() {
		if topology.synchronousReplicas() < 2 {
			continue
		}

		for seed := uint64(1); seed <= 8; seed++ {
			t.Run(fmt.Sprintf("%s, seed %d", topology.name, seed), func(t *testing.T) {
				t.Parallel()
				sample(t, i+int(seed), 8) //nolint:gosec // small

				n := seed - 1
				p := plan{
					seed:      seed,
					topology:  topology,
					timings:   engine.DefaultTimings(),
					hold:      300,
					threshold: 30,
					heal:      300 * time.Second,
					end:       320 * time.Second,
					limit:     600 * time.Second,
					faults:    []fault{{at: 87 * time.Second, what: "hand-failover", who: "secondary:0"}},
				}
				if n%4 > 1 { // and then the new one dies
					p.faults = append(p.faults, fault{
						at:   87*time.Second + time.Duration(n%4+1)*2*time.Second,
						what: "kill",
						who:  "primary",
					})
				}

				// Numbers that do not tell a promotion from any other change of the configuration.
				p.readings.FlatSequence = n/4 == 1
				if r := simulate(t, p, o, testing.Verbose()); r.failed() {
					t.Errorf("%s", r.text())
				}
			})
		}
	}
}

// A person forces a replica while the primary is cut off with a secondary. When the network is back, the old primary
// stops although the API server is away and its secondary still confirms it.
func TestAForcedFailoverEndsTheOldPrimaryWithoutTheAPIServer(t *testing.T) {
	t.Parallel()
	const s = time.Second

	p := plan{
		seed:      1,
		topology:  topologies()[threeSync],
		timings:   engine.DefaultTimings(),
		hold:      300,
		threshold: 30,
		heal:      400 * s,
		end:       420 * s,
		limit:     900 * s,
		faults: []fault{
			{at: 90 * s, what: "island", who: "primary", other: "secondary:0", length: 150 * s},
			{at: 100 * s, what: "hand-force", who: "outside"},
			{at: 215 * s, what: "api-away", length: 120 * s},
		},
	}
	if r := simulate(t, p, passwords(t), testing.Verbose()); r.failed() {
		t.Errorf("%s", r.text())
	}
}

// A switchover's target acknowledges commits, and is cut off before its promotion is recorded. A person then forces the
// old primary, which its instance manager takes offline again before the operator sees it.
func TestAnUnseenForceBesideAnUnconfirmedTargetLosesNothing(t *testing.T) {
	t.Parallel()

	const s = time.Second

	p := plan{
		seed:      1,
		topology:  topologies()[fourSync],
		timings:   engine.DefaultTimings(),
		hold:      300,
		threshold: 30,
		heal:      240 * s,
		end:       260 * s,
		limit:     900 * s,
		faults: []fault{
			// With this length, the plugin falls asleep just after it has sent FAILOVER.
			{at: 60 * s, what: "direct", who: "secondary:2", length: 93 * s},
			{at: 86 * s, what: "island", who: "primary", other: "secondary:2", length: 100 * s},
			{at: 110 * s, what: "freeze-controller", length: 6 * s},
			{at: 111 * s, what: "hand-force", who: "outside"},
		},
	}

	// Only a RESOLVING secondary connects to the forced replica, and has its copies suspended.
	for _, secondaryResolves := range []bool{false, true} {
		p.readings.SecondaryResolvesOnPrimaryLoss = secondaryResolves
		r := simulate(t, p, passwords(t), true)

		operatorChose := slices.ContainsFunc(r.trace, func(l string) bool { return strings.Contains(l, "nominated") })
		if r.failed() || operatorChose {
			t.Errorf("secondaries resolve: %t, the operator chose: %t\n%s", secondaryResolves, operatorChose, r.text())
		}
	}
}
