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

// LoginIsCostly reports whether a login takes so much of the server's CPU that loops should keep their sessions.
func (v Facts) LoginIsCostly() bool {
	return v.Product != nil && ag.Major(v.Product.Version) >= firstCostlyMajorVersion
}

// CheckedAt is when the login check last succeeded, with a new login or on its kept session.
func (v Facts) CheckedAt() time.Duration { return max(v.AcceptedAt, v.KeptAt) }

// keptLogin is the session of the last successful login check. Only the login loop uses it.
type keptLogin struct {
	conn     mssql.Conn
	password string
}

func (k *keptLogin) close() {
	if k.conn != nil {
		_ = k.conn.Close()
	}

	*k = keptLogin{}
}

// checkOnKeptSession runs the login check on the session that the last check has kept, which saves a costly login. It
// returns false, and closes that session, if a new login must be tried.
func (srv *Server) checkOnKeptSession(ctx context.Context, token string) bool {
	if srv.kept.conn == nil {
		return false
	}

	ctx, cancel := context.WithTimeout(ctx, LoginTimeout)
	defer cancel()

	if srv.needsNewLogin() || checkEcho(ctx, srv.kept.conn, token) != nil {
		srv.kept.close()
		return false
	}

	now := srv.Clock.Now().Mono
	srv.View.Update(func(v *View) { v.KeptAt = now })

	return true
}

// needsNewLogin reports whether the kept session no longer shows that a new login would succeed: another loop has
// trouble with the server, the password has changed, or the last login is old.
func (srv *Server) needsNewLogin() bool {
	facts := srv.View.Snapshot()
	password, err := ReadPassword(srv.Options.OperatorPasswordFile)

	healthCheckFails := facts.Diagnostics.Failures > 0 || facts.Diagnostics.Error != ""

	usedAdminConnection := facts.AdminAt > facts.AcceptedAt
	roleIsUnknown := srv.Config.Group != "" && !facts.LocalKnown
	if healthCheckFails || usedAdminConnection || roleIsUnknown {
		return true
	}

	if err != nil || password != srv.kept.password {
		return true
	}

	return !facts.Accepted || srv.Clock.Now().Mono-facts.AcceptedAt >= costlyLoginInterval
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
