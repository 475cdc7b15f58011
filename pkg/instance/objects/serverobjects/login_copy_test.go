//go:build linux

package serverobjects

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/memnet"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

// loginGroup is a group of simulated servers, each with a manager whose rounds the test calls.
type loginGroup struct {
	t        *testing.T
	cluster  *simserver.Cluster
	replicas []simserver.Replica
	managers []*testReplica
	sessions []*local.SysadminSession
	epoch    int64
	lease    ag.Authority

	// fresh rounds read everything anew, as a switchover asks for it.
	fresh bool

	mu sync.Mutex
	// log and sent are all that the managers have written and told the operator.
	log bytes.Buffer
}

type lockedWriter struct{ g *loginGroup }

func (w lockedWriter) Write(b []byte) (int, error) {
	w.g.mu.Lock()
	defer w.g.mu.Unlock()

	return w.g.log.Write(b)
}

// Objects asks the manager itself, in the place of the network.
func (g *loginGroup) Objects(ctx context.Context, p managerapi.Peer, r managerapi.ObjectsRequest) ([]byte, error) {
	for i, node := range g.cluster.Nodes {
		if node.Name != p.Name {
			continue
		}

		if node.Server() == nil {
			return nil, errors.New("connection refused")
		}

		if g.fresh {
			r.Fresh = false // the test has called the primary's round, and nothing else would
		}

		text, err := g.managers[i].ListFor(ctx, "somebody", r)
		if err != nil {
			return nil, &managerapi.StatusError{Status: 503, Message: err.Error()}
		}

		return text, nil
	}

	return nil, errors.New("no such host")
}

func startLoginGroup(t *testing.T, change ...func(*simserver.Config)) *loginGroup {
	t.Helper()

	if testing.Short() {
		t.Skip("starts servers")
	}

	g := &loginGroup{t: t}

	g.cluster = simserver.StartCluster(t, 3, simserver.ClusterOptions{
		Name:    "ag1",
		Network: &memnet.Network{},
		Change: func(_ int, c *simserver.Config) {
			for _, f := range change {
				f(c)
			}
		},
	})
	g.replicas = g.cluster.MakeGroup(t, simserver.Group{Databases: []string{"orders"}})
	for _, node := range g.cluster.Nodes {
		m := newTestReplica(t)
		m.Identity.Pod = node.Name
		m.Run.Replica = node.Name
		m.Run.PodUID = "pod of " + node.Name
		m.beginRun()
		m.Config.Group = "ag1"
		m.Net = node.Network()
		m.Dial = m.Loopback(int32(node.Port)) //nolint:gosec // a port
		m.lister = g
		m.Log = slog.New(slog.NewJSONHandler(lockedWriter{g}, &slog.HandlerOptions{Level: slog.LevelDebug}))
		m.Starts.Store(1)
		write(t, m.Options.SAPasswordFile, simserver.SAPassword)
		g.managers = append(g.managers, m)
		s := m.NewSysadminSession()
		t.Cleanup(s.Close)
		g.sessions = append(g.sessions, s)

		c, err := m.EnsureOwnLogin(t.Context())
		if err != nil {
			t.Fatal(err)
		}

		_ = c.Close()
	}

	g.grant(0)

	return g
}

// grant makes a replica the holder of the Lease, as all managers read it.
func (g *loginGroup) grant(i int) {
	g.epoch++
	g.lease = ag.Authority{Exists: true, AGUID: g.managers[0].Config.UID, Epoch: g.epoch, Holder: g.managers[i].Run}
	g.renew()
}

func (g *loginGroup) renew() {
	g.t.Helper()

	for _, m := range g.managers {
		now := m.Clock.Now().Mono
		m.learn(func(s lease.State) lease.State {
			s, _ = s.ApplyRecord(g.lease, now)
			return s.RecordLeaseRenewal(g.lease, now)
		})
	}
}

// round is one of every manager whose server runs, the primary's first.
func (g *loginGroup) round() {
	g.t.Helper()
	g.renew()

	primary := slices.IndexFunc(g.managers, func(m *testReplica) bool { return m.leaseState().GrantedEpoch > 0 })
	for i := range g.managers {
		i = (i + primary) % len(g.managers)
		if g.cluster.Nodes[i].Server() != nil {
			g.roundOf(i)
		}
	}
}

