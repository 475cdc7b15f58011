package agops

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/encryptionscan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// deleteDatabase drops a database whose declaration was deleted. Its copies on the secondaries are dropped by their
// managers, which learn of it from the record. It returns the last log backup.
func (j *Joining) deleteDatabase(ctx context.Context) (backup string, err error) {
	db, err := j.readDatabase(ctx)
	if err != nil || db == nil {
		return "", err
	}

	users, err := j.queryRow(ctx, tsql.DatabaseUsers(db.name))
	if err != nil {
		return "", err
	}

	if users != nil && users.Int(tsql.UsersColumn) > 0 {
		return "", ag.NeedPerson(ag.ReasonInUse,
			"database %s is used by %d sessions, and is dropped once they have ended. "+
				"To keep it, set deletionPolicy to Retain", db.name, users.Int(tsql.UsersColumn))
	}

	if err = j.refuseDuringScan(ctx, db.name); err != nil {
		return "", err
	}

	if err = j.checkBackoff(db); err != nil {
		return "", err
	}

	defer func() { j.recordAttempt(db, err) }()

	if db.fullRecovery && db.hasLogChain {
		file := j.newBackupPath(db, "trn")
		if err = j.runBackup(ctx, "backing up the log of "+db.name+" to "+file,
			tsql.BackupLog(db.name, file)); err != nil {
			return "", err
		}

		backup = file
	}

	if j.Record != nil && db.family != "" {
		if err = j.Record.Enter(ag.RecordedDatabase{Name: db.name, Family: db.family, Joined: db.grouped}); err == nil {
			err = j.Record.Delete(db.name, db.family)
		}

		if err != nil {
			return backup, err
		}
	}

	j.Say("dropping database "+db.name, 0)

	if db.grouped {
		if err = j.execBatch(ctx, databaseTimeout, tsql.RemoveDatabase(j.Task.Group, db.name)); err != nil {
			return backup, err
		}
	}

	return backup, j.execBatch(ctx, databaseTimeout, tsql.DropDatabase(j.Task.Group, db.name))
}

// refuseDuringScan keeps a database in its group, with its copies, for as long as SQL Server would refuse to drop it.
func (j *Joining) refuseDuringScan(ctx context.Context, name string) error {
	scan, err := j.queryRow(ctx, tsql.UnfinishedScan(name))
	if err != nil || scan == nil {
		return err
	}

	return ag.NeedPerson(ag.ReasonInUse,
		"database %s is dropped once SQL Server allows that: it %s", name, encryptionscan.Describe(name, *scan))
}
