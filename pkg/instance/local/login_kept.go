//go:build linux

package local

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

const (
	// firstCostlyMajorVersion is the first major version that hashes each password with 100,000 rounds: SQL Server 2025.
	firstCostlyMajorVersion = 17
	// On such a server, costlyLoginInterval is the time between two logins of the login check, and costlyOwnLoginInterval
	// that between two tests of the instance manager's own login.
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

// checkOnKeptSession runs the login check on the kept session. It returns false, and closes that session, if a new
// login must be tried.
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

// needsNewLogin reports whether the last login is old, its password has changed, or another loop has trouble
// with the server.
func (srv *Server) needsNewLogin() bool {
	v := srv.View.Snapshot()
	password, err := ReadPassword(srv.Options.OperatorPasswordFile)
	trouble := v.Diagnostics.Failures > 0 ||
		v.Diagnostics.Error != "" ||
		v.AdminAt > v.AcceptedAt ||
		(srv.Config.Group != "" && !v.LocalKnown)

	return trouble ||
		err != nil ||
		password != srv.kept.password ||
		!v.Accepted ||
		srv.Clock.Now().Mono-v.AcceptedAt >= costlyLoginInterval
}

// isOwnLoginTestDue reports whether the instance manager's own login must be tested.
func (srv *Server) isOwnLoginTestDue() bool {
	every := ownLoginInterval
	if srv.View.Snapshot().LoginIsCostly() && !srv.ownLoginRefused.Load() {
		every = costlyOwnLoginInterval
	}

	return srv.Clock.Now().Mono-srv.ownLoginTriedAt >= every
}
