//go:build linux

package initscripts

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/keys"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/sqlcmd/initscript"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// scriptTimeout limits one script.
const scriptTimeout = time.Hour

// createAndInitialize creates the database and runs its init scripts, up to the first that fails. A temporary login
// owns the database meanwhile, and is dropped at the end. A script's failure is returned in the report, not as an
// error.
func (j *job) createAndInitialize(
	ctx context.Context,
	task ag.DatabaseTask,
	initTask ag.InitTask,
	progress func(string, int),
) (ag.InitReport, error) {
	// Open stays true until transferToSA has taken the database from the temporary login.
	record := &initscript.Record{InitReport: ag.InitReport{Run: initTask.Run}, Open: true}
	// Check the scripts and the master key's password before anything is created.
	for i, content := range initTask.Scripts {
		script, err := initscript.Read(j.databaseName, content)
		if err != nil {
			return ag.InitReport{}, fmt.Errorf("init script %d: %w", i+1, err)
		}

		record.Digests = append(record.Digests, script.Digest)
	}

	if initTask.MasterKey != "" {
		if err := keys.CheckPasswordPolicy(initTask.MasterKey); err != nil {
			return ag.InitReport{}, err
		}
	}

	password := rand.Text() // it exists only here
	err := j.runner.create(ctx, task, func(ctx context.Context) (string, error) {
		return j.login, j.execAsSysadmin(ctx, tsql.CreateInitLogin(j.login, password).Text())
	}, progress)
	if err == nil {
		err = j.runScripts(ctx, record, initTask, password, progress)
	}

	// Clean up and read the outcome, even if the task was canceled.
	ctx = context.WithoutCancel(ctx) // each step has its own limit

	cleanUpErr := j.cleanUp(ctx)
	db, readErr := j.readDatabase(ctx)
	if report := db.toReport(); readErr == nil && report.State == ag.InitUnfinished {
		j.runner.LogOnce("temporary logins of init scripts", cleanUpErr)
		// If the cleanup has failed, the runner's loop tries it again.
		j.runner.needsSweep.CompareAndSwap(false, cleanUpErr != nil)
		report.Failure = cmp.Or(record.Failure, report.Failure)

		return report, nil
	}

	return db.toReport(), cmp.Or(err, cleanUpErr, readErr)
}

// runScripts creates the master key, if one is wanted, and runs the scripts in order. It writes the record before and
// after each script. A script's failure is stored in record.Failure.
func (j *job) runScripts(
	ctx context.Context,
	record *initscript.Record,
	initTask ag.InitTask,
	loginPassword string,
	progress func(string, int),
) error {
	db, err := j.readDatabase(ctx)
	if err != nil || db == nil || !db.ownedByInitLogin { // a user has created a database of this name in the meantime
		return err
	}

	if err := j.execAsSysadmin(ctx, tsql.RevokeCreateDatabase(j.login)); err != nil {
		return err
	}

	record.Created = db.createdAt
	if initTask.MasterKey != "" {
		if err := j.execInDatabase(ctx, tsql.CreateDatabaseMasterKey(initTask.MasterKey)); err != nil {
			record.Failure = &ag.InitFailure{Cause: ag.InitNoMasterKey, Msg: mssql.AsError(err).Number}
			return j.writeRecord(ctx, record)
		}
	}

	for i, content := range initTask.Scripts {
		// parsed again, so that only one parsed script is in memory
		script, err := initscript.Read(j.databaseName, content)
		if err != nil {
			return err
		}

		step := fmt.Sprintf("running init script %d of %d", i+1, len(initTask.Scripts))

		record.Started++
		if err := j.writeRecord(ctx, record); err != nil {
			return err
		}

		j.runner.Log.Info("Init script was started", "database", j.databaseName, "script", i+1)

		record.Failure, err = j.runScript(ctx, script, loginPassword, func(percent int) { progress(step, percent) })
		if err != nil {
			return err
		}

		if record.Failure != nil {
			return j.writeRecord(ctx, record)
		}

		record.Ended++
		if err := j.writeRecord(ctx, record); err != nil {
			record.Failure = &ag.InitFailure{Cause: ag.InitUnrecorded, Msg: mssql.AsError(err).Number}
			return err
		}
	}

	return nil
}

// runScript runs one init script in a new session of the temporary login. It returns how the script failed, or nil if
// it succeeded. An error means that the script could not start or was interrupted.
func (j *job) runScript(
	ctx context.Context,
	script initscript.Script,
	password string,
	progress func(percent int),
) (*ag.InitFailure, error) {
	conn, err := j.dialAsInitLogin(ctx, password)
	if err != nil {
		return nil, err
	}

	defer func() { _ = conn.Close() }()

	stream, ok := conn.(mssql.Streamer)
	if !ok {
		return nil, errors.New("the connection cannot run scripts")
	}

	ctx, cancel := context.WithTimeout(ctx, scriptTimeout)
	defer cancel()

	for i, batch := range script.Batches {
		progress(100 * i / len(script.Batches))

		for range batch.Count { // "GO 3" runs a batch three times
			var first firstError
			err := stream.Stream(ctx, batch.Text, &first)
			switch {
			case err == nil: // continue with the next batch
			case errors.Is(ctx.Err(), context.DeadlineExceeded):
				return &ag.InitFailure{Cause: ag.InitTimeout, Line: batch.Line(1)}, nil
			case ctx.Err() != nil || first.number == 0: // Without an error number, SQL Server has reported no error.
				return nil, errInterrupted
			case !batch.ContinueOnError: // the script does not ask to ignore errors
				return &ag.InitFailure{Cause: ag.InitError, Line: batch.Line(first.line), Msg: first.number}, nil
			}
		}
	}

	// Check that the script has left neither SET NOEXEC ON, which yields no row, nor an open transaction.
	row, err := mssql.FirstRow(conn.Query(ctx, tsql.InitSession()))
	switch {
	case err != nil:
		return nil, errInterrupted
	case row == nil:
		return &ag.InitFailure{Cause: ag.InitNotExecuted}, nil
	case row.Int(tsql.InitTransactions) > 0:
		return &ag.InitFailure{Cause: ag.InitOpenTransaction}, nil
	}

	return nil, nil
}

// errInterrupted replaces the error of the session, whose text can quote the script.
var errInterrupted = errors.New("the init script was interrupted")

// dialAsInitLogin opens a session of the temporary login in its database.
func (j *job) dialAsInitLogin(ctx context.Context, password string) (mssql.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, local.LoginTimeout+statementTimeout)
	defer cancel()

	conn, err := j.runner.Dial(ctx, j.login, password)
	if err != nil {
		return nil, err
	}

	if err := conn.Exec(ctx, tsql.Open(j.databaseName)); err != nil {
		_ = conn.Close()
		return nil, err
	}

	return conn, nil
}

// firstError keeps the number and the line of a batch's first error, and drops everything else.
type firstError struct {
	number int32
	line   int
}

// Notice receives a message of SQL Server, and remembers it if it is the first error. It omits the line of an error
// inside a procedure, because that is no line of the script.
func (f *firstError) Notice(notice mssql.Notice) error {
	const maxInformationalClass = 10
	if notice.Class > maxInformationalClass && f.number == 0 {
		f.number = notice.Number
		if notice.Procedure == "" {
			f.line = int(notice.Line)
		}
	}

	return nil
}

func (*firstError) Columns([]mssql.Column) error { return nil }
func (*firstError) Row([]any) error              { return nil }
func (*firstError) End() error                   { return nil }
func (*firstError) Affected(int64) error         { return nil }
