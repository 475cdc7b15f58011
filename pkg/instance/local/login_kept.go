//go:build linux

package local

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

const (
	// firstCostlyMajorVersion is the first major version that hashes each password with 100,000 rounds:
	// SQL Server 2025.
	firstCostlyMajorVersion = 17
	// On such a server, costlyLoginInterval is the time between two logins of the login check, and
	// costlyOwnLoginInterval that between two tests of the instance manager's own login.
	costlyLoginInterval    = time.Minute
	costlyOwnLoginInterval = 10 * time.Minute
)

// LoginIsCostly reports whether a login takes so much of the server's CPU that loops should keep their sessions. That
// is so from SQL Server 2025 on, which hashes each password with 100,000 rounds.
func (f Facts) LoginIsCostly() bool {
	return f.Product != nil && ag.Major(f.Product.Version) >= firstCostlyMajorVersion
}

// CheckedAt returns when the periodic login check last succeeded, either with a new login (AcceptedAt) or on a session
// that it had kept open (KeptSessionCheckedAt).
func (f Facts) CheckedAt() time.Duration { return max(f.AcceptedAt, f.KeptSessionCheckedAt) }

// keptLogin is the session of the last successful login check. Only the login loop uses it.
type keptLogin struct {
	conn     mssql.Conn
	password string
}

// close closes the kept session, if there is one, and forgets its password.
func (k *keptLogin) close() {
	if k.conn != nil {
		_ = k.conn.Close()
	}

	*k = keptLogin{}
}

// checkOnKeptSession tests the server with a query on the session that the last login check has kept open. That saves a
// login, which is costly on newer servers. It returns false if there is no such session or it cannot be trusted, so
// that the caller logs in again. token is a unique text that the query must return.
func (srv *Server) checkOnKeptSession(ctx context.Context, token string) bool {
	if srv.keptSession.conn == nil {
		return false
	}

	ctx, cancel := context.WithTimeout(ctx, LoginTimeout)
	defer cancel()

	if srv.needsNewLogin() || checkEcho(ctx, srv.keptSession.conn, token) != nil {
		srv.keptSession.close()
		return false
	}

	now := srv.Clock.Now().Mono
	srv.View.Update(func(v *View) { v.KeptSessionCheckedAt = now })

	return true
}

// needsNewLogin reports whether the login check must really log in, instead of reusing its open session. That is so if
// another loop has trouble with the server, the password has changed, or the last login is old.
func (srv *Server) needsNewLogin() bool {
	facts := srv.View.Snapshot()
	password, err := ReadPassword(srv.Options.OperatorPasswordFile)

	healthCheckFails := facts.Diagnostics.Failures > 0 || facts.Diagnostics.Error != ""

	usedAdminConnection := facts.DACRespondedAt > facts.AcceptedAt
	roleIsUnknown := srv.Config.Group != "" && !facts.LocalKnown
	if healthCheckFails || usedAdminConnection || roleIsUnknown {
		return true
	}

	if err != nil || password != srv.keptSession.password {
		return true
	}

	return !facts.HasAcceptedLogin || srv.Clock.Now().Mono-facts.AcceptedAt >= costlyLoginInterval
}

// isOwnLoginTestDue reports whether it is time to test the instance manager's own login. Where logins are costly, one
// that works is tested less often.
func (srv *Server) isOwnLoginTestDue() bool {
	interval := ownLoginInterval
	if srv.View.Snapshot().LoginIsCostly() && !srv.ownLoginRefused.Load() {
		interval = costlyOwnLoginInterval
	}

	return srv.Clock.Now().Mono-srv.ownLoginTriedAt >= interval
}
