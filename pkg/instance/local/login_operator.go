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
// loop sets the new one. So this tries the one that worked last, and then the Secret's: in this order one of them
// works, whenever the change happens.
func (srv *Server) dialOperator(ctx context.Context) (mssql.Conn, error) {
	password, err := ReadPassword(srv.Options.OperatorPasswordFile)
	if err != nil {
		return nil, err
	}

	if old := srv.operatorPassword.Load(); old != nil && *old != password {
		if c, err := srv.Dial(ctx, OperatorLogin, *old); !isLoginRefused(err) {
			return c, err
		}
	}

	return srv.Dial(ctx, OperatorLogin, password)
}

// followOperatorSecret sets the password of kubectl_mssql to that of its Secret, which the server has refused, and
// tests it. If it cannot be set and the old one still works, the server stays ready.
func (srv *Server) followOperatorSecret(ctx context.Context, token string, refusal error) error {
	err := srv.repairOperatorLogin(ctx, isLockedOut(refusal))
	if err == nil {
		srv.LogOnce("password of "+OperatorLogin, nil)
		return srv.testOperatorLogin(ctx, token)
	}

	if old := srv.operatorPassword.Load(); old != nil && srv.testOperatorPassword(ctx, token, *old) == nil {
		srv.LogOnce("password of "+OperatorLogin, err)
		return nil
	}

	return errors.Join(refusal, err)
}

func isLockedOut(err error) bool {
	var e *ag.Error
	return errors.As(err, &e) && e.Has(18486)
}

// setOperatorPassword sets the password of kubectl_mssql. A password policy must not keep the operator out, so the
// policy is suspended for the statement if it has locked the login, or refuses the password because of its age or
// history (15114, 15115).
func setOperatorPassword(ctx context.Context, c mssql.Conn, password string, locked bool) error {
	var err error
	if !locked {
		err = c.Exec(ctx, tsql.SetLoginPassword(OperatorLogin, password).Text())
	}

	if e := (*ag.Error)(nil); locked || (errors.As(err, &e) && (e.Has(15114) || e.Has(15115))) {
		err = c.Exec(ctx, tsql.ResetLoginPassword(OperatorLogin, password).Text())
	}

	if err != nil {
		return fmt.Errorf("set the password of %s: %w", OperatorLogin, err)
	}

	return nil
}
