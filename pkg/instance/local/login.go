//go:build linux

package local

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// These constants time the login check. It runs often until the server accepts a login, and less often afterwards,
// because each login costs the server a password hash.
const (
	LoginWhileStarting = time.Second
	LoginInterval      = 10 * time.Second
	LoginTimeout       = 5 * time.Second
	// setupTimeout limits the setup batches. It is long, because a server that has just started is still recovering its
	// databases.
	setupTimeout = 30 * time.Second
	// refusalGracePeriod is how long refused logins count as part of a start. A new server refuses sa until its password is
	// set, and all logins until its databases are upgraded.
	refusalGracePeriod = time.Minute
)

// LoginLoop keeps the password of kubectl_mssql equal to its Secret, checks the server's name once after each start,
// and tests a login and a query for the readiness probe, until ctx ends.
func (srv *Server) LoginLoop(ctx context.Context) {
	defer srv.kept.close()

	for n := 1; ; n++ {
		if !Sleep(ctx, srv.runLoginRound(ctx, fmt.Sprintf("%s-%d", srv.Run.Nonce, n))) {
			return
		}
	}
}

// runLoginRound returns the pause before the next round.
func (srv *Server) runLoginRound(ctx context.Context, token string) time.Duration {
	if srv.checkOnKeptSession(ctx, token) {
		srv.LogOnce("password of sa", srv.FollowSASecret(ctx))
		return srv.Until(LoginInterval)
	}

	err := srv.checkLogin(ctx, token)
	if srv.EnterLogin(ctx, err); err != nil {
		return LoginWhileStarting
	}

	return srv.Until(LoginInterval)
}

// EnterLogin records the result of a login test in the view.
func (srv *Server) EnterLogin(ctx context.Context, err error) {
	if ctx.Err() != nil {
		return
	}

	now := srv.Clock.Now().Mono

	before := srv.View.Snapshot()
	var refusal *ag.Error
	if responded := srv.Responded.Load(); responded != nil &&
		(err == nil || (errors.As(err, &refusal) && refusal.Has(ag.MsgUpgradeScripts))) {
		(*responded)()
	}

	problem := ""
	if err != nil {
		problem = err.Error()
	}

	srv.View.Update(func(v *View) {
		v.LoginProblem = problem
		if v.Accepted && IsShutOut(err) {
			v.ShutOutAt = now
		}

		if err == nil {
			v.Accepted = true

			v.AcceptedAt = now
			v.loginsRefused = false
			if v.Phase == PhaseStarting {
				v.Phase = PhaseRunning
			}
		}
	})

	switch {
	case err == nil && !before.Accepted:
		srv.Log.Info("Server accepts logins")
	case err != nil && problem != before.LoginProblem:
		srv.Log.Info("Server does not accept logins yet", "err", problem)
	}
}

func (srv *Server) checkLogin(ctx context.Context, token string) error {
	if !srv.nameChecked.Load() {
		// Check the name first: a server with the wrong name must not join a group.
		if err := srv.setUpAfterStart(ctx); err != nil {
			return err
		}

		srv.nameChecked.Store(true)
		srv.checkCertificate()
	} else if srv.isOwnLoginTestDue() {
		c, err := srv.KeepOwnLogin(ctx)
		if err == nil {
			_ = c.Close()
		} else if isLoginRefused(err) {
			srv.View.Update(func(v *View) { v.OwnLoginProblem = errOwnLogin.Error() })
		}
	}

	srv.LogOnce("password of sa", srv.FollowSASecret(ctx))

	err := srv.testOperatorLogin(ctx, token)
	if !isLoginRefused(err) {
		return err
	}

	return srv.followOperatorSecret(ctx, token, err)
}

// testOperatorLogin logs in as kubectl_mssql and checks that a query echoes the unique token.
func (srv *Server) testOperatorLogin(ctx context.Context, token string) error {
	password, err := ReadPassword(srv.Options.OperatorPasswordFile)
	if err != nil {
		return err
	}

	return srv.testOperatorPassword(ctx, token, password)
}

