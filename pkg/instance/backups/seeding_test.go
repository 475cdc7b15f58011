//go:build linux

package backups

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// whileSeeding adds orders to a group. Each tenth of it takes longer than the interval of log backups.
func whileSeeding(t *testing.T, readings engine.Readings, then func(w *world, n *node)) {
	inWorld(t, setup{
		replicas: 2,
		engine:   engine.Config{Readings: readings, Timings: engine.Timings{SeedStep: 70 * time.Second}},
	}, func(w *world) {
		n := w.nodes[0]
		n.createOutside("orders")
		n.sql("BACKUP DATABASE orders TO DISK = N'NUL'", "ALTER AVAILABILITY GROUP ag1 ADD DATABASE orders")
		w.begin()
		then(w, n)
	})
}

func TestSeeding_IsNotBrokenByLogBackups(t *testing.T) {
	for name, readings := range map[string]engine.Readings{
		"the log is freed": {},
		"the log is kept":  {SeedingKeepsLog: true},
	} {
		t.Run(name, func(t *testing.T) {
			whileSeeding(t, readings, func(w *world, n *node) {
				w.writeFor(8*time.Minute, "orders")

				if logs := n.sent("BACKUP LOG ["); logs < 7 {
					w.t.Errorf("only %d log backups long before the end of the seeding", logs)
				}

				moments := w.writeFor(4*time.Minute, "orders")
				if got := n.ask(
					"SELECT COUNT(*) FROM sys.dm_hadr_database_replica_states WHERE synchronization_state = 2",
				); got != "2" {
					w.t.Errorf("%s of 2 copies are synchronized", got)
				}

				w.caughtUp(90 * time.Second)
				w.restorable("orders", moments...)
			})
		})
	}
}

func TestSeeding_ThatStallsDoesNotStopLogBackups(t *testing.T) {
	whileSeeding(t, engine.Readings{}, func(w *world, n *node) {
		w.writeFor(11*time.Minute, "orders")
		n.fault("'seedstall'")
		w.caughtUp(7 * time.Minute)
	})
}

func TestSeeding_ThatHasNotBegunHoldsBackTheFirstLogBackup(t *testing.T) {
	inWorld(t, setup{replicas: 2}, func(w *world) {
		var taskHasEnded atomic.Bool

		n := w.nodes[0]
		n.prepare = func(s *Scheduler) {
			s.deps.BusyDatabases = func() []string {
				if taskHasEnded.Load() {
					return nil
				}

				return []string{"orders"}
			}
		}

		// The server shows no seeding, as just after ADD DATABASE.
		w.create("orders")
		w.begin()
		w.writeFor(20*time.Second, "orders")

		if logs := n.sent("BACKUP LOG ["); logs > 0 {
			w.t.Errorf("%d log backups while a task adds the database", logs)
		}

		taskHasEnded.Store(true)
		w.caughtUp(90 * time.Second)
	})
}
