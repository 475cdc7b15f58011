//go:build linux

package backups

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

// awaitReadiness checks the last backups as a closure does. It fails at an obstacle that a cutover does not wait for.
func (w *world) awaitReadiness(limit time.Duration) {
	w.t.Helper()

	w.until("the last backups can be taken", limit, func() bool {
		lastBackups, err := w.primary().CheckLastBackups(w.t.Context())
		if err != nil {
			return false
		}

		obstacle := lastBackups.FindObstacle(&backup.CutoverScope{Followed: []string{"orders"}})
		if obstacle != nil && !obstacle.MayPass {
			w.t.Fatalf("a cutover is refused at once: %+v", obstacle)
		}

		return obstacle == nil
	})
}

func TestLastBackups_ArePossibleSoonAfterAChangeOfThePrimary(t *testing.T) {
	for name, isForced := range map[string]bool{"switchover": false, "forced failover": true} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{replicas: 2}, func(w *world) {
				w.ready("orders")
				w.awaitReadiness(0) // The first full backup is enough.
				w.writeFor(2*time.Minute, "orders")

				w.failOver(w.nodes[1], 1, isForced)
				w.awaitReadiness(backup.MaxWaitForReadiness / 2)
			})
		})
	}
}

func TestLastBackups_ArePossibleAtEachMomentOfTheSchedule(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		primary := w.ready("orders")

		for range 70 {
			w.write("orders")

			if obstacle := primary.LastBackups().FindObstacle(nil); obstacle != nil {
				w.t.Fatalf("at %s: %+v", time.Now(), obstacle)
			}
		}
	})
}
