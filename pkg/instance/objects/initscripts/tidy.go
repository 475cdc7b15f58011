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
	if err == nil &&
		db != nil && db.needsTransfer() {
		err = j.transferToSA(ctx, db)
	}

	if err != nil {
		return err
	}

	return local.RetryWhileLoggedIn(ctx, func() error {
		return j.execAsSysadmin(ctx, tsql.DropLogin(ag.Login{Name: j.login}))
	})
}

// needsTransfer reports whether the temporary login still owns the database, or the transfer to sa was not completed.
func (d *database) needsTransfer() bool {
	if d.ownedByInitLogin {
		return true
	}

	return d.record != nil && d.record.Open && d.record.Created == d.created
}

// transferToSA makes sa the owner of the database. That needs rights on the server and fires DDL triggers, so the
// triggers that the scripts created are disabled meanwhile.
func (j *job) transferToSA(ctx context.Context, db *database) error {
	triggers, err := j.runner.SysadminRows(ctx, statementTimeout, tsql.EnabledTriggers(j.name))
	if err != nil {
		return err
	}

	record := db.record
	for _, trigger := range triggers {
		if name := trigger.Text(tsql.EnteredTrigger); !slices.Contains(record.Triggers, name) {
			record.Triggers = append(record.Triggers, name)
		}
	}

	// Without a record only the owner tells that the database is unfinished, so the login stays if this fails.
	record.Open = true
	if err := j.writeRecord(ctx, record); err != nil {
		return err
	}

	err = j.runner.WithSysadminFor(ctx, statementTimeout, func(ctx context.Context, c mssql.Conn) (err error) {
		for _, batch := range tsql.GiveDatabase(j.name, db.sa) {
			if err = c.Exec(ctx, batch); err != nil {
				break
			}
		}

		multiUserErr := c.Exec(ctx, tsql.SetMultiUser(j.name)) // also after a failure

		return cmp.Or(err, multiUserErr)
	})
	if err != nil {
		return err
	}

	var batches []tsql.InDatabase
	for _, name := range record.Triggers {
		batches = append(batches, tsql.EnableTrigger(name))
	}

	record.Open = false
	record.Triggers = nil

	return j.execInDatabase(ctx, append(batches, tsql.SetInitRecord(record.String()))...)
}
