//go:build linux

package restore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/leastprivilege"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// errKeepDatabase is the failure of a restore whose database must stay, because applications can have written to it.
var errKeepDatabase = errors.New("the database does not open, and is not dropped")

// finishRestore gives a database that has all its backups the outcome that the task asks for. It can be repeated.
func (j *job) finishRestore(ctx context.Context, c mssql.Conn) error {
	n := j.note
	if n.Outcome != ag.RestoreCopy {
		j.meter.showActivity("recovering database %s", n.Name)

		d, err := j.recoverDatabase(ctx, c)
		if err != nil {
			return err
		}

		remarks, marked, err := j.configureDatabase(ctx, c, d)
		if err != nil {
			return err
		}

		// Procedures of queues can start from here on, so the database has lost its rights first.
		broker, err := j.restoreBrokerSetting(ctx, c, d.name)
		if err != nil {
			return err
		}

		n.Name, n.Marked, n.Report.Notes = d.name, marked, slices.Concat(n.Report.Notes, remarks, broker)
	}

	if err := removeFolder(j.deps.Site.Disk, j.spoolFolder()); err != nil {
		j.Log.Warn("Files of a restore could not be deleted", "err", err.Error())
	}

	n.Ended, n.Report.Finished, n.Report.Bytes = j.now(), j.now(), n.Report.TotalBytes
	if err := j.saveNote(n); err != nil {
		return &ag.Error{Kind: ag.ErrUnknown, Message: err.Error()} // the database is ready, so this is tried again
	}

	j.note = n

	return nil
}

// recoverDatabase opens the database, unless it is open.
func (j *job) recoverDatabase(ctx context.Context, c mssql.Conn) (*database, error) {
	d, err := findCreatedDatabase(ctx, c, j.note)
	if err == nil && d != nil && d.state == ag.DatabaseRestoring {
		var target Target
		if target, err = j.readTarget(ctx, c, j.task.Identity); err != nil {
			return nil, err
		}

		if err = (&restoreListener{}).run(ctx, c,
			tsql.RecoverRestored(d.name, firstFile(j.note), !target.edition().Small)); err != nil {
			return nil, &stepError{what: "the last step (RESTORE WITH RECOVERY)", err: err}
		}

		d, err = findCreatedDatabase(ctx, c, j.note)
	}

	switch {
	case err != nil:
		return nil, err
	case d == nil:
		return nil, fmt.Errorf("database %s was dropped while it was being restored", j.note.Name)
	case (d.state == ag.DatabaseRecovering || d.state == ag.DatabaseRecoveryPending) && j.canceled.Err() == nil:
		return nil, &ag.Error{Kind: ag.ErrTimeout, Message: fmt.Sprintf("database %s is %s", d.name, d.state)}
	case d.state != ag.DatabaseOnline:
		return nil, fmt.Errorf("%w, because it may have been open: %s is %s; see the error log of %s",
			errKeepDatabase, d.name, d.state, j.Identity.Pod)
	}

	return d, nil
}

// configureDatabase takes from an open database the rights that it had elsewhere, and marks a copy to look at. The data
// is back by now, so what the database refuses becomes a remark instead of a failure.
func (j *job) configureDatabase(
	ctx context.Context,
	c mssql.Conn,
	d *database,
) (remarks []string, marked bool, err error) {
	facts, err := findDatabase(ctx, c, d.name)
	if err != nil {
		return nil, false, err
	}

	if facts == nil {
		return nil, false, fmt.Errorf("database %s was dropped while it was being restored", d.name)
	}

	beside := j.note.Outcome == ag.RestoreBeside
	for _, s := range []struct {
		needed bool
		what   string
		do     func() error
	}{
		{
			needed: j.note.Report.Import != nil,
			what:   "set MULTI_USER or READ_WRITE",
			do:     func() error { return execBatch(ctx, c, tsql.OpenImported(d.name, j.Config.Group != "")) },
		},
		{
			needed: d.trustworthy,
			what:   "turn TRUSTWORTHY off",
			do:     func() error { return execBatch(ctx, c, tsql.SetTrustworthy(d.name, false)) },
		},
		{
			needed: d.chaining,
			what:   "turn DB_CHAINING off",
			do:     func() error { return execBatch(ctx, c, tsql.SetChaining(d.name, false)) },
		},
		{
			needed: facts.autoClose,
			what:   "turn AUTO_CLOSE off",
			do:     func() error { return execBatch(ctx, c, tsql.SetAutoCloseOff(d.name)) },
		},
		{
			needed: beside || j.Config.RestoreTest,
			what:   "turn Service Broker off",
			do:     func() error { return execBatch(ctx, c, tsql.DisableBroker(d.name)) },
		},
		{
			needed: true,
			what:   "make " + facts.saLogin + " the owner",
			do:     func() error { return changeOwner(ctx, c, d.name, facts.saLogin) },
		},
		{
			needed: beside && !d.isSimple,
			what:   "set SIMPLE recovery",
			do:     func() error { return execBatch(ctx, c, tsql.SetRecoverySimple(d.name)) },
		},
		{
			needed: beside,
			what:   "set the extended property " + tsql.RestoredMark,
			do: func() error {
				err := j.execInDatabase(ctx, d.name,
					tsql.MarkRestored(j.note.Source+" as of "+humanize.Exact(j.note.Report.Until)))
				marked = err == nil

				return err
			},
		},
		{
			needed: !beside,
			what:   "remove the extended property " + tsql.RestoredMark,
			do:     func() error { return j.removeRestoredMark(ctx, c, d.name) },
		},
	} {
		if !s.needed {
			continue
		}

		if err := s.do(); isServerUnreachable(err) || ctx.Err() != nil {
			return nil, false, errors.Join(err, ctx.Err())
		} else if err != nil {
			_, text := ag.PersonNeeded(describeError(err))
			remarks = append(remarks, fmt.Sprintf("cannot %s in database %s: %s", s.what, d.name, text))
		}
	}

	if d.hasChangeCapture && !beside {
		remarks = append(remarks,
			"database "+d.name+" has change data capture, so its transaction log grows until a capture job runs; "+
				"check that with sys.sp_cdc_help_jobs, and create the jobs with sys.sp_cdc_add_job")
	}

	if err := j.deps.Restored(d.name, facts.family); err != nil {
		return nil, false, &ag.Error{Kind: ag.ErrUnknown, Message: err.Error()}
	}

	return remarks, marked, nil
}

