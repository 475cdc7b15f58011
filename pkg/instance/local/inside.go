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

// DialInside opens a sysadmin session that sees the logins and jobs of applications. Usually that is an ordinary
// session. A contained group keeps them in a master database of its own, so there the session is opened inside the
// group. That works only on the primary.
func (srv *Server) DialInside(ctx context.Context) (mssql.Conn, error) {
	if !srv.Config.Contained {
		return srv.DialSysadmin(ctx)
	}

	// Normally, the login that all instance managers share exists inside the group.
	password, passwordErr := ReadPassword(filepath.Join(srv.Options.MachineKeyDir, v1alpha1.MachineKeyLoginEntry))
	if passwordErr == nil {
		conn, err := srv.dialInsideAs(ctx, ag.InsideLogin, password)
		if !isUnknownInsideGroup(err) {
			return conn, err
		}
	}

	// The shared login is missing. Log in as another member of sysadmin, and create it.
	fallbackConn, err := srv.dialInsideAsOwnLoginOrSA(ctx)
	if isUnknownInsideGroup(err) {
		return nil, fmt.Errorf("the instance manager cannot log in inside the contained group as %s, "+
			"and sa not with the password of its Secret. "+
			"Enable sa inside the group with that password for a minute: %w", ag.InsideLogin, err)
	}

	if err != nil {
		return fallbackConn, err
	}

	// Without its password the shared login cannot be created, so the caller gets this session.
	if passwordErr != nil {
		return fallbackConn, nil // The session works without the shared login.
	}

	defer func() { _ = fallbackConn.Close() }()

	createLogin := tsql.ManagerLogin(ag.InsideLogin, password).Text()
	if err := (timeoutConn{fallbackConn}).Exec(ctx, createLogin); err != nil {
		return nil, fmt.Errorf("create the login %s: %w", ag.InsideLogin, err)
	}

	srv.Log.Info("Login of the managers was created inside the contained group", "login", ag.InsideLogin)

	return srv.dialInsideAs(ctx, ag.InsideLogin, password)
}

// msgCannotOpenDatabase is the error number of a login whose database cannot be opened.
const msgCannotOpenDatabase = 4060

// InsideUnavailable reports whether a login has failed because the contained group's master database cannot be opened,
// as in the first seconds of a primary.
func InsideUnavailable(err error) bool {
	sqlErr, ok := errors.AsType[*ag.Error](err)
	return ok && sqlErr.Has(msgCannotOpenDatabase)
}

// isUnknownInsideGroup reports whether the contained group refused a login because of its name or password.
func isUnknownInsideGroup(err error) bool { return isLoginRefused(err) && !InsideUnavailable(err) }

// dialInsideAsOwnLoginOrSA logs in inside the contained group as the instance manager's own login, or else as sa. SQL
// Server has copied those members of sysadmin into the group from the server that created the group.
func (srv *Server) dialInsideAsOwnLoginOrSA(ctx context.Context) (mssql.Conn, error) {
	if ownPassword := srv.Login.Get().Password; ownPassword != "" {
		conn, err := srv.dialInsideAs(ctx, ManagerLogin, ownPassword)
		if !isUnknownInsideGroup(err) {
			return conn, err
		}
	}

	password, err := srv.saPassword()
	if err != nil {
		return nil, err
	}

	return srv.dialInsideAs(ctx, SALogin, password)
}

// dialInsideAs logs in to the contained group's master database, and checks that the session is inside the group.
// While that database does not belong to the group, the login succeeds but gives an ordinary session.
func (srv *Server) dialInsideAs(ctx context.Context, login, password string) (mssql.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, LoginTimeout)
	defer cancel()

	conn, err := srv.DialContained(ctx, login, password)
	if err != nil {
		return nil, err
	}

	results, err := conn.Query(ctx, tsql.IsInsideContainedGroup())
	if err != nil {
		_ = conn.Close()
		return nil, err
	}

	if !isSingleRow(results) || !results[0].Row(0).Bool(tsql.InsideColumn) {
		_ = conn.Close()

		return nil, errors.New(
			"database " + srv.Config.Containment().Master() + " does not belong to a contained group on this server",
		)
	}

	return conn, nil
}

// NewInsideSession returns a sysadmin session that connects on first use, and sees the logins and jobs of applications.
// In a contained group, it connects inside the group.
func (srv *Server) NewInsideSession() *SysadminSession { return SessionOf(srv.DialInside) }

// DialerForDatabase returns a function that opens a sysadmin session in which the logins of the database's users and
// owner are visible. For a database of a contained group, that is a session inside the group.
func (srv *Server) DialerForDatabase(database string) func(context.Context) (mssql.Conn, error) {
	return func(ctx context.Context) (mssql.Conn, error) {
		conn, err := srv.DialSysadmin(ctx)
		if err != nil || !srv.Config.Contained {
			return conn, err
		}

		row, err := mssql.FirstRow(timeoutConn{conn}.Query(ctx, tsql.DatabaseFacts(database)))
		if err != nil {
			_ = conn.Close()
			return nil, err
		}

		inGroup := row != nil && row.Bool(tsql.DatabaseGrouped)
		if !inGroup {
			return conn, nil
		}

		_ = conn.Close()

		return srv.DialInside(ctx)
	}
}

// ApplicationPasswordWorks reports whether a password is right for an application's login, by trying to log in. In a
// contained group it logs in inside the group, where such logins exist.
func (srv *Server) ApplicationPasswordWorks(ctx context.Context, login, password string) (bool, error) {
	if srv.Config.Contained {
		return passwordWorks(ctx, srv.DialContained, login, password)
	}

	return srv.PasswordWorks(ctx, login, password)
}
