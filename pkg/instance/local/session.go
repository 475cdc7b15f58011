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

// Open returns the connection, and logs in as the operator's login if there is none.
func (s *Session) Open(ctx context.Context) (mssql.Conn, error) {
	if s.conn != nil {
		return s.conn, nil
	}

	s.dac.resetIfLoginsWork(s.srv.View.Snapshot())
	ctx, cancel := context.WithTimeout(ctx, LoginTimeout)
	defer cancel()

	if c := s.dac.dialIfNeeded(ctx, s.srv); c != nil {
		s.conn = c
		return c, nil
	}

	c, err := s.srv.dialOperator(ctx)
	if err != nil {
		s.dac.recordNormalPortResult(err)
		return nil, err
	}

	s.conn = c

	return c, nil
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

// Read queries the local server's state, within the statement timeout.
func (s *Session) Read(ctx context.Context) (State, error) {
	c, err := s.Open(ctx)
	if err != nil {
		return State{}, err
	}

	ctx, cancel := context.WithTimeout(ctx, s.srv.Timing().Q)
	defer cancel()

	if s.stateQuery == "" {
		s.stateQuery = tsql.ManagerState(s.srv.Config.Group)
	}

	local, err := ReadState(ctx, c, s.stateQuery, s.srv.Clock)
	s.dac.recordNormalPortResult(err)

	if err == nil {
		s.dac.recordResponse(s.srv, local.Received)
	}

	return local, err
}

// OldestAlter returns how long the oldest ALTER AVAILABILITY GROUP has been running on the server, or 0 if none runs.
func (s *Session) OldestAlter(ctx context.Context) (time.Duration, error) {
	c, err := s.Open(ctx)
	if err != nil {
		return 0, err
	}

	ctx, cancel := context.WithTimeout(ctx, s.srv.Timing().Q)
	defer cancel()

	row, err := mssql.FirstRow(c.Query(ctx, tsql.OldestAlter()))
	if err != nil || row == nil {
		return 0, err
	}

	return time.Duration(row.Int("alter_ms")) * time.Millisecond, nil
}

// Renew renews the write lease. now is the time at which the caller recorded the renewal as sent. The server rejects
// the statement if it runs more than the statement timeout after that (R5).
func (s *Session) Renew(ctx context.Context, local State, now time.Duration) error {
	c, err := s.Open(ctx)
	if err != nil {
		return err
	}

	t := s.srv.Timing()
	ctx, cancel := context.WithTimeout(ctx, t.Q)
	defer cancel()
	guard := tsql.Guard{Group: s.srv.Config.Group, Until: local.Expiry(now, t.Q)}

	return mssql.ExecGuarded(ctx, c, tsql.RenewWriteLease(guard, t.L))
}

// NewSession returns a session that logs in on first use.
func (srv *Server) NewSession() *Session { return &Session{srv: srv} }

// NewLeaseSession returns the session that renews the write lease. If the normal port does not respond, it falls back
// to the dedicated administrator connection, but only while suspect says that the server may be the primary.
func (srv *Server) NewLeaseSession(suspect func(Facts) lease.Server) *Session {
	return &Session{srv: srv, dac: &dacFallback{serverForKillRules: suspect}}
}

// Renewed records the result of a renewal. It returns true if renewals keep failing over the administrator connection.
func (s *Session) Renewed(err error) (useless bool) { return s.dac.recordRenewal(err) }
