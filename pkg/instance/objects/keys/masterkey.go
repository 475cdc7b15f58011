//go:build linux

package keys

import (
	"context"
	"errors"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/leastprivilege"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// masterKeyTimeout limits a task, so that it ends before the deadline of the operator's request.
const masterKeyTimeout = 4 * time.Second

const (
	msgWrongPassword = 15313
	msgStoredAlready = 15594
)

var errNoDatabase = errors.New("the server does not have the database yet")

// ReportMasterKey reports on the master key of a database that is online.
func ReportMasterKey(ctx context.Context, srv *local.Server, database string) (*ag.MasterKeyReport, error) {
	rows, err := srv.SysadminRows(ctx, masterKeyTimeout, tsql.DatabaseMasterKey(database))
	if err != nil {
		return nil, err
	}

	if len(rows) == 0 {
		return nil, errNoDatabase
	}

	return &ag.MasterKeyReport{
		Family:   rows[0].Text(tsql.KeyFamily),
		Grouped:  rows[0].Bool(tsql.DatabaseGrouped),
		Modified: rows[0].Text(tsql.KeyModified),
	}, nil
}

// CheckPasswordPolicy refuses a password with which SQL Server would create no key.
func CheckPasswordPolicy(password ag.Password) error {
	if local.CheckPasswordPolicy(string(password)) == nil {
		return nil
	}

	return ag.NewPersonError(ag.ReasonMasterKeyBlocked,
		"the password is too weak for a new master key; put one into the Secret that has 8 to 128 characters "+
			"from three of these classes: uppercase letters, lowercase letters, digits, symbols")
}

// DoMasterKeyTask makes SQL Server open a database's master key automatically, by storing the key's password on this
// server. On the primary it first creates the key if it is missing, and verifies the password. Only the primary returns
// a report.
func DoMasterKeyTask(ctx context.Context, srv *local.Server, task ag.MasterKeyTask) (*ag.MasterKeyReport, error) {
	ctx, cancel := context.WithTimeout(ctx, masterKeyTimeout)
	defer cancel()

	if task.Copy { // a secondary only stores the password
		rows, err := srv.SysadminRows(ctx, masterKeyTimeout, tsql.DatabaseFacts(task.Database))
		if err != nil {
			return nil, err
		}

		if len(rows) == 0 || !rows[0].Bool(tsql.DatabaseGrouped) { // a database outside the group only shares the name
			return nil, errNoDatabase
		}

		return nil, storeMasterKeyPassword(ctx, srv.DialSysadmin, task)
	}

	report, err := ReportMasterKey(ctx, srv, task.Database)
	if err == nil && report.Modified == "" { // the database has no master key
		if err = createMasterKey(ctx, srv, task); err == nil {
			// Read the new key's time before the password is verified, so that any later change is noticed.
			report, err = ReportMasterKey(ctx, srv, task.Database)
		}
	}

	if err == nil {
		err = proveMasterKeyPassword(ctx, srv, task)
	}

	if err == nil {
		err = storeMasterKeyPassword(ctx, srv.DialSysadmin, task)
	}

	if err == nil && srv.Config.Contained && report.Grouped { // the group's own master has credentials too
		err = storeMasterKeyPassword(ctx, srv.DialInside, task)
	}

	return report, err
}

// createMasterKey creates the master key of the task's database. It refuses if the password is too weak, or if a DDL
// trigger could read the password.
func createMasterKey(ctx context.Context, srv *local.Server, task ag.MasterKeyTask) error {
	if err := CheckPasswordPolicy(task.Password); err != nil {
		return err
	}

	err := leastprivilege.Exec(
		ctx, srv.DialerForDatabase(task.Database), task.Database, tsql.CreateDatabaseMasterKey(task.Password),
	)
	if mssql.AsError(err).Has(tsql.MsgKeyTrigger) {
		return ag.NewPersonError(ag.ReasonMasterKeyBlocked,
			"database %s has a DDL trigger for CREATE_MASTER_KEY, which may read the password, so no key was created; "+
				"disable the trigger until the key exists, or create the key yourself", task.Database)
	}

	return redactMessage("CREATE MASTER KEY", err)
}

// proveMasterKeyPassword returns an error unless the task's password opens the database's master key.
func proveMasterKeyPassword(ctx context.Context, srv *local.Server, task ag.MasterKeyTask) error {
	err := srv.WithSysadmin(ctx, func(c mssql.Conn) error {
		return c.Exec(ctx, tsql.ProveMasterKeyPassword(task.Database, task.Password).Text())
	})
	if mssql.AsError(err).Has(msgWrongPassword) {
		return ag.NewPersonError(ag.ReasonMasterKeyBlocked,
			"the password in the Secret does not open the master key of database %s, so nothing was changed; "+
				"put the key's password into the Secret, or add the new one to the key with ALTER MASTER KEY ADD "+
				"ENCRYPTION BY PASSWORD", task.Database)
	}

	return redactMessage("OPEN MASTER KEY", err)
}

// storeMasterKeyPassword stores the password on the server, so that SQL Server opens the master key automatically. A
// password that is already stored is not an error.
func storeMasterKeyPassword(ctx context.Context, dial leastprivilege.Dial, task ag.MasterKeyTask) error {
	conn, err := dial(ctx)
	if err != nil {
		return err
	}

	defer func() { _ = conn.Close() }()

	err = conn.Exec(ctx, tsql.StoreMasterKeyPassword(task.Database, task.Password).Text())
	if mssql.AsError(err).Has(msgStoredAlready) {
		return nil
	}

	return redactMessage("sp_control_dbmasterkey_password", err)
}

// redactMessage keeps only the number of a message of SQL Server, whose text can quote the password.
func redactMessage(statement string, err error) error {
	if e := mssql.AsError(err); e != nil && e.Number != 0 {
		return &ag.Error{Kind: e.Kind, Number: e.Number, Message: "SQL Server refuses " + statement}
	}

	return err
}
