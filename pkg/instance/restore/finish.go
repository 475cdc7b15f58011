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

// errDropped is the failure of a restore whose database the server no longer lists. The cleanup then drops nothing: if
// it found the database, the list was wrong.
var errDropped = errors.New("was dropped")

// finishRestore completes a restore whose backups are all applied. It recovers and configures the database, deletes the
// downloads, and saves the end in the note, the job's record on the disk. It is safe to repeat after an interruption.
func (j *job) finishRestore(ctx context.Context, conn mssql.Conn) error {
	note := j.note
	// A secondary's copy must stay RESTORING, so that it can join the group.
	if note.Outcome != ag.RestoreCopy {
		j.meter.showActivity("recovering database %s", note.Name)

		db, err := j.recoverDatabase(ctx, conn)
		if err != nil {
			return err
		}

		remarks, marked, err := j.configureDatabase(ctx, conn, db)
		if err != nil {
			return err
		}

		// Service Broker can start the activation procedures of queues. So it comes after configureDatabase, which
		// removes the rights that the database had on its source server.
		broker, err := j.restoreBrokerSetting(ctx, conn, db.name)
		if err != nil {
			return err
		}

		note.Name = db.name
		note.Marked = marked
		note.Report.Notes = slices.Concat(note.Report.Notes, remarks, broker)
	}

	if err := removeFolder(j.deps.Site.Disk, j.spoolFolder()); err != nil {
		j.Log.Warn("Files of a restore could not be deleted", "err", err.Error())
	}

	note.Ended = j.now()

	note.Report.Finished = j.now()
	note.Report.Bytes = note.Report.TotalBytes
	if err := j.saveNote(note); err != nil {
		return &ag.Error{Kind: ag.ErrUnknown, Message: err.Error()} // the database is ready, so this is tried again
	}

	j.note = note

	return nil
}

// recoverDatabase runs RESTORE WITH RECOVERY if the database is still RESTORING, and returns the database once it is
// ONLINE. While SQL Server is recovering it, the error is a timeout, which the caller retries.
func (j *job) recoverDatabase(ctx context.Context, conn mssql.Conn) (*database, error) {
	db, err := findCreatedDatabase(ctx, conn, j.note)
	if err == nil && db != nil && db.state == ag.DatabaseRestoring {
		var target Target
		if target, err = j.readTarget(ctx, conn, j.task.Identity); err != nil {
			return nil, err
		}

		// A small edition cannot keep change data capture (KEEP_CDC).
		keepChangeCapture := !target.edition().Small
		statement := tsql.RecoverRestored(db.name, primaryFileName(j.note), keepChangeCapture)

		if err = (&restoreListener{}).run(ctx, conn, statement); err != nil {
			return nil, &stepError{what: "the last step (RESTORE WITH RECOVERY)", err: err}
		}

		db, err = findCreatedDatabase(ctx, conn, j.note)
	}

	switch {
	case err != nil:
		return nil, err
	case db == nil:
		return nil, fmt.Errorf("database %s %w while it was being restored", j.note.Name, errDropped)
	// Wait for the recovery, unless the job is canceled.
	case (db.state == ag.DatabaseRecovering || db.state == ag.DatabaseRecoveryPending) && j.canceled.Err() == nil:
		message := fmt.Sprintf("database %s is %s; see the error log of %s", db.name, db.state, j.Identity.Pod)
		return nil, &ag.Error{Kind: ag.ErrTimeout, Message: message}
	case db.state != ag.DatabaseOnline:
		return nil, fmt.Errorf("%w, because it may have been open: %s is %s; see the error log of %s",
			errKeepDatabase, db.name, db.state, j.Identity.Pod)
	}

	return db, nil
}

