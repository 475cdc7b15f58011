//go:build linux

package backups

import (
	"errors"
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

// stopEncryptingOrders leaves a chain whose newest full backup needs a certificate that is no longer in use.
func (w *encryptingWorld) stopEncryptingOrders() (thumbprint string) {
	thumbprint = w.encryptOrders(true, false)
	w.declare(func(*ag.EncryptionPolicy) {
		w.policy.Encrypt = false
		w.policy.Encryptor = ""
	})
	w.writeFor(time.Minute, "orders")
	w.wantData("orders", "FF")

	return thumbprint
}

func TestAwaitRestorable_DoesNotWaitIfTheCertificatesAreSafe(t *testing.T) {
	inEncryptingWorld(t, 2, func(w *encryptingWorld) {
		w.encryptOrders(true, true)
		askedAt := time.Now()

		w.ends(w.primary().task(restorableLogBackup), "")

		if waited := time.Since(askedAt); waited > 10*time.Second {
			w.t.Errorf("the task took %s of virtual time", waited)
		}
	})
}

func TestAwaitRestorable_WaitsForTheFullBackupAfterADroppedCertificate(t *testing.T) {
	inEncryptingWorld(t, 0, func(w *encryptingWorld) {
		w.dropCertificate(w.stopEncryptingOrders())

		w.ends(w.primary().task(restorableLogBackup), "")
		w.wantData("orders", "FFF")
	})
}

func TestAwaitRestorable_FailsIfACertificateIsNotSaved(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		primary, encrypt := w.withSaver()
		w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
			if op == storetest.OpPut && strings.Contains(key, "/server/") {
				return &store.Error{Reason: store.ReasonDenied, Message: "403"}
			}

			return nil
		}})
		encrypt("tde")

		w.ends(primary.task(restorableLogBackup), "a certificate that was dropped or is not saved")
	})
}

func TestAwaitRestorable_TakesAFullBackupOfADatabaseWithoutALogChain(t *testing.T) {
	const create = "CREATE DATABASE fresh"

	for name, tt := range map[string]struct {
		replicas  int
		statement string
	}{
		"new on an instance": {statement: create},
		"new beside a group": {replicas: 2, statement: create},
		"back from SIMPLE": {
			statement: "ALTER DATABASE orders SET RECOVERY SIMPLE; ALTER DATABASE orders SET RECOVERY FULL",
		},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{replicas: tt.replicas}, func(w *world) {
				primary := w.ready("orders")
				primary.sql(tt.statement)
				askedAt := time.Now()

				w.ends(primary.task(restorableLogBackup), "")

				if waited := time.Since(askedAt); waited > time.Minute {
					w.t.Errorf("the task took %s of virtual time", waited)
				}
			})
		})
	}
}

func TestAwaitRestorable_WaitsForTheOthersIfOneBackupFails(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		primary := w.ready("orders", "stock")
		w.write("orders")
		w.theirLog(primary)
		primary.once("BACKUP LOG [stock]", func(error) error { return errors.New("device error") })

		w.ends(primary.task(restorableLogBackup), "device error")
		w.wantData("orders", "FD")
	})
}