func (srv *Server) testOperatorPassword(ctx context.Context, token, password string) error {
	ctx, cancel := context.WithTimeout(ctx, LoginTimeout)
	defer cancel()

	c, err := srv.Dial(ctx, OperatorLogin, password)
	if err != nil {
		return err
	}

	srv.operatorPassword.Store(&password)
	srv.kept.close()

	srv.kept = keptLogin{conn: c, password: password}
	if err = checkEcho(ctx, c, token); err != nil || !srv.View.Snapshot().LoginIsCostly() {
		srv.kept.close()
	}

	return err
}

// checkEcho checks that a query returns the unique token.
func checkEcho(ctx context.Context, c mssql.Conn, token string) error {
	results, err := c.Query(ctx, tsql.Ping(token))
	if err != nil {
		return err
	}

	if len(results) != 1 || len(results[0].Rows) != 1 || results[0].Row(0).Text("token") != token {
		return errors.New("the server returned a wrong result")
	}

	return nil
}

// setUpAfterStart runs once for each start of sqlservr. It creates the logins of the instance manager and the operator, limits
// the memory, and checks the server's name. If only kubectl_mssql can log in, it only checks the name.
func (srv *Server) setUpAfterStart(ctx context.Context) error {
	c, refusal := srv.KeepOwnLogin(ctx)
	if refusal == nil {
		defer func() { _ = c.Close() }()

		if err := volume.FirstStartDone(srv.Options); err != nil {
			srv.LogOnce("first-start", err)
		}

		// This comes before the operator's login exists, so that the restart cannot interrupt the setup of a new group.
		if srv.AtStart != nil && srv.AtStart(ctx, c) {
			srv.restarts.Signal()
			return errors.New("the server restarts to move tempdb")
		}

		// Do not set the password of an existing login: a password policy may refuse the same password again.
		if _, err := srv.ensureOperatorLogin(ctx, c); err != nil {
			return err
		}

		if err := srv.limitMemory(ctx, c); err != nil {
			srv.LogOnce("max server memory", err)
		}

		return srv.checkName(ctx, c, true)
	}

	if !isLoginRefused(refusal) {
		return refusal
	}

	dialCtx, cancel := context.WithTimeout(ctx, LoginTimeout)
	defer cancel()

	operator, err := srv.dialOperator(dialCtx)
	if err != nil && volume.FirstStartPending(srv.Options) {
		return fmt.Errorf("the first start of the server is not complete: %w", refusal)
	}

	if err != nil {
		err = fmt.Errorf("neither sa nor %s can log in: %w", OperatorLogin, errors.Join(refusal, err))
		if srv.View.recordRefusal(srv.Clock.Now().Mono) < refusalGracePeriod {
			return err
		}

		return fmt.Errorf("%w; the passwords in the server differ from those in the Secrets: set them with ALTER LOGIN",
			err)
	}

	defer func() { _ = operator.Close() }()
	srv.View.Update(func(v *View) { v.OwnLoginProblem = errOwnLogin.Error() })
	srv.Log.Warn("Manager has no login of its own", "err", errOwnLogin, "refusal", refusal.Error())

	return srv.checkName(ctx, operator, false)
}

// dialSA logs in as sa with the password of its Secret.
func (srv *Server) dialSA(ctx context.Context) (mssql.Conn, error) {
	password, err := srv.saPassword()
	if err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, LoginTimeout)
	defer cancel()

	return srv.Dial(ctx, SALogin, password)
}

// repairOperatorLogin creates the operator's login through a sysadmin session, or sets its password.
func (srv *Server) repairOperatorLogin(ctx context.Context, locked bool) error {
	c, err := srv.DialSysadmin(ctx)
	if err != nil {
		return fmt.Errorf("set the password of %s: %w", OperatorLogin, err)
	}

	defer func() { _ = c.Close() }()

	password, err := srv.ensureOperatorLogin(ctx, c)
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, setupTimeout)
	defer cancel()

	return setOperatorPassword(ctx, c, password, locked)
}