// configureDatabase removes the rights that a recovered database had on its source server, and marks a side-by-side
// copy with an extended property. marked is true if that property was set. The data is restored by now, so a setting
// that the database refuses becomes a remark instead of a failure.
func (j *job) configureDatabase(
	ctx context.Context,
	conn mssql.Conn,
	db *database,
) (remarks []string, marked bool, err error) {
	// db comes from a query that lacks AUTO_CLOSE, the name of sa and the family, so read those too.
	facts, err := findDatabase(ctx, conn, db.name)
	if err != nil {
		return nil, false, err
	}

	if facts == nil {
		return nil, false, fmt.Errorf("database %s %w while it was being restored", db.name, errDropped)
	}

	beside := j.note.Outcome == ag.RestoreBeside
	settings := []struct {
		needed bool
		what   string
		do     func() error
	}{
		{
			needed: j.note.Report.Import != nil,
			what:   "set MULTI_USER or READ_WRITE",
			do:     func() error { return execBatch(ctx, conn, tsql.OpenImported(db.name, j.Config.Group != "")) },
		},
		{
			needed: db.trustworthy,
			what:   "turn TRUSTWORTHY off",
			do:     func() error { return execBatch(ctx, conn, tsql.SetTrustworthy(db.name, false)) },
		},
		{
			needed: db.chaining,
			what:   "turn DB_CHAINING off",
			do:     func() error { return execBatch(ctx, conn, tsql.SetChaining(db.name, false)) },
		},
		{
			needed: facts.autoClose,
			what:   "turn AUTO_CLOSE off",
			do:     func() error { return execBatch(ctx, conn, tsql.SetAutoCloseOff(db.name)) },
		},
		{
			needed: beside || j.Config.RestoreTest,
			what:   "turn Service Broker off",
			do:     func() error { return execBatch(ctx, conn, tsql.DisableBroker(db.name)) },
		},
		{
			needed: true,
			what:   "make " + facts.saLogin + " the owner",
			do:     func() error { return changeOwner(ctx, conn, db.name, facts.saLogin) },
		},
		{
			needed: beside && !db.isSimple,
			what:   "set SIMPLE recovery",
			do:     func() error { return execBatch(ctx, conn, tsql.SetRecoverySimple(db.name)) },
		},
		{
			needed: beside,
			what:   "set the extended property " + tsql.RestoredMark,
			do: func() error {
				err := j.execInDatabase(ctx, db.name,
					tsql.MarkRestored(j.note.Source+" as of "+humanize.Exact(j.note.Report.Until)))
				marked = err == nil

				return err
			},
		},
		{
			needed: !beside,
			what:   "remove the extended property " + tsql.RestoredMark,
			do:     func() error { return j.removeRestoredMark(ctx, conn, db.name) },
		},
	}

	for _, setting := range settings {
		if !setting.needed {
			continue
		}

		err := setting.do()
		if isServerUnreachable(err) || ctx.Err() != nil {
			return nil, false, errors.Join(err, ctx.Err())
		}

		if err != nil {
			text := mssql.AsError(err).WithoutReason(describeError(err))
			remarks = append(remarks, fmt.Sprintf("cannot %s in database %s: %s", setting.what, db.name, text))
		}
	}

	if db.hasChangeCapture && !beside {
		remarks = append(remarks,
			"database "+db.name+" has change data capture, so its transaction log grows until a capture job runs; "+
				"check that with sys.sp_cdc_help_jobs, and create the jobs with sys.sp_cdc_add_job")
	}

	if err := j.deps.Restored(db.name, facts.family); err != nil {
		return nil, false, &ag.Error{Kind: ag.ErrUnknown, Message: err.Error()}
	}

	return remarks, marked, nil
}

// changeOwner makes login the owner of a database. It refuses if the change would fire a DDL trigger of that database,
// because the trigger's code would run as sysadmin.
func changeOwner(ctx context.Context, conn mssql.Conn, name, login string) error {
	triggers, err := queryRows(ctx, conn, tsql.OwnerTrigger(name))
	if err != nil {
		return err
	}

	if len(triggers) > 0 && !triggers[0].Null(tsql.EnteredTrigger) {
		return fmt.Errorf("its DDL trigger %s would run as sysadmin; check the trigger, and run: %s",
			triggers[0].Text(tsql.EnteredTrigger), tsql.WithoutName(tsql.OwnDatabase(name, login)))
	}

	return execBatch(ctx, conn, tsql.OwnDatabase(name, login))
}

