//go:build linux

package instance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	logins "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// managerLogin is this manager's own login, a member of sysadmin. sa makes it at the first start and is
// not needed afterwards: people may disable or rename it, or give it another password.
const managerLogin = "kubectl_mssql_manager"

const (
	// ownLoginInterval is how often the login is tried, so that one that somebody has dropped comes back.
	ownLoginInterval = time.Minute
)

// refused tells whether the server was reached and did not take the login.
func refused(err error) bool {
	var e *ag.Error
	return errors.As(err, &e) && e.Kind == ag.ErrLogin
}

func (srv *ownServer) dialOwn(ctx context.Context) (mssql.Conn, error) {
	own := srv.own.Get()
	if own.Password == "" {
		return nil, &ag.Error{Kind: ag.ErrLogin, Message: "the instance manager has no login of its own yet"}
	}
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	return srv.dial(ctx, managerLogin, own.Password)
}

// dialSysadmin opens a session that may do everything: the manager's own, or that of sa as long as there
// is none.
func (srv *ownServer) dialSysadmin(ctx context.Context) (mssql.Conn, error) {
	c, err := srv.dialOwn(ctx)
	if !refused(err) {
		return c, err
	}
	if c, saErr := srv.dialSA(ctx); saErr == nil {
		return c, nil
	} else if !refused(saErr) {
		return nil, saErr
	}
	return nil, err
}

// errOwnLogin is what a person must solve. Without the login the server runs as before, but nothing that
// needs sysadmin is done on it.
var errOwnLogin = errors.New("ManagerLoginFailed: the instance manager cannot log in as " + managerLogin + ", and sa not with the password of its Secret. " +
	"Enable sa with that password for a minute; it can be disabled again afterwards")

// keepOwnLogin gives a session of the own login, which sa makes where it is missing. Where the volume does
// not take the password, the session is that of sa.
func (srv *ownServer) keepOwnLogin(ctx context.Context) (mssql.Conn, error) {
	srv.ownTriedAt = srv.clock.Now().Mono
	c, err := srv.dialOwn(ctx)
	if err == nil {
		srv.view.with(func(v *view) { v.ownLoginProblem = "" })
	}
	if !refused(err) {
		return c, err
	}
	sa, err := srv.dialSA(ctx)
	if err != nil {
		return nil, err
	}
	if err := srv.makeOwnLogin(ctx, sa); err != nil {
		srv.logOnce("login of the manager", err)
		return sa, nil
	}
	_ = sa.Close()
	srv.logOnce("login of the manager", nil)
	srv.view.with(func(v *view) { v.ownLoginProblem = "" })
	srv.log.Info("Login of the manager was made", "login", managerLogin)
	return srv.dialOwn(ctx)
}

// makeOwnLogin writes the password first: one that only the server knew would be lost with this process.
func (srv *ownServer) makeOwnLogin(ctx context.Context, sa mssql.Conn) error {
	password, err := unknownPassword()
	if err != nil {
		return err
	}
	next := volume.Login{Password: password}
	// sa has logged in with this password just now.
	if applied, err := srv.saPassword(); err == nil {
		next.SASecret = next.SecretMark(srv.cfg.UID, applied)
	}
	if err := srv.own.Put(next); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, setupTimeout)
	defer cancel()
	if err := sa.Exec(ctx, tsql.ManagerLogin(managerLogin, password).Text()); err != nil {
		return fmt.Errorf("make the login %s: %w", managerLogin, err)
	}
	return nil
}

// followSASecret gives sa the password of its Secret when that has changed since it was last applied, also
// while this manager did not run. What a person has set with T-SQL stays otherwise.
func (srv *ownServer) followSASecret(ctx context.Context) error {
	// Other replicas get what the primary's has. One that has just started does not know its role yet, and would take its own
	// change for good when the primary's older password has replaced it.
	if v := srv.view.snapshot(); (!v.localKnown || v.local.role != ag.RolePrimary) && srv.loginMode() != logins.Report && srv.loginRecord().Complete {
		return nil
	}
	wanted, err := readPassword(srv.o.SAPasswordFile)
	own := srv.own.Get()
	mark := own.SecretMark(srv.cfg.UID, wanted)
	if err != nil || own.Password == "" || mark == own.SASecret {
		return err
	}
	if err := checkPolicy(wanted); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, setupTimeout)
	defer cancel()
	c, err := srv.dialOwn(ctx)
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
	works, err := srv.passwordWorks(ctx, name, wanted)
	if err != nil {
		return fmt.Errorf("follow the changed password of sa: %w", err)
	}
	if !works { // a policy may refuse to set one again that is in force
		if err := c.Exec(ctx, tsql.SetLoginPassword(name, wanted).Text()); err != nil {
			return fmt.Errorf("follow the changed password of sa: %w", err)
		}
		srv.log.Info("Password of sa was changed to that of its Secret", "login", name)
	}
	return srv.own.Applied(own, mark)
}

// noteSASecret enters on a secondary that the primary has given sa the password of its Secret. Otherwise this server, once it
// is the primary itself, would take what a person has set since for an older password.
func (srv *ownServer) noteSASecret(here []ag.Login) {
	wanted, err := readPassword(srv.o.SAPasswordFile)
	own := srv.own.Get()
	mark := own.SecretMark(srv.cfg.UID, wanted)
	if err != nil || own.Password == "" || mark == own.SASecret {
		return
	}
	if i := slices.IndexFunc(here, func(l ag.Login) bool { return l.SID == ag.SIDOfSA }); i >= 0 && here[i].Hash.Of(wanted) {
		srv.logOnce("password of sa", srv.own.Applied(own, mark))
	}
}

// passwordWorks tells whether a password is the login's, which may be disabled.
func (srv *ownServer) passwordWorks(ctx context.Context, login, password string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	c, err := srv.dial(ctx, login, password)
	if err == nil {
		return true, c.Close()
	}
	var e *ag.Error
	if !errors.As(err, &e) || e.Kind != ag.ErrLogin {
		return false, err
	}
	// Whoever hears that the login is disabled, expired or must change its password has given the right one.
	return e.Has(18470) || e.Has(18487) || e.Has(18488), nil
}

// loginMode says what is done about logins that differ from the primary's.
func (srv *ownServer) loginMode() logins.Mode {
	return cmp.Or(logins.Mode(srv.present().ServerObjects.Logins), logins.Sync)
}