// ensureOperatorLogin creates the operator's login if it is missing, grants its permissions, and returns the
// password in its Secret.
func (srv *Server) ensureOperatorLogin(ctx context.Context, c mssql.Conn) (string, error) {
	password, err := ReadPassword(srv.Options.OperatorPasswordFile)
	if err != nil {
		return "", err
	}

	ctx, cancel := context.WithTimeout(ctx, setupTimeout)
	defer cancel()

	masterKey, err := RandomPassword()
	if err != nil {
		return "", err
	}

	for _, batch := range tsql.OperatorLogin(OperatorLogin, password, masterKey) {
		if err := c.Exec(ctx, batch); err != nil {
			return "", fmt.Errorf("create the login %s: %w", OperatorLogin, err)
		}
	}

	return password, nil
}

// RandomPassword returns a random password that satisfies every password policy.
func RandomPassword() (string, error) {
	b := make([]byte, 24)
	if _, err := rand.Read(b); err != nil {
		return "", fmt.Errorf("create a random password: %w", err)
	}

	return "Aa1!" + base64.RawURLEncoding.EncodeToString(b), nil
}

// checkName compares the server's name with the pod's. If they differ, mayChange is true and the server has no
// availability group, it renames the server, requests a restart of sqlservr and returns errRestarting.
func (srv *Server) checkName(ctx context.Context, c mssql.Conn, mayChange bool) error {
	ctx, cancel := context.WithTimeout(ctx, setupTimeout)
	defer cancel()
	// A standalone pod's name may be longer than SQL Server allows.
	want := v1alpha1.HostName(srv.Identity.Pod)

	results, err := c.Query(ctx, tsql.ServerNames())
	if err != nil {
		return fmt.Errorf("read the server's name: %w", err)
	}

	if len(results) != 1 || len(results[0].Rows) != 1 {
		return errors.New("read the server's name: the server did not report it")
	}

	row := results[0].Row(0)

	name := row.Text("server_name")
	registered := row.Text("registered_name")
	switch {
	case strings.EqualFold(name, want):
		return nil
	case name == "" && registered != "":
		return errors.New("the server does not know its name yet")
	case row.Int("group_count") > 0:
		return fmt.Errorf("the server is called %q, not %q, and has an availability group under that name: "+
			"this volume belongs to another replica; restore the pod's own volume, or rebuild this replica: %s",
			name, want, advice.For(srv.Config.Namespace, srv.Config.Name).Reinit(srv.Identity.Pod))
	case !mayChange:
		return fmt.Errorf("the server is called %q, not %q, and only a member of sysadmin can change that", name, want)
	}

	if srv.renamedInStart > 0 && srv.Starts.Load() > srv.renamedInStart {
		return fmt.Errorf("the server is called %q although it was renamed to %q and restarted", name, want)
	}

	if srv.renamedInStart > 0 {
		return errRestarting
	}

	if !strings.EqualFold(registered, want) {
		if err := c.Exec(ctx, tsql.RenameServer(registered, want)); err != nil {
			return fmt.Errorf("rename the server from %q to %q: %w", name, want, err)
		}
	}

	srv.Log.Info("Server was renamed and restarts", "from", name, "to", want)
	srv.renamedInStart = srv.Starts.Load()
	srv.restarts.Signal()

	return errRestarting
}

// errRestarting means that the server was renamed and is not ready until it has restarted.
var errRestarting = errors.New("the server restarts under its new name")

// DialStrongest logs in as sysadmin, and returns in owner the login that must own what the session creates. If that
// fails, it logs in as the operator's login, and owner is empty.
func (srv *Server) DialStrongest(ctx context.Context) (c mssql.Conn, owner string, err error) {
	if c, err = srv.DialSysadmin(ctx); err == nil {
		return c, OperatorLogin, nil
	}

	ctx, cancel := context.WithTimeout(ctx, LoginTimeout)
	defer cancel()
	c, err = srv.dialOperator(ctx)

	return c, "", err
}

// ReadyAge is the maximum age of the last successful login check for /ready. It tolerates brief login failures before
// the pod is removed from its Services.
const ReadyAge = 2*LoginInterval + LoginTimeout
