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

// dacConn is the fallback of the session that renews the write lease: the dedicated administrator connection, for which
// SQL Server reserves a worker thread. It helps when blocked sessions occupy all other threads, or a logon trigger
// refuses logins. People need this single connection too, so it is used only while the server may be the primary and
// normal logins fail, and is closed after each round.
type dacConn struct {
	// suspect returns the server as the kill rules see it.
	suspect func(Facts) lease.Server
	// wanted is true if the normal port has timed out or refuses the instance manager.
	wanted bool
	// open is true while the session uses this connection. since is when it first did, or 0.
	open  bool
	since time.Duration
	// failed counts consecutive failed renewals over this connection.
	failed int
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

// explainTrigger adds the remedy to the error of a logon trigger, because a restart does not help. It
// returns other errors unchanged.
func explainTrigger(err error) error {
	var e *ag.Error
	if errors.As(err, &e) && e.Has(MsgLogonTrigger) {
		e.Message = strings.TrimRight(e.Message, ". ") + ". Disable the logon trigger, or let the logins " +
			OperatorLogin + " and " + ManagerLogin +
			" pass: a member of sysadmin can still log in with `" + adminCommand() + "` in the container"
	}

	return err
}

// failedRenewals is the number of failures after which the connection is abandoned; Microsoft does not document whether
// it can renew a write lease. The server then counts as unresponsive, and loses its role in time.
const failedRenewals = 2

// heard records the result of an attempt on the normal port.
func (a *dacConn) heard(err error) {
	var e *ag.Error
	switch {
	case a == nil || a.open:
	case err == nil:
		*a = dacConn{suspect: a.suspect}
	case errors.As(err, &e) && e.Kind == ag.ErrTimeout, IsShutOut(err):
		a.wanted = true
	}
}

// over ends the use of the connection once logins on the normal port work again.
func (a *dacConn) over(v Facts) {
	if a != nil && a.since > 0 && v.AcceptedAt > a.since {
		*a = dacConn{suspect: a.suspect}
	}
}

// dial opens the administrator connection. It returns nil if the connection is not needed or not available.
func (a *dacConn) dial(ctx context.Context, srv *Server) mssql.Conn {
	if a == nil ||
		!a.wanted ||
		a.failed >= failedRenewals ||
		srv.DialDAC == nil ||
		!MaybePrimary(a.suspect(srv.View.Snapshot())) {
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

	a.open = true
	if a.since == 0 {
		a.since = now
		srv.Log.Warn("SQL Server takes no login of the instance manager on its port, perhaps because no worker " +
			"threads are free or a logon trigger refuses it: the write lease is renewed over its administrator " +
			"connection until it does")
	}

	return c
}

// answered records a response over this connection for the health check.
func (a *dacConn) answered(srv *Server, at time.Duration) {
	if a != nil && a.open {
		srv.View.Update(func(v *View) { v.AdminAt = at })
	}
}

// renewed records the result of a renewal, and reports whether the connection must be abandoned.
func (a *dacConn) renewed(err error) (useless bool) {
	switch {
	case a == nil || !a.open:
		return false
	case err == nil:
		a.failed = 0
	default:
		a.failed++
	}

	return a.failed >= failedRenewals
}

// Rest closes the session if it uses the administrator connection, so that people can use that connection
// between two rounds.
func (s *Session) Rest() {
	if s.admin != nil && s.admin.open {
		s.Close()
	}
}

// MaybePrimary reports whether the server is PRIMARY, or was at its last response and does not respond now.
func MaybePrimary(s lease.Server) bool {
	return s.Role == ag.RolePrimary || (s.Role == ag.RoleUnknown && s.LastRole == ag.RolePrimary)
}
