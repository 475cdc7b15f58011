//go:build linux

package initscripts

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/leastprivilege"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/sqlcmd/initscript"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// statementTimeout limits each step except a script.
const statementTimeout = time.Minute

// unknownRun is the run of a database that has lost its record, or was interrupted before it had one.
const unknownRun = "unknown"

// job is the work on one database.
type job struct {
	runner      *Runner
	name, login string
}

func (r *Runner) newJob(name string) *job { return &job{runner: r, name: name, login: loginOf(name)} }

// loginOf returns the name of the temporary login for a database.
func loginOf(database string) string {
	sum := sha256.Sum256([]byte(strings.ToLower(database)))
	return tsql.InitLoginPrefix + hex.EncodeToString(sum[:8])
}

// database is what the server has under the job's name.
type database struct {
	created, sa string
	// ownedByInitLogin is true while the temporary login owns the database.
	ownedByInitLogin   bool
	grouped, restoring bool
	record             *initscript.Record
}

// toReport returns the state of the database's init scripts. A nil database is reported as absent.
func (d *database) toReport() ag.InitReport {
	if d == nil {
		return ag.InitReport{State: ag.InitAbsent}
	}

	return d.record.Report(d.created, d.grouped)
}

// readDatabase reads the job's database and its record. It returns nil if there is no such database.
func (j *job) readDatabase(ctx context.Context) (*database, error) {
	if j.name == "" {
		return nil, nil
	}

	rows, err := j.runner.SysadminRows(ctx, statementTimeout, tsql.InitDatabases(j.name))
	if err != nil || len(rows) == 0 {
		return nil, err
	}

	row := rows[0]
	db := &database{
		created:          row.Time(tsql.InitCreated).Format("2006-01-02T15:04:05.000"),
		sa:               row.Text(tsql.DatabaseSA),
		ownedByInitLogin: row.Text(tsql.InitOwner) == j.login,
		grouped:          row.Bool(tsql.DatabaseGrouped),
		restoring:        mssql.EnumValue(row, tsql.DatabaseState, ag.DatabaseStates) == ag.DatabaseRestoring,
	}
	// A database that is still recovering must not pass for one without a record, so its error is returned.
	if db.ownedByInitLogin || !db.restoring {
		if rows, err = j.runner.SysadminRows(ctx, statementTimeout, tsql.InitRecord(j.name)); err != nil {
			return nil, err
		}

		if len(rows) > 0 {
			db.record = initscript.Parse(rows[0].Text(tsql.InitValue))
		}
	}

	if db.ownedByInitLogin && db.record == nil {
		db.record = &initscript.Record{InitReport: ag.InitReport{Run: unknownRun}, Created: db.created}
	}

	return db, nil
}

// runTask creates the database and runs its scripts if it does not exist yet. Otherwise it reports the database's
// state, or drops an unfinished database if the task asks for that.
func (j *job) runTask(
	ctx context.Context,
	task ag.DatabaseTask,
	init ag.InitTask,
	progress func(string, int),
) (ag.InitReport, error) {
	// An unfinished database is reported, and can be dropped, even if its scripts have made it impossible to clean up.
	cleanUpErr := j.cleanUp(ctx)

	db, err := j.readDatabase(ctx)
	report := db.toReport()
	mayBeOfThisRun := report.Run == init.Run || report.Run == unknownRun

	switch {
	case err != nil:
		return report, err
	case report.State == ag.InitUnfinished && init.Drop && mayBeOfThisRun:
		return ag.InitReport{State: ag.InitAbsent}, j.dropDatabase(ctx)
	case report.State == ag.InitUnfinished:
		return report, nil
	case cleanUpErr == nil && report.State == ag.InitForeign && !db.restoring:
		objects, err := j.runner.SysadminRows(ctx, statementTimeout, tsql.AnyUserObject(j.name))
		report.Empty = len(objects) == 0

		return report, err
	case cleanUpErr != nil || db != nil || len(init.Scripts) == 0:
		return report, cleanUpErr
	}

	return j.createAndInitialize(ctx, task, init, progress)
}

// dropDatabase drops a database whose init scripts did not finish, unless sessions use it.
func (j *job) dropDatabase(ctx context.Context) error {
	users, err := j.runner.SysadminRows(ctx, statementTimeout, tsql.DatabaseUsers(j.name))
	if err != nil {
		return err
	}

	if len(users) > 0 && users[0].Int(tsql.UsersColumn) > 0 {
		return ag.NewPersonError(ag.ReasonInUse,
			"database %s is used by %d sessions, so it was not dropped; close them first",
			j.name, users[0].Int(tsql.UsersColumn))
	}

	// The database is in no group, so the role of this server does not matter.
	if err := j.execAsSysadmin(ctx, tsql.DropDatabase("", j.name)); err != nil {
		return err
	}

	j.runner.Log.Info("Database with unfinished init scripts was dropped", "database", j.name)

	return j.cleanUp(ctx)
}

// markKept records that an unfinished database is used as it is, and removes the temporary login.
func (j *job) markKept(ctx context.Context, db *database) error {
	db.record.Kept = true
	if err := j.writeRecord(ctx, db.record); err != nil {
		return err
	}

	return j.cleanUp(ctx)
}

// writeRecord stores the progress of the init scripts in the database.
func (j *job) writeRecord(ctx context.Context, record *initscript.Record) error {
	return j.execInDatabase(ctx, tsql.SetInitRecord(record.String()))
}

// execInDatabase runs batches in a session that is confined to the database. A trigger that a script created can choose
// the text of an error, so only the error's number is kept.
func (j *job) execInDatabase(ctx context.Context, batches ...tsql.InDatabase) error {
	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()

	err := leastprivilege.Exec(ctx, j.runner.DialSysadmin, j.name, batches...)
	if sqlErr := mssql.AsError(err); sqlErr != nil && sqlErr.Kind == ag.ErrMsg {
		return &ag.Error{
			Kind:    ag.ErrMsg,
			Number:  sqlErr.Number,
			Message: "database " + j.name + " refuses the record of its init scripts",
		}
	}

	return err
}

func (j *job) execAsSysadmin(ctx context.Context, batch string) error {
	return j.runner.WithSysadminFor(ctx, statementTimeout, func(ctx context.Context, c mssql.Conn) error {
		return mssql.ExecGuarded(ctx, c, batch)
	})
}
