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

// reviewLoop periodically checks the notes, the records of restores on the data volume. It cancels interrupted restores
// that are no longer requested. It also updates the note of a side-by-side copy (a database restored for inspection)
// that a user has renamed, dropped or added to the group. Without such notes, it sends nothing to SQL Server.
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

// isAbandoned reports whether the unfinished restore that note records is no longer wanted: the review loop, which
// started at loopBegan, has run for abandonAfter, and no job is working on the restore.
func (r *Restorer) isAbandoned(note volume.RestoreNote, loopBegan time.Duration) bool {
	// Following.Position is set once a log-shipping restore has its full backup. Such a restore is never abandoned.
	if !note.Ended.IsZero() || note.Following.Position != nil {
		return false
	}

	return r.Clock.Now().Mono-loopBegan >= abandonAfter && !r.isActive(note.Identity)
}

// BeforeTask must be called before a task that creates, joins or deletes a database. It returns an error while that
// database is being restored. beside is true if the database is a side-by-side copy, which was restored for inspection
// only. If the task wants such a copy in the group, the copy becomes an ordinary database, and beside is false.
func (r *Restorer) BeforeTask(ctx context.Context, task ag.DatabaseTask) (beside bool, err error) {
	for _, note := range r.Objects.Get().Restores {
		// A note is the record of one restore. task.Copy means that this server is a secondary. The copy that was
		// restored for a secondary stays RESTORING after its restore has ended, until it joins the group.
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

// reviewBesideCopy updates the note (the stored record) of a side-by-side copy, a database restored for inspection, if
// a user has renamed or released the copy. Released means that it is no longer such a copy. task can be nil. If task
// wants the copy in the group, the copy is released here. beside is true if the task's database is still the
// side-by-side copy, and also if an error leaves that open.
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
	// Copy means that the task runs on a secondary.
	if task.Copy || task.Delete {
		return false
	}

	// Agreed means that a user has requested the database by name. That overrides Outside, which keeps it
	// out of the group.
	return task.Agreed || !task.Outside
}

// readBesideCopy returns the current name of the side-by-side copy that note records. released is true if
// the database is no longer a copy for inspection: a user has dropped it, added it to the group, or
// removed the extended property that marks it.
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
		// The property was never set, or cannot be read now, so its absence would prove nothing.
		return db.name, false, nil
	}

	marks, err := queryRows(ctx, conn, tsql.IsRestoredCopy(db.name))
	if e := mssql.AsError(err); e != nil && e.Kind == ag.ErrMsg {
		return db.name, false, nil // SQL Server refuses the query, for example in single-user mode.
	}

	return db.name, len(marks) == 0, err
}

// adoptBesideCopy turns a side-by-side copy into an ordinary database. The restore has set the copy to SIMPLE recovery,
// so it gets FULL unless its source had SIMPLE too. Then the extended property that marks it is removed.
func (r *Restorer) adoptBesideCopy(ctx context.Context, conn mssql.Conn, note volume.RestoreNote) error {
	if !note.Simple {
		if err := execBatch(ctx, conn, tsql.SetRecoveryFull(note.Name)); err != nil {
			return err
		}
	}

	return r.removeRestoredMark(ctx, conn, note.Name)
}
