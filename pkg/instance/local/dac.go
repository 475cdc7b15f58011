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

// dacFallback lets the session that renews the write lease fall back to the dedicated administrator connection (DAC),
// for which SQL Server reserves a worker thread. That helps when blocked sessions occupy all other threads, or a logon
// trigger refuses logins. People need this single connection too, so it is used only while the server may be the
// primary and normal logins fail, and is closed after each round.
//
// Other sessions have a nil dacFallback, whose methods do nothing.
type dacFallback struct {
	// serverForKillRules returns the server as the kill rules see it.
	serverForKillRules func(Facts) lease.Server
	// normalPortFails is true if the normal port has timed out or refuses the instance manager.
	normalPortFails bool
	// inUse is true while the session's connection is the DAC.
	inUse bool
	// firstUsedAt is when the session first fell back to the DAC, or 0.
	firstUsedAt time.Duration
	// renewalFailures counts consecutive failed renewals over the DAC.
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
	var sqlErr *ag.Error
	if !errors.As(err, &sqlErr) {
		return false
	}

	return sqlErr.Kind == ag.ErrLogin || sqlErr.Has(msgUserConnections) || sqlErr.Has(MsgLogonTrigger)
}

// sqlcmdForDAC returns the sqlcmd command that opens the administrator connection in Microsoft's image and prompts for
// the password. It names the port, because sqlcmd has the option -A on Windows only (FG 10.6).
func sqlcmdForDAC() string {
	return fmt.Sprintf("/opt/mssql-tools18/bin/sqlcmd -S 127.0.0.1,%d -C -U sa", config.DefaultOptions().AdminPort)
}

// explainLogonTrigger adds the remedy to the error of a logon trigger, because a restart does not help. It returns
// other errors unchanged.
func explainLogonTrigger(err error) error {
	var sqlErr *ag.Error
	if errors.As(err, &sqlErr) && sqlErr.Has(MsgLogonTrigger) {
		sqlErr.Message = strings.TrimRight(sqlErr.Message, ". ") + ". Disable the logon trigger, or let the logins " +
			OperatorLogin + " and " + ManagerLogin +
			" pass: a member of sysadmin can still log in with `" + sqlcmdForDAC() + "` in the container"
	}

	return err
}

// maxRenewalFailures is the number of failed renewals after which the DAC is abandoned; Microsoft does not document
// whether it can renew a write lease. The server then counts as unresponsive, and loses its role in time.
const maxRenewalFailures = 2

// recordNormalPortResult decides from the result of a login or query on the normal port whether the session needs the
// dedicated administrator connection (DAC). A timeout or a refused login turns that fallback on, and a success turns it
// off. It does nothing for a session that has no fallback (nil) or is using the DAC.
func (d *dacFallback) recordNormalPortResult(err error) {
	if d == nil || d.inUse {
		return
	}

	if err == nil {
		d.resetFallback()
		return
	}

	var sqlErr *ag.Error

	timedOut := errors.As(err, &sqlErr) && sqlErr.Kind == ag.ErrTimeout
	if timedOut || IsShutOut(err) {
		d.normalPortFails = true
	}
}

// resetIfLoginsWork ends the fallback to the dedicated administrator connection once the normal port works again. That
// is so if the periodic login check has succeeded since the fallback was first used.
func (d *dacFallback) resetIfLoginsWork(facts Facts) {
	if d != nil && d.firstUsedAt > 0 && facts.AcceptedAt > d.firstUsedAt {
		d.resetFallback()
	}
}

// resetFallback returns to the initial state, in which the session uses the normal port.
func (d *dacFallback) resetFallback() {
	*d = dacFallback{serverForKillRules: d.serverForKillRules}
}

// dialIfNeeded opens SQL Server's dedicated administrator connection (DAC), so that a primary can renew its write lease
// while the normal port fails. It returns nil if the DAC is not needed or not available.
func (d *dacFallback) dialIfNeeded(ctx context.Context, srv *Server) mssql.Conn {
	if d == nil || !d.normalPortFails {
		return nil
	}

	abandoned := d.renewalFailures >= maxRenewalFailures
	if abandoned || srv.DialDAC == nil {
		return nil
	}

	// Only a primary has a write lease to renew.
	if !MaybePrimary(d.serverForKillRules(srv.View.Snapshot())) {
		return nil
	}

	ownLogin := srv.Login.Get()
	if ownLogin.Password == "" {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, srv.Timing().StatementTimeout)
	defer cancel()

	now := srv.Clock.Now().Mono
	conn, err := srv.DialDAC(ctx, ManagerLogin, ownLogin.Password)
	srv.LogOnce("administrator connection", err)

	if err != nil {
		return nil
	}

	d.inUse = true
	if d.firstUsedAt == 0 {
		d.firstUsedAt = now
		srv.Log.Warn("SQL Server takes no login of the instance manager on its port, perhaps because no worker " +
			"threads are free or a logon trigger refuses it: the write lease is renewed over its administrator " +
			"connection until it does")
	}

	return conn
}

// recordResponse publishes that the server has responded over the dedicated administrator connection, so that the
// health check does not count it as hung. It does nothing while the session uses the normal port.
func (d *dacFallback) recordResponse(srv *Server, at time.Duration) {
	if d != nil && d.inUse {
		srv.View.Update(func(v *View) { v.DACRespondedAt = at })
	}
}

// recordRenewal counts the renewals of the write lease that fail in a row over the dedicated administrator connection.
// It reports whether so many have failed that this connection must be abandoned.
func (d *dacFallback) recordRenewal(err error) (abandon bool) {
	if d == nil || !d.inUse {
		return false
	}

	if err == nil {
		d.renewalFailures = 0
	} else {
		d.renewalFailures++
	}

	return d.renewalFailures >= maxRenewalFailures
}

// ProbeDAC logs in on the dedicated administrator connection and out again, and publishes a response. A refusal is one
// too, as when a person is using that connection.
func (srv *Server) ProbeDAC(ctx context.Context) {
	if srv.DialDAC == nil {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, LoginTimeout)
	defer cancel()

	conn, err := srv.DialDAC(ctx, ManagerLogin, srv.Login.Get().Password)
	srv.LogOnce("administrator connection", err)

	if err == nil {
		_ = conn.Close()
	} else if kind := mssql.AsError(err).Kind; kind != ag.ErrMsg && kind != ag.ErrLogin {
		return
	}

	now := srv.Clock.Now().Mono
	srv.View.Update(func(v *View) { v.DACRespondedAt = now })
}

// ReleaseDAC closes the session if it uses the administrator connection, so that people can use that connection
// between two rounds.
func (s *Session) ReleaseDAC() {
	if s.dac != nil && s.dac.inUse {
		s.Close()
	}
}

// MaybePrimary reports whether the server is PRIMARY, or was at its last response and does not respond now.
func MaybePrimary(s lease.Server) bool {
	return s.Role == ag.RolePrimary || (s.Role == ag.RoleUnknown && s.LastRole == ag.RolePrimary)
}
