//go:build linux

package restores

import (
	"context"
	"errors"
	"os"
	"sync/atomic"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/transfer"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/windows"
)

// halfway leaves of the first download of one object what that of a large file leaves, because simulated
// backups are small.
type halfway struct {
	spool.Mover
	key            string
	begun, resumed atomic.Bool
}

func (h *halfway) Download(ctx context.Context, object chain.File, path string, progress store.Progress) error {
	partial := path + transfer.PartialSuffix
	journal := path + transfer.JournalSuffix
	if object.Key == h.key && !h.begun.Load() {
		err := errors.Join(
			os.WriteFile(journal, nil, 0o600), os.WriteFile(partial, nil, 0o600), os.Truncate(partial, 4<<30),
		)
		h.begun.Store(err == nil)
		<-ctx.Done()
	} else if object.Key == h.key {
		h.resumed.Store(errors.Join(os.Remove(journal), os.Remove(partial)) == nil)
	}

	if err := ctx.Err(); err != nil {
		return err
	}

	return h.Mover.Download(ctx, object, path, progress)
}

// restartDuring restarts the instance manager amid the download of a set.
func (w *world) restartDuring(task ag.RestoreTask, set int) *halfway {
	h := &halfway{Mover: w.Remote.Mover, key: w.key(set)}
	w.Remote.Mover = h
	w.Until("the download has begun", func() bool {
		a := w.Ask(task)
		return h.begun.Load() && (set == 0 || a.Restore.Bytes == w.Sets[0].Bytes())
	})
	w.Stop()
	w.Start()

	return h
}

func TestRestore_KeepsItsDownloadOverARestart(t *testing.T) {
	t.Parallel()

	for set := range 2 {
		w := newWorld(t, ".L")
		h := w.restartDuring(w.task(0, "copy"), set)
		w.Restored(w.task(0, "copy"))
		w.has("copy", 0)

		if left, _ := w.Disk.List(""); !h.resumed.Load() || len(left) > 0 {
			t.Errorf("set %d: resumed: %t; left: %v", set, h.resumed.Load(), left)
		}
	}
}

func TestRestore_CountsItsOwnDownloadAsFreeSpace(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L")
	h := w.restartDuring(w.task(0, "copy"), 0)
	w.Disk.Limit.Store(&spool.Space{Total: 5 << 30, Free: 1 << 20})
	// This volume does not follow its files, so the check just before RESTORE ends the restore.
	wants(t, w.Restore(w.task(0, "copy")), ag.TaskFailed, "1.0MB are free")

	if !h.resumed.Load() {
		t.Error("the download was not resumed")
	}
}

func TestRestore_CancelRemovesADownloadOfAnEarlierRun(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L")
	w.restartDuring(w.task(0, "copy"), 0)
	w.Restore(ag.RestoreTask{Identity: "copy", Cancel: true})
	w.clean("copy")
}

func TestImport_KeepsItsDownloadOverARestart(t *testing.T) {
	t.Parallel()
	m := newMove(t, windows.Options{})
	h := &halfway{Mover: m.Remote.Mover, key: "in/full.bak"}
	m.Remote.Mover = h
	m.memory.Poke(h.key, make([]byte, store.PartBytes+1))
	m.Until("the download has begun", func() bool {
		return m.Importer.Ask(importOf("in")).State != ag.TaskRunning || h.begun.Load()
	})
	m.Stop()
	m.Disk.Limit.Store(&spool.Space{Total: 5 << 30, Free: 1 << 20})
	m.Start()
	m.await(importOf("in"), refused) // the file is no backup

	if m.clean("in"); !h.resumed.Load() {
		t.Error("the download was not resumed")
	}
}
