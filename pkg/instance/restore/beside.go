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

// reviewLoop periodically tidies up after earlier restores, until ctx ends. It cancels interrupted restores that are no
// longer requested. It also notices when a user has renamed or dropped a database that was restored for inspection.
func (r *Restorer) reviewLoop(ctx context.Context) {
	began := r.Clock.Now().Mono
	for local.Sleep(ctx, reviewInterval) {
		var failures error
		// A note is the record of one restore on the data volume.
		for _, note := range r.Objects.Get().Restores {
			switch {
			case r.isAbandoned(note, began):
				r.Ask(ag.RestoreTask{Identity: note.Identity, Cancel: true})
			case !note.Ended.IsZero() && note.IsInspectionCopy():
				_, err := r.reviewInspectionCopy(ctx, note.Identity, nil)
				failures = errors.Join(failures, err)
			}
		}

		r.LogOnce("restored copies", failures)
	}
}

// isAbandoned reports whether an interrupted restore is no longer wanted. note is its stored record. A restore counts
// as abandoned if no job works on it, although the review loop has run for abandonAfter since loopBegan.
func (r *Restorer) isAbandoned(note volume.RestoreNote, loopBegan time.Duration) bool {
	// Following.Position is set once a log-shipping restore has its full backup. Such a restore is never abandoned.
	if !note.Ended.IsZero() || note.Following.Position != nil {
		return false
	}

	return r.Clock.Now().Mono-loopBegan >= abandonAfter && !r.isActive(note.Identity)
}

// BeforeTask must be called before a task that creates, joins or deletes a database. It returns an error while that
// database is being restored. isInspectionCopy is true if the database was restored for inspection only. A task that
// adds such a copy to the group first turns it into an ordinary database.
func (r *Restorer) BeforeTask(ctx context.Context, task ag.DatabaseTask) (isInspectionCopy bool, err error) {
	for _, note := range r.Objects.Get().Restores {
		// A note is the record of one restore. The copy that was restored for a secondary stays RESTORING after its
		// restore has ended, until it joins the group.
		isCopyAwaitingJoin := task.OnSecondary && note.Outcome == ag.RestoreCopy && note.Failure == nil

		switch {
		case !strings.EqualFold(note.Name, task.Name): // The note is about another database.
		case note.Ended.IsZero(), isCopyAwaitingJoin:
			blocksSeeding := task.OnSecondary && note.Outcome != ag.RestoreCopy
			if blocksSeeding && (!r.isActive(note.Identity) || note.Following.Position != nil) {
				// The group has got the database in another way, and this restore keeps it from being seeded here.
				r.Ask(ag.RestoreTask{Identity: note.Identity, Cancel: true})
			}

			return false, &ag.Error{
				Kind:    ag.ErrUnreachable,
				Message: fmt.Sprintf("database %s is being restored on %s", note.Name, r.Identity.Pod),
			}
		case note.IsInspectionCopy() && !isInspectionCopy:
			if isInspectionCopy, err = r.reviewInspectionCopy(ctx, note.Identity, &task); err != nil {
				return isInspectionCopy, err
			}
		}
	}

	return isInspectionCopy, nil
}

// reviewInspectionCopy checks a database that was restored for inspection, and saves what has changed in the note of
// its restore. A user can have renamed the copy, or released it, so that it is no longer for inspection. task can be
// nil. isTaskDatabase is true if the task is about this copy, and the copy is still for inspection. It is also true if
// an error leaves that open.
func (r *Restorer) reviewInspectionCopy(
	ctx context.Context,
	identity string,
	task *ag.DatabaseTask,
) (isTaskDatabase bool, err error) {
	// The review loop and tasks can both get here, and must not change the note at the same time.
	r.reviewing.Lock()
	defer r.reviewing.Unlock()

	storedNote, _ := r.findNote(identity)
	if !storedNote.IsInspectionCopy() {
		return false, nil
	}

	conn, err := r.DialSysadmin(ctx)
	if err != nil {
		return true, err
	}

	defer func() { _ = conn.Close() }()

	note := storedNote

	note.Name, note.Released, err = r.readInspectionCopy(ctx, conn, note)
	if err != nil {
		return true, err
	}

	if task != nil && !note.Released {
		// Only the server's collation can tell whether both names mean the same database.
		db, err := findDatabase(ctx, conn, task.Name)
		isTaskDatabase = db != nil && db.name == note.Name

		if err != nil {
			return true, err
		}
	}

	// The task adds the copy to the group, so make it an ordinary database first.
	if isTaskDatabase && wantsDatabaseInGroup(task) {
		if err := r.adoptInspectionCopy(ctx, conn, note); err != nil {
			return true, err
		}

		note.Released = true
		isTaskDatabase = false
	}

	if note.Name != storedNote.Name || note.Released {
		err = r.saveNote(note)
	}

	return isTaskDatabase, err
}

// wantsDatabaseInGroup reports whether a task is about to make its database an ordinary database of the group.
func wantsDatabaseInGroup(task *ag.DatabaseTask) bool {
	// Copy means that the task runs on a secondary.
	if task.OnSecondary || task.Delete {
		return false
	}

	// Agreed means that a user has requested the database by name. That overrides Outside, which keeps it
	// out of the group.
	return task.PersonAgreed || !task.StaysOutsideGroup
}

// readInspectionCopy returns the current name of a database that was restored for inspection. note is the record of
// that restore. released is true if a user has dropped the database, added it to the group, or removed the extended
// property that marks it as a copy.
func (r *Restorer) readInspectionCopy(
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
		// The property was never set, or cannot be read now, so its absence would prove nothing.
		return db.name, false, nil
	}

	marks, err := queryRows(ctx, conn, tsql.IsRestoredCopy(db.name))
	if e := mssql.AsError(err); e != nil && e.Kind == ag.ErrMsg {
		return db.name, false, nil // SQL Server refuses the query, for example in single-user mode.
	}

	return db.name, len(marks) == 0, err
}

// adoptInspectionCopy turns a database that was restored for inspection into an ordinary one. It gets FULL recovery
// back, and loses the extended property that marks it as a copy.
func (r *Restorer) adoptInspectionCopy(ctx context.Context, conn mssql.Conn, note volume.RestoreNote) error {
	// The restore has set SIMPLE recovery. That stays if the source database had it too (note.Simple).
	if !note.Simple {
		if err := execBatch(ctx, conn, tsql.SetRecoveryFull(note.Name)); err != nil {
			return err
		}
	}

	return r.removeRestoredMark(ctx, conn, note.Name)
}
