package ag

import (
	"time"
	"unicode/utf16"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

// ReplaceTask puts a database that is restored from backups in the place of the live one. It goes to the primary, again
// and again until the answer is Done or Failed. Another primary continues it, or says why it cannot.
type ReplaceTask struct {
	// Identity names the replacement for its whole life.
	Identity string `json:"identity"`
	// Source names the database and the moment. Live is the database that the person has seen under that name.
	Source backup.Source       `json:"source"`
	Live   backup.LiveDatabase `json:"live"`
	// At is when the replacement was requested. The names of both databases contain it.
	At time.Time `json:"at"`
	// Allowed is how far the manager may go. The caller stores a stage before it allows it, so that the next primary
	// learns what an earlier one can have done.
	Allowed ReplaceStage `json:"allowed,omitempty"`
	// Cancel has no effect once the swap has begun.
	Cancel bool `json:"cancel,omitempty"`
}

// ReplaceStage is a step of a replacement that cannot be undone.
type ReplaceStage string

const (
	// ReplaceSwap exchanges the names. In a group, the restored database is read-only afterwards.
	ReplaceSwap ReplaceStage = "Swap"
	// ReplaceOpen adds the restored database to the group, and so opens it for writes.
	ReplaceOpen ReplaceStage = "Open"
)

// Includes reports whether a stage is another one or comes after it.
func (s ReplaceStage) Includes(other ReplaceStage) bool { return s == other || s == ReplaceOpen }

// ReplaceReport is how far a replacement has come.
type ReplaceReport struct {
	// Needs is the stage for which the manager is waiting.
	Needs ReplaceStage `json:"needs,omitempty"`
	// Kept is true once this replica has the replaced database under [ReplaceTask.KeptName].
	Kept bool `json:"kept,omitempty"`
	// Canceled is true if the task has ended because it was canceled.
	Canceled bool `json:"canceled,omitempty"`
}

// StagedName is the name of the restored database before the swap.
func (t ReplaceTask) StagedName() string { return t.nameWith("_restored_") }

// KeptName is the name of the replaced database after the swap.
func (t ReplaceTask) KeptName() string { return t.nameWith("_before_") }

// nameWith shortens the database's name so that the result has at most 128 UTF-16 units.
func (t ReplaceTask) nameWith(word string) string {
	suffix := word + t.At.UTC().Format("20060102_150405")
	name := []rune(t.Source.Database)
	for len(utf16.Encode(name))+len(suffix) > 128 {
		name = name[:len(name)-1]
	}

	return string(name) + suffix
}
