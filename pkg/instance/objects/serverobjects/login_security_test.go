//go:build linux

package serverobjects

import (
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

const somePassword = "First;Passw0rd"

// in runs batches in a database, in one session of a login.
func (s *applicationServer) in(database, login, password string, batches ...string) {
	s.t.Helper()

	c, err := s.m.Dial(s.t.Context(), login, password)
	if err != nil {
		s.t.Fatal(err)
	}

	defer c.Close()

	for _, b := range append([]string{tsql.Open(database)}, batches...) {
		if err := c.Exec(s.t.Context(), b); err != nil {
			s.t.Fatalf("%s: %v", b, err)
		}
	}
}

// has compares the answer to a query of sa.
func (s *applicationServer) has(want, query string) {
	s.t.Helper()

	var got string
	if err := s.db.QueryRowContext(s.t.Context(), query).Scan(&got); err != nil || got != want {
		s.t.Errorf("%s: %q, %v, want %q", query, got, err, want)
	}
}

// rolesIn asks for the roles of a user in a database.
func rolesIn(database, user string) string {
	sys := database + ".sys."

	return "SELECT COALESCE((SELECT COALESCE((SELECT STRING_AGG(r.name, N' ') FROM " + sys +
		"database_role_members AS m JOIN " + sys +
		"database_principals AS r ON r.principal_id = m.role_principal_id WHERE m.member_principal_id = " +
		"u.principal_id), N'no role') FROM " + sys +
		"database_principals AS u WHERE u.name = N'" + user + "'), N'no user')"
}

func inOrders(login string, roles ...string) ag.LoginTask {
	return ag.LoginTask{
		Name:            login,
		Password:        somePassword,
		AddMissingRoles: true,
		Databases:       []ag.LoginDatabase{{Name: "orders", Roles: roles}},
	}
}

const (
	noteRights = "CREATE TRIGGER note ON DATABASE FOR CREATE_USER, ALTER_USER, DROP_USER, ADD_ROLE_MEMBER, " +
		"DROP_ROLE_MEMBER AS INSERT dbo.noted VALUES (IS_SRVROLEMEMBER(N'sysadmin'))"
	noted = "SELECT CONCAT(COUNT(*), N' runs, ', COALESCE(SUM(sysadmin), 0), " +
		"N' as sysadmin') FROM orders.dbo.noted"
)

func TestLoginTask_TriggersOfADatabaseGetNoRightsOnTheServer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := startApplicationServer(t, "CREATE DATABASE [orders]", "CREATE TABLE orders.dbo.noted (sysadmin int)")
		s.done(inOrders("web", "db_owner"))
		s.in("orders", "web", somePassword, noteRights)
		other := inOrders("other", "db_datareader")
		s.done(other)
		s.has("2 runs, 0 as sysadmin", noted)
		s.run("DROP LOGIN [other]")
		other.SID = s.done(other).SID
		s.has("3 runs, 0 as sysadmin", noted)
		other.Delete = true
		s.done(other)
		s.has("5 runs, 0 as sysadmin", noted)
	})
}

func TestLoginTask_ChangesNothingWhereItCannotBeConfined(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := startApplicationServer(t, "CREATE DATABASE [orders]", "CREATE TABLE orders.dbo.noted (sysadmin int)",
			"ALTER DATABASE [orders] SET TRUSTWORTHY ON")
		web := inOrders("web", "db_datareader")
		s.done(web)
		s.in("orders", "sa", simserver.SAPassword, noteRights)
		s.done(web) // it has all that it needs
		s.waits(inOrders("other"), ag.ReasonDatabaseUnsafe)
		s.has("0 runs, 0 as sysadmin", noted)
		s.in("orders", "sa", simserver.SAPassword, "DROP TRIGGER note ON DATABASE")
		s.done(inOrders("other"))

		// The owner of a restored database is a login of another server.
		restore := func() {
			t.Helper()
			file := tsql.Literal(filepath.Join(t.TempDir(), "orders.bak"))
			s.run("CREATE LOGIN [far] WITH PASSWORD = N'"+somePassword+"'",
				"ALTER AUTHORIZATION ON DATABASE::[orders] TO [far]", "BACKUP DATABASE [orders] TO DISK = "+file,
				"ALTER DATABASE [orders] SET SINGLE_USER WITH ROLLBACK IMMEDIATE",
				"DROP DATABASE [orders]", "DROP LOGIN [far]", "RESTORE DATABASE [orders] FROM DISK = "+file)
		}
		restore()
		s.done(inOrders("third"))
		s.in("orders", "sa", simserver.SAPassword, noteRights)
		restore()
		s.waits(inOrders("fourth"), ag.ReasonDatabaseUnsafe)
		s.run(tsql.OwnDatabase("orders", "sa"))
		s.done(inOrders("fourth"))
		s.has("1 runs, 0 as sysadmin", noted)
	})
}

