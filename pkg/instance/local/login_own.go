//go:build linux

package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// ManagerLogin is the instance manager's own login, a member of sysadmin. It is created as sa at the first start. After
// that, users can disable or rename sa, or change its password.
const ManagerLogin = "kubectl_mssql_manager"

const (
	// ownLoginInterval is how often the login is tested, so that it is recreated if it was dropped.
	ownLoginInterval = time.Minute
)

// isLoginRefused reports whether err means that the server was reached and rejected the login.
func isLoginRefused(err error) bool {
	var e *ag.Error
	return errors.As(err, &e) && e.Kind == ag.ErrLogin
}

// DialOwn logs in with the instance manager's own login.
func (srv *Server) DialOwn(ctx context.Context) (mssql.Conn, error) {
	own := srv.Login.Get()
	if own.Password == "" {
		srv.ownLoginRefused.Store(true)
		return nil, &ag.Error{Kind: ag.ErrLogin, Message: "the instance manager has no login of its own yet"}
	}

	ctx, cancel := context.WithTimeout(ctx, LoginTimeout)
	defer cancel()
	c, err := srv.Dial(ctx, ManagerLogin, own.Password)
	srv.ownLoginRefused.Store(isLoginRefused(err))

	return c, err
}

// DialSysadmin opens a sysadmin session with the instance manager's own login, or as sa if that login is refused.
func (srv *Server) DialSysadmin(ctx context.Context) (mssql.Conn, error) {
	c, err := srv.DialOwn(ctx)
	if !isLoginRefused(err) {
		return c, err
	}

	if c, saErr := srv.dialSA(ctx); saErr == nil {
		return c, nil
	} else if !isLoginRefused(saErr) {
		return nil, saErr
	}

	return nil, err
}

// errOwnLogin means that the instance manager cannot log in as sysadmin, which an administrator must fix. The server
// keeps running, but work that needs sysadmin is not done.
var errOwnLogin = errors.New(advice.OwnLoginFailed + "the instance manager cannot log in as " + ManagerLogin +
	", and sa not with the password of its Secret. " +
	"Enable sa with that password for a minute; it can be disabled again afterwards")

// KeepOwnLogin returns a session of the instance manager's own login, and creates the login as sa if it is missing. If
// the password cannot be stored, it returns a session of sa. The caller must close the session.
func (srv *Server) KeepOwnLogin(ctx context.Context) (mssql.Conn, error) {
	srv.ownLoginTriedAt = srv.Clock.Now().Mono
	c, err := srv.DialOwn(ctx)
	if err == nil {
		srv.View.Update(func(v *View) { v.OwnLoginProblem = "" })
	}

	if !isLoginRefused(err) {
		return c, err
	}

	sa, err := srv.dialSA(ctx)
	if err != nil {
		return nil, err
	}

	if err := srv.createOwnLogin(ctx, sa); err != nil {
		srv.LogOnce("login of the manager", err)
		return sa, nil
	}

	_ = sa.Close()
	srv.LogOnce("login of the manager", nil)
	srv.View.Update(func(v *View) { v.OwnLoginProblem = "" })
	srv.Log.Info("Login of the manager was made", "login", ManagerLogin)

	return srv.DialOwn(ctx)
}

// createOwnLogin creates the instance manager's login with a random password. It stores the password on the volume first,
// so that a crash cannot lose it.
func (srv *Server) createOwnLogin(ctx context.Context, sa mssql.Conn) error {
	password, err := RandomPassword()
	if err != nil {
		return err
	}

	next := volume.Login{Password: password}
	// sa has logged in with this password just now.
	if applied, err := srv.saPassword(); err == nil {
		next.SASecret = next.SecretMark(srv.Config.UID, applied)
	}

	if err := srv.Login.Put(next); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, setupTimeout)
	defer cancel()

	if err := sa.Exec(ctx, tsql.ManagerLogin(ManagerLogin, password).Text()); err != nil {
		return fmt.Errorf("make the login %s: %w", ManagerLogin, err)
	}

	return nil
}

