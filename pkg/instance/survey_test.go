//go:build linux

package instance

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

func TestSurvey_NamesUsersWithoutALoginUntilThePrintedStatementsHaveRun(t *testing.T) {
	t.Parallel()
	const create = " WITH PASSWORD = N'First;Passw0rd'"
	if testing.Short() {
		t.Skip("starts a server")
	}
	node := simserver.StartCluster(t, 1, simserver.ClusterOptions{}).Nodes[0]
	server, _ := fixtureServer(t, t.TempDir())
	m := newMaintainer(server, databaseDeps{})
	m.cfg.Group, m.cfg.Replicas = "", nil
	m.dial = m.loopback(int32(node.Port)) //nolint:gosec // a port
	write(t, m.o.SAPasswordFile, simserver.SAPassword)
	db := node.Open(t, nil)
	run := func(batches ...string) {
		t.Helper()
		for _, b := range batches {
			if _, err := db.ExecContext(t.Context(), b); err != nil {
				t.Fatalf("%s: %v", b, err)
			}
		}
	}
	run("CREATE DATABASE [Alt]", "CREATE DATABASE [clean]",
		"CREATE LOGIN [web]"+create, "CREATE LOGIN [old]"+create, "CREATE LOGIN [fine]"+create,
		"USE [Alt]; CREATE USER [web]; CREATE USER [old]; CREATE USER [fine]; CREATE USER [inner] WITHOUT LOGIN; USE master",
		"DROP LOGIN [web]", "DROP LOGIN [old]", "CREATE LOGIN [web]"+create)
	m.view.with(func(v *view) { v.accepted, v.alive, v.phase = true, true, phaseRunning })
	survey := newSurvey(m)
	defer survey.session.close()
	expect := func(when string, want *ag.Users) {
		t.Helper()
		survey.round(t.Context())
		if diff := cmp.Diff(want, m.view.snapshot().users); diff != "" {
			t.Errorf("%s: %s", when, diff)
		}
	}
	orphans := &ag.Users{Orphans: []ag.DatabaseOrphans{{Database: "Alt", Users: []ag.Orphan{{User: "web", Login: "web"}, {User: "old"}}, Count: 2}}}
	expect("at first", orphans)
	if got := m.view.snapshot().collation; got != "SQL_Latin1_General_CP1_CI_AS" {
		t.Errorf("the collation is %q", got)
	}
	run("USE [Alt]; "+tsql.MapUserManually("web", "web"), "USE [Alt]; "+tsql.DropUserManually("old"))
	expect("within the same minute", orphans)
	survey.next -= surveyEvery
	expect("a minute later", &ag.Users{})

	m.cfg.Group = "ag1"
	m.view.with(func(v *view) { v.lastRole = ag.RoleSecondary })
	expect("as a secondary", nil)
	m.view.with(func(v *view) { v.lastRole = ag.RolePrimary })
	expect("as the primary", &ag.Users{})
}
