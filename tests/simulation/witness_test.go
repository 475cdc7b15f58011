//go:build linux

package simulation

import (
	"fmt"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
)

// The removal of a witness needs the votes of two synchronous replicas. Without them it would block commits.
func TestAWitnessIsNotRemovedFromThePrimaryAlone(t *testing.T) {
	t.Parallel()
	skipUnlessSampled(t, 1, 2)

	between := func(p *plan) { p.topology.modes = synchronousModes(1, witness, synchronous) }
	const s = time.Second
	for name, c := range map[string]scalingCase{
		"it leaves before a higher replica": {replicas: 1, faults: []fault{scaleAt(0, "1")}},
		"and comes back":                    {replicas: 3, faults: []fault{scaleAt(0, "1"), scaleAt(50*s, "3")}},
		"a new witness waits for a secondary with data": {
			replicas: 3,
			faults:   []fault{scaleAt(0, "1"), scaleAt(50*s, "2"), scaleAt(90*s, "3")},
		},
		"a witness that has never joined leaves at once": {
			replicas: 1,
			faults:   []fault{scaleAt(0, "1"), scaleAt(50*s, "2"), scaleAt(90*s, "1")},
		},
		"it waits for a second replica": {
			replicas: 1,
			faults:   []fault{scaleAt(0, "2"), scaleAt(30*s, "1"), scaleAt(60*s, "3"), scaleAt(120*s, "1")},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.topology = withWitness
			c.change = between
			c.promotions = 1
			c.gap = noPause
			c.run(t)
		})
	}
}

func TestAWitnessJoinsARunningPairUnderEachReadingOfItsRule(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		joinsAtZero, keepsZero bool
		lastRule               string
	}{
		"nothing is refused":       {lastRule: "k 1"},
		"it joins only at zero":    {joinsAtZero: true, lastRule: "k 1"},
		"the number stays at zero": {joinsAtZero: true, keepsZero: true, lastRule: "k 0"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			p := ordinaryPlanWith(2, scaleAt(0, "2"), scaleAt(50*time.Second, "3"),
				fault{at: faultsBeginAt + 120*time.Second, kind: "kill", target: "primary"})
			p.topology = allTopologies()[withWitness]
			p.readings.WitnessJoinsAtZero, p.readings.WitnessKeepsZero = c.joinsAtZero, c.keepsZero

			r := simulate(t, p, writePasswordFiles(t), true)
			record, _ := kubestore.Decode(r.lease, "")
			lastRule := fmt.Sprint("k ", record.CommitRule.RequiredSecondaries)

			if r.hasFailed() || r.promotions != 2 || len(r.status.Memory.Replicas) != 3 || lastRule != c.lastRule {
				t.Errorf("%d promotions, and %s\n%s", r.promotions, lastRule, r.fullReport())
			}
		})
	}
}

// The primary still renews its Lease, but cannot leave its secondary behind without the witness.
func TestAPrimaryThatReachesOnlyTheAPIServerIsReplacedAtZero(t *testing.T) {
	t.Parallel()

	scalingCase{
		topology:   withWitness,
		faults:     []fault{{at: faultsBeginAt, kind: "only-api", target: "primary", length: 3 * time.Minute}},
		change:     keepAtZero,
		replicas:   3,
		promotions: 2,
		gap:        90 * time.Second,
	}.run(t)
}

func TestWritesOutlastTheAPIServerAndTheWitnessAtZero(t *testing.T) {
	t.Parallel()

	scalingCase{
		topology: withWitness,
		faults: []fault{
			{at: faultsBeginAt, kind: "poweroff", target: "node:2", length: 2 * time.Minute},
			{at: faultsBeginAt + 5*time.Second, kind: "api-away", length: 90 * time.Second},
		},
		change:     keepAtZero,
		replicas:   3,
		promotions: 1,
		gap:        15 * time.Second,
	}.run(t)
}

func keepAtZero(p *plan) { p.readings.WitnessJoinsAtZero, p.readings.WitnessKeepsZero = true, true }
