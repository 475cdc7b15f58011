package mssql_test

import (
	"context"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tds"
)

// logins hands on what arrives in a login.
type logins chan tds.Login

func (l logins) Login(_ context.Context, _ *tds.Conn, got tds.Login) (tds.Session, tds.LoginResult, error) {
	l <- got
	return session{}, tds.LoginResult{Database: got.Database}, nil
}

func TestALoginArrivesAsItIsWritten(t *testing.T) {
	t.Parallel()

	got := make(logins, 1)
	address, login := serve(t, got)
	for _, want := range []struct{ user, password, database string }{
		{user: "web", password: " p w ", database: ""},
		{user: "w😀eb😀", password: strings.Repeat("😀", 64), database: "order😀s"},
	} {
		login.User = want.user
		login.Database = want.database
		login.Password = func(context.Context) (string, error) { return want.password, nil }
		dial(t, address, login)

		if want.database == "" {
			want.database = "master"
		}

		if l := <-got; l.User != want.user || l.Password != want.password || l.Database != want.database {
			t.Errorf("%q %q %q arrived, want %q", l.User, l.Password, l.Database, want)
		}
	}
}
