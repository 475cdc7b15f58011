//go:build linux

package local

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Session is one session with the own server, opened when needed and kept until
// it fails.
type Session struct {
	srv  *Server
	conn mssql.Conn
	// question is the batch that read sends every time.
	question string
	// admin is the second way in, of the session that keeps the write lease.
	admin *dacConn
}

// Open returns the connection, and logs in as the operator's login if there is none.
func (s *Session) Open(ctx context.Context) (mssql.Conn, error) {
	if s.conn != nil {
		return s.conn, nil
	}
	s.admin.over(s.srv.View.Snapshot())
	ctx, cancel := context.WithTimeout(ctx, LoginTimeout)
	defer cancel()
	if c := s.admin.dial(ctx, s.srv); c != nil {
		s.conn = c
		return c, nil
	}
	password, err := ReadPassword(s.srv.Options.OperatorPasswordFile)
	if err != nil {
		return nil, err
	}
	c, err := s.srv.Dial(ctx, OperatorLogin, password)
	if err != nil {
		s.admin.heard(err)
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
	if s.admin != nil {
		s.admin.open = false
	}
}

// Read asks for the local state; the answer must come within q.
func (s *Session) Read(ctx context.Context) (State, error) {
	c, err := s.Open(ctx)
	if err != nil {
		return State{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, s.srv.Timing().Q)
	defer cancel()
	if s.question == "" {
		s.question = tsql.ManagerState(s.srv.Config.Group)
	}
	local, err := ReadState(ctx, c, s.question, s.srv.Clock)
	s.admin.heard(err)
	if err == nil {
		s.admin.answered(s.srv, local.Received)
	}
	return local, err
}

// Renew sends the renewal that was entered as sent at now, with its expiry (R5).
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

// NewLeaseSession returns the session that renews the write lease. If the normal port does not respond, it falls back to
// the dedicated administrator connection, but only while suspect says that the server may be the primary.
func (srv *Server) NewLeaseSession(suspect func(Facts) lease.Server) *Session {
	return &Session{srv: srv, admin: &dacConn{suspect: suspect}}
}

// Renewed records the result of a renewal. It returns true if renewals keep failing over the administrator connection.
func (s *Session) Renewed(err error) (useless bool) { return s.admin.renewed(err) }
