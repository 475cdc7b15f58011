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
	// directoryPause is how long no other one is tried after that time has run out.
	directoryPause = 45 * time.Second
)

// errDirectoryUnreachable has the kind of a refusal, so that it names the login and stops nothing else.
var errDirectoryUnreachable = &ag.Error{Kind: ag.ErrMsg, Message: "the directory does not respond"}

// loginCreator creates copies of logins. Those from a directory get a session of their own, which a timeout can end.
type loginCreator struct {
	directoryUnreachable bool
	since                time.Duration
}

// endPauseIfOver ends the pause after a timeout, if that is over.
func (lc *loginCreator) endPauseIfOver(now time.Duration) {
	if !lc.directoryUnreachable || now-lc.since >= directoryPause {
		lc.directoryUnreachable = false
		lc.since = now
	}
}

func (lc *loginCreator) createLogin(
	ctx context.Context,
	c mssql.Conn,
	dial func(context.Context) (mssql.Conn, error),
	l ag.Login,
) error {
	switch {
	case !l.InDirectory():
		return execSecret(ctx, c, tsql.CreateLogin(l))
	case lc.directoryUnreachable:
		return errDirectoryUnreachable
	}

	own, err := dial(ctx)
	if err != nil {
		return err
	}

	defer func() { _ = own.Close() }()
	limited, cancel := context.WithTimeout(ctx, directoryTimeout)
	defer cancel()
	err = execSecret(limited, own, tsql.CreateLogin(l))

	lc.directoryUnreachable = err != nil && limited.Err() != nil && ctx.Err() == nil
	if lc.directoryUnreachable {
		return errDirectoryUnreachable
	}

	return err
}
