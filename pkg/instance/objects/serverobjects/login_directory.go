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
	pauseStart           time.Duration
}

// endPauseIfOver is called at the start of each round. After a timeout of Active Directory, no login that needs it is
// created for directoryPause. This ends that pause when its time is up. Outside a pause it notes the round's time, from
// which the next pause would count.
func (lc *loginCreator) endPauseIfOver(now time.Duration) {
	if !lc.directoryUnreachable || now-lc.pauseStart >= directoryPause {
		lc.directoryUnreachable = false
		lc.pauseStart = now
	}
}

// createLogin creates the copy of a login. A login that SQL Server must look up in a directory gets a session of its
// own with a timeout, so that an unreachable directory does not block the others. After such a timeout, further logins
// from the directory fail at once for a while.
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
	timeoutCtx, cancel := context.WithTimeout(ctx, directoryTimeout)
	defer cancel()
	err = execSecret(timeoutCtx, ownConn, tsql.CreateLogin(login))

	lc.directoryUnreachable = err != nil && timeoutCtx.Err() != nil && ctx.Err() == nil
	if lc.directoryUnreachable {
		return errDirectoryUnreachable
	}

	return err
}
