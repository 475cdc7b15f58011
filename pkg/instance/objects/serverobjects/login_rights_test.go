//go:build linux

package serverobjects

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const rightsOf = `SELECT STRING_AGG(p.state_desc + N' ' + p.permission_name + N' ' + ISNULL(o.name, N''), N',') FROM sys.server_permissions AS p
JOIN sys.server_principals AS l ON l.principal_id = p.grantee_principal_id LEFT JOIN sys.server_principals AS o ON p.class = 101 AND o.principal_id = p.major_id
WHERE p.permission_name <> N'CONNECT SQL' AND l.name = `

// Logins with rights on each other, and a role in another one, are made in no order that suits all of them.
func TestLogins_WithRightsOnEachOtherAreCopiedAtOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startLoginGroup(t)
		g.until("the first comparison", g.carried)
		g.run(0, "CREATE LOGIN [api] WITH PASSWORD = N'First;Passw0rd'",
			"CREATE LOGIN [batch] WITH PASSWORD = N'First;Passw0rd'",
			"GRANT IMPERSONATE ON LOGIN::[api] TO [batch]", "GRANT IMPERSONATE ON LOGIN::[batch] TO [api]",
			"CREATE SERVER ROLE [a team]",
			"CREATE SERVER ROLE [the staff]",
			"ALTER SERVER ROLE [the staff] ADD MEMBER [a team]", "ALTER SERVER ROLE [a team] ADD MEMBER [api]")
		whole := func(i int) {
			t.Helper()

			if _, err := g.login(i, "api", "First;Passw0rd"); err != nil {
				t.Errorf("ag1-%d: the application is locked out: %v", i, err)
			}

			if got := g.ask(i, rightsOf+"N'api'") + "," +
				g.ask(i, rightsOf+"N'batch'"); got != "GRANT IMPERSONATE batch,GRANT IMPERSONATE api" {
				t.Errorf("ag1-%d: %s", i, got)
			}

			if got := g.ask(i, "SELECT IS_SRVROLEMEMBER(N'the staff', N'api')"); got != "1" {
				t.Errorf("ag1-%d: api is not one of the staff", i)
			}
		}
		g.round()
		whole(1)
		// A master that was restored has none of them.
		g.until("all have said so", func() bool {
			return len(g.managers[0].LoginRecord().Unconfirmed) == 0 && g.managers[1].LoginRecord().Complete
		})
		g.run(0, "DROP LOGIN [api]", "DROP LOGIN [batch]", "ALTER SERVER ROLE [the staff] DROP MEMBER [a team]",
			"DROP SERVER ROLE [a team]", "DROP SERVER ROLE [the staff]")
		g.restart(0)
		g.round()
		whole(0)
	})
}

func TestLogins_RightsOfEverybodyAreCopied(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startLoginGroup(t)
		for i := range 2 { // each server has its own hash of the password
			g.run(i, "CREATE LOGIN [shop] WITH PASSWORD = N'First;Passw0rd', SID = 0x0102030405060708090A0B0C0D0E0F10")
		}

		g.until("the first comparison", g.carried)

		if s := g.managers[1].status().Objects; !slices.Contains(s.Differences, ag.LoginDifference{
			Login: "shop",
			What:  "differs in password",
		}) {
			t.Errorf("a login that was there before is not left alone: %+v", s.Differences)
		}

		g.run(0, "ALTER LOGIN [shop] WITH PASSWORD = N'Second;Passw0rd'")
		g.round()
		g.until("the others have the change", g.carried)

		if _, err := g.login(1, "shop", "Second;Passw0rd"); err != nil {
			t.Errorf("after a failover the application would be locked out: %v", err)
		}

		g.run(0, "GRANT VIEW SERVER STATE TO [public]", "REVOKE VIEW ANY DATABASE FROM [public]")
		g.round()

		if got := g.ask(1, rightsOf+"N'public'"); got != "GRANT VIEW SERVER STATE " {
			t.Errorf("on ag1-1 everybody has %q", got)
		}
	})
}

// What a server accepts and does not do must not keep the other logins back.
func TestLogins_AChangeWithoutEffectIsNamed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startLoginGroup(t)
		g.run(0, "CREATE LOGIN [web] WITH PASSWORD = N'First;Passw0rd'")
		g.until("the first comparison", g.carried)
		list := g.managers[1].logins.appliedList
		list.Logins = slices.Clone(list.Logins)

		i := slices.IndexFunc(list.Logins, func(l ag.Login) bool { return l.Name == "web" })
		list.Logins[i].Permissions = append(slices.Clone(list.Logins[i].Permissions), ag.ServerPermission{
			State: "GRANT",
			Name:  "A RIGHT OF 2031",
		})
		if err := g.managers[1].applyPrimaryList(t.Context(), g.sessions[1], list); err != nil {
			t.Fatal(err)
		}

		named := func(d ag.LoginDifference) bool { return d.Login == "web" && strings.Contains(d.What, "permissions") }
		if s := g.managers[1].status().Objects; !slices.ContainsFunc(s.Differences, named) {
			t.Errorf("differences: %+v", s.Differences)
		}
	})
}

