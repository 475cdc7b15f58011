//go:build linux

package serverobjects

import (
	"context"
	"crypto/tls"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

// objectChange is a change of an object that is copied. name is what a notice calls the object, and isKept is a
// condition that holds after the change.
type objectChange struct{ name, batch, isKept string }

// changesOfEachKind changes the objects of startGroupWithObjects, each in another way.
func changesOfEachKind() []objectChange {
	login := func(name, condition string) string {
		return "EXISTS (SELECT 1 FROM sys.sql_logins WHERE name = N'" + name + "' AND " + condition + ")"
	}
	job := func(name, condition string) string {
		return "EXISTS (SELECT 1 FROM msdb.dbo.sysjobs WHERE name = N'" + name + "' AND " + condition + ")"
	}
	right := func(name, state string) string {
		return "EXISTS (SELECT 1 FROM sys.server_permissions WHERE grantee_principal_id = SUSER_ID(N'" + name +
			"') AND permission_name = N'ALTER TRACE' AND state = '" + state + "')"
	}

	const (
		updateJob = "EXEC msdb.dbo.sp_update_job @job_name = "
		message   = "EXISTS (SELECT 1 FROM sys.messages WHERE message_id = "
	)

	return []objectChange{
		{"created", "CREATE LOGIN created WITH PASSWORD = N'First;Passw0rd'", login("created", "1 = 1")},
		{"l0", "ALTER LOGIN l0 WITH PASSWORD = N'Second;Passw0rd'", login("l0",
			"PWDCOMPARE(N'Second;Passw0rd', password_hash) = 1")},
		{"l1", "ALTER LOGIN l1 DISABLE", login("l1", "is_disabled = 1")},
		{"l2", "ALTER LOGIN l2 WITH CHECK_POLICY = OFF", login("l2", "is_policy_checked = 0")},
		{"l3", "ALTER LOGIN l3 WITH DEFAULT_DATABASE = tempdb", login("l3", "default_database_name = N'tempdb'")},
		{"l4", "GRANT ALTER TRACE TO l4", right("l4", "G")},
		{"l5", "DENY ALTER TRACE TO l5", right("l5", "D")},
		{"l6", "ALTER SERVER ROLE dbcreator ADD MEMBER l6", "IS_SRVROLEMEMBER(N'dbcreator', N'l6') = 1"},
		{"renamed", "ALTER LOGIN l7 WITH NAME = renamed", login("renamed", "1 = 1")},
		{"l8", "DROP LOGIN l8", "SUSER_ID(N'l8') IS NULL"},
		{"auditors", "CREATE SERVER ROLE auditors", "SUSER_ID(N'auditors') IS NOT NULL"},
		{"job added", "EXEC msdb.dbo.sp_add_job @job_name = N'added'", job("added", "enabled = 1")},
		{"job j0", updateJob + "N'j0', @description = N'new'", job("j0", "description = N'new'")},
		{"job j1", updateJob + "N'j1', @enabled = 0", job("j1", "enabled = 0")},
		{"job j2", "EXEC msdb.dbo.sp_delete_job @job_name = N'j2'", "NOT " + job("j2", "1 = 1")},
		{"job paused", updateJob + "N'paused', @enabled = 1", job("paused", "enabled = 1")},
		{"message 50002 (us_english)", "EXEC sp_addmessage 50002, 16, N'new'", message + "50002)"},
		{"message 50001 (us_english)", "EXEC sp_dropmessage 50001", "NOT " + message + "50001)"},
	}
}

// startGroupWithObjects returns a group whose replicas all have some logins, jobs and messages.
func startGroupWithObjects(t *testing.T) *loginGroup {
	t.Helper()

	g := startJobGroup(t)
	g.until("the first comparison", g.carried)

	for i := range 9 {
		g.run(0, fmt.Sprintf("CREATE LOGIN l%d WITH PASSWORD = N'First;Passw0rd'", i))
	}

	for i := range 3 {
		g.run(0, fmt.Sprintf("EXEC msdb.dbo.sp_add_job @job_name = N'j%d'", i))
	}

	g.run(0, "EXEC msdb.dbo.sp_add_job @job_name = N'paused', @enabled = 0", "EXEC sp_addmessage 50001, 16, N'old'")
	g.settle()

	return g
}

// settle runs rounds until the primary has read everything, and the others have followed and confirmed.
func (g *loginGroup) settle() {
	g.t.Helper()

	rounds := 0
	g.jobsUntil("all replicas are equal", func() bool {
		rounds++
		return rounds > 3 && g.carried()
	})
}

// client returns a session in master, which stays open when the replica goes offline.
func (g *loginGroup) client(i int) mssql.Conn {
	g.t.Helper()

	dialer := &mssql.Dialer{Net: g.managers[i].Net, AppName: "client"}

	conn, err := dialer.Dial(g.t.Context(), fmt.Sprintf("127.0.0.1:%d", g.cluster.Nodes[i].Port), mssql.Login{
		User:     "sa",
		Password: func(context.Context) (string, error) { return simserver.SAPassword, nil },
		TLS:      &tls.Config{InsecureSkipVerify: true}, //nolint:gosec // a simulated server in this process
	})
	if err != nil {
		g.t.Fatal(err)
	}

	g.t.Cleanup(func() { _ = conn.Close() })

	return conn
}

func (g *loginGroup) changeAll(client mssql.Conn) {
	g.t.Helper()

	for _, change := range changesOfEachKind() {
		if err := client.Exec(g.t.Context(), change.batch); err != nil {
			g.t.Fatalf("%s: %v", change.batch, err)
		}
	}
}

func (g *loginGroup) checkAllKept(i int) {
	g.t.Helper()

	for _, change := range changesOfEachKind() {
		if g.ask(i, "SELECT 'kept' WHERE "+change.isKept) != "kept" {
			g.t.Errorf("undone on ag1-%d: %s", i, change.batch)
		}
	}
}

func (g *loginGroup) lostChanges(i int) []string {
	return slices.Sorted(slices.Values(g.managers[i].status().Objects.LostLoginChanges))
}

// serveHandover lets the managers run the steps of a handover, but no round, until the returned function is called.
func (g *loginGroup) serveHandover() (stop func()) {
	ctx, cancel := context.WithCancel(g.t.Context())

	var loops sync.WaitGroup
	for i, m := range g.managers {
		loops.Go(func() {
			for ctx.Err() == nil {
				if asked := m.awaitRound(ctx, g.sessions[i], time.Hour); asked != nil {
					close(asked)
				}
			}
		})
	}

	return func() {
		cancel()
		loops.Wait()
	}
}

// beginSwitchover announces a switchover to the primary ag1-0 as its target does, and takes it offline.
func (g *loginGroup) beginSwitchover() {
	g.t.Helper()

	stop := g.serveHandover()
	_, err := g.managers[0].ListFor(g.t.Context(), "ag1-1", managerapi.ObjectsRequest{Fresh: true})
	stop()

	if err != nil {
		g.t.Fatal(err)
	}

	g.run(0, "ALTER AVAILABILITY GROUP [ag1] OFFLINE")
	g.roundOf(0)
}

// promoteWithFinalCopy promotes ag1-1 beside the final copy from ag1-0, as the operator does.
func (g *loginGroup) promoteWithFinalCopy() error {
	g.t.Helper()
	defer g.serveHandover()()

	copied := make(chan error, 1)
	go func() { copied <- g.managers[1].TakeOver(g.t.Context(), "ag1-0") }()

	if err := simserver.Failover(g.t.Context(), g.replicas[1].DB, "ag1"); err != nil {
		g.t.Fatal(err)
	}

	g.grant(1)

	return <-copied
}

func TestHandover_CarriesWhatAnOpenSessionChangesOnTheOfflinePrimary(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startGroupWithObjects(t)
		client := g.client(0)
		g.beginSwitchover()
		g.changeAll(client)

		if err := g.promoteWithFinalCopy(); err != nil {
			t.Fatal(err)
		}

		g.checkAllKept(1)

		if err := client.Exec(t.Context(), "DROP LOGIN l0"); err == nil {
			t.Error("the session can still change logins on the old primary")
		}

		g.settle()
		g.checkAllKept(1)

		for i := range g.managers {
			if s := g.managers[i].status().Objects; len(s.LostLoginChanges)+s.JobCount > 0 {
				t.Errorf("ag1-%d reports %+v", i, s)
			}
		}

		if names := g.ask(0, enabledJobs); names != "" {
			t.Errorf("enabled on the old primary: %s", names)
		}
	})
}

