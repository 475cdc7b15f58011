//go:build linux

package restore

import (
	"context"
	"path"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// noteRetention is how long the note of a restore that has ended is kept. Later, the database's name still
// prevents a repetition.
const noteRetention = 30 * 24 * time.Hour

func (r *Restorer) findNote(identity string) (volume.RestoreNote, bool) {
	for _, n := range r.Objects.Get().Restores {
		if n.Identity == identity {
			return n, true
		}
	}

	return volume.RestoreNote{}, false
}

// saveNote returns when the note is on the disk.
func (r *Restorer) saveNote(n volume.RestoreNote) error { return r.replaceNote(n.Identity, n) }

// deleteNote deletes a note, if there is one.
func (r *Restorer) deleteNote(identity string) error {
	if _, noted := r.findNote(identity); !noted {
		return nil
	}

	return r.replaceNote(identity)
}

func (r *Restorer) replaceNote(identity string, with ...volume.RestoreNote) error {
	now := r.now()

	return r.Objects.Update(func(o *volume.Objects) {
		o.Restores = append(slices.DeleteFunc(slices.Clone(o.Restores), func(n volume.RestoreNote) bool {
			return n.Identity == identity || (!n.Ended.IsZero() && !n.Beside() && now.Sub(n.Ended) > noteRetention)
		}), with...)
	})
}

func firstFile(n volume.RestoreNote) string { return path.Base(n.Files[0]) }

// findCreatedDatabase returns the database that a restore has created, under whichever name, or nil.
func findCreatedDatabase(ctx context.Context, c mssql.Conn, n volume.RestoreNote) (*database, error) {
	if len(n.Files) == 0 {
		return nil, nil
	}

	return readDatabase(ctx, c, tsql.RestoredDatabase(firstFile(n)))
}

// finalAnswer is the answer about a restore that has ended.
func finalAnswer(n volume.RestoreNote) ag.TaskAnswer {
	if n.Failure != nil {
		return ag.TaskAnswer{State: ag.TaskFailed, Error: n.Failure, Restore: &n.Report}
	}

	return ag.TaskAnswer{State: ag.TaskDone, Percent: 100, Restore: &n.Report}
}
