//go:build linux

package backups

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
)

func TestHole_LeavesTheQuietTimeBeforeItRestorable(t *testing.T) {
	for name, cause := range map[string]string{
		"a foreign log backup": "BACKUP LOG orders TO DISK = N'NUL'",
		"SIMPLE and back":      "ALTER DATABASE orders SET RECOVERY SIMPLE; ALTER DATABASE orders SET RECOVERY FULL",
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				n := w.ready("orders")
				w.write("orders")
				time.Sleep(20 * time.Minute)
				promised := n.summary().Until
				lost := w.write("orders")
				n.sql(cause)

				for range 30 {
					if time.Sleep(10 * time.Second); w.claim("orders").SavedUntil.Before(promised) {
						w.t.Errorf("the possible loss goes back from %s: %+v", promised, w.claim("orders"))
						break
					}
				}

				w.caughtUp(4 * time.Minute)
				w.restorable("orders", promised.Add(-10*time.Minute), promised)

				if _, err := w.plan("orders", lost); err == nil {
					w.t.Error("a plan reaches a commit that the store lacks")
				}

				a, err := archive.Open(w.t.Context(), w.store, archiveID)
				if err != nil {
					w.t.Fatal(err)
				}

				line, _, err := a.TimelineOf(w.t.Context(), "orders")
				if err != nil || !line.Databases[0].Windows[0].Until.Equal(promised) {
					w.t.Errorf("the first window does not end at %s: %+v, %v", promised, line, err)
				}
			})
		})
	}
}
