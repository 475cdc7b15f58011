//go:build linux

package backups

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/backups/serverbackup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// tdeConn shows orders as encrypted with a certificate, at once and whatever its name.
type tdeConn struct {
	mssql.Conn
	certificate *atomic.Pointer[string]
}

func (c tdeConn) Query(ctx context.Context, batch string) ([]mssql.Result, error) {
	if name := c.certificate.Load(); name != nil && batch == tsql.EncryptorOf("orders") {
		batch = "SELECT thumbprint FROM sys.certificates WHERE name = " + tsql.Literal(*name)
	}

	results, err := c.Conn.Query(ctx, batch)
	for _, r := range results {
		for _, row := range r.Rows {
			for i := range row {
				if r.Columns[i] == "is_encrypted" {
					row[i] = true
				}
			}
		}
	}

	return results, err
}

// withSaver starts an instance that saves its server's objects. encrypt protects orders with a new certificate.
func (w *world) withSaver() (n *node, encrypt func(name string)) {
	key, _ := age.GenerateX25519Identity()
	w.policy.Recipient, w.policy.LogIntervalSeconds, n = key.Recipient().String(), 300, w.primary()
	var certificate atomic.Pointer[string]
	n.prepare = func(k *Scheduler) {
		k.Dial = func(ctx context.Context, user, password string) (mssql.Conn, error) {
			c, err := n.dial(ctx, user, password)
			return tdeConn{Conn: c, certificate: &certificate}, err
		}
		saver := serverbackup.NewSaver(k.Server, serverbackup.Deps{
			Epoch:           func() int64 { return 0 },
			LoginResourceOf: func(string) string { return "" },
			Restores:        func() (none ag.Restores) { return none },
		})
		k.deps.Hooks = append(k.deps.Hooks, Hook{Reason: "NotSaved", What: "save", Run: saver.Save})
		k.deps.SaveCertificate = saver.SaveCertificate
	}
	n.sql("CREATE MASTER KEY ENCRYPTION BY PASSWORD = 'Mast3r;Key'")
	w.ready("orders")
	time.Sleep(time.Minute)

	return n, func(name string) {
		n.sql("CREATE CERTIFICATE " + name + " WITH SUBJECT = 'tde'")
		certificate.Store(&name)

		if a := n.task(ag.BackupTask{Log: true}); a.State != ag.TaskDone {
			w.t.Fatalf("%+v", a.Error)
		}
	}
}

// newestServerSet returns its key, and how many certificates it has.
func (w *world) newestServerSet() (string, int) {
	for _, key := range slices.Backward(w.store.Keys()) {
		if text, _ := w.store.Peek(key); strings.Contains(key, "/server/") {
			set, _ := serverset.Decode(text)
			return key, set.Certificates
		}
	}

	return "", 0
}

func TestCertificate_IsSavedBeforeTheManifestAndAgainAfterALoss(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		_, encrypt := w.withSaver()
		w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
			if _, saved := w.newestServerSet(); op == storetest.OpPut &&
				strings.Contains(key, "/catalog/") &&
				saved == 0 {
				w.t.Error("a manifest is written before its certificate")
			}

			return nil
		}})
		encrypt("tde")
		w.noProblem()
		w.store.SetFaults(storetest.Faults{})
		key, _ := w.newestServerSet()
		w.store.Remove(key)
		w.until("it is saved again", 15*time.Minute, func() bool { _, saved := w.newestServerSet(); return saved == 1 })
	})
}

func TestCertificate_ThatIsNotSavedFailsTheConditionAndNoBackup(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n, encrypt := w.withSaver()
		w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
			if op == storetest.OpPut && strings.Contains(key, "/server/") {
				return &store.Error{Reason: store.ReasonDenied, Message: "403"}
			}

			return nil
		}})
		encrypt("tde")
		w.problem(0, backup.SeverityFailing, "CertificateNotSaved", "orders", "403")
		n.start()
		w.problem(5*time.Second, backup.SeverityFailing, "CertificateNotSaved")
		w.store.SetFaults(storetest.Faults{})
		time.Sleep(6 * time.Minute)
		w.noProblem()
		encrypt("kubectl_mssql_tde") // no set has such a name, and saving reports no error
		w.problem(0, backup.SeverityFailing, "CertificateNotSaved", "its name")
	})
}

func TestManifest_NamesTheCertificateOfTDEThatIsNewerThanTheSurvey(t *testing.T) {
	inEncryptingWorld(t, 0, func(w *encryptingWorld) {
		primary := w.ready("orders")
		primary.sql("CREATE MASTER KEY ENCRYPTION BY PASSWORD = 'Mast3r;Key'",
			"CREATE CERTIFICATE manual WITH SUBJECT = 'manual'")

		// Only the survey reads this column.
		primary.once("is_encrypted", func(err error) error {
			primary.sql("USE orders; CREATE DATABASE ENCRYPTION KEY WITH ALGORITHM = AES_256 " +
				"ENCRYPTION BY SERVER CERTIFICATE manual; ALTER DATABASE orders SET ENCRYPTION ON; USE master")

			return err
		})
		w.ends(primary.task(ag.BackupTask{Database: "orders"}), "")

		if fulls := w.ofKind(chain.Full); len(fulls) != 2 || fulls[1].TDE == "" {
			w.t.Errorf("the second full backup names no certificate: %+v", fulls)
		}
	})
}
