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

// dialOperator logs in as kubectl_mssql, the operator's login. After its Secret has changed, the server keeps the old
// password for a moment. So dialOperator first tries the password that worked last, and then the one in the Secret.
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

// applyOperatorSecret repairs the login kubectl_mssql after the server has refused the password in its Secret, with the
// error loginErr. It sets that password and tests it. token is a unique text that the test query must return.
func (srv *Server) applyOperatorSecret(ctx context.Context, token string, loginErr error) error {
	err := srv.repairOperatorLogin(ctx, isLockedOut(loginErr))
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

	return errors.Join(loginErr, err)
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

// setOperatorPassword sets the password of kubectl_mssql. A password policy must not keep the operator out. If the
// policy has locked the login, or refuses the password for its age or history, the password is set with the policy
// suspended.
func setOperatorPassword(ctx context.Context, sysadmin mssql.Conn, password string, isLocked bool) error {
	var err error
	if !isLocked {
		err = sysadmin.Exec(ctx, tsql.SetLoginPassword(OperatorLogin, password).Text())
	}

	if isLocked || isRefusedForAgeOrHistory(err) {
		// This statement suspends the policy.
		err = sysadmin.Exec(ctx, tsql.ResetLoginPassword(OperatorLogin, password).Text())
	}

	if err != nil {
		return fmt.Errorf("set the password of %s: %w", OperatorLogin, err)
	}

	return nil
}
