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

// reviewLoop keeps the notes true when people rename, drop or adopt a copy to look at, and cancels restores that are
// no longer asked for. It sends nothing to a server without such notes.
func (r *Restorer) reviewLoop(ctx context.Context) {
	for began := r.Clock.Now().Mono; local.Sleep(ctx, reviewInterval); {
		var failures error
		for _, n := range r.Objects.Get().Restores {
			switch {
			case n.Ended.IsZero() &&
				n.Following.Position == nil &&
				r.Clock.Now().Mono-began >= abandonAfter &&
				!r.isActive(n.Identity):
				r.Ask(ag.RestoreTask{Identity: n.Identity, Cancel: true})
			case !n.Ended.IsZero() && n.Beside():
				_, err := r.reviewBesideCopy(ctx, n.Identity, nil)
				failures = errors.Join(failures, err)
			}
		}

		r.LogOnce("restored copies", failures)
	}
}

// BeforeTask must be called before a database task. It fails while that database is being restored. It
// turns a copy to look at into an ordinary database if the task wants it in the group, and otherwise
// reports whether the database is such a copy.
func (r *Restorer) BeforeTask(ctx context.Context, t ag.DatabaseTask) (beside bool, err error) {
	for _, n := range r.Objects.Get().Restores {
		switch {
		case !strings.EqualFold(n.Name, t.Name):
		case n.Ended.IsZero(), t.Copy && n.Outcome == ag.RestoreCopy && n.Failure == nil:
			if t.Copy && n.Outcome != ag.RestoreCopy && (!r.isActive(n.Identity) || n.Following.Position != nil) {
				// The group has got the database in another way, and this one keeps its copy from coming.
				r.Ask(ag.RestoreTask{Identity: n.Identity, Cancel: true})
			}

			return false, &ag.Error{
				Kind:    ag.ErrUnreachable,
				Message: fmt.Sprintf("database %s is being restored on %s", n.Name, r.Identity.Pod),
			}
		case n.Beside() && !beside:
			if beside, err = r.reviewBesideCopy(ctx, n.Identity, &t); err != nil {
				return beside, err
			}
		}
	}

	return beside, nil
}

// reviewBesideCopy compares the note of a copy to look at with the server. With a task, it also releases the copy if
// the task wants it in the group, and reports whether the task's database is still such a copy.
func (r *Restorer) reviewBesideCopy(ctx context.Context, identity string, t *ag.DatabaseTask) (beside bool, err error) {
	r.reviewing.Lock()
	defer r.reviewing.Unlock()

	was, _ := r.findNote(identity)
	if !was.Beside() {
		return false, nil
	}

	c, err := r.DialSysadmin(ctx)
	if err != nil {
		return true, err
	}

	defer func() { _ = c.Close() }()

	n := was
	if n.Name, n.Released, err = r.readBesideCopy(ctx, c, n); err != nil {
		return true, err
	}

	if t != nil && !n.Released {
		d, err := findDatabase(ctx, c, t.Name) // the server's collation says whether the names are one
		beside = d != nil && d.name == n.Name

		if err != nil {
			return true, err
		}
	}

	if beside && !t.Copy && !t.Delete && (t.Agreed || !t.Outside) {
		if err := r.adoptBesideCopy(ctx, c, n); err != nil {
			return true, err
		}

		n.Released = true
		beside = false
	}

	if n.Name != was.Name || n.Released {
		err = r.saveNote(n)
	}

	return beside, err
}

// readBesideCopy returns the present name of a copy to look at, and whether a person has dropped it, added it to
// the group or removed its mark.
func (r *Restorer) readBesideCopy(
	ctx context.Context,
	c mssql.Conn,
	n volume.RestoreNote,
) (name string, released bool, err error) {
	d, err := findCreatedDatabase(ctx, c, n)
	switch {
	case err != nil || d == nil:
		return n.Name, true, err
	case d.isGrouped:
		return d.name, true, nil
	case !n.Marked || d.state != ag.DatabaseOnline:
		return d.name, false, nil
	}

	marks, err := queryRows(ctx, c, tsql.IsRestoredCopy(d.name))
	if e := mssql.AsError(err); e != nil && e.Kind == ag.ErrMsg {
		return d.name, false, nil // for example, it is in single-user mode
	}

	return d.name, len(marks) == 0, err
}

// adoptBesideCopy gives a copy the recovery model of its source, and removes its mark.
func (r *Restorer) adoptBesideCopy(ctx context.Context, c mssql.Conn, n volume.RestoreNote) error {
	if !n.Simple {
		if err := execBatch(ctx, c, tsql.SetRecoveryFull(n.Name)); err != nil {
			return err
		}
	}

	return r.removeRestoredMark(ctx, c, n.Name)
}
