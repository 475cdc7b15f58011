//go:build linux

package restores

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/windows"
)

// grown repeats a task until it ends, and expands the volume as the operator does.
func (w *world) grown(ask func() ag.TaskAnswer) (a ag.TaskAnswer, expansions int) {
	w.t.Helper()
	w.Until("the task ends", func() bool {
		a = ask()
		if size, was := w.Site.AwaitedSize("data"), w.Disk.Limit.Load(); size > was.Total &&
			strings.Contains(a.Step, "waiting for the operator to expand") {
			size += size / 4
			w.Disk.Limit.Store(&spool.Space{Total: size, Free: was.Free + size - was.Total})
			expansions++
		}

		return a.State != ag.TaskRunning
	})

	if size := w.Site.AwaitedSize("data"); size > 0 {
		w.t.Errorf("%d bytes are still awaited", size)
	}

	return a, expansions
}

func TestRestore_WaitsForAVolumeThatCanGrow(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L")
	w.Disk.Limit.Store(&spool.Space{Total: 20 << 30, Free: 1 << 20})
	w.Disk.MaxSize.Store(22 << 30)
	wants(t, w.Restore(w.task(0, "tight")), ag.TaskRefused, "1.0MB are free", "resize ag1", "--max-storage 24Gi")

	w.Disk.MaxSize.Store(24 << 30)
	wants(t, w.Restore(w.task(0, "orders")), ag.TaskRefused, "already has a database")

	plan, err := w.Plan(t.Context(), managerapi.PlanQuery{Database: "orders", Name: "copy"})
	if err != nil ||
		len(plan.Obstacles) > 0 ||
		!strings.Contains(strings.Join(plan.Notes, ""), "first expands the volumes") {
		t.Errorf("%+v, %v", plan, err)
	}

	a, expansions := w.grown(func() ag.TaskAnswer { return w.Ask(w.task(0, "copy")) })
	if wants(t, a, ag.TaskDone); expansions != 1 {
		t.Errorf("%d expansions", expansions)
	}

	w.has("copy", 0)
}

func TestImport_WaitsForAVolumeThatCanGrow(t *testing.T) {
	t.Parallel()
	m := newMove(t, windows.Options{})
	m.backUp(windows.Full, "f")
	m.ship("database", "f")
	m.old.Inflate("f", 2<<20)
	m.ship("header", "f")
	m.Disk.MaxSize.Store(1 << 30)
	// The folders are named after what lacks room.
	for _, folder := range []string{"database", "header"} {
		m.Disk.Limit.Store(&spool.Space{Total: 100 << 20, Free: 11 << 20})

		a, expansions := m.grown(func() ag.TaskAnswer { return m.Importer.Ask(importOf(folder)) })
		if a.State != ag.TaskDone || expansions != 1 || m.downloads.Swap(0) != 1 {
			t.Fatalf("%s: %d expansions: %s", folder, expansions, text(a))
		}

		m.has(folder, 0)
	}
}