// FollowSASecret sets the password of sa from its Secret if the Secret has changed since it was last applied, even
// while the instance manager was not running. Otherwise it keeps a password that a user has set with T-SQL.
func (srv *Server) FollowSASecret(ctx context.Context) error {
	// A secondary gets the password from the primary. A server that has just started does not know its role yet; if it
	// applied the Secret now, the primary's older password could replace it unnoticed.
	if v := srv.View.Snapshot(); (!v.LocalKnown || v.Local.Role != ag.RolePrimary) &&
		srv.LoginMode() != objectsync.Report &&
		srv.LoginRecord().Complete {
		return nil
	}

	wanted, err := ReadPassword(srv.Options.SAPasswordFile)

	own := srv.Login.Get()
	mark := own.SecretMark(srv.Config.UID, wanted)
	if err != nil || own.Password == "" || mark == own.SASecret {
		return err
	}

	if err := CheckPolicy(wanted); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, setupTimeout)
	defer cancel()

	c, err := srv.DialOwn(ctx)
	if err != nil {
		return fmt.Errorf("follow the changed password of sa: %w", err)
	}

	defer func() { _ = c.Close() }()

	results, err := c.Query(ctx, tsql.SAName())
	if err == nil && (len(results) != 1 || len(results[0].Rows) != 1) {
		err = errors.New("the server did not tell it")
	}

	if err != nil {
		return fmt.Errorf("follow the changed password of sa: read its present name: %w", err)
	}

	name := results[0].Row(0).Text(tsql.SANameColumn)

	works, err := srv.PasswordWorks(ctx, name, wanted)
	if err != nil {
		return fmt.Errorf("follow the changed password of sa: %w", err)
	}

	if !works { // a password policy may refuse the current password
		if err := c.Exec(ctx, tsql.SetLoginPassword(name, wanted).Text()); err != nil {
			return fmt.Errorf("follow the changed password of sa: %w", err)
		}

		srv.Log.Info("Password of sa was changed to that of its Secret", "login", name)
	}

	return srv.Login.Applied(own, mark)
}

// NoteSASecret records on a secondary that sa has the password of its Secret. Otherwise this server would, as the
// primary, overwrite a password that a person has set since.
func (srv *Server) NoteSASecret(here []ag.Login) {
	wanted, err := ReadPassword(srv.Options.SAPasswordFile)

	own := srv.Login.Get()
	mark := own.SecretMark(srv.Config.UID, wanted)
	if err != nil || own.Password == "" || mark == own.SASecret {
		return
	}

	if i := slices.IndexFunc(here, func(l ag.Login) bool { return l.SID == ag.SIDOfSA }); i >= 0 &&
		here[i].Hash.Of(wanted) {
		srv.LogOnce("password of sa", srv.Login.Applied(own, mark))
	}
}

// PasswordWorks reports whether password is correct for the login, even if the login is disabled or the
// password has expired.
func (srv *Server) PasswordWorks(ctx context.Context, login, password string) (bool, error) {
	return passwordWorks(ctx, srv.Dial, login, password)
}

func passwordWorks(ctx context.Context, dial DialFunc, login, password string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, LoginTimeout)
	defer cancel()

	c, err := dial(ctx, login, password)
	if err == nil {
		return true, c.Close()
	}

	var e *ag.Error
	if !errors.As(err, &e) || e.Kind != ag.ErrLogin {
		return false, err
	}

	// The server reports a disabled login or an expired password only if the password is right.
	return e.Has(18470) || e.Has(18487) || e.Has(18488), nil
}

// LoginMode returns how logins that differ from the primary's are handled. The default is logins.Sync.
func (srv *Server) LoginMode() objectsync.Mode {
	return cmp.Or(objectsync.Mode(srv.CurrentConfig().ServerObjects.Logins), objectsync.Sync)
}
