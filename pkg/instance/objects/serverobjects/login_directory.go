//go:build linux

package serverobjects

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// directoryTimeout limits the copy of a login that SQL Server looks up in a directory.
	directoryTimeout = 5 * time.Second
	// directoryPause is how long no such login is tried after a timeout.
	directoryPause = 45 * time.Second
)

// errDirectoryUnreachable has the kind of a refusal by SQL Server, so that it is reported for the one login and does
// not stop the others.
var errDirectoryUnreachable = &ag.Error{Kind: ag.ErrMsg, Message: "the directory does not respond"}

// loginCreator creates copies of logins. Those from a directory get a session of their own, which a timeout can end.
type loginCreator struct {
	directoryUnreachable bool
	since                time.Duration
}

// endPauseIfOver allows logins from the directory again once directoryPause has passed since the round with the
// timeout.
func (lc *loginCreator) endPauseIfOver(now time.Duration) {
	if !lc.directoryUnreachable || now-lc.since >= directoryPause {
		lc.directoryUnreachable = false
		lc.since = now
	}
}

// createLogin creates a login. One that SQL Server must look up in a directory gets its own session and a timeout.
func (lc *loginCreator) createLogin(
	ctx context.Context,
	conn mssql.Conn,
	dial func(context.Context) (mssql.Conn, error),
	login ag.Login,
) error {
	switch {
	case !login.InDirectory():
		return execSecret(ctx, conn, tsql.CreateLogin(login))
	case lc.directoryUnreachable:
		return errDirectoryUnreachable
	}

	ownConn, err := dial(ctx)
	if err != nil {
		return err
	}

	defer func() { _ = ownConn.Close() }()
	limited, cancel := context.WithTimeout(ctx, directoryTimeout)
	defer cancel()
	err = execSecret(limited, ownConn, tsql.CreateLogin(login))

	lc.directoryUnreachable = err != nil && limited.Err() != nil && ctx.Err() == nil
	if lc.directoryUnreachable {
		return errDirectoryUnreachable
	}

	return err
}