func (g *loginGroup) roundOf(i int) {
	g.t.Helper()

	m := g.managers[i]
	c, err := g.sessions[i].Open(g.t.Context())
	if err != nil {
		g.t.Fatal(err)
	}

	reading, err := local.ReadState(g.t.Context(), c, tsql.ManagerState("ag1"), m.Clock)
	if err != nil {
		g.t.Fatal(err)
	}

	m.View.RecordReading(reading)

	if _, err := m.runCopyRound(g.t.Context(), g.sessions[i], g.fresh); err != nil {
		g.t.Logf("%s: %v", m.Identity.Pod, err)
	}
}

// restart begins a new run of a manager on its volume, with a server that has started again.
func (g *loginGroup) restart(i int) {
	g.t.Helper()

	m := g.managers[i]
	known, err := volume.OpenObjects(m.Options.DataDir)
	if err != nil {
		g.t.Fatal(err)
	}

	g.sessions[i].Close()
	m.Objects = known
	m.logins.withLock(func(l *loginCopies) {
		l.listJSON = nil
		l.revision = ""
		l.publishesAsPrimary = false
		l.confirmations = nil
		l.status = ag.ServerObjects{}
		l.comparedSinceStart = false
	})
	m.logins.appliedList = objectsync.List{}
	m.logins.previousLogins = nil
	m.Starts.Add(1)
}

func (g *loginGroup) until(what string, ok func() bool) {
	g.t.Helper()

	deadline := time.Now().Add(time.Minute)
	for rounds := 0; !ok(); rounds++ {
		if time.Now().After(deadline) {
			g.t.Fatalf("did not happen: %s\n%s", what, g.log.String())
		}

		if rounds > 1 { // it waits for the servers, which need the processor too
			local.Sleep(g.t.Context(), 100*time.Millisecond)
		}

		g.round()
	}
}

func (g *loginGroup) run(i int, batches ...string) {
	g.t.Helper()

	for _, b := range batches {
		if _, err := g.replicas[i].DB.ExecContext(g.t.Context(), b); err != nil {
			g.t.Fatalf("%s: %v", b, err)
		}
	}
}

func (g *loginGroup) ask(i int, query string) string {
	g.t.Helper()

	var v sql.NullString
	if err := g.replicas[i].DB.QueryRowContext(g.t.Context(), query).Scan(&v); err != nil &&
		!errors.Is(err, sql.ErrNoRows) {
		g.t.Fatalf("%s: %v", query, err)
	}

	return v.String
}

func (g *loginGroup) login(i int, user, password string) (mssql.Conn, error) {
	c, err := g.managers[i].Dial(g.t.Context(), user, password)
	if err == nil {
		g.t.Cleanup(func() { _ = c.Close() })
	}

	return c, err
}

// carried: every other living replica has done what the primary's manager has told last.
func (g *loginGroup) carried() bool {
	var revision string
	for _, m := range g.managers {
		if m.leaseState().GrantedEpoch > 0 {
			revision = m.logins.revision
		}
	}

	for i, m := range g.managers {
		if m.leaseState().GrantedEpoch == 0 &&
			g.cluster.Nodes[i].Server() != nil &&
			m.logins.appliedList.Revision != revision {
			return false
		}
	}

	return revision != ""
}

