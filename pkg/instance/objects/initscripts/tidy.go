//go:build linux

package initscripts

import (
	"cmp"
	"context"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// cleanUp gives the database to sa and drops the temporary login, if there is one. It can be repeated after any step.
func (j *job) cleanUp(ctx context.Context) error {
	logins, err := j.runner.SysadminRows(ctx, statementTimeout, tsql.InitLogins())
	isJobLogin := func(row mssql.Row) bool { return row.Text(tsql.LoginColumn) == j.login }
	if err != nil || !slices.ContainsFunc(logins, isJobLogin) {
		return err
	}

	if err := j.execAsSysadmin(ctx, tsql.RevokeCreateDatabase(j.login)); err != nil {
		return err
	}

	db, err := j.readDatabase(ctx)
	if err == nil && db != nil && db.needsTransfer() {
		err = j.transferToSA(ctx, db)
	}

	if err != nil {
		return err
	}

	return local.RetryWhileLoggedIn(ctx, func() error {
		return j.execAsSysadmin(ctx, tsql.DropLogin(ag.Login{Name: j.login}))
	})
}

// needsTransfer reports whether the database must still be given to sa. That is so while the temporary login owns it,
// and after an interrupted transfer.
func (d *database) needsTransfer() bool {
	if d.ownedByInitLogin {
		return true
	}

	// The record stays open until the transfer ends. With another creation time, it is about another database.
	return d.record != nil && d.record.Open && d.record.Created == d.createdAt
}

// transferToSA makes sa the owner of the database after its init scripts. Changing the owner needs rights on the
// server, and fires DDL triggers. So the triggers that the scripts created are disabled meanwhile, and enabled again at
// the end.
func (j *job) transferToSA(ctx context.Context, db *database) error {
	triggers, err := j.runner.SysadminRows(ctx, statementTimeout, tsql.EnabledTriggers(j.databaseName))
	if err != nil {
		return err
	}

	// Record the enabled triggers first, so that a retry after an interruption still knows which to enable.
	record := db.record
	for _, trigger := range triggers {
		if name := trigger.Text(tsql.EnteredTrigger); !slices.Contains(record.Triggers, name) {
			record.Triggers = append(record.Triggers, name)
		}
	}

	// If the record cannot be written, the temporary login must stay the owner: nothing else shows that the
	// database is unfinished. Open means that the transfer has not ended.
	record.Open = true
	if err := j.writeRecord(ctx, record); err != nil {
		return err
	}

	err = j.runner.WithSysadminFor(ctx, statementTimeout, func(ctx context.Context, c mssql.Conn) (err error) {
		for _, batch := range tsql.GiveDatabase(j.databaseName, db.saName) {
			if err = c.Exec(ctx, batch); err != nil {
				break
			}
		}

		// The batches above put the database into single-user mode.
		multiUserErr := c.Exec(ctx, tsql.SetMultiUser(j.databaseName)) // also after a failure

		return cmp.Or(err, multiUserErr)
	})
	if err != nil {
		return err
	}

	// Enable the triggers again, and record that the transfer has ended.
	var batches []tsql.InDatabase
	for _, name := range record.Triggers {
		batches = append(batches, tsql.EnableTrigger(name))
	}

	record.Open = false
	record.Triggers = nil

	return j.execInDatabase(ctx, append(batches, tsql.SetInitRecord(record.String()))...)
}
