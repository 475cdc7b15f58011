package sql

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// msgCannotOpenDefaultDatabase is the error of a login whose default database cannot be opened.
const msgCannotOpenDefaultDatabase = 4064

// endSessionTimeout bounds the statements at the end of a session.
const endSessionTimeout = 10 * time.Second

// usesDefaultDatabase reports whether the server chooses the database at login. With a contained group it must not,
// because that choice decides whether the session is inside the group.
func (o *Options) usesDefaultDatabase() bool { return o.Database == "" && o.contained == "" }

// useDatabase changes to the database of -d. Without -d, a session inside a contained group changes to the default
// database of its login, as any other session has done at the login.
func (o *Options) useDatabase(ctx context.Context, conn mssql.Conn) error {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()

	database := o.Database
	hint := ""
	if database == "" && o.loginDatabase() != "" {
		row, err := mssql.FirstRow(conn.Query(ctx, tsql.DefaultDatabase))
		if err != nil {
			return fmt.Errorf("read the default database of %s: %w", o.Login, err)
		}

		if row != nil && row.Text("name") != "master" {
			database = row.Text("name")
			hint = "it is the default database of the login: name another one with -d"
		}
	}

	if database == "" || database == o.loginDatabase() {
		return nil
	}

	if err := conn.Exec(ctx, "USE "+tsql.Ident(database)); err != nil {
		return exit.With(exit.Of(err), hint, fmt.Errorf("use the database %s: %w", database, err))
	}

	return nil
}

// endSession checks for an open transaction, releases the session and returns the result of the command.
// That is runErr, the result of the session's work, except that a script that leaves a transaction open fails.
// For an interactive session, s is nil.
func (o *Options) endSession(ctx context.Context, conn mssql.Conn, s *script, runErr error) error {
	if _, lost := errors.AsType[*connectionLostError](runErr); lost {
		return runErr
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), endSessionTimeout)
	defer cancel()

	row, err := mssql.FirstRow(conn.Query(ctx, tsql.OpenTransactions))
	if err != nil {
		o.printWarning("cannot check for an open transaction, which the server rolls back: %v", err)
		return runErr
	}

	_ = conn.Exec(ctx, tsql.ReleaseSession) // Closing the connection does the same, only later.

	switch {
	case row == nil || row.Int("open_transactions") == 0:
	case runErr == nil && s != nil:
		return exit.Errorf(exit.Unexpected, "add COMMIT, or ROLLBACK if the changes are not meant to stay",
			"a transaction is still open after %s: its changes are rolled back", s.lastLineRun)
	default:
		o.printWarning("a transaction is still open: its changes are rolled back")
	}

	return runErr
}

func (o *Options) printWarning(format string, args ...any) {
	fmt.Fprintf(o.Streams.ErrOut, "%s %s\n", o.Streams.Mark(iostreams.MarkWarn), fmt.Sprintf(format, args...))
}
