//go:build linux

package instance

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

func TestSurvey_NamesUsersWithoutALoginUntilThePrintedStatementsHaveRun(t *testing.T) {
	t.Parallel()
	const create = " WITH PASSWORD = N'First;Passw0rd'"
	s := startApplicationServer(t, "CREATE DATABASE [Alt]", "CREATE DATABASE [clean]",
		"CREATE LOGIN [web]"+create, "CREATE LOGIN [old]"+create, "CREATE LOGIN [fine]"+create,
		"USE [Alt]; CREATE USER [web]; CREATE USER [old]; CREATE USER [fine]; CREATE USER [inner] WITHOUT LOGIN; USE master",
		"DROP LOGIN [web]", "DROP LOGIN [old]", "CREATE LOGIN [web]"+create)
	s.m.view.with(func(v *view) { v.accepted, v.alive, v.phase = true, true, phaseRunning })
	survey := newSurvey(s.m)
	defer survey.session.close()
	expect := func(when string, want *ag.Users) {
		t.Helper()
		survey.round(t.Context())
		if diff := cmp.Diff(want, s.m.status().Users); diff != "" {
			t.Errorf("%s: %s", when, diff)
		}
	}
	orphans := &ag.Users{Orphans: []ag.DatabaseOrphans{{Database: "Alt", Users: []ag.Orphan{{User: "web", Login: "web"}, {User: "old"}}, Count: 2}}}
	expect("at first", orphans)
	if got := s.m.status().Collation; got != "SQL_Latin1_General_CP1_CI_AS" {
		t.Errorf("the collation is %q", got)
	}
	s.run("USE [Alt]; "+tsql.MapUserManually("web", "web"), "USE [Alt]; "+tsql.DropUserManually("old"))
	expect("within the same minute", orphans)
	survey.next -= surveyEvery
	expect("a minute later", &ag.Users{})

	s.m.cfg.Group = "ag1"
	s.m.view.with(func(v *view) { v.lastRole = ag.RoleSecondary })
	expect("as a secondary", nil)
	s.m.view.with(func(v *view) { v.lastRole = ag.RolePrimary })
	expect("as the primary", &ag.Users{})
}