func TestLoginTask_NeverTouchesALoginOfTheServerOrTheOperator(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := startApplicationServer(t, "CREATE LOGIN [kubectl_mssql] WITH PASSWORD = N'"+simserver.SAPassword+"'")

		refused := func(name, sid string) {
			t.Helper()

			for _, known := range []string{"", sid} {
				s.waits(ag.LoginTask{
					Name:              name,
					SID:               known,
					PasswordRequested: true,
					Password:          somePassword,
					EarlierPasswords:  []ag.Password{simserver.SAPassword},
				}, ag.ReasonLoginRefused)
			}

			if r := s.done(ag.LoginTask{Name: name, SID: sid, Delete: true}); r.WhyKept == "" {
				t.Errorf("%s is said to be dropped", name)
			}
		}
		var sid string
		if err := s.db.QueryRowContext(t.Context(),
			"SELECT CONVERT(varchar(200), SUSER_SID(N'kubectl_mssql'), 2)").Scan(&sid); err != nil {
			t.Fatal(err)
		}

		refused("ｋubectl_mssql", sid)
		refused("ｓａ", ag.SIDOfSA)
		s.run("ALTER LOGIN [sa] WITH NAME = [dba]")
		refused("dba", ag.SIDOfSA)

		for _, name := range []string{"dba", "kubectl_mssql"} {
			if _, err := s.asks(name, simserver.SAPassword, "SELECT N'' AS answer"); err != nil {
				t.Errorf("%s was touched: %v", name, err)
			}
		}
	})
}

func TestLoginTask_AdoptsNoLoginWithRightsOnTheServer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := startApplicationServer(t, "CREATE SERVER ROLE [auditors]")
		for name, right := range map[string]string{
			"chief":   "ALTER SERVER ROLE [sysadmin] ADD MEMBER [chief]",
			"auditor": "ALTER SERVER ROLE [auditors] ADD MEMBER [auditor]",
			"viewer":  "GRANT VIEW SERVER STATE TO [viewer]",
			"actor":   "GRANT IMPERSONATE ON LOGIN::[sa] TO [actor]",
			"keeper":  "CREATE SERVER ROLE [kept] AUTHORIZATION [keeper]",
		} {
			want := ag.LoginTask{Name: name, Password: somePassword}
			sid := s.done(want).SID
			s.run(right)
			s.waits(want, ag.ReasonLoginRefused)
			// It was managed before it got the right, by this object or by an earlier one.
			s.done(ag.LoginTask{Name: name, Password: somePassword, SID: sid})
			s.done(ag.LoginTask{Name: name, Password: somePassword, EarlierSID: sid})
		}

		s.run("CREATE LOGIN [plain] WITH PASSWORD = N'"+somePassword+"'", "DENY VIEW ANY DATABASE TO [plain]")
		s.waits(ag.LoginTask{Name: "ｐlain", Password: somePassword}, ag.ReasonNameTaken)
		s.done(ag.LoginTask{Name: "Plain", Password: somePassword})
	})
}

func TestLoginTask_GivesNoRoleThatLeadsOutOfATrustedDatabase(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := startApplicationServer(t, "CREATE DATABASE [orders]", "ALTER DATABASE [orders] SET TRUSTWORTHY ON",
			"CREATE LOGIN [old] WITH PASSWORD = N'"+somePassword+"'")
		for _, role := range []string{"db_owner", "ｄb_owner", "db_securityadmin", "db_ddladmin"} {
			s.waits(inOrders("web", role), ag.ReasonRoleRefused)
		}

		s.has("no role", rolesIn("orders", "web"))

		// A user without a login brings its roles along.
		s.in("orders", "sa", simserver.SAPassword, "CREATE USER [old]", "ALTER ROLE [db_owner] ADD MEMBER [old]",
			"DROP LOGIN [old]")
		s.waits(inOrders("old"), ag.ReasonRoleRefused)

		if _, err := s.asks("old", somePassword, "USE [orders]"); err == nil {
			t.Error("the new login has the user that is in db_owner")
		}
	})
}

func TestLoginTask_ANewLoginInheritsNothingOfADeletedOne(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := startApplicationServer(t, "CREATE DATABASE [orders]")
		remove := func(task ag.LoginTask) ag.LoginResult {
			t.Helper()
			task.SID = s.done(task).SID
			task.Delete = true
			s.done(task)

			return s.done(task) // the first answer got lost
		}
		remove(inOrders("mig", "db_owner"))
		s.has("no user", rolesIn("orders", "mig"))
		s.done(inOrders("mig", "db_datareader"))
		s.has("db_datareader", rolesIn("orders", "mig"))

		s.in("orders", "sa", simserver.SAPassword,
			"CREATE TRIGGER keep ON DATABASE FOR DROP_USER AS THROW 50000, N'users stay', 1")

		if r := remove(inOrders("mig", "db_owner")); len(r.Differences) != 1 {
			t.Errorf("a user that cannot be dropped is not named: %+v", r)
		}

		s.has("no role", rolesIn("orders", "mig"))
	})
}