func TestHandover_CarriesWhatALateSessionOfTheServiceChanges(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startGroupWithObjects(t)
		g.beginSwitchover()

		var late sync.WaitGroup
		late.Go(func() {
			local.Sleep(t.Context(), 900*time.Millisecond)
			g.changeAll(g.client(0))
		})

		if err := g.promoteWithFinalCopy(); err != nil {
			t.Fatal(err)
		}

		late.Wait()
		g.checkAllKept(1)
	})
}

func TestHandover_KeepsWhatIsChangedBeforeTheFirstRoundOfTheNewPrimary(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startGroupWithObjects(t)
		g.beginSwitchover()

		if err := g.promoteWithFinalCopy(); err != nil {
			t.Fatal(err)
		}

		g.changeAll(g.client(1))
		g.settle()
		g.checkAllKept(1)

		if lost := g.lostChanges(0); len(lost) > 0 {
			t.Errorf("reported as lost: %q", lost)
		}
	})
}

func TestHandover_LeavesTheSessionsOfAPrimaryAlone(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startGroupWithObjects(t)
		client := g.client(0)
		defer g.serveHandover()()

		if err := g.managers[1].TakeOver(t.Context(), "ag1-0"); err == nil {
			t.Error("a primary has given a final list")
		}

		if err := g.managers[1].TakeOver(t.Context(), "ag1-2"); err == nil {
			t.Error("a secondary has given a final list")
		}

		if err := client.Exec(t.Context(), "SELECT 1"); err != nil {
			t.Errorf("the session was ended: %v", err)
		}
	})
}

