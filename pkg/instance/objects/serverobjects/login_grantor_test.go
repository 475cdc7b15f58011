//go:build linux

package serverobjects

import (
	"slices"
	"testing"
	"testing/synctest"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Each grantor has a row of its own in sys.server_permissions, and nobody takes back what another one has given.
// Neither keeps the other logins from being copied.
func TestLogins_WithPermissionsOfSeveralGrantors(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startLoginGroup(t)
		g.run(0, "CREATE LOGIN [lead] WITH PASSWORD = N'First;Passw0rd'",
			"GRANT ALTER TRACE TO [lead] WITH GRANT OPTION",
			"CREATE LOGIN [web] WITH PASSWORD = N'First;Passw0rd'",
			"CREATE LOGIN [auditor] WITH PASSWORD = N'First;Passw0rd'",
			"GRANT ALTER TRACE TO [web]", "EXECUTE AS LOGIN = N'lead'; GRANT ALTER TRACE TO [web]; REVERT")

		const traces = "SELECT COUNT(*) FROM sys.server_permissions AS p JOIN sys.server_principals AS l ON " +
			"l.principal_id = p.grantee_principal_id WHERE p.permission_name = N'ALTER TRACE' AND l.name = "
		if n := g.ask(0, traces+"N'web'"); n != "2" {
			t.Fatalf("the primary has %s permissions", n)
		}

		g.until("the logins are copied", g.carried)

		if n := g.ask(1, traces+"N'web'"); n != "1" {
			t.Errorf("the copy has %s permissions", n)
		}

		g.run(1, "EXECUTE AS LOGIN = N'lead'; GRANT ALTER TRACE TO [auditor]; REVERT")
		g.run(0, "CREATE LOGIN [late] WITH PASSWORD = N'First;Passw0rd'")
		g.round()
		g.until("the next login is copied", g.carried)

		want := ag.LoginDifference{
			Login: "auditor",
			What:  "differs in permissions: SQL Server accepts the change and does not make it",
		}
		for i, tells := range []bool{1: true, 2: false} {
			if s := g.managers[i].status().Objects; i > 0 && slices.Contains(s.Differences, want) != tells {
				t.Errorf("ag1-%d tells %+v", i, s.Differences)
			}
		}
	})
}
