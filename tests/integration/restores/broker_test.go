//go:build linux

package restores

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/windows"
)

func (w *world) hasBroker(name string) bool {
	return len(w.Run("SELECT name FROM sys.databases WHERE is_broker_enabled = 1 AND name = N'%s'", name)) > 0
}

func TestRestore_TurnsServiceBrokerOnWhereItWasOn(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		wasOff, sourceRuns, beside, test, want bool
		note                                   string
	}{
		"a dropped database": {want: true},
		"it was off":         {wasOff: true},
		"a copy to look at":  {beside: true},
		"a restore test":     {test: true},
		"beside its source":  {sourceRuns: true, note: "NEW_BROKER"},
	} {
		for _, keeps := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", RESTORE keeps it: ", keeps), func(t *testing.T) {
				t.Parallel()
				w := &world{
					t:   t,
					Rig: New(t, storetest.New(), func(r *engine.Readings) { r.RestoreKeepsBroker = keeps }),
				}
				w.Config.RestoreTest = c.test
				w.Create("orders")

				if w.play("F"); c.wasOff {
					w.Run("ALTER DATABASE orders SET DISABLE_BROKER")
				}

				if w.play(".L"); !c.sourceRuns {
					w.Drop("orders")
				}

				task := latest("orders")
				if !c.beside {
					task.Outcome = ag.RestoreOrdinary
				}

				notes := strings.Join(w.Restored(task).Notes, "\n")
				on := w.hasBroker(task.Name)
				switch {
				case on != c.want:
					t.Errorf("the broker is on: %v, want %v", on, c.want)
				case !strings.Contains(notes, c.note):
					t.Errorf("the notes lack %v: %v", c.note, notes)
				case c.note == "" && notes != "":
					t.Errorf("want no notes, got %v", notes)
				}
			})
		}
	}
}

func TestImport_TurnsServiceBrokerOnOrSaysThatItIsOff(t *testing.T) {
	t.Parallel()
	m := newMove(t, windows.Options{})
	m.backUp(windows.Full, "f")

	for name, enable := range map[string]bool{"plain": false, "queues": true} {
		m.ship(name, "f")

		task := importOf(name)
		task.Import.EnableBroker = enable
		if said := text(m.await(task, done)); m.hasBroker(name) != enable ||
			strings.Contains(said, "--enable-broker") == enable {
			t.Errorf("%s: %s", name, said)
		}
	}
}