func TestLogins_AreInForceOnTheNewPrimary(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startLoginGroup(t)
		g.until("the first comparison", g.carried)
		g.run(0, "CREATE LOGIN [web] WITH PASSWORD = N'First;Passw0rd', DEFAULT_DATABASE = [orders]",
			"CREATE SERVER ROLE [auditors]", "GRANT VIEW SERVER STATE TO [auditors]")
		g.round()
		g.run(0, "ALTER LOGIN [web] WITH PASSWORD = N'Second;Passw0rd'",
			"ALTER SERVER ROLE [auditors] ADD MEMBER [web]", "DENY ALTER TRACE TO [web]",
			"USE [orders]; CREATE USER [web] FOR LOGIN [web]; ALTER ROLE [db_datareader] ADD MEMBER [web]; "+
				"CREATE TABLE t (v int)")

		hash := g.ask(0, "SELECT CONVERT(varchar(200), password_hash, 2) FROM sys.sql_logins WHERE name = N'web'")
		if len(hash) != 140 {
			t.Fatalf("the hash is %q", hash)
		}

		g.round()
		g.until("all have it", g.carried)
		g.cluster.Nodes[0].Kill()

		if err := simserver.Failover(t.Context(), g.replicas[1].DB, "ag1"); err != nil {
			t.Fatal(err)
		}

		g.grant(1)
		g.until("the new primary is watched", func() bool { return g.managers[1].logins.publishesAsPrimary })

		if _, err := g.login(1, "web", "First;Passw0rd"); err == nil {
			t.Error("the old password still works")
		}

		c, err := g.login(1, "web", "Second;Passw0rd")
		if err != nil {
			t.Fatalf("the application is locked out: %v", err)
		}

		g.until("its user reads from the recovered database", func() bool {
			return c.Exec(t.Context(), "USE [orders]; SELECT COUNT(*) FROM t") == nil
		})

		for query, want := range map[string]string{
			"SELECT IS_SRVROLEMEMBER(N'auditors', N'web')": "1",
			"SELECT p.state_desc FROM sys.server_permissions AS p JOIN sys.server_principals AS l ON l.principal_id = p.grantee_principal_id WHERE l.name = N'web' AND p.permission_name = N'ALTER TRACE'":            "DENY",
			"SELECT p.state_desc FROM sys.server_permissions AS p JOIN sys.server_principals AS l ON l.principal_id = p.grantee_principal_id WHERE l.name = N'auditors' AND p.permission_name = N'VIEW SERVER STATE'": "GRANT",
		} {
			if got := g.ask(1, query); got != want {
				t.Errorf("%s: %q, want %q", query, got, want)
			}
		}

		g.searchFor(hash)
	})
}

// searchFor looks for a hash wherever it must not be: logs, files and what the operator is told.
func (g *loginGroup) searchFor(hash string) {
	g.t.Helper()
	digits := strings.ToLower(hash[20:60])

	places := map[string]string{"a log": g.log.String()}
	for _, m := range g.managers {
		status, err := json.Marshal(m.status())
		if err != nil {
			g.t.Fatal(err)
		}

		places["the status of "+m.Identity.Pod] = string(status)

		files, err := filepath.Glob(filepath.Join(m.Options.DataDir, "*"))
		if err != nil || len(files) < 3 {
			g.t.Fatalf("files %q, %v", files, err)
		}

		for _, f := range files {
			b, err := os.ReadFile(f)
			if err != nil {
				g.t.Fatal(err)
			}

			places[f] = string(b)
		}
	}

	raw, err := hex.DecodeString(hash)
	if err != nil {
		g.t.Fatal(err)
	}

	coded := base64.StdEncoding.EncodeToString(raw[:60])
	for where, text := range places {
		if strings.Contains(strings.ToLower(text), digits) || strings.Contains(text, coded) {
			g.t.Errorf("the hash is in %s", where)
		}
	}
}

func TestLogins_DroppedByAPersonAreDroppedEverywhere(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startGroupWithJobMode(t, objectsync.Report)
		g.run(2, "CREATE LOGIN [local] WITH PASSWORD = N'Local;Passw0rd'")
		g.run(0, "CREATE LOGIN [web] WITH PASSWORD = N'First;Passw0rd'",
			"EXEC msdb.dbo.sp_add_job @job_name = N'nightly'")
		g.until("the first comparison", g.carried)

		if s := g.managers[1].status().Objects; s == nil || !slices.Contains(s.Jobs, "nightly is missing") {
			t.Errorf("a job that is on the primary only: %+v", s)
		}

		g.until("nothing is missing", func() bool {
			return g.managers[0].LoginRecord().Complete && g.managers[2].LoginRecord().Complete
		})
		g.run(0, "DROP LOGIN [web]")
		g.round()
		g.until("it is gone", g.carried)

		for i := range g.managers {
			if n := g.ask(i, "SELECT COUNT(*) FROM sys.server_principals WHERE name = N'web'"); n != "0" {
				t.Errorf("on ag1-%d it is still there", i)
			}
		}

		if s := g.managers[2].status().Objects; s == nil ||
			!slices.Contains(s.Differences, ag.LoginDifference{Login: "local", What: "is only here"}) {
			t.Errorf("a login that is on ag1-2 only: %+v", s)
		}
	})
}