// changeOwner changes the owner of a database. That needs rights on the server, so it must not run a trigger
// of the database.
func changeOwner(ctx context.Context, c mssql.Conn, name, login string) error {
	triggers, err := queryRows(ctx, c, tsql.OwnerTrigger(name))
	if err != nil {
		return err
	}

	if len(triggers) > 0 && !triggers[0].Null(tsql.EnteredTrigger) {
		return fmt.Errorf("its DDL trigger %s would run as sysadmin; check the trigger, and run: %s",
			triggers[0].Text(tsql.EnteredTrigger), tsql.OwnDatabase(name, login))
	}

	return execBatch(ctx, c, tsql.OwnDatabase(name, login))
}

func (r *Restorer) execInDatabase(ctx context.Context, name string, batch tsql.InDatabase) error {
	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()

	return leastprivilege.Exec(ctx, r.DialSysadmin, name, batch)
}

// removeRestoredMark enters the database only if it has the mark.
func (r *Restorer) removeRestoredMark(ctx context.Context, c mssql.Conn, name string) error {
	if marks, err := queryRows(ctx, c, tsql.IsRestoredCopy(name)); len(marks) == 0 {
		return err
	}

	return r.execInDatabase(ctx, name, tsql.UnmarkRestored())
}

// dropUnfinished drops the unfinished database and its files. It returns [errNotOurs] for one that has been opened.
func (j *job) dropUnfinished(ctx context.Context, c mssql.Conn) error {
	d, err := findCreatedDatabase(ctx, c, j.note)
	if err != nil {
		return err
	}

	interrupted := j.note.DataSteps == 0
	if d != nil {
		j.note.DataSteps = 0
		_ = j.saveNote(j.note) // on a full volume the database must still be dropped
		if err := (&restoreListener{}).run(ctx, c, tsql.DropUnfinished(d.name, firstFile(j.note))); err != nil {
			return err
		}
	}

	if !interrupted || j.deps.RemoveFile == nil {
		return nil
	}

	// A full backup that was interrupted can leave files that no database has.
	for _, path := range j.note.Files {
		if err := j.deps.RemoveFile(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}

	return nil
}

// abandonRestore removes what a failed or canceled job has created, and records the failure.
func (j *job) abandonRestore(ctx context.Context, cause error) ag.TaskAnswer {
	j.reservedSpace.Store(nil)
	j.meter.showActivity("removing the unfinished database")

	left := removeFolder(j.deps.Site.Disk, j.spoolFolder())
	if len(j.note.Files) > 0 && !errors.Is(cause, errKeepDatabase) {
		left = errors.Join(left, j.retryWhileUnreachable(ctx, j.dropUnfinished))
	}

	if ctx.Err() != nil {
		return j.meter.progressAnswer()
	}

	lines := append(slices.Clone(j.remarks), describeError(cause))
	switch {
	case errors.Is(left, errNotOurs):
		lines = append(lines, "database "+j.task.Name+" is open, so it was left as it is")
	case left != nil:
		lines = append(lines, "the unfinished database "+j.task.Name+" could not be removed: "+describeError(left))
	}

	if j.canceled.Err() != nil {
		left = errors.Join(left, j.deleteNote(j.task.Identity))
		if left != nil {
			j.Log.Warn("Canceled restore has left something behind", "database", j.task.Name, "err", left.Error())
		}

		return ag.TaskAnswer{State: ag.TaskDone}
	}

	n := j.note
	n.Identity, n.Ended, n.Failure = j.task.Identity, j.now(), &ag.Error{
		Kind:    mssql.AsError(cause).Kind,
		All:     mssql.AsError(cause).All,
		Message: strings.Join(lines, "\n"),
	}
	if err := j.saveNote(n); err != nil {
		j.Log.Warn("Failure of a restore could not be stored", "database", j.task.Name, "err", err.Error())
	}

	return finalAnswer(n)
}
