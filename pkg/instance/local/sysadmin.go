//go:build linux

package local

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// SysadminSession is a sysadmin session with the local server. It connects on first use and keeps the
// connection until Close.
type SysadminSession struct {
	dial func(context.Context) (mssql.Conn, error)
	conn mssql.Conn
}

// Open returns the connection, and logs in if there is none.
func (s *SysadminSession) Open(ctx context.Context) (mssql.Conn, error) {
	if s.conn == nil {
		c, err := s.dial(ctx)
		if err != nil {
			return nil, err
		}

		s.conn = timeoutConn{c}
	}

	return s.conn, nil
}

// Close closes the connection. The next use opens a new one.
func (s *SysadminSession) Close() {
	if s.conn != nil {
		_ = s.conn.Close()
		s.conn = nil
	}
}

// timeoutConn limits each batch. Otherwise a transaction that a person has left open would block the loop forever.
type timeoutConn struct{ mssql.Conn }

// Query runs a batch with a timeout, so that a lock which a person holds cannot block the caller forever.
func (c timeoutConn) Query(ctx context.Context, batch string) ([]mssql.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, sysadminTimeout)
	defer cancel()

	return c.Conn.Query(ctx, batch)
}

// Exec runs a batch with a timeout, so that a lock which a person holds cannot block the caller forever.
func (c timeoutConn) Exec(ctx context.Context, batch string) error {
	ctx, cancel := context.WithTimeout(ctx, sysadminTimeout)
	defer cancel()

	return c.Conn.Exec(ctx, batch)
}

// sysadminTimeout limits each batch of a sysadmin session.
const sysadminTimeout = 30 * time.Second

// NewSysadminSession returns a session that logs in on first use.
func (srv *Server) NewSysadminSession() *SysadminSession { return SessionOf(srv.DialSysadmin) }

// SessionOf returns a session that logs in with dial on first use.
func SessionOf(dial func(context.Context) (mssql.Conn, error)) *SysadminSession {
	return &SysadminSession{dial: dial}
}

// WithSysadmin calls do with a new sysadmin session, and closes it. It adds no timeout for statements.
func (srv *Server) WithSysadmin(ctx context.Context, do func(mssql.Conn) error) error {
	c, err := srv.DialSysadmin(ctx)
	if err != nil {
		return err
	}

	defer func() { _ = c.Close() }()

	return do(c)
}

// WithSysadminFor calls do with a new sysadmin session, and closes it afterwards. The timeout covers the login and the
// call together.
func (srv *Server) WithSysadminFor(
	ctx context.Context,
	timeout time.Duration,
	do func(context.Context, mssql.Conn) error,
) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	return srv.WithSysadmin(ctx, func(c mssql.Conn) error { return do(ctx, c) })
}

// SysadminRows runs a batch in a new sysadmin session, and returns the rows of its first result set.
func (srv *Server) SysadminRows(
	ctx context.Context,
	timeout time.Duration,
	batch string,
) (rows []mssql.Row, err error) {
	err = srv.WithSysadminFor(ctx, timeout, func(ctx context.Context, c mssql.Conn) (err error) {
		rows, err = mssql.Rows(c.Query(ctx, batch))
		return err
	})

	return rows, err
}

// ErrNoLogin means that no login on this server has the SID. A login that was created separately on each server has a
// different SID on each.
var ErrNoLogin = errors.New("this server has no login with the SID")

// PrincipalName returns the name of the login with a hexadecimal SID, or ErrNoLogin.
func PrincipalName(ctx context.Context, conn mssql.Conn, sid string) (string, error) {
	binarySID, err := hex.DecodeString(sid)
	if err != nil {
		return "", err
	}

	row, err := mssql.FirstRow(conn.Query(ctx, tsql.LoginName(binarySID)))
	if err != nil {
		return "", err
	}

	if row != nil {
		if name := row.Text(tsql.LoginColumn); name != "" {
			return name, nil
		}
	}

	return "", fmt.Errorf("%w 0x%s", ErrNoLogin, strings.ToUpper(sid))
}
