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
	if err != nil ||
		!slices.ContainsFunc(logins, func(l mssql.Row) bool { return l.Text(tsql.LoginColumn) == j.login }) {
		return err
	}

	if err := j.execAsSysadmin(ctx, tsql.RevokeCreateDatabase(j.login)); err != nil {
		return err
	}

	d, err := j.readDatabase(ctx)
	if err == nil &&
		d != nil &&
		(d.ownedByInitLogin || (d.record != nil && d.record.Open && d.record.Created == d.created)) {
		err = j.transferToSA(ctx, d)
	}

	if err != nil {
		return err
	}

	return local.AfterLogout(ctx, func() error {
		return j.execAsSysadmin(ctx, tsql.DropLogin(ag.Login{Name: j.login}))
	})
}

// transferToSA changes the owner. That needs rights on the server and fires DDL triggers, so those of the scripts are
// disabled for that time.
func (j *job) transferToSA(ctx context.Context, d *database) error {
	triggers, err := j.runner.SysadminRows(ctx, statementTimeout, tsql.EnabledTriggers(j.name))
	if err != nil {
		return err
	}

	r := d.record
	for _, t := range triggers {
		if name := t.Text(tsql.EnteredTrigger); !slices.Contains(r.Triggers, name) {
			r.Triggers = append(r.Triggers, name)
		}
	}

	// Without a record only the owner tells that the database is unfinished, so the login stays if this fails.
	r.Open = true
	if err := j.writeRecord(ctx, r); err != nil {
		return err
	}

	err = j.runner.WithSysadminFor(ctx, statementTimeout, func(ctx context.Context, c mssql.Conn) (err error) {
		for _, b := range tsql.GiveDatabase(j.name, d.sa) {
			if err = c.Exec(ctx, b); err != nil {
				break
			}
		}

		return cmp.Or(err, c.Exec(ctx, tsql.SetMultiUser(j.name)))
	})
	if err != nil {
		return err
	}

	var batches []tsql.InDatabase
	for _, name := range r.Triggers {
		batches = append(batches, tsql.EnableTrigger(name))
	}

	r.Open = false
	r.Triggers = nil

	return j.execInDatabase(ctx, append(batches, tsql.SetInitRecord(r.String()))...)
}