// execInDatabase runs a batch inside a database, without rights on the server.
func (r *Restorer) execInDatabase(ctx context.Context, name string, batch tsql.InDatabase) error {
	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()

	return leastprivilege.Exec(ctx, r.DialSysadmin, name, batch)
}

// removeRestoredMark removes the extended property that marks a side-by-side copy. It enters the database only if the
// property exists.
func (r *Restorer) removeRestoredMark(ctx context.Context, conn mssql.Conn, name string) error {
	if marks, err := queryRows(ctx, conn, tsql.IsRestoredCopy(name)); len(marks) == 0 {
		return err
	}

	return r.execInDatabase(ctx, name, tsql.UnmarkRestored())
}

// dropUnfinished drops the database that this job has begun to restore. If its full backup was interrupted, the files
// that it has left are deleted too. The error is [errNotOurs] if a user has opened the database meanwhile.
func (j *job) dropUnfinished(ctx context.Context, conn mssql.Conn) error {
	db, err := findCreatedDatabase(ctx, conn, j.note)
	if err != nil {
		return err
	}

	// DataSteps counts the applied full and differential backups, so 0 means that the full backup never finished.
	fullWasInterrupted := j.note.DataSteps == 0
	if db != nil {
		// Save this before the drop. Otherwise a later attempt would conclude that a user has dropped the database.
		j.note.DataSteps = 0
		_ = j.saveNote(j.note) // on a full volume the database must still be dropped
		if err := (&restoreListener{}).run(ctx, conn,
			tsql.DropUnfinished(db.name, primaryFileName(j.note))); err != nil {
			return err
		}
	}

	if !fullWasInterrupted || j.deps.RemoveFile == nil {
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

// abandonRestore cleans up after a restore that has failed or was canceled, and returns its final answer. It removes
// the downloads and the unfinished database. cause is the error that has ended the restore.
func (j *job) abandonRestore(ctx context.Context, cause error) ag.TaskAnswer {
	j.reservedSpace.Store(nil)
	j.meter.showActivity("removing the unfinished database")

	cleanupErr := removeFolder(j.deps.Site.Disk, j.spoolFolder())
	if len(j.note.Files) > 0 && !errors.Is(cause, errKeepDatabase) && !errors.Is(cause, errDropped) {
		cleanupErr = errors.Join(cleanupErr, j.retryWhileUnreachable(ctx, j.dropUnfinished))
	}

	// The instance manager is stopping. Nothing is recorded, so the restore stays unfinished.
	if ctx.Err() != nil {
		return j.meter.progressAnswer()
	}

	// Tell the user the cause, and what the cleanup could not remove.
	lines := append(slices.Clone(j.remarks), describeError(cause))
	switch {
	case errors.Is(cleanupErr, errNotOurs):
		lines = append(lines, "database "+j.task.Name+" is open, so it was left as it is")
	case cleanupErr != nil:
		lines = append(lines,
			"the unfinished database "+j.task.Name+" could not be removed: "+describeError(cleanupErr))
	}

	// A canceled restore leaves no record, and counts as done.
	if j.canceled.Err() != nil {
		cleanupErr = errors.Join(cleanupErr, j.deleteNote(j.task.Identity))
		if cleanupErr != nil {
			j.Log.Warn("Canceled restore has left something behind", "database", j.task.Name, "err", cleanupErr.Error())
		}

		return ag.TaskAnswer{State: ag.TaskDone}
	}

	// Save the failure in the note, the job's record on the disk, so that later requests get the same answer.
	note := j.note
	// The note is still empty if the job has failed before its first plan.
	note.Identity = j.task.Identity

	note.Ended = j.now()
	note.Failure = &ag.Error{
		Kind:    mssql.AsError(cause).Kind,
		All:     mssql.AsError(cause).All,
		Message: strings.Join(lines, "\n"),
	}
	if err := j.saveNote(note); err != nil {
		j.Log.Warn("Failure of a restore could not be stored", "database", j.task.Name, "err", err.Error())
	}

	return finalAnswer(note)
}
