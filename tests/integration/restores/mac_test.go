//go:build linux

package restores

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive/archivetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// removeMAC makes the manifest of a set look as release 0.4.0 wrote it.
func (w *world) removeMAC(s chain.Set) {
	for _, key := range w.memory.Keys() {
		if text, _ := w.memory.Peek(key); strings.Contains(key, "/catalog/") && strings.Contains(key, s.ID) {
			text = archivetest.WithoutChecksum(text)
			w.memory.Poke(key, bytes.Replace(text, []byte(`,"mac":"`+s.MAC+`"`), nil, 1))
		}
	}
}

func TestCopy_RefusesABackupWithoutAMAC_WhichOtherRestoresTake(t *testing.T) {
	t.Parallel()

	w := newWorld(t, ".L")
	w.removeMAC(w.Sets[1])

	a := w.Restore(Task("orders", time.Time{}, "copy", ag.RestoreCopy))
	if a.State != ag.TaskRefused || !strings.Contains(a.Error.Message, w.Sets[1].ID) {
		t.Fatalf("%s: %v", a.State, a.Error)
	}

	w.clean("copy")

	if _, err := w.LastRestorableLSN(t.Context(),
		backup.Source{Database: "orders"}); !errors.Is(err, archive.ErrNoMAC) {
		t.Errorf("the primary would ask for copies: %v", err)
	}

	w.Restored(w.task(0, "beside"))
	w.has("beside", 0)
}

func TestCopy_ChecksLaterLogBackupsAlsoAfterARestart(t *testing.T) {
	t.Parallel()

	w := newWorld(t, ".L")
	task := Task("orders", time.Time{}, "copy", ag.RestoreCopy)
	w.Restored(task)

	w.play(".L")
	w.removeMAC(w.Sets[2])
	w.Stop()
	w.Start()
	w.Must(w.Reopen("copy"))

	if a := w.Restore(task); a.State != ag.TaskFailed || !strings.Contains(a.Error.Message, w.Sets[2].ID) {
		t.Fatalf("%s: %v", a.State, a.Error)
	}
}

func TestCopy_StartsAgainBehindAnUnprovenLogBackup(t *testing.T) {
	t.Parallel()

	w := newWorld(t, ".L")
	task := Task("orders", time.Time{}, "copy", ag.RestoreCopy)
	w.Restored(task)

	w.play(".L.D.L")
	w.removeMAC(w.Sets[2])
	w.Must(w.Reopen("copy"))
	w.Restored(task)

	w.Run("RESTORE DATABASE copy WITH RECOVERY")
	w.has("copy", 3)
}