// A manager that somebody has taken out of sysadmin sees hardly any login: to it, all others have disappeared.
func TestLogins_AManagerWithoutItsRoleDropsNone(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startLoginGroup(t)
		g.run(0, "CREATE LOGIN [web] WITH PASSWORD = N'First;Passw0rd'")
		g.until("the first comparison", g.carried)
		g.run(0, "ALTER SERVER ROLE [sysadmin] DROP MEMBER [kubectl_mssql_manager]")

		_, err := g.managers[0].runCopyRound(t.Context(), g.sessions[0], false)
		if err == nil ||
			!strings.Contains(err.Error(), "ALTER SERVER ROLE [sysadmin] ADD MEMBER [kubectl_mssql_manager]") {
			t.Errorf("the manager says %v", err)
		}

		g.roundOf(1)

		if _, err := g.login(1, "web", "First;Passw0rd"); err != nil {
			t.Errorf("the application is locked out: %v", err)
		}
	})
}

// A replica whose volume is new has sa as SQL Server makes it, and whoever has disabled it did so for the group.
func TestLogins_ANewReplicaTakesOverTheStateOfSA(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startLoginGroup(t)
		g.run(0, "ALTER LOGIN [sa] WITH NAME = [boss]", "ALTER LOGIN [boss] DISABLE")
		g.until("the first comparison", g.carried)
		node := g.cluster.Nodes[2]
		m := g.managers[2]
		node.Kill()

		if err := os.RemoveAll(node.Dir); err != nil {
			t.Fatal(err)
		}

		if err := node.Start(); err != nil {
			t.Fatal(err)
		}

		state := m.Options.DataDir
		if err := os.Remove(filepath.Join(state, "objects.json")); err != nil {
			t.Fatal(err)
		}

		if err := os.Remove(filepath.Join(state, volume.LoginFileName)); err != nil {
			t.Fatal(err)
		}

		own, err := volume.OpenLogin(state)
		if err != nil {
			t.Fatal(err)
		}

		m.Login = own

		c, err := m.EnsureOwnLogin(t.Context())
		if err != nil {
			t.Fatal(err)
		}

		_ = c.Close()
		g.restart(2)
		g.until("it is compared", func() bool { return m.LoginRecord().Complete })

		if got := g.ask(
			0,
			"SELECT name + N' ' + CONVERT(nvarchar(1), is_disabled) FROM sys.server_principals WHERE sid = 0x01",
		); got != "boss 1" {
			t.Fatalf("on the primary it is %q", got)
		}

		here, err := m.DialOwnLogin(t.Context())
		if err != nil {
			t.Fatal(err)
		}

		defer func() { _ = here.Close() }()

		server, err := readLogins(t.Context(), here)
		if err != nil {
			t.Fatal(err)
		}

		if i := slices.IndexFunc(server.Logins, func(l ag.Login) bool {
			return l.SID == ag.SIDOfSA
		}); server.Logins[i].Name != "boss" || !server.Logins[i].Disabled {
			t.Errorf("on the new replica it is %q, disabled: %t", server.Logins[i].Name, server.Logins[i].Disabled)
		}
	})
}

// The Secret of sa has changed, and then a person has given sa another password: that one stays after a failover.
func TestLogins_ThePasswordOfAPersonForSAOutlivesAFailover(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startLoginGroup(t)
		g.until("nothing is missing", func() bool {
			return g.managers[1].LoginRecord().Complete && g.managers[2].LoginRecord().Complete
		})

		for i, m := range g.managers {
			write(t, m.Options.SAPasswordFile, "Of;The;Secret1")

			if err := m.ApplyChangedSASecret(t.Context()); err != nil {
				t.Fatalf("ag1-%d: %v", i, err)
			}
		}

		g.round()
		g.run(0, "ALTER LOGIN [sa] WITH PASSWORD = N'Of;A;Person1'")
		g.round()
		g.move(0, 1)
		g.until("the new primary is watched", func() bool { return g.managers[1].logins.publishesAsPrimary })

		if err := g.managers[1].ApplyChangedSASecret(t.Context()); err != nil {
			t.Fatal(err)
		}

		if _, err := g.login(1, "sa", "Of;A;Person1"); err != nil {
			t.Errorf("the person is locked out: %v", err)
		}
	})
}

// A database that is on one server only is the default one of a login there, also after the group has been on others.
func TestLogins_KeepADefaultDatabaseThatOtherServersLack(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startLoginGroup(t)
		g.run(0, "CREATE DATABASE [scratch]",
			"CREATE LOGIN [etl] WITH PASSWORD = N'First;Passw0rd', DEFAULT_DATABASE = [scratch]")
		g.until("the first comparison", g.carried)

		database := func(i int) string {
			return g.ask(i, "SELECT default_database_name FROM sys.server_principals WHERE name = N'etl'")
		}
		if got := database(1); got != "master" {
			t.Fatalf("on ag1-1 it is %s", got)
		}

		g.move(0, 1)
		g.until("the new primary is watched", func() bool {
			return g.managers[1].logins.publishesAsPrimary && g.carried()
		})

		if got := database(0); got != "scratch" {
			t.Errorf("on ag1-0 it is %s", got)
		}

		// As soon as the database is there.
		g.run(1, "CREATE DATABASE [scratch]")
		g.fresh = true
		g.round()

		if got := database(1); got != "scratch" {
			t.Errorf("on ag1-1 it is %s", got)
		}
	})
}
