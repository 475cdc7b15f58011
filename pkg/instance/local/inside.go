//go:build linux

package local

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// DialInside opens a sysadmin session in which the logins and jobs of applications are: inside a contained group, or
// else with the server. Only the primary of a contained group may call it.
func (srv *Server) DialInside(ctx context.Context) (mssql.Conn, error) {
	if !srv.Config.Contained {
		return srv.DialSysadmin(ctx)
	}

	password, unread := ReadPassword(filepath.Join(srv.Options.MachineKeyDir, v1alpha1.MachineKeyLoginEntry))
	if unread == nil {
		if c, err := srv.dialInsideAs(ctx, ag.InsideLogin, password); !isUnknownInsideGroup(err) {
			return c, err
		}
	}

	c, err := srv.dialInsideAsCreator(ctx)
	if isUnknownInsideGroup(err) {
		return nil, fmt.Errorf("the instance manager cannot log in inside the contained group as %s, "+
			"and sa not with the password of its Secret. "+
			"Enable sa inside the group with that password for a minute: %w", ag.InsideLogin, err)
	}

	if err != nil || unread != nil {
		return c, err
	}

	defer func() { _ = c.Close() }()

	if err := (timeoutConn{c}).Exec(ctx, tsql.ManagerLogin(ag.InsideLogin, password).Text()); err != nil {
		return nil, fmt.Errorf("create the login %s: %w", ag.InsideLogin, err)
	}

	srv.Log.Info("Login of the managers was created inside the contained group", "login", ag.InsideLogin)

	return srv.dialInsideAs(ctx, ag.InsideLogin, password)
}

// InsideUnavailable reports whether a login has failed because the group's master cannot be opened, as in the first
// seconds of a primary.
func InsideUnavailable(err error) bool {
	e, ok := errors.AsType[*ag.Error](err)
	return ok && e.Has(4060)
}

// isUnknownInsideGroup reports whether the login was refused for its name or password.
func isUnknownInsideGroup(err error) bool { return isLoginRefused(err) && !InsideUnavailable(err) }

// dialInsideAsCreator uses the members of sysadmin that SQL Server has copied into the group from the server
// that created it.
func (srv *Server) dialInsideAsCreator(ctx context.Context) (mssql.Conn, error) {
	if own := srv.Login.Get().Password; own != "" {
		if c, err := srv.dialInsideAs(ctx, ManagerLogin, own); !isUnknownInsideGroup(err) {
			return c, err
		}
	}

	password, err := srv.saPassword()
	if err != nil {
		return nil, err
	}

	return srv.dialInsideAs(ctx, SALogin, password)
}

// dialInsideAs logs in, and checks that the session is inside: it is not while the group's master is outside the group.
func (srv *Server) dialInsideAs(ctx context.Context, login, password string) (mssql.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, LoginTimeout)
	defer cancel()

	c, err := srv.DialContained(ctx, login, password)
	if err != nil {
		return nil, err
	}

	results, err := c.Query(ctx, tsql.Inside())
	if err == nil && (len(results) != 1 || len(results[0].Rows) != 1 || !results[0].Row(0).Bool(tsql.InsideColumn)) {
		err = errors.New(
			"database " + srv.Config.Containment().Master() + " does not belong to a contained group on this server",
		)
	}

	if err != nil {
		_ = c.Close()
		return nil, err
	}

	return c, nil
}

// NewInsideSession returns a session that logs in with [Server.DialInside] on first use.
func (srv *Server) NewInsideSession() *SysadminSession { return SessionOf(srv.DialInside) }

// DialFor returns how to open a sysadmin session that knows the logins of a database's users and owner.
func (srv *Server) DialFor(database string) func(context.Context) (mssql.Conn, error) {
	return func(ctx context.Context) (mssql.Conn, error) {
		c, err := srv.DialSysadmin(ctx)
		if err != nil || !srv.Config.Contained {
			return c, err
		}

		row, err := mssql.FirstRow(timeoutConn{c}.Query(ctx, tsql.DatabaseFacts(database)))
		if err == nil && (row == nil || !row.Bool(tsql.DatabaseGrouped)) {
			return c, nil
		}

		_ = c.Close()

		if err != nil {
			return nil, err
		}

		return srv.DialInside(ctx)
	}
}

// ApplicationPasswordWorks is [Server.PasswordWorks] for a login that [Server.DialInside] sees.
func (srv *Server) ApplicationPasswordWorks(ctx context.Context, login, password string) (bool, error) {
	if srv.Config.Contained {
		return passwordWorks(ctx, srv.DialContained, login, password)
	}

	return srv.PasswordWorks(ctx, login, password)
}
