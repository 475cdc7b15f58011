//go:build linux

package restore

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// reviewInterval is the pause between two comparisons of the notes with the server.
	reviewInterval = 30 * time.Second
	// abandonAfter is how long after the start of the instance manager an interrupted restore waits for its task.
	abandonAfter = 24 * time.Hour
)

// reviewLoop keeps the notes true when people rename, drop or adopt a side-by-side copy, and cancels restores that are
// no longer asked for. It sends nothing to a server without such notes.
func (r *Restorer) reviewLoop(ctx context.Context) {
	began := r.Clock.Now().Mono
	for local.Sleep(ctx, reviewInterval) {
		var failures error
		for _, note := range r.Objects.Get().Restores {
			switch {
			case r.isAbandoned(note, began):
				r.Ask(ag.RestoreTask{Identity: note.Identity, Cancel: true})
			case !note.Ended.IsZero() && note.IsInspectionCopy():
				_, err := r.reviewBesideCopy(ctx, note.Identity, nil)
				failures = errors.Join(failures, err)
			}
		}

		r.LogOnce("restored copies", failures)
	}
}

// isAbandoned reports whether a restore was interrupted, and has not been requested again for abandonAfter since
// loopBegan. A database that follows its backups is never abandoned once it has a full backup.
func (r *Restorer) isAbandoned(note volume.RestoreNote, loopBegan time.Duration) bool {
	if !note.Ended.IsZero() || note.Following.Position != nil {
		return false
	}

	return r.Clock.Now().Mono-loopBegan >= abandonAfter && !r.isActive(note.Identity)
}

// BeforeTask must be called before a database task. It fails while that database is being restored. It
// turns a side-by-side copy into an ordinary database if the task wants it in the group, and otherwise
// reports whether the database is such a copy.
func (r *Restorer) BeforeTask(ctx context.Context, task ag.DatabaseTask) (beside bool, err error) {
	for _, note := range r.Objects.Get().Restores {
		isCopyAwaitingJoin := task.Copy && note.Outcome == ag.RestoreCopy && note.Failure == nil

		switch {
		case !strings.EqualFold(note.Name, task.Name): // The note is about another database.
		case note.Ended.IsZero(), isCopyAwaitingJoin:
			blocksSeeding := task.Copy && note.Outcome != ag.RestoreCopy
			if blocksSeeding && (!r.isActive(note.Identity) || note.Following.Position != nil) {
				// The group has got the database in another way, and this restore keeps it from being seeded here.
				r.Ask(ag.RestoreTask{Identity: note.Identity, Cancel: true})
			}

			return false, &ag.Error{
				Kind:    ag.ErrUnreachable,
				Message: fmt.Sprintf("database %s is being restored on %s", note.Name, r.Identity.Pod),
			}
		case note.IsInspectionCopy() && !beside:
			if beside, err = r.reviewBesideCopy(ctx, note.Identity, &task); err != nil {
				return beside, err
			}
		}
	}

	return beside, nil
}

// reviewBesideCopy compares the note of a side-by-side copy with the server. With a task, it also releases the copy if
// the task wants it in the group, and reports whether the task's database is still such a copy.
func (r *Restorer) reviewBesideCopy(
	ctx context.Context,
	identity string,
	task *ag.DatabaseTask,
) (beside bool, err error) {
	r.reviewing.Lock()
	defer r.reviewing.Unlock()

	was, _ := r.findNote(identity)
	if !was.IsInspectionCopy() {
		return false, nil
	}

	conn, err := r.DialSysadmin(ctx)
	if err != nil {
		return true, err
	}

	defer func() { _ = conn.Close() }()

	note := was

	note.Name, note.Released, err = r.readBesideCopy(ctx, conn, note)
	if err != nil {
		return true, err
	}

	if task != nil && !note.Released {
		// Only the server's collation can tell whether both names mean the same database.
		db, err := findDatabase(ctx, conn, task.Name)
		beside = db != nil && db.name == note.Name

		if err != nil {
			return true, err
		}
	}

	if beside && wantsDatabaseInGroup(task) {
		if err := r.adoptBesideCopy(ctx, conn, note); err != nil {
			return true, err
		}

		note.Released = true
		beside = false
	}

	if note.Name != was.Name || note.Released {
		err = r.saveNote(note)
	}

	return beside, err
}

// wantsDatabaseInGroup reports whether a task is about to make its database an ordinary database of the group.
func wantsDatabaseInGroup(task *ag.DatabaseTask) bool {
	if task.Copy || task.Delete {
		return false
	}

	return task.Agreed || !task.Outside
}

// readBesideCopy returns the present name of a side-by-side copy, and whether a user has dropped it, added it to
// the group or removed its mark.
func (r *Restorer) readBesideCopy(
	ctx context.Context,
	conn mssql.Conn,
	note volume.RestoreNote,
) (name string, released bool, err error) {
	db, err := findCreatedDatabase(ctx, conn, note)
	switch {
	case err != nil || db == nil:
		return note.Name, true, err
	case db.isGrouped:
		return db.name, true, nil
	case !note.Marked || db.state != ag.DatabaseOnline:
		return db.name, false, nil
	}

	marks, err := queryRows(ctx, conn, tsql.IsRestoredCopy(db.name))
	if e := mssql.AsError(err); e != nil && e.Kind == ag.ErrMsg {
		return db.name, false, nil // for example, it is in single-user mode
	}

	return db.name, len(marks) == 0, err
}

// adoptBesideCopy gives a copy the recovery model of its source, and removes its mark.
func (r *Restorer) adoptBesideCopy(ctx context.Context, conn mssql.Conn, note volume.RestoreNote) error {
	if !note.Simple {
		if err := execBatch(ctx, conn, tsql.SetRecoveryFull(note.Name)); err != nil {
			return err
		}
	}

	return r.removeRestoredMark(ctx, conn, note.Name)
}
