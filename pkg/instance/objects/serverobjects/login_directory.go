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
	// directoryWork limits the copy of a login that SQL Server looks up in a directory.
	directoryWork = 5 * time.Second
	// directoryPause is how long no other one is tried after that time has run out.
	directoryPause = 45 * time.Second
)

// errDirectorySilent has the kind of a refusal, so that it names the login and stops nothing else.
var errDirectorySilent = &ag.Error{Kind: ag.ErrMsg, Message: "the directory does not respond"}

// loginCreator creates copies of logins. Those from a directory get a session of their own, which a timeout can end.
type loginCreator struct {
	silent bool
	since  time.Duration
}

// retry ends the pause after a timeout, if that is over.
func (lc *loginCreator) retry(now time.Duration) {
	if !lc.silent || now-lc.since >= directoryPause {
		lc.silent = false
		lc.since = now
	}
}

func (lc *loginCreator) create(
	ctx context.Context,
	c mssql.Conn,
	dial func(context.Context) (mssql.Conn, error),
	l ag.Login,
) error {
	switch {
	case !l.InDirectory():
		return execSecret(ctx, c, tsql.CreateLogin(l))
	case lc.silent:
		return errDirectorySilent
	}

	own, err := dial(ctx)
	if err != nil {
		return err
	}

	defer func() { _ = own.Close() }()
	limited, cancel := context.WithTimeout(ctx, directoryWork)
	defer cancel()
	err = execSecret(limited, own, tsql.CreateLogin(l))

	lc.silent = err != nil && limited.Err() != nil && ctx.Err() == nil
	if lc.silent {
		return errDirectorySilent
	}

	return err
}
