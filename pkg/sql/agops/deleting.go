package agops

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/encryptionscan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// remove drops a database whose declaration was deleted. Its copies on the secondaries are dropped by their managers,
// which learn of it from the record. It returns the last log backup.
func (j *Joining) remove(ctx context.Context) (backup string, err error) {
	d, err := j.look(ctx)
	if err != nil || d == nil {
		return "", err
	}

	users, err := j.query(ctx, tsql.DatabaseUsers(d.name))
	if err != nil {
		return "", err
	}

	if users != nil && users.Int(tsql.UsersColumn) > 0 {
		return "", ag.NeedPerson(ag.ReasonInUse,
			"database %s is used by %d sessions, and is dropped once they have ended. "+
				"To keep it, set deletionPolicy to Retain", d.name, users.Int(tsql.UsersColumn))
	}

	if err = j.refuseDuringScan(ctx, d.name); err != nil {
		return "", err
	}

	if err = j.again(d); err != nil {
		return "", err
	}

	defer func() { j.ended(d, err) }()

	if d.full && d.chain {
		file := j.file(d, "trn")
		if err = j.backup(ctx, "backing up the log of "+d.name+" to "+file, tsql.BackupLog(d.name, file)); err != nil {
			return "", err
		}

		backup = file
	}

	if j.Record != nil && d.family != "" {
		if err = j.Record.Enter(ag.RecordedDatabase{Name: d.name, Family: d.family, Joined: d.grouped}); err == nil {
			err = j.Record.Delete(d.name, d.family)
		}

		if err != nil {
			return backup, err
		}
	}

	j.Say("dropping database "+d.name, 0)

	if d.grouped {
		if err = j.exec(ctx, databaseTimeout, tsql.RemoveDatabase(j.Task.Group, d.name)); err != nil {
			return backup, err
		}
	}

	return backup, j.exec(ctx, databaseTimeout, tsql.DropDatabase(j.Task.Group, d.name))
}

// refuseDuringScan keeps a database in its group, with its copies, for as long as SQL Server would refuse to drop it.
func (j *Joining) refuseDuringScan(ctx context.Context, name string) error {
	scan, err := j.query(ctx, tsql.UnfinishedScan(name))
	if err != nil || scan == nil {
		return err
	}

	return ag.NeedPerson(ag.ReasonInUse,
		"database %s is dropped once SQL Server allows that: it %s", name, encryptionscan.Describe(name, *scan))
}
