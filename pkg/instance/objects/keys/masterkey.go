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

// masterKeyTimeout ends before the deadline of the operator's request.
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
	if local.CheckPolicy(string(password)) == nil {
		return nil
	}

	return ag.NeedPerson(ag.ReasonMasterKeyBlocked,
		"the password is too weak for a new master key; put one into the Secret that has 8 to 128 characters "+
			"from three of these classes: uppercase letters, lowercase letters, digits, symbols")
}

// DoMasterKeyTask carries out a task. Only the primary has a report.
func DoMasterKeyTask(ctx context.Context, srv *local.Server, t ag.MasterKeyTask) (*ag.MasterKeyReport, error) {
	ctx, cancel := context.WithTimeout(ctx, masterKeyTimeout)
	defer cancel()

	if t.Copy {
		rows, err := srv.SysadminRows(ctx, masterKeyTimeout, tsql.DatabaseFacts(t.Database))
		if err != nil {
			return nil, err
		}

		if len(rows) == 0 || !rows[0].Bool(tsql.DatabaseGrouped) { // another database of that name has another family
			return nil, errNoDatabase
		}

		return nil, storeMasterKeyPassword(ctx, srv.DialSysadmin, t)
	}

	r, err := ReportMasterKey(ctx, srv, t.Database)
	if err == nil && r.Modified == "" {
		if err = createMasterKey(ctx, srv, t); err == nil {
			r, err = ReportMasterKey(ctx, srv, t.Database) // before the proof, so that a later change of the key shows
		}
	}

	if err == nil {
		err = proveMasterKeyPassword(ctx, srv, t)
	}

	if err == nil {
		err = storeMasterKeyPassword(ctx, srv.DialSysadmin, t)
	}

	if err == nil && srv.Config.Contained && r.Grouped { // the group's own master has credentials too
		err = storeMasterKeyPassword(ctx, srv.DialInside, t)
	}

	return r, err
}

func createMasterKey(ctx context.Context, srv *local.Server, t ag.MasterKeyTask) error {
	if err := CheckPasswordPolicy(t.Password); err != nil {
		return err
	}

	err := leastprivilege.Exec(ctx, srv.DialFor(t.Database), t.Database, tsql.CreateDatabaseMasterKey(t.Password))
	if mssql.AsError(err).Has(tsql.MsgKeyTrigger) {
		return ag.NeedPerson(ag.ReasonMasterKeyBlocked,
			"database %s has a DDL trigger for CREATE_MASTER_KEY, which may read the password, so no key was created; "+
				"disable the trigger until the key exists, or create the key yourself", t.Database)
	}

	return redactMessage("CREATE MASTER KEY", err)
}

func proveMasterKeyPassword(ctx context.Context, srv *local.Server, t ag.MasterKeyTask) error {
	err := srv.WithSysadmin(ctx, func(c mssql.Conn) error {
		return c.Exec(ctx, tsql.ProveMasterKeyPassword(t.Database, t.Password).Text())
	})
	if mssql.AsError(err).Has(msgWrongPassword) {
		return ag.NeedPerson(ag.ReasonMasterKeyBlocked,
			"the password in the Secret does not open the master key of database %s, so nothing was changed; "+
				"put the key's password into the Secret, or add the new one to the key with ALTER MASTER KEY ADD "+
				"ENCRYPTION BY PASSWORD", t.Database)
	}

	return redactMessage("OPEN MASTER KEY", err)
}

func storeMasterKeyPassword(ctx context.Context, dial leastprivilege.Dial, t ag.MasterKeyTask) error {
	c, err := dial(ctx)
	if err != nil {
		return err
	}

	defer func() { _ = c.Close() }()

	if err = c.Exec(ctx,
		tsql.StoreMasterKeyPassword(t.Database, t.Password).Text()); mssql.AsError(err).Has(msgStoredAlready) {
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
