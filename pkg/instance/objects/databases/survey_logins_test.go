//go:build linux

package databases

import (
	"context"
	"database/sql"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/instancetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/serverobjects"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/memnet"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

// driftWorld is an instance with the declared login web, which reads orders through a role and writes through a grant.
type driftWorld struct {
	t      *testing.T
	admin  *sql.DB
	survey *survey
	copier *serverobjects.Copier
	login  ag.LoginTask
}

type notRestored struct{}

func (notRestored) LoginObjectName(string) string { return "" }
func (notRestored) AwaitsLogins() bool            { return false }

func newDriftWorld(t *testing.T) *driftWorld {
	t.Helper()

	if testing.Short() {
		t.Skip("starts a server")
	}

	node := simserver.StartCluster(t, 1, simserver.ClusterOptions{Network: &memnet.Network{}}).Nodes[0]
	server, _ := instancetest.NewServer(t, t.TempDir())
	server.Config.Group, server.Config.Replicas = "", nil
	server.Net = node.Network()
	server.Dial = server.Loopback(int32(node.Port)) //nolint:gosec // a port
	server.View.Update(func(v *local.View) { v.HasAcceptedLogin, v.Alive, v.Phase = true, true, local.PhaseRunning })
	write(t, server.Options.SAPasswordFile, simserver.SAPassword)

	conn, err := server.EnsureOwnLogin(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	_ = conn.Close()

	w := &driftWorld{
		t:      t,
		admin:  node.Open(t, nil),
		survey: newSurvey(NewMaintainer(server, Deps{})),
		copier: serverobjects.NewCopier(server, nil, nil, notRestored{}),
		login: ag.LoginTask{Name: "web", Password: "First;Passw0rd", Databases: []ag.LoginDatabase{{
			Name:        "orders",
			Roles:       []string{"db_datareader"},
			Permissions: []ag.UserPermission{{Name: "INSERT"}},
		}}},
	}
	t.Cleanup(w.survey.session.Close)

	go w.copier.LoginTaskLoop(t.Context())

	w.run("CREATE LOGIN kubectl_mssql WITH PASSWORD = N'Operator;Passw0rd'")
	w.run("CREATE DATABASE orders")
	w.run("USE orders; CREATE TABLE t (n int)")
	w.login.SID = w.checkLogin().Login.SID

	return w
}

func (w *driftWorld) run(batch string) {
	w.t.Helper()

	if _, err := w.admin.ExecContext(w.t.Context(), batch+"; USE master"); err != nil {
		w.t.Fatalf("%s: %v", batch, err)
	}
}

// nextSurvey returns what the instance manager reports a minute later.
func (w *driftWorld) nextSurvey() ag.Users {
	w.survey.nextSurvey = 0
	w.survey.runRound(w.t.Context())

	return *w.survey.maintainer.View.Snapshot().Users
}

// checkLogin runs the task that the operator sends after the digest has changed.
func (w *driftWorld) checkLogin() ag.TaskAnswer {
	for {
		answer := w.copier.AskLoginTask(ag.Task{ID: "web", Kind: ag.TaskLogin, Login: &w.login})
		if answer.State != ag.TaskRunning {
			return answer
		}

		synctest.Wait()
	}
}

// applicationWorks reports whether a client with the published password can write and read.
func (w *driftWorld) applicationWorks(ctx context.Context) bool {
	conn, err := w.copier.Dial(ctx, w.login.Name, string(w.login.Password))
	if err != nil {
		return false
	}

	defer func() { _ = conn.Close() }()

	return conn.Exec(ctx, "USE orders; INSERT t VALUES (1); SELECT n FROM t") == nil
}

// reported is what the operator learns about the logins.
type reported struct {
	Reason                   string
	IsDisabled, LacksConnect bool
	MissingRoles             []ag.MissingRole
	ShutOut                  []ag.ShutOutUser
	Denials                  []ag.Denial
	Cause                    ag.ErrorCause
	MissingDatabases         []string
	Own                      ag.OwnLogins
}

func (w *driftWorld) report() (found reported) {
	answer := w.checkLogin()
	if answer.Error != nil {
		found.Reason, _ = answer.Error.ForPerson()
		found.Cause = answer.Error.Cause
	}

	if login := answer.Login; login != nil {
		found.IsDisabled, found.LacksConnect = login.IsDisabled, login.LacksConnect
		found.MissingRoles, found.MissingDatabases = login.MissingRoles, login.MissingDatabases
		found.ShutOut, found.Denials = login.ShutOut, login.Denials
	}

	found.Own = *w.nextSurvey().OwnLogins

	return found
}

func TestSurvey_EachChangeOfALoginIsNoticedAndPutRightOrReported(t *testing.T) {
	t.Parallel()

	const otherPassword = " WITH PASSWORD = N'Other;Passw0rd'"

	for name, drift := range map[string]struct {
		change string
		want   reported
		// cure is the statement that the finding's first step leads to, if there is one.
		cure string
		// works is true if the application works after the check.
		works bool
	}{
		"disabled": {
			change: "ALTER LOGIN web DISABLE",
			want:   reported{IsDisabled: true},
			cure:   tsql.EnableLoginManually("web"),
		},
		"CONNECT SQL denied": {
			change: "DENY CONNECT SQL TO web",
			want:   reported{LacksConnect: true},
			cure:   tsql.GrantManually("web", tsql.PermissionConnect),
		},
		"CONNECT SQL revoked": {
			change: "REVOKE CONNECT SQL FROM web",
			want:   reported{LacksConnect: true},
			cure:   tsql.GrantManually("web", tsql.PermissionConnect),
		},
		"CONNECT denied in the database": {
			change: "USE orders; DENY CONNECT TO web",
			want:   reported{ShutOut: []ag.ShutOutUser{{Database: "orders", User: "web"}}},
			cure:   "USE orders; GRANT CONNECT TO web",
		},
		"CONNECT revoked in the database": {
			change: "USE orders; REVOKE CONNECT FROM web",
			want:   reported{ShutOut: []ag.ShutOutUser{{Database: "orders", User: "web"}}},
			cure:   "USE orders; GRANT CONNECT TO web",
		},
		"CONNECT only through a role": {
			change: "USE orders; REVOKE CONNECT FROM web; GRANT CONNECT TO public",
			works:  true,
		},
		"reading denied by a role": {
			change: "USE orders; ALTER ROLE db_denydatareader ADD MEMBER web",
			want:   reported{Denials: []ag.Denial{{Database: "orders", Grantee: "web", Role: "db_denydatareader"}}},
			cure:   "USE orders; ALTER ROLE db_denydatareader DROP MEMBER web",
		},
		// That is how a declared permission is withheld.
		"declared permission denied": {change: "USE orders; DENY INSERT TO web"},
		"created again": {
			change: "DROP LOGIN web; CREATE LOGIN web" + otherPassword,
			want:   reported{Reason: "PasswordDiffers", Cause: ag.CauseLoginRecreated},
		},
		"role taken away": {
			change: "USE orders; ALTER ROLE db_datareader DROP MEMBER web",
			want:   reported{MissingRoles: []ag.MissingRole{{Database: "orders", User: "web", Role: "db_datareader"}}},
			cure:   "USE orders; ALTER ROLE db_datareader ADD MEMBER web",
		},
		"other password":   {change: "ALTER LOGIN web" + otherPassword, want: reported{Reason: "PasswordDiffers"}},
		"dropped":          {change: "DROP LOGIN web", want: reported{Reason: "Dropped"}},
		"renamed":          {change: "ALTER LOGIN web WITH NAME = shop", want: reported{Reason: "Renamed"}},
		"database dropped": {change: "DROP DATABASE orders", want: reported{MissingDatabases: []string{"orders"}}},
		"user dropped":     {change: "USE orders; DROP USER web", works: true},
		"grant revoked":    {change: "USE orders; REVOKE INSERT FROM web", works: true},
		"sa with another password": {
			change: "ALTER LOGIN sa" + otherPassword,
			want:   reported{Own: ag.OwnLogins{SAPasswordDiffers: true}},
			works:  true,
		},
		// That hardens a server.
		"sa disabled": {change: "ALTER LOGIN sa" + otherPassword + "; ALTER LOGIN sa DISABLE", works: true},
		"operator denied CONNECT SQL": {
			change: "DENY CONNECT SQL TO kubectl_mssql",
			want:   reported{Own: ag.OwnLogins{OperatorLacksConnect: true}},
			cure:   tsql.GrantManually("kubectl_mssql", tsql.PermissionConnect),
			works:  true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := newDriftWorld(t)
				before := w.nextSurvey().Digest

				w.run(drift.change)

				if w.nextSurvey().Digest == before {
					t.Error("the digest is the same, so the operator checks nothing")
				}

				if diff := cmp.Diff(drift.want, w.report()); diff != "" {
					t.Errorf("after the change: %s", diff)
				}

				if works := w.applicationWorks(t.Context()); works != drift.works {
					t.Errorf("the application works: %t", works)
				}

				if drift.cure == "" {
					return
				}

				w.run(drift.cure)

				if diff := cmp.Diff(reported{}, w.report()); diff != "" || !w.applicationWorks(t.Context()) {
					t.Errorf("the cure has not ended it: %s", diff)
				}
			})
		})
	}
}