func TestLogins_LostChangesAreToldAfterARestartOfTheManager(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startLoginGroup(t)
		g.run(0, "CREATE LOGIN [web] WITH PASSWORD = N'First;Passw0rd'")
		g.until("the first comparison", g.carried)
		g.until("all have said so", func() bool { return len(g.managers[0].LoginRecord().Unconfirmed) == 0 })
		g.run(0, "ALTER LOGIN [web] WITH PASSWORD = N'Second;Passw0rd'")
		g.roundOf(0)
		g.cluster.Nodes[0].Kill()

		if err := simserver.Failover(t.Context(), g.replicas[1].DB, "ag1"); err != nil {
			t.Fatal(err)
		}

		g.grant(1)
		g.until("the new primary is watched", func() bool { return g.managers[1].logins.publishesAsPrimary })

		if err := g.cluster.Nodes[0].Start(); err != nil {
			t.Fatal(err)
		}

		lost := func() bool {
			s := g.managers[0].status().Objects
			return s != nil && slices.Equal(s.LostLoginChanges, []string{"web"})
		}
		g.restart(0)
		g.until("the old primary finds the change that was lost", lost)
		g.restart(0)

		if !lost() {
			t.Errorf("after a restart the manager says %+v", g.managers[0].status().Objects)
		}
	})
}

func TestLogins_AreCopiedBeforeASwitchover(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startLoginGroup(t)
		g.until("the first comparison", g.carried)
		ctx, stop := context.WithCancel(t.Context())
		var rounds sync.WaitGroup
		defer rounds.Wait()
		defer stop()

		for _, m := range g.managers[:2] {
			rounds.Go(func() { m.CopyLoop(ctx) })
		}

		g.run(0, "CREATE LOGIN [web] WITH PASSWORD = N'First;Passw0rd'")
		g.renew()

		deadline := time.Now().Add(time.Minute)
		for {
			answer := g.managers[1].SyncNow("objects/1/1")
			if answer.State == ag.TaskRefused || time.Now().After(deadline) {
				t.Fatalf("answer %+v", answer)
			}

			if answer.State != ag.TaskRunning {
				break
			}

			local.Sleep(t.Context(), 10*time.Millisecond)
		}

		if _, err := g.login(1, "web", "First;Passw0rd"); err != nil {
			t.Errorf("the application is locked out of the next primary: %v", err)
		}
	})
}

func TestLogins_SADisabledAndRenamedStaysSo(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startLoginGroup(t)
		g.until("the first comparison", g.carried)
		g.run(0, "ALTER LOGIN [sa] WITH NAME = [boss]", "ALTER LOGIN [boss] DISABLE")
		g.round()
		g.until("all have it", g.carried)

		for i := range g.managers {
			if got := g.ask(i,
				"SELECT name + N' ' + CONVERT(nvarchar(1), is_disabled) FROM sys.server_principals "+
					"WHERE sid = 0x01"); got != "boss 1" {
				t.Errorf("on ag1-%d it is %q", i, got)
			}
		}

		// A server that starts again, and one that is killed.
		g.cluster.Nodes[2].Kill()

		if err := g.cluster.Nodes[2].Start(); err != nil {
			t.Fatal(err)
		}

		g.sessions[2].Close()
		g.managers[2].Starts.Add(1)

		c, err := g.managers[2].EnsureOwnLogin(t.Context())
		if err != nil {
			t.Fatalf("without sa: %v", err)
		}

		_ = c.Close()
		g.until("it is compared again", g.carried)

		if got := g.managers[2].status().Problems; len(got) > 0 {
			t.Errorf("problems: %q", got)
		}
	})
}
