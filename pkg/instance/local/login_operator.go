//go:build linux

package local

import (
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// dialOperator logs in as kubectl_mssql. After its Secret has changed, the server has the old password until the login
// loop sets the new one. dialOperator therefore tries the password that worked last, and then the Secret's: in this
// order one of them works, whenever the change happens.
func (srv *Server) dialOperator(ctx context.Context) (mssql.Conn, error) {
	password, err := ReadPassword(srv.Options.OperatorPasswordFile)
	if err != nil {
		return nil, err
	}

	if lastAccepted := srv.operatorPassword.Load(); lastAccepted != nil && *lastAccepted != password {
		conn, err := srv.Dial(ctx, OperatorLogin, *lastAccepted)
		if !isLoginRefused(err) {
			return conn, err
		}
	}

	return srv.Dial(ctx, OperatorLogin, password)
}

// followOperatorSecret sets the password of kubectl_mssql to that of its Secret, and tests it. refusal is the error
// with which the server has just refused that password.
func (srv *Server) followOperatorSecret(ctx context.Context, token string, refusal error) error {
	err := srv.repairOperatorLogin(ctx, isLockedOut(refusal))
	if err == nil {
		srv.LogOnce("password of "+OperatorLogin, nil)
		return srv.testOperatorLogin(ctx, token)
	}

	// The new password cannot be set. If the old one still works, the server stays ready.
	lastAccepted := srv.operatorPassword.Load()
	if lastAccepted != nil && srv.testOperatorPassword(ctx, token, *lastAccepted) == nil {
		srv.LogOnce("password of "+OperatorLogin, err)
		return nil
	}

	return errors.Join(refusal, err)
}

// These are the error numbers with which a password policy refuses a login or a new password.
const (
	msgLockedOut        = 18486
	msgPasswordTooYoung = 15114
	msgPasswordReused   = 15115
)

// isLockedOut reports whether a login failed because a password policy has locked it.
func isLockedOut(err error) bool {
	var sqlErr *ag.Error
	return errors.As(err, &sqlErr) && sqlErr.Has(msgLockedOut)
}

// isRefusedForAgeOrHistory reports whether a password policy refused a new password because the current one is too
// young, or the new one was used before.
func isRefusedForAgeOrHistory(err error) bool {
	var sqlErr *ag.Error
	return errors.As(err, &sqlErr) && (sqlErr.Has(msgPasswordTooYoung) || sqlErr.Has(msgPasswordReused))
}

// setOperatorPassword sets the password of kubectl_mssql. A password policy must not keep the operator out, so the
// policy is suspended for the statement if it has locked the login, or refuses the password because of its age or
// history.
func setOperatorPassword(ctx context.Context, sysadmin mssql.Conn, password string, locked bool) error {
	var err error
	if !locked {
		err = sysadmin.Exec(ctx, tsql.SetLoginPassword(OperatorLogin, password).Text())
	}

	if locked || isRefusedForAgeOrHistory(err) {
		err = sysadmin.Exec(ctx, tsql.ResetLoginPassword(OperatorLogin, password).Text())
	}

	if err != nil {
		return fmt.Errorf("set the password of %s: %w", OperatorLogin, err)
	}

	return nil
}
