//go:build linux

package backups

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// answerEdit replaces the answer to a batch.
type answerEdit func([]mssql.Result) ([]mssql.Result, error)

func failWith(err error) answerEdit {
	return func([]mssql.Result) ([]mssql.Result, error) { return nil, err }
}

func refuseWith(number int32) answerEdit {
	return failWith(&ag.Error{Kind: ag.ErrMsg, Number: msgTerminated, All: []int32{number, msgTerminated}})
}

func clearFamily(results []mssql.Result) ([]mssql.Result, error) {
	for _, row := range results[0].Rows {
		row[slices.Index(results[0].Columns, "FamilyGUID")] = nil
	}

	return results, nil
}

// batchEdit edits the answers to the batches that contain a text.
type batchEdit struct {
	text   string
	answer answerEdit
}

func (n *node) editAnswers(text string, answer answerEdit) {
	n.edit.Store(&batchEdit{text: text, answer: answer})
}

// spoolLogWithoutHistory returns the file of a log backup that msdb lacks, and a moment that only this backup has.
func (w *world) spoolLogWithoutHistory(header answerEdit) (file string, moment time.Time) {
	n := w.ready("orders")
	n.fault("'nohistory', @on = 1")
	n.editAnswers("HEADERONLY", header)
	moment = w.write("orders")

	var files []string
	w.until("a log backup", 2*time.Minute, func() bool {
		files, _ = filepath.Glob(filepath.Join(n.dir, "spool", outFolder, archiveID, "*.trn"))
		return len(files) > 0
	})
	n.fault("'nohistory', @on = 0")

	return files[0], moment
}

func fileExists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

func TestSpool_ALogBackupStaysWhileItsHeaderCannotBeRead(t *testing.T) {
	for name, header := range map[string]answerEdit{
		"a refused permission": refuseWith(262),
		"denied access":        refuseWith(msgCannotOpen),
		"a read error":         refuseWith(3203),
		"silence":              failWith(errLost),
		"an empty answer":      failWith(nil),
		"a NULL":               clearFamily,
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				file, moment := w.spoolLogWithoutHistory(header)
				w.skipTo(2, 3)
				time.Sleep(time.Minute)

				if !fileExists(file) {
					w.t.Fatal("the backup is deleted")
				}

				w.problem(15*time.Minute, backup.SeverityNote, "SpooledBackupUnreadable", file)

				w.primary().edit.Store(nil)
				w.until("the upload", 15*time.Minute, func() bool { return !fileExists(file) })
				w.restorable("orders", moment)
			})
		})
	}
}

func TestSpool_ADamagedLogBackupGoesAfterADay(t *testing.T) {
	for name, size := range map[string]func(whole int64) int64{
		"empty":     func(int64) int64 { return 0 },
		"cut short": func(whole int64) int64 { return whole - 1 },
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				file, _ := w.spoolLogWithoutHistory(failWith(errLost))
				if info, err := os.Stat(file); err != nil || os.Truncate(file, size(info.Size())) != nil {
					w.t.Fatal("cannot cut the file short")
				}

				w.primary().edit.Store(nil)
				time.Sleep(15 * time.Minute)

				// The earlier finding is no proof once the day is over.
				w.primary().editAnswers("HEADERONLY", failWith(errLost))
				w.skipTo(2, 3)
				time.Sleep(time.Minute)

				if !fileExists(file) {
					w.t.Fatal("the backup is deleted too early")
				}

				w.primary().edit.Store(nil)
				w.until("the deletion", 15*time.Minute, func() bool { return !fileExists(file) })
			})
		})
	}
}

func TestSpool_ABackupWithoutItsFileIsForgotten(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		file, _ := w.spoolLogWithoutHistory(refuseWith(262))
		if err := os.Remove(file); err != nil {
			w.t.Fatal(err)
		}

		manifest := strings.TrimSuffix(file, ".trn") + manifestSuffix
		w.until("its draft is deleted", 15*time.Minute, func() bool { return !fileExists(manifest) })
	})
}

func TestSpool_TheHeaderReplacesAnIncompleteRowOfMsdb(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.primary().editAnswers("BackupRecord", clearFamily)
		w.ready("orders")
		w.wantData("orders", "F")
	})
}
