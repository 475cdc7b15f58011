//go:build linux

package local

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// dacFallback is the fallback of the session that renews the write lease: the dedicated administrator connection, for which
// SQL Server reserves a worker thread. It helps when blocked sessions occupy all other threads, or a logon trigger
// refuses logins. People need this single connection too, so it is used only while the server may be the primary and
// normal logins fail, and is closed after each round.
type dacFallback struct {
	// serverForKillRules returns the server as the kill rules see it.
	serverForKillRules func(Facts) lease.Server
	// needed is true if the normal port has timed out or refuses the instance manager.
	needed bool
	// inUse is true while the session uses this connection. since is when it first did, or 0.
	inUse       bool
	firstUsedAt time.Duration
	// renewalFailures counts consecutive failed renewals over this connection.
	renewalFailures int
}

// These are the error numbers with which a healthy server refuses a login on its normal port. A member of sysadmin can
// still log in over the administrator connection.
const (
	msgUserConnections = 17809 // all connections of the option "user connections" are taken
	MsgLogonTrigger    = 17892
)

// IsShutOut reports whether err means that the server responded but refused the login: because of the credentials, the
// connection limit or a logon trigger.
func IsShutOut(err error) bool {
	var e *ag.Error
	return errors.As(err, &e) && (e.Kind == ag.ErrLogin || e.Has(msgUserConnections) || e.Has(MsgLogonTrigger))
}

// adminCommand returns the sqlcmd command that opens the administrator connection in Microsoft's image and prompts for
// the password. It names the port, because sqlcmd has the option -A on Windows only (FG 10.6).
func adminCommand() string {
	return fmt.Sprintf("/opt/mssql-tools18/bin/sqlcmd -S 127.0.0.1,%d -C -U sa", config.DefaultOptions().AdminPort)
}

// explainLogonTrigger adds the remedy to the error of a logon trigger, because a restart does not help. It
// returns other errors unchanged.
func explainLogonTrigger(err error) error {
	var e *ag.Error
	if errors.As(err, &e) && e.Has(MsgLogonTrigger) {
		e.Message = strings.TrimRight(e.Message, ". ") + ". Disable the logon trigger, or let the logins " +
			OperatorLogin + " and " + ManagerLogin +
			" pass: a member of sysadmin can still log in with `" + adminCommand() + "` in the container"
	}

	return err
}

// maxRenewalFailures is the number of failures after which the connection is abandoned; Microsoft does not document whether
// it can renew a write lease. The server then counts as unresponsive, and loses its role in time.
const maxRenewalFailures = 2

// recordNormalPortResult records the result of an attempt on the normal port.
func (a *dacFallback) recordNormalPortResult(err error) {
	var e *ag.Error
	switch {
	case a == nil || a.inUse:
	case err == nil:
		*a = dacFallback{serverForKillRules: a.serverForKillRules}
	case errors.As(err, &e) && e.Kind == ag.ErrTimeout, IsShutOut(err):
		a.needed = true
	}
}

// resetIfLoginsWork ends the use of the connection once logins on the normal port work again.
func (a *dacFallback) resetIfLoginsWork(v Facts) {
	if a != nil && a.firstUsedAt > 0 && v.AcceptedAt > a.firstUsedAt {
		*a = dacFallback{serverForKillRules: a.serverForKillRules}
	}
}

// dialIfNeeded opens the administrator connection. It returns nil if the connection is not needed or not available.
func (a *dacFallback) dialIfNeeded(ctx context.Context, srv *Server) mssql.Conn {
	if a == nil ||
		!a.needed ||
		a.renewalFailures >= maxRenewalFailures ||
		srv.DialDAC == nil ||
		!MaybePrimary(a.serverForKillRules(srv.View.Snapshot())) {
		return nil
	}

	own := srv.Login.Get()
	if own.Password == "" {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, srv.Timing().Q)
	defer cancel()
	now := srv.Clock.Now().Mono
	c, err := srv.DialDAC(ctx, ManagerLogin, own.Password)
	srv.LogOnce("administrator connection", err)

	if err != nil {
		return nil
	}

	a.inUse = true
	if a.firstUsedAt == 0 {
		a.firstUsedAt = now
		srv.Log.Warn("SQL Server takes no login of the instance manager on its port, perhaps because no worker " +
			"threads are free or a logon trigger refuses it: the write lease is renewed over its administrator " +
			"connection until it does")
	}

	return c
}

// recordResponse records a response over this connection for the health check.
func (a *dacFallback) recordResponse(srv *Server, at time.Duration) {
	if a != nil && a.inUse {
		srv.View.Update(func(v *View) { v.AdminAt = at })
	}
}

// recordRenewal records the result of a renewal, and reports whether the connection must be abandoned.
func (a *dacFallback) recordRenewal(err error) (useless bool) {
	switch {
	case a == nil || !a.inUse:
		return false
	case err == nil:
		a.renewalFailures = 0
	default:
		a.renewalFailures++
	}

	return a.renewalFailures >= maxRenewalFailures
}

// Rest closes the session if it uses the administrator connection, so that people can use that connection
// between two rounds.
func (s *Session) Rest() {
	if s.dac != nil && s.dac.inUse {
		s.Close()
	}
}

// MaybePrimary reports whether the server is PRIMARY, or was at its last response and does not respond now.
func MaybePrimary(s lease.Server) bool {
	return s.Role == ag.RolePrimary || (s.Role == ag.RoleUnknown && s.LastRole == ag.RolePrimary)
}
