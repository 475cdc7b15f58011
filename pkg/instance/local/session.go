//go:build linux

package local

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Session is a session with the local server. It connects on first use and keeps the connection until Close.
type Session struct {
	srv  *Server
	conn mssql.Conn
	// stateQuery caches the batch that Read sends.
	stateQuery string
	// dac is the fallback to the administrator connection. It is nil except in the session that renews
	// the write lease.
	dac *dacFallback
}

// Open returns the connection. If there is none, it logs in as the operator's login, or over the administrator
// connection if this session has fallen back to that.
func (s *Session) Open(ctx context.Context) (mssql.Conn, error) {
	if s.conn != nil {
		return s.conn, nil
	}

	s.dac.resetIfLoginsWork(s.srv.View.Snapshot())

	ctx, cancel := context.WithTimeout(ctx, LoginTimeout)
	defer cancel()

	if conn := s.dac.dialIfNeeded(ctx, s.srv); conn != nil {
		s.conn = conn
		return conn, nil
	}

	conn, err := s.srv.dialOperator(ctx)
	if err != nil {
		s.dac.recordNormalPortResult(err)
		return nil, err
	}

	s.conn = conn

	return conn, nil
}

// Close closes the connection. The next use opens a new one.
func (s *Session) Close() {
	if s.conn != nil {
		_ = s.conn.Close()
		s.conn = nil
	}

	if s.dac != nil {
		s.dac.inUse = false
	}
}

// Read queries the local server's role and its view of the group, within the statement timeout. The result also tells
// the session whether to fall back to the dedicated administrator connection (DAC).
func (s *Session) Read(ctx context.Context) (State, error) {
	conn, err := s.Open(ctx)
	if err != nil {
		return State{}, err
	}

	ctx, cancel := context.WithTimeout(ctx, s.srv.Timing().StatementTimeout)
	defer cancel()

	if s.stateQuery == "" {
		s.stateQuery = tsql.ManagerState(s.srv.Config.Group)
	}

	state, err := ReadState(ctx, conn, s.stateQuery, s.srv.Clock)
	s.dac.recordNormalPortResult(err)

	if err == nil {
		s.dac.recordResponse(s.srv, state.ReceivedAt)
	}

	return state, err
}

// OldestAlterAge returns how long the oldest ALTER AVAILABILITY GROUP has been running on the server, or
// 0 if none runs.
func (s *Session) OldestAlterAge(ctx context.Context) (time.Duration, error) {
	conn, err := s.Open(ctx)
	if err != nil {
		return 0, err
	}

	ctx, cancel := context.WithTimeout(ctx, s.srv.Timing().StatementTimeout)
	defer cancel()

	row, err := mssql.FirstRow(conn.Query(ctx, tsql.OldestAlter()))
	if err != nil || row == nil {
		return 0, err
	}

	return time.Duration(row.Int("alter_ms")) * time.Millisecond, nil
}

// RenewWriteLease renews SQL Server's write lease. sentAt is the time at which the caller recorded the renewal as sent.
// The server rejects the statement if it runs more than the statement timeout after that (R5).
func (s *Session) RenewWriteLease(ctx context.Context, reading State, sentAt time.Duration) error {
	conn, err := s.Open(ctx)
	if err != nil {
		return err
	}

	timing := s.srv.Timing()
	statementTimeout := timing.StatementTimeout
	writeLeaseDuration := timing.WriteLease

	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()

	guard := tsql.Guard{Group: s.srv.Config.Group, Until: reading.Expiry(sentAt, statementTimeout)}

	return mssql.ExecGuarded(ctx, conn, tsql.RenewWriteLease(guard, writeLeaseDuration))
}

// NewSession returns a session that logs in on first use.
func (srv *Server) NewSession() *Session { return &Session{srv: srv} }

// NewLeaseSession returns the session that renews the write lease. If the normal port fails, this session falls back to
// SQL Server's dedicated administrator connection. It does so only on a possible primary, for which it asks
// serverForKillRules.
func (srv *Server) NewLeaseSession(serverForKillRules func(Facts) lease.Server) *Session {
	return &Session{srv: srv, dac: &dacFallback{serverForKillRules: serverForKillRules}}
}

// RecordRenewal records the result of a renewal of the write lease. It returns true if renewals keep failing over the
// administrator connection, so that the caller must close the session.
func (s *Session) RecordRenewal(err error) (abandon bool) { return s.dac.recordRenewal(err) }

// isSingleRow reports whether a query has returned exactly one result set with exactly one row.
func isSingleRow(results []mssql.Result) bool {
	return len(results) == 1 && len(results[0].Rows) == 1
}