func TestSurvey_ACheckThatChangesNothingKeepsTheDigest(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newDriftWorld(t)
		before := w.nextSurvey().Digest

		w.checkLogin()

		if after := w.nextSurvey().Digest; after != before || after == "" {
			t.Errorf("the digest was %q, and is %q", before, after)
		}
	})
}

func TestSurvey_NoticesAGrantThatIsRevokedAgainRightAfterItsRepair(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const revoke = "USE orders; REVOKE INSERT FROM web"

		w := newDriftWorld(t)
		w.run(revoke)
		before := w.nextSurvey().Digest

		w.checkLogin()
		w.run(revoke)

		if w.nextSurvey().Digest == before {
			t.Error("the digest is the same, so the operator checks nothing")
		}
	})
}

func TestSurvey_ARefusedReadingDoesNotCountAsUnchanged(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newDriftWorld(t)
		w.run("EXEC mssqlsim.fault @kind = N'refuse', @text = N'RightsDigest'")

		if first, second := w.nextSurvey().Digest, w.nextSurvey().Digest; first == second {
			t.Error("the digest is the same, so the operator checks nothing")
		}
	})
}

func TestSurvey_ADenialOverridesADeclaredRole(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newDriftWorld(t)
		w.login.Databases[0].Roles = []string{"db_datareader", "db_datawriter"}
		w.login.Databases[0].Permissions = nil
		w.login.AddMissingRoles = true
		w.run("USE orders; DENY DELETE TO web") // That only narrows the role.

		w.run("USE orders; CREATE ROLE team; CREATE ROLE staff; " +
			"ALTER ROLE team ADD MEMBER web; ALTER ROLE staff ADD MEMBER team")

		for _, denial := range []string{
			"DENY INSERT TO web", "DENY INSERT, UPDATE ON SCHEMA::dbo TO public", "DENY SELECT TO team",
			"DENY CONTROL TO web", "DENY CONTROL TO staff", "DENY CONTROL ON SCHEMA::dbo TO team",
			"DENY CONNECT TO staff",
			"ALTER ROLE db_denydatawriter ADD MEMBER team", "ALTER ROLE db_denydatareader ADD MEMBER staff",
		} {
			w.run("USE orders; " + denial)

			found := w.report().Denials
			if len(found) != 1 || w.applicationWorks(t.Context()) {
				t.Errorf("after %s: %+v", denial, found)
				continue
			}

			person, err := w.copier.DialSysadmin(t.Context())
			if err != nil {
				t.Fatal(err)
			}

			err = errors.Join(person.Exec(t.Context(), "USE orders; "+tsql.EndDenialManually(found[0])), person.Close())
			if diff := cmp.Diff(reported{}, w.report()); err != nil || diff != "" || !w.applicationWorks(t.Context()) {
				t.Errorf("after the end of %s: %v %s", denial, err, diff)
			}
		}
	})
}

func TestSurvey_AManagerThatIsNoSysadminTakesNoLoginForDropped(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newDriftWorld(t)
		w.nextSurvey()
		w.run("ALTER SERVER ROLE sysadmin DROP MEMBER " + local.ManagerLogin)

		want := reported{Own: ag.OwnLogins{ManagerLacksSysadmin: true}}
		if diff := cmp.Diff(want, w.report()); diff != "" || len(w.nextSurvey().Orphans) > 0 {
			t.Errorf("%s%+v", diff, w.nextSurvey().Orphans)
		}

		w.run(tsql.AddToSysadmin(local.ManagerLogin))

		if diff := cmp.Diff(reported{}, w.report()); diff != "" {
			t.Errorf("after the advised statement: %s", diff)
		}
	})
}
