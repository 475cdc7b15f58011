//go:build linux

package instance

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

func TestDatabases_TheOwnerIsNotSetWhereATriggerWouldRunAsSysadmin(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startDatabaseGroup(t, 2, true)
		for i := range g.managers {
			g.run(i, "CREATE LOGIN [ann] WITH PASSWORD = N'Ann;Passw0rd', SID = 0x0102030405060708090A0B0C0D0E0F10")
		}

		g.declared(0, "shop", "stock")
		g.synchronized(0)
		give := tsql.OwnDatabase("shop", "ann")
		g.run(0, give, "ALTER DATABASE shop SET TRUSTWORTHY ON",
			"USE shop; EXEC (N'CREATE TRIGGER audit ON DATABASE FOR CREATE_USER, "+
				"ALTER_AUTHORIZATION_DATABASE AS PRINT 1')",
			tsql.OwnDatabase("stock", "ann"),
			"USE stock; EXEC (N'CREATE TRIGGER other ON DATABASE FOR CREATE_USER AS PRINT 1')")
		g.until("the settings are recorded", func() bool {
			r := g.managers[0].databases.Record().Databases
			return len(r) == 2 && r[0].Owner == r[1].Owner && (r[0].Trustworthy || r[1].Trustworthy)
		})
		g.failover(0, 1)
		settings := func() string {
			return g.ask(1,
				"SELECT CONCAT(SUSER_SNAME(owner_sid), N' ', is_trustworthy_on) FROM sys.databases WHERE "+
					"name = N'shop'")
		}
		told := func() bool {
			return slices.ContainsFunc(g.managers[1].buildStatus().Problems, func(p string) bool {
				return strings.Contains(p, "trigger audit") && strings.Contains(p, tsql.WithoutName(give))
			})
		}
		g.until("the new primary has dealt with the settings", func() bool {
			return told() || strings.HasPrefix(settings(), "ann")
		})

		if got := settings(); strings.HasPrefix(got, "ann") || !strings.HasSuffix(got, " 0") {
			t.Fatalf("owner and TRUSTWORTHY are %q", got)
		}

		g.until("a trigger for another event holds nothing back", func() bool {
			return g.ask(1, "SELECT SUSER_SNAME(owner_sid) FROM sys.databases WHERE name = N'stock'") == "ann"
		})
		g.run(1, give)
		g.until("the rest follows the statement that was named", func() bool {
			return settings() == "ann 1" && !told()
		})
	})
}
