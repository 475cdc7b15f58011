//go:build linux

package backups

import (
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

var restorableLogBackup = ag.BackupTask{Log: true, AwaitRestorable: true}

func TestAwaitRestorable_DoesNotWaitWithoutAHole(t *testing.T) {
	inWorld(t, setup{replicas: 2}, func(w *world) {
		primary := w.ready("orders")
		writtenAt := w.write("orders")
		askedAt := time.Now()

		w.ends(primary.task(restorableLogBackup), "")

		if waited := time.Since(askedAt); waited > 10*time.Second {
			w.t.Errorf("the task took %s of virtual time", waited)
		}

		w.restorable("orders", writtenAt)
	})
}

func TestAwaitRestorable_WaitsUntilAHoleIsClosed(t *testing.T) {
	inWorld(t, setup{replicas: 2}, func(w *world) {
		primary := w.ready("orders")
		w.write("orders")
		w.theirLog(w.nodes[1])

		w.ends(primary.task(restorableLogBackup), "")
		w.wantData("orders", "FD")
	})
}

func TestAwaitRestorable_FailsIfAHoleStaysOpen(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		primary := w.ready("orders")
		w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
			if op == storetest.OpUpload && !strings.HasSuffix(key, ".trn") {
				return &store.Error{Reason: store.ReasonUnavailable, Message: "too large"}
			}

			return nil
		}})
		w.write("orders")
		w.theirLog(primary)

		w.ends(primary.task(restorableLogBackup), "the newest backup of orders cannot be restored")
	})
}