// The instance manager of a primary that crashes may have read the changes, or not.
func TestLostChanges_AreAllNamedWhenTheOldPrimaryIsBack(t *testing.T) {
	t.Parallel()

	for name, wereRead := range map[string]bool{"read": true, "unread": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				g := startGroupWithObjects(t)
				g.changeAll(g.client(0))

				if wereRead {
					g.fresh = true
					g.roundOf(0)
				}

				g.crashAndReturn(func() {})

				var want []string
				for _, change := range changesOfEachKind() {
					want = append(want, change.name)
				}

				// A renamed login is called by either name.
				got := slices.DeleteFunc(g.lostChanges(0), func(name string) bool { return name == "l7" })
				if diff := cmp.Diff(slices.Sorted(slices.Values(want)), got); diff != "" {
					t.Errorf("named as lost (-want +got):\n%s", diff)
				}
			})
		})
	}
}

func TestLostChanges_DoNotIncludeThoseOfTheNewPrimary(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startGroupWithObjects(t)
		g.crashAndReturn(func() { g.changeAll(g.client(1)) })

		if lost := g.lostChanges(0); len(lost) > 0 {
			t.Errorf("reported as lost: %q", lost)
		}
	})
}

// crashAndReturn fails over from ag1-0 to ag1-1, calls meanwhile, and lets ag1-0 follow the new primary.
func (g *loginGroup) crashAndReturn(meanwhile func()) {
	g.t.Helper()
	g.cluster.Nodes[0].Kill()

	if err := simserver.Failover(g.t.Context(), g.replicas[1].DB, "ag1"); err != nil {
		g.t.Fatal(err)
	}

	g.grant(1)
	g.until("the new primary is watched", func() bool { return g.managers[1].logins.publishesAsPrimary })
	meanwhile()
	g.settle()

	if err := g.cluster.Nodes[0].Start(); err != nil {
		g.t.Fatal(err)
	}

	g.restart(0)
	g.settle()
}

func TestReadBeforeStop_KeepsADropFromBeingUndoneAfterTheStart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startGroupWithObjects(t)
		ctx, stop := context.WithCancel(t.Context())

		var loop sync.WaitGroup
		loop.Go(func() { g.managers[0].CopyLoop(ctx) })
		g.managers[0].requestRound(ctx, time.Minute)

		g.run(0, "DROP LOGIN l0")
		g.managers[0].ReadBeforeStop(ctx)
		stop()
		loop.Wait()

		g.restart(0)
		g.settle()

		if g.ask(0, "SELECT SUSER_ID(N'l0')") != "" {
			t.Error("the login is back")
		}
	})
}

func TestSyncNow_WaitsForAManagerThatHasJustStarted(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startGroupWithObjects(t)
		g.restart(1)
		target := g.managers[1]
		target.View.RecordNoResponse("the server is starting")

		ctx, stop := context.WithCancel(t.Context())
		var loop sync.WaitGroup
		defer loop.Wait()
		defer stop()

		g.fresh = true
		loop.Go(func() { target.CopyLoop(ctx) })
		target.SyncNow("objects/1/1")
		synctest.Wait()
		target.View.Update(func(v *local.View) { v.LocalKnown = true })

		for target.SyncNow("objects/1/1").State == ag.TaskRunning {
			local.Sleep(ctx, firstCopyPoll)
		}

		if !target.Compared() {
			t.Error("the answer has come before a comparison")
		}
	})
}
