//go:build linux

package serverobjects

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

func TestLogins_ANameThatTheDirectoryHasGivenAwayGetsNoRights(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var reused atomic.Bool
		g := startLoginGroup(t, func(c *simserver.Config) {
			c.Engine.Directory = func(name string) ([]byte, string) {
				sid := []byte(name)
				if reused.Load() && !strings.Contains(name, "bob") {
					sid = append(sid, 2)
				}

				return sid, map[bool]string{true: "E", false: "U"}[strings.Contains(name, "@")]
			}
		})
		g.until("the first comparison", g.carried)
		g.run(
			0,
			`CREATE LOGIN [CORP\ann] FROM WINDOWS; CREATE LOGIN [CORP\bob] FROM WINDOWS; CREATE LOGIN [eve@corp.example] FROM EXTERNAL PROVIDER`,
			`ALTER SERVER ROLE sysadmin ADD MEMBER [CORP\ann]; ALTER SERVER ROLE sysadmin ADD MEMBER [CORP\bob]; GRANT CONTROL SERVER TO [eve@corp.example]`,
		)
		reused.Store(true)
		const fromDirectory = "SELECT STRING_AGG(name, ' ') FROM sys.server_principals WHERE type IN ('U', 'E')"
		var told []ag.LoginDifference
		g.until("the copy", func() bool {
			told = g.managers[1].logins.status.Differences
			return g.ask(1, `SELECT IS_SRVROLEMEMBER('sysadmin', 'CORP\bob')`) == "1"
		})

		if has := g.ask(1, fromDirectory); has != `CORP\bob` {
			t.Errorf("the secondary has %s", has)
		}

		const why = "has given this name to another account"
		if strings.Count(fmt.Sprint(told), why) != 2 {
			t.Errorf("the differences are %+v", told)
		}

		// A restore of the server's logins, and a copy into a contained group, write them in this way.
		source, err := g.sessions[0].Open(t.Context())
		if err != nil {
			t.Fatal(err)
		}

		set, secrets, err := ReadSet(t.Context(), source)
		if err != nil {
			t.Fatal(err)
		}

		target, err := g.sessions[2].Open(t.Context())
		if err != nil {
			t.Fatal(err)
		}

		w := SetWriter{Conn: target, Dial: g.managers[2].DialSysadmin}
		if err := w.Logins(t.Context(), set.Logins, secrets.Hashes); err != nil ||
			strings.Count(fmt.Sprint(w.Refused), why) != 2 ||
			g.ask(2, fromDirectory) != `CORP\bob` {
			t.Errorf("the restore has left %s, and refused %q: %v", g.ask(2, fromDirectory), w.Refused, err)
		}
	})
}

func TestLogins_ThePasswordOfAMasterKeyIsNoDifference(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startLoginGroup(t)
		for i := range g.managers {
			g.run(i,
				"EXEC sp_control_dbmasterkey_password @db_name = N'orders', @password = N'Key;Passw0rd', "+
					"@action = N'add'")
		}

		g.run(0, "CREATE CREDENTIAL own WITH IDENTITY = 'x'")
		g.fresh = true
		g.until("the other credential is missed", func() bool { return len(g.managers[1].logins.status.Jobs) > 0 })

		if told := strings.Join(g.managers[1].logins.status.Jobs, "; "); strings.Contains(told, "DBMKEY") {
			t.Error(told)
		}
	})
}
