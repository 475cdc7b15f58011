//go:build linux

package backups

import (
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

func (w *world) deliverKey(key backup.ManifestKey) {
	w.change(func() { w.credentials.ManifestKey = key })
}

func (w *world) authenticate(key backup.ManifestKey, set chain.Set) error {
	a, err := archive.Open(w.t.Context(), w.store, archiveID)
	if err != nil {
		return err
	}

	return a.Authenticate(key, set)
}

func TestMAC_ANewKeyBringsOneFullBackupOfEachLargeDatabase(t *testing.T) {
	inWorld(t, setup{replicas: 2}, func(w *world) {
		w.ready("orders", "small")

		for _, n := range w.nodes {
			dataFile := n.ask("SELECT name FROM sys.master_files WHERE database_id = DB_ID('orders') AND file_id = 1")
			n.sql("ALTER DATABASE orders MODIFY FILE (NAME = [" + dataFile + "], SIZE = 1100MB)")
		}

		w.writeFor(2*time.Minute, "orders", "small")
		w.wantData("orders", "F")

		w.deliverKey("key")
		w.writeFor(3*time.Minute, "orders", "small")

		// The next primary reads the manifests from the store.
		w.failOver(w.nodes[1], 1, false)
		w.writeFor(3*time.Minute, "orders", "small")

		w.wantData("orders", "FF")
		w.wantData("small", "F")

		plan, err := w.plan("orders", time.Time{})
		for _, step := range plan.Steps {
			err = errors.Join(err, w.authenticate("key", step.Set))
		}

		if err != nil {
			w.t.Error(err)
		}

		w.deliverKey("second key")
		w.writeFor(3*time.Minute, "orders")
		w.deliverKey("third key")
		w.writeFor(3*time.Minute, "orders")
		w.wantData("orders", "FFF")
	})
}

// Anyone who can write to the store can put a file there, and delete it again after its adoption.
func TestMAC_AnAdoptedFileGetsNoneEvenIfItIsUploadedAgain(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.deliverKey("key")
		n := w.ready("orders")
		w.writeFor(4*time.Minute, "orders")

		sets := w.sets("orders")
		stray := sets[len(sets)-2]
		for _, key := range w.store.Keys() {
			if strings.Contains(key, "/catalog/") && strings.Contains(key, stray.ID) {
				w.store.Remove(key)
			}
		}

		var vanished atomic.Bool
		w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
			if op == storetest.OpStat && strings.HasSuffix(key, stray.Files[0].Key) && !vanished.Swap(true) {
				w.store.Remove(key)
			}

			return nil
		}})
		n.start()

		isStray := func(s chain.Set) bool { return s.ID == stray.ID }
		w.until("the file is adopted", 5*time.Minute, func() bool {
			return slices.ContainsFunc(w.sets("orders"), isStray)
		})

		sets = w.sets("orders")
		adopted := sets[slices.IndexFunc(sets, isStray)]
		if adopted.Files[0].SHA256 == "" {
			w.t.Fatal("the file was not uploaded again")
		}

		if err := w.authenticate("key", adopted); !errors.Is(err, archive.ErrNoMAC) {
			w.t.Errorf("got %v", err)
		}
	})
}
