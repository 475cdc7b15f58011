//go:build linux

package backups

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/download"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// wantSealed checks that the store has a backup of the database only for the key, and that SQL Server accepts what a
// download makes of it.
func (w *world) wantSealed(database string, key age.Identity) {
	w.t.Helper()
	w.until("the backup of "+database, 2*time.Hour, func() bool { return len(w.sets(database)) > 0 })

	stored, _ := w.store.Peek(archiveID + "/" + w.sets(database)[0].Files[0].Key)
	if !bytes.HasPrefix(stored, []byte("age-encryption.org/")) {
		w.t.Fatalf("the backup of %s is not encrypted", database)
	}

	plan, err := w.openArchive().Plan(w.t.Context(), archive.Request{Database: database})
	if err != nil {
		w.t.Fatal(err)
	}

	planned := &download.Download{Request: download.Request{Archive: archiveID, Database: database}, Plan: plan.Restore}

	folder := &download.Folder{Path: w.t.TempDir(), Key: serverset.Key{key}}
	if err := folder.Fetch(w.t.Context(), w.store, planned, nil); err != nil {
		w.t.Fatal(err)
	}

	file := filepath.Join(folder.Path, planned.Files()[0].Name)
	w.primary().sql("RESTORE VERIFYONLY FROM DISK = " + tsql.Literal(file))
}

func TestUpload_SealsOnlyMasterAndMsdb(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		key, _ := age.GenerateX25519Identity()
		w.policy.Recipient = key.Recipient().String()
		n := w.ready("orders")

		w.wantSealed("master", key)
		w.wantSealed("msdb", key)

		for _, database := range []string{"orders", "model"} {
			if sealed := w.sets(database)[0].Sealed; sealed.Recipient != "" {
				w.t.Errorf("%s is sealed: %+v", database, sealed)
			}
		}

		w.until("an empty spool", time.Minute, func() bool {
			left, err := os.ReadDir(filepath.Join(n.dir, "spool", outFolder, archiveID))
			return err == nil && len(left) == 0
		})
	})
}

func TestUpload_OfASealedBackup_ContinuesAfterARestart(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		key, _ := age.GenerateX25519Identity()
		w.policy.Recipient = key.Recipient().String()

		var wasRefused atomic.Bool

		w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, name string) error {
			if op == storetest.OpUpload && strings.Contains(name, "/msdb-") {
				wasRefused.Store(true)
				return errors.New("refused")
			}

			return nil
		}})
		w.create("orders")
		w.begin()
		w.until("an upload of msdb", time.Hour, wasRefused.Load)

		w.primary().start()
		w.store.SetFaults(storetest.Faults{})
		w.wantSealed("msdb", key)
		w.wantData("msdb", "C")
	})
}
