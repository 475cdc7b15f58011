//go:build linux

package instance

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// localSession is one session with the own server, opened when needed and kept until
// it fails.
type localSession struct {
	srv  *ownServer
	conn mssql.Conn
	// question is the batch that read sends every time.
	question string
	// admin is the second way in, of the session that keeps the write lease.
	admin *adminLine
}

func (s *localSession) open(ctx context.Context) (mssql.Conn, error) {
	if s.conn != nil {
		return s.conn, nil
	}
	s.admin.over(s.srv.view.snapshot())
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	if c := s.admin.dial(ctx, s.srv); c != nil {
		s.conn = c
		return c, nil
	}
	password, err := readPassword(s.srv.o.OperatorPasswordFile)
	if err != nil {
		return nil, err
	}
	c, err := s.srv.dial(ctx, operatorLogin, password)
	if err != nil {
		s.admin.heard(err)
		return nil, err
	}
	s.conn = c
	return c, nil
}

func (s *localSession) close() {
	if s.conn != nil {
		_ = s.conn.Close()
		s.conn = nil
	}
	if s.admin != nil {
		s.admin.open = false
	}
}

// read asks for the local state; the answer must come within q.
func (s *localSession) read(ctx context.Context) (localState, error) {
	c, err := s.open(ctx)
	if err != nil {
		return localState{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, s.srv.timing().Q)
	defer cancel()
	if s.question == "" {
		s.question = tsql.ManagerState(s.srv.cfg.Group)
	}
	local, err := readLocal(ctx, c, s.question, s.srv.clock)
	s.admin.heard(err)
	if err == nil {
		s.admin.answered(s.srv, local.received)
	}
	return local, err
}

// renew sends the renewal that was entered as sent at now, with its expiry (R5).
func (s *localSession) renew(ctx context.Context, local localState, now time.Duration) error {
	c, err := s.open(ctx)
	if err != nil {
		return err
	}
	t := s.srv.timing()
	ctx, cancel := context.WithTimeout(ctx, t.Q)
	defer cancel()
	guard := tsql.Guard{Group: s.srv.cfg.Group, Until: local.expiry(now, t.Q)}
	return mssql.ExecGuarded(ctx, c, tsql.RenewWriteLease(guard, t.L))
}

// newSession returns a session that logs in on first use.
func (srv *ownServer) newSession() *localSession { return &localSession{srv: srv} }

// newLeaseSession returns the session that renews the write lease. If the normal port does not respond, it falls back to
// the dedicated administrator connection, but only while suspect says that the server may be the primary.
func (srv *ownServer) newLeaseSession(suspect func(viewCopy) lease.Server) *localSession {
	return &localSession{srv: srv, admin: &adminLine{suspect: suspect}}
}

// renewed records the result of a renewal. It returns true if renewals keep failing over the administrator connection.
func (s *localSession) renewed(err error) (useless bool) { return s.admin.renewed(err) }
