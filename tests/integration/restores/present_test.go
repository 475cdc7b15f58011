//go:build linux

package restores

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

func latest(database string) ag.RestoreTask {
	return Task(database, time.Time{}, "copy", ag.RestoreBeside)
}

// rename gives the name orders to a new database.
func (w *world) rename() {
	w.Run("ALTER DATABASE orders MODIFY NAME = orders_old")
	w.Create("other")
	w.Run("ALTER DATABASE other MODIFY NAME = orders")
}

// backUpWithDroppedCertificate takes a log backup that this server cannot restore.
func (w *world) backUpWithDroppedCertificate() {
	w.Certificate = "dropped"
	w.Run("%s", tsql.CreateMasterKey("Fir5t-Passw0rd"))
	w.Run("%s", tsql.CreateEncryptionCertificate(w.Certificate))
	w.play("L")
	w.Run("DROP CERTIFICATE %s", w.Certificate)
	w.Certificate = ""
}

func TestNow_HasAllCommitsOfTheRunningDatabase(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		event func(*world)
		last  chain.Kind
	}{
		"a whole chain": {event: func(*world) {}, last: chain.Log},
		"a foreign log backup": {
			event: func(w *world) { w.Run("BACKUP LOG orders TO DISK = N'NUL'") },
			last:  chain.Full,
		},
		"a lost log backup": {event: func(w *world) { w.play("L"); w.memory.Remove(w.key(1)) }, last: chain.Full},
		"SIMPLE": {
			event: func(w *world) { w.Run("ALTER DATABASE orders SET RECOVERY SIMPLE"); w.play("F") },
			last:  chain.Full,
		},
		"SIMPLE and back": {
			event: func(w *world) {
				w.Run("ALTER DATABASE orders SET RECOVERY SIMPLE; ALTER DATABASE orders SET RECOVERY FULL")
			},
			last: chain.Full,
		},
		"a dropped certificate": {event: (*world).backUpWithDroppedCertificate, last: chain.Full},
		"another database":      {event: (*world).rename, last: chain.Full},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, ".L.")
			c.event(w)
			w.play(".")
			w.Restored(latest("orders"))

			if got, want, last := w.Rows("copy"), w.Rows("orders"),
				w.Sets[len(w.Sets)-1].Kind; !slices.Equal(got, want) || last != c.last {
				t.Errorf("got the rows %v from a %s backup, want %v from a %s backup", got, last, want, c.last)
			}
		})
	}
}

func TestNow_IsRefusedWhileTheStoreTakesNoBackup(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L.")
	w.memory.SetFaults(storetest.Faults{Before: func(op storetest.Op, _ string) error {
		if op == storetest.OpUpload {
			return &store.Error{Reason: store.ReasonUnavailable, Message: "the store is busy"}
		}

		return nil
	}})

	a := w.Restore(latest("orders"))
	if wants(t, a, ag.TaskRefused, "the store is busy", "--at "); t.Failed() {
		return
	}

	w.clean("copy")
	w.Restored(Task("orders", a.Restore.Obstacles[0].Before, "offered", ag.RestoreBeside))
	w.has("offered", 0)
}

func TestNow_StaysTheSameMomentAfterARestart(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L.")
	release := w.hold(1)
	w.reach(latest("ORDERS"), 1)
	w.Stop()
	w.Start()
	w.play(".L")
	release()
	w.Restored(latest("ORDERS"))
	w.has("copy", 1)
}

func TestPlan_FindsANameInAnotherLetterCase(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L")
	w.Drop("orders")

	if p, err := w.Plan(t.Context(), managerapi.PlanQuery{Database: "ORDERS"}); err != nil ||
		p.Database != "orders" ||
		len(p.Obstacles) > 0 {
		t.Errorf("got %+v, %v", p, err)
	}
}

func TestPlan_NamesTheLaterNameOfARenamedDatabase(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L.")
	w.rename()
	w.BackUp("orders_old", chain.Log)

	for _, history := range []string{"", "F.L"} {
		w.play(history)

		p, err := w.Plan(t.Context(), managerapi.PlanQuery{Database: "orders", At: w.moments[1]})
		if err != nil || len(p.Obstacles) != 1 || !strings.Contains(p.Obstacles[0].String(), "renamed to orders_old") {
			t.Errorf("after %q: got %+v, %v", history, p.Obstacles, err)
		}
	}

	w.Restored(Task("orders_old", w.moments[1], "copy", ag.RestoreBeside))
	w.has("copy", 1)
}

func TestLatest_OfADroppedDatabaseIsNotEarlierThanItsPlan(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L.L")
	w.Drop("orders")
	p, err := w.Plan(t.Context(), managerapi.PlanQuery{Database: "orders"})
	w.Must(err)
	task := latest("orders")
	task.Source.NotBefore = p.Until
	w.Restored(task)
	w.has("copy", 1)
	w.memory.Remove(w.key(2))
	task.Identity = "second"
	task.Name = "second"
	wants(t, w.Restore(task), ag.TaskRefused, "the planned moment", "--at ")
	w.clean("second")
}
