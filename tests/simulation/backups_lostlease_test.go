//go:build linux

package simulation

import (
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// prunedAt is 25 seconds after a log backup, so the commits of that time are in no backup yet.
const prunedAt = 265 * time.Second

// pruneAndRevert deletes the resource, and creates it again a minute later.
func pruneAndRevert() []fault { return []fault{{at: prunedAt, kind: "prune", length: time.Minute}} }

// crashAndRecreate is a prune whose pods are killed, and that is reverted at once.
func crashAndRecreate() []fault {
	return []fault{{at: prunedAt, kind: "lease-delete"}, {at: prunedAt, kind: "recreate"}}
}

// lossScenario is a schedule with backups in which the Lease is lost at prunedAt.
type lossScenario struct {
	topology int
	faults   []fault
	readings engine.Readings
}

// run returns the result, and the term documents that the archive has in the end.
func (s lossScenario) run(t *testing.T, mayLackProof bool) (result, []chain.Term) {
	t.Helper()

	p := backupsPlanWith(2, s.faults...)
	p.topology = allTopologies()[s.topology]
	p.topology.hasSecondDatabase = true
	p.readings = s.readings
	p.backups.mayLackProof = mayLackProof

	for at := prunedAt - 40*time.Second; at <= prunedAt+5*time.Second; at += 5 * time.Second {
		p.backups.restoreTo = append(p.backups.restoreTo, at)
	}

	var ran *backups
	p.backups.meanwhile = func(b *backups) { ran = b }
	r := mustPass(t, p)

	terms := readDocuments[chain.Term](ran, archiveID+"/terms/")
	for _, term := range terms {
		t.Logf("%s was the primary in epoch %d, after epoch %d", term.Replica, term.Epoch, term.PreviousEpoch)
	}

	return r, terms
}

func TestSlow_ALostLeaseLeavesNoHole(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	const s = time.Second

	leaseDeleted := fault{at: prunedAt, kind: "lease-delete"}
	moved := fault{at: 150 * s, kind: "move", target: "node:1"}
	movedLate := fault{at: prunedAt - 20*s, kind: "move", target: "node:1"}
	storeAway := fault{at: prunedAt - 70*s, kind: "store-away", length: 220 * s}
	forcedEarlier := []fault{
		{at: 110 * s, kind: "order-force", target: "node:1"},
		{at: 170 * s, kind: "give-up-copies"},
	}

	for name, scenario := range map[string]lossScenario{
		"prune":                       {faults: pruneAndRevert()},
		"prune of one replica":        {topology: oneSync, faults: pruneAndRevert()},
		"prune of two and a witness":  {topology: withWitness, faults: pruneAndRevert()},
		"prune after a switchover":    {faults: append(pruneAndRevert(), moved)},
		"prune long after a force":    {faults: append(pruneAndRevert(), forcedEarlier...)},
		"prune while the store fails": {faults: append(pruneAndRevert(), storeAway)},
		"prune with a new fork":       {faults: pruneAndRevert(), readings: engine.Readings{FailoverForks: true}},
		"killed pods":                 {faults: crashAndRecreate()},
		"the Lease alone":             {faults: []fault{leaseDeleted}},
		"the Lease and the status":    {faults: []fault{leaseDeleted, {at: prunedAt, kind: "status-delete"}}},
		"the Lease and the primary":   {faults: []fault{leaseDeleted, {at: prunedAt, kind: "kill", target: "primary"}}},
		"a restored Lease":            {faults: []fault{movedLate, {at: prunedAt, kind: "lease-restore"}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			if r, _ := scenario.run(t, false /* mayLackProof */); r.exam.holes != (holeCounts{}) {
				t.Error(r.exam)
			}
		})
	}
}

// The replicas have the same log, so the election after the return prefers the first one to the last primary.
func TestSlow_ALostLeaseLeavesNoHoleUnderAnotherPrimary(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	moved := fault{at: 150 * time.Second, kind: "move", target: "node:1"}

	r, terms := lossScenario{faults: append(crashAndRecreate(), moved)}.run(t, false /* mayLackProof */)
	if before, after := terms[1], terms[2]; r.exam.holes != (holeCounts{}) || before.Replica == after.Replica {
		t.Errorf("%s follows %s: %s", after.Replica, before.Replica, r.exam)
	}
}

func TestSlow_ALostLeaseLeavesAHoleWithoutProof(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	const s = time.Second

	// ag1-1 lacks the last commits, and is forced while the others are away.
	laggingIsForced := []fault{
		{at: 200 * s, kind: "sever", target: "node:0", argument: "node:1", length: prunedAt - 199*s},
		{at: prunedAt, kind: "lease-delete"},
		{at: prunedAt, kind: "poweroff", target: "node:0", length: 150 * s},
		{at: prunedAt, kind: "poweroff", target: "node:2", length: 150 * s},
		{at: prunedAt + 20*s, kind: "order-force", target: "node:1"},
		{at: prunedAt + 200*s, kind: "give-up-copies"},
	}

	// The term of ag1-1 is only in its spool, which is lost.
	spoolLost := []fault{
		{at: 140 * s, kind: "store-away", length: prunedAt - 135*s},
		{at: 150 * s, kind: "move", target: "node:1"},
		{at: prunedAt - time.Millisecond, kind: "lose-spool", target: "node:1"},
	}

	for name, scenario := range map[string]lossScenario{
		"a lagging replica is forced": {faults: laggingIsForced},
		"the last term is lost":       {faults: slices.Concat(spoolLost, crashAndRecreate())},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			r, terms := scenario.run(t, true /* mayLackProof */)
			if r.exam.refused == 0 || terms[len(terms)-1].PreviousEpoch != 0 {
				t.Error(r.exam)
			}
		})
	}
}

// These schedules of the class lost-lease have no backups under their own seeds.
func TestSlow_BackupsNameWhatForcedFailoversLeaveBehind(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	for name, seed := range map[string]uint64{
		"a return whose primary crashes before its first log backup": 9,
		"a second force on a branch that is abandoned later":         92,
		"a forced term without a document":                           253,
		"a forced term without a predecessor or a backup":            447,
		"a return brings commits back":                               33,
		"a replaced primary goes on taking backups":                  8,
		"a replaced primary has the only backups of a moment":        41,
		"a primary is promoted again inside its term":                44,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mustPass(t, withBackups(lostLeasePlan(seed)))
		})
	}
}
