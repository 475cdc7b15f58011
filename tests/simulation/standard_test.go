//go:build linux

package simulation

import (
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

func TestAStandardGroupPromotesOnlyWhatIsProvenComplete(t *testing.T) {
	t.Parallel()

	const s = time.Second

	losePrimary := func(after time.Duration) fault {
		return fault{at: faultsBeginAt + after, kind: "poweroff", target: "node:0", length: 3 * time.Minute}
	}
	leaveSecondaryBehind := fault{at: faultsBeginAt, kind: "poweroff", target: "node:1", length: 50 * s}

	for name, c := range map[string]struct {
		faults   []fault
		readings engine.Readings
		// promotes is true if the secondary must be promoted, and false if it must not be.
		promotes bool
	}{
		"a lost primary":             {faults: []fault{losePrimary(0)}, promotes: true},
		"a secondary that is behind": {faults: []fault{leaveSecondaryBehind, losePrimary(40 * s)}},
		"a spec with fewer replicas": {faults: []fault{scaleAt(0, "2"), losePrimary(40 * s)}, promotes: true},
		"no write lease": {
			faults:   []fault{{at: faultsBeginAt, kind: "isolate", target: "node:0", length: 2 * time.Minute}},
			readings: engine.Readings{BasicLacksWriteLease: true},
		},
		"no write lease, but proof of the end": {
			faults:   []fault{{at: faultsBeginAt, kind: "kill", target: "node:0"}},
			readings: engine.Readings{BasicLacksWriteLease: true},
			promotes: true,
		},
		"a witness that does not follow": {
			faults:   []fault{leaveSecondaryBehind, losePrimary(40 * s)},
			readings: engine.Readings{BasicWitnessLags: true, FailoverIgnoresSyncMark: true},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			p := ordinaryPlanWith(2, c.faults...)
			p.topology = standardTopology()
			p.readings = c.readings

			r := simulate(t, p, writePasswordFiles(t), true)

			wasPromoted := false
			for _, change := range r.status.History {
				wasPromoted = wasPromoted || strings.HasSuffix(change.To, "-1")
			}

			if r.hasFailed() || wasPromoted != c.promotes {
				t.Errorf("the secondary was promoted: %t\n%s", wasPromoted, r.fullReport())
			}
		})
	}
}

// The primary is cut off together with the witness, and a person forces the secondary.
func TestAWitnessExcusesNoSecondWriter(t *testing.T) {
	t.Parallel()

	const s = time.Second

	for name, c := range map[string]struct {
		lacksWriteLease, losesLease bool
		omit                        []string
		hasSecondWriter, fails      bool
	}{
		"the write lease stops the old primary": {losesLease: true},
		"the operator does not wait for that":   {omit: []string{ag.RuleFullFailoverWait}, fails: true},
		"the Lease says that there is none":     {lacksWriteLease: true},
		"the known limit":                       {lacksWriteLease: true, losesLease: true, hasSecondWriter: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			faults := []fault{
				{kind: "island", target: "node:0", argument: "node:2", length: 80 * s},
				{at: 2 * s, kind: "order-force", target: "node:1"},
			}
			if c.losesLease {
				faults = append(faults, fault{at: s, kind: "lease-delete"})
			}

			p := blockedPlan(withWitness, 90*s, faults...)
			p.topology = standardTopology()
			p.readings.BasicLacksWriteLease = c.lacksWriteLease
			p.omittedRules = c.omit

			r := simulate(t, p, writePasswordFiles(t), testing.Verbose())
			if r.hasFailed() != c.fails || (r.toleratedCommits > 0) != c.hasSecondWriter {
				t.Errorf("%d commits of a second writer were tolerated\n%s", r.toleratedCommits, r.fullReport())
			}
		})
	}
}
