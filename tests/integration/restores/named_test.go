//go:build linux

package restores

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func byName(name, as string) ag.RestoreTask {
	t := Task("orders", backup.NoMoment(), as, ag.RestoreBeside)
	t.Source.Backup = name

	return t
}

func TestNamed_HasExactlyTheRowsOfItsBackup(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L.F.L.F.")
	w.Must(w.Archive.PutNamed(t.Context(), "old", "r1", time.Now().Add(time.Hour), w.Sets[2:3]))
	q, err := managerapi.ParsePlanQuery(managerapi.PlanQuery{Database: "orders", Backup: "old"}.Values())
	w.Must(err)

	p, err := w.Plan(t.Context(), q)
	switch {
	case err != nil:
		t.Errorf("cannot plan: %v", err)
	case p.Backup != "old":
		t.Errorf("the plan has the backup %v, want old", p.Backup)
	case p.LogFirst:
		t.Error("the plan takes a log backup first")
	case p.Logs > 0:
		t.Errorf("the plan restores %v log backups, want none", p.Logs)
	case len(p.Obstacles) > 0:
		t.Errorf("the plan has obstacles: %+v", p.Obstacles)
	}

	w.Restored(byName("old", "copy"))
	w.has("copy", 1)
	wants(t, w.Restore(byName("older", "a")), ag.TaskRefused, "no backup named older", "it has: old")
	wants(t, w.Restore(byName("", "b")), ag.TaskRefused, "in the future") // what an older instance manager reads
	data, _ := w.memory.Peek(w.key(2))
	w.memory.Poke(w.key(2), make([]byte, len(data)))
	wants(t, w.Restore(byName("old", "c")), ag.TaskFailed, w.Sets[2].ID)
	w.clean("c")
}
