//go:build linux

package instance

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"filippo.io/age"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/backups/serverbackup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

const (
	lostArchive = "ag1-k3v9x2"
	webPassword = "Web;Passw0rd"
)

// newServers are simulated servers without a group, with their managers. The test is the controller.
type newServers struct {
	*databaseGroup
	store *storetest.Memory
	stop  func()
}

func startNewServers(
	t *testing.T,
	s *storetest.Memory,
	replicas int,
	policy *backup.Policy,
	prepare ...func(*managerFixture),
) *newServers {
	t.Helper()

	if testing.Short() {
		t.Skip("starts servers")
	}

	n := &newServers{store: s, databaseGroup: &databaseGroup{t: t}}
	n.prepare = []func(*managerFixture){func(b *managerFixture) {
		b.m.Config.Backup = policy
		if replicas == 1 {
			b.m.Config.Group = ""
			b.m.Config.Lease = ""
		}

		b.spool = n.ports(b.m, policy)
	}}

	n.prepare = append(n.prepare, prepare...)
	n.cluster = startServers(t, replicas)
	for i := range replicas {
		n.manage(i)
	}

	n.start()
	t.Cleanup(func() { n.stop() })

	return n
}

func (n *newServers) ports(m *manager, policy *backup.Policy) spool.Ports {
	return spool.Ports{
		Disk:        roomy{spool.OnDataVolume(m.Options)},
		Policy:      func() *backup.Policy { return policy },
		Credentials: func() (backup.Credentials, error) { return backup.Credentials{}, nil },
		Connect: func(backup.Location, backup.Credentials) (spool.Remote, error) {
			return spool.InProcess(n.store), nil
		},
	}
}

type roomy struct{ spool.Directory }

func (roomy) Space() (spool.Space, error) { return spool.Space{Total: 100 << 30, Free: 90 << 30}, nil }

func (n *newServers) start() {
	ctx, cancel := context.WithCancel(context.Background())
	var rounds sync.WaitGroup
	for _, m := range n.managers {
		loops := []func(context.Context){
			m.backups.Loop, m.restorer.Loop, m.recoverer.Loop, m.taskLoop, m.copier.LoginTaskLoop,
		}
		if m.HasLease() {
			loops = append(loops, m.guard.WriteLeaseLoop, m.guard.LeaseLoop, m.commitRule.RuleLoop)
		}

		if m.Config.Contained {
			loops = append(loops, m.databases.RecordLoop, m.copier.ContainedGroupLoop)
		}

		for _, loop := range loops {
			rounds.Go(func() { loop(ctx) })
		}
	}

	n.stop = func() {
		cancel()
		rounds.Wait()

		for _, m := range n.managers {
			_ = m.guard.Flush()
		}
	}
}

// restart replaces the manager of an instance with one that knows only what is on the volume.
func (n *newServers) restart() {
	n.stop()
	old := n.managers[0]
	n.managers[0] = assembleManager(old.Server, old.stateFile, initialLeaseState(old.Server, old.stateFile),
		externalDeps{
			api:   old.api,
			spool: old.site.Ports,
		})
	n.start()
}

// recover sends a task to a replica until the report has an obstacle or one of the stages.
func (n *newServers) recover(i int, t ag.RecoverTask, stages ...backup.RecoveryStage) (r backup.RecoveryReport) {
	n.t.Helper()
	defer func() {
		if n.t.Failed() {
			n.t.Logf("%+v", r)
		}
	}()
	t.Store = &backup.Credentials{}
	n.until(fmt.Sprint("the recovery is ", stages), func() bool {
		a, _ := handler{n.managers[i]}.Task(n.t.Context(), ag.Task{
			ID:      "recover",
			Kind:    ag.TaskRecover,
			AGUID:   n.managers[i].Config.UID,
			Recover: &t,
		})
		r = *a.Recovery

		return slices.Contains(stages, r.Stage) || (len(stages) == 0 && len(r.Obstacles) > 0)
	})

	return r
}

func (n *newServers) login(t ag.LoginTask) (a ag.TaskAnswer) {
	n.t.Helper()
	n.until("the login task ends", func() bool {
		a, _ = handler{n.managers[0]}.Task(n.t.Context(), ag.Task{
			ID:    "login",
			Kind:  ag.TaskLogin,
			AGUID: n.managers[0].Config.UID,
			Login: &t,
		})

		return a.State != ag.TaskRunning
	})

	return a
}

func (n *newServers) expect(answers map[string]string) {
	n.t.Helper()

	for query, want := range answers {
		if got := n.ask(0, query); got != want {
			n.t.Errorf("%s: got %q, want %q", query, got, want)
		}
	}
}

// lostServer is what an instance has left in its store.
type lostServer struct {
	store  *storetest.Memory
	key    ag.Password
	sid    string
	lostAt time.Time
}

func (l lostServer) task() ag.RecoverTask {
	return ag.RecoverTask{Step: ag.RecoverRestore, From: backup.Recovery{Archive: lostArchive}, Key: l.key}
}

// loseServer runs an instance with databases, logins, a job and a certificate until all is in the store. orders is too
// large to join a group without consent.
func loseServer(t *testing.T) lostServer {
	t.Helper()
	key, _ := age.GenerateX25519Identity()
	policy := &backup.Policy{
		Mode:               backup.ModeManaged,
		Archive:            lostArchive,
		Full:               backup.Never,
		Differential:       backup.Never,
		LogIntervalSeconds: 3600,
		RetentionDays:      30,
		Recipient:          key.Recipient().String(),
		Excluded:           []string{"cache"},
	}
	n := startNewServers(t, storetest.New(), 1, policy)
	defer func() { n.stop() }()

	m := n.managers[0]
	for _, name := range []string{"orders", "stock", "gone", "cache"} {
		n.run(0, "CREATE DATABASE "+name, tsql.SetRecoveryFull(name), "CREATE TABLE "+name+".dbo.t (v int)")

		if name != "cache" {
			n.works("a full backup", func() error {
				_, err := m.backups.BackUp(t.Context(), name, chain.Full, false)
				return err
			})
		}
	}

	n.run(0, "ALTER DATABASE orders MODIFY FILE (NAME = orders, SIZE = 1100MB)", "DROP DATABASE gone",
		"EXEC (N'USE stock; EXEC sys.sp_cdc_enable_db')",
		"EXEC sp_configure N'contained database authentication', 1; RECONFIGURE",
		"CREATE LOGIN [ann]]e] WITH PASSWORD = N'Ann;Passw0rd', DEFAULT_DATABASE = stock",
		"ALTER AUTHORIZATION ON DATABASE::stock TO [ann]]e]",
		"CREATE SERVER ROLE zz_auditors",
		"GRANT VIEW SERVER STATE TO zz_auditors", "ALTER SERVER ROLE zz_auditors ADD MEMBER [ann]]e]",
		"CREATE CERTIFICATE tde WITH SUBJECT = 'tde'", tsql.AddMessage(ag.UserMessage{
			Number:   50001,
			Language: "us_english",
			Severity: 16,
			Text:     "out of stock",
		}),
		tsql.WriteJob(ag.Job{
			Name:      "invoices",
			StartStep: 1,
			Local:     true,
			Steps: []ag.JobStep{
				{
					Name:      "send",
					Subsystem: "TSQL",
					Command:   "SELECT 'in the job'",
					Database:  "stock",
					OnSuccess: 1,
					OnFail:    2,
				},
			},
		}, "ann]e", nil).Text(), tsql.EnableJob("invoices", true))

	web := n.login(ag.LoginTask{
		Name:        "web",
		Password:    webPassword,
		IsGenerated: true,
		ObjectName:  "shop-web",
		Databases:   []ag.LoginDatabase{{Name: "orders", Roles: []string{"db_datareader"}}},
	})
	if web.State != ag.TaskDone {
		t.Fatal(web.Error)
	}

	n.run(0, "INSERT INTO orders.dbo.t VALUES (1)", "INSERT INTO stock.dbo.t VALUES (1), (2)")
	local.Sleep(t.Context(), 10*time.Millisecond) // more than the resolution of the times in a log

	for _, name := range []string{"orders", "stock"} {
		n.works("a log backup", func() error { _, err := m.backups.BackUpLog(t.Context(), name, false); return err })
	}

	n.until("the scheduler has saved a set", func() bool { return slices.ContainsFunc(n.store.Keys(), isSet) })
	n.stop()
	saveNow(t, m, n.store)

	// The newest set is from a run that the operator has not asked about the login yet.
	local.Sleep(t.Context(), time.Second)
	n.restart()
	n.stop()
	saveNow(t, n.managers[0], n.store)

	return lostServer{store: n.store, key: ag.Password(key.String()), sid: web.Login.SID, lostAt: time.Now()}
}

func isSet(key string) bool { return strings.Contains(key, "/server/") }

// saveNow writes the set that the next log interval would bring, and checks that an unchanged server writes none.
func saveNow(t *testing.T, m *manager, s *storetest.Memory) {
	t.Helper()

	saver := serverbackup.NewSaver(m.Server, serverbackup.Deps{
		Epoch:               func() int64 { return 0 },
		LoginResourceOf:     m.copier.LoginObjectNameOf,
		GeneratedPasswordOf: m.copier.GeneratedPasswordOf,
		Restores:            func() ag.Restores { return ag.Restores{} },
	})
	own, err := m.site.OpenOwnStore()
	if err == nil {
		err = saver.Save(t.Context(), own)
	}

	before := s.Requests()
	if err != nil || saver.Save(t.Context(), own) != nil || s.Requests() != before {
		t.Fatalf("%v; requests at rest: %+v after %+v", err, s.Requests(), before)
	}

	for _, key := range slices.DeleteFunc(s.Keys(), func(key string) bool { return !isSet(key) }) {
		text, _ := s.Peek(key)
		for _, secret := range []string{"in the job", `"hash`, "kubectl_mssql", `"sa"`, webPassword} {
			if strings.Contains(string(text), secret) {
				t.Errorf("%s shows %s", key, secret)
			}
		}
	}
}

func TestRecovery(t *testing.T) {
	t.Parallel()

	if testing.Short() {
		t.Skip("starts servers")
	}

	var lost lostServer
	synctest.Test(t, func(t *testing.T) { lost = loseServer(t) })

	for name, scenario := range map[string]func(*testing.T, lostServer){
		"an instance comes back once, with logins and jobs":      instanceComesBack,
		"a rebuild finds the archive by the server's name":       rebuildComesBack,
		"a backup that arrives late is restored by the next run": lateBackup,
		"a failed database is named and never replaced":          failedDatabase,
		"a database stops before a damaged log that was removed": removedDamagedLog,
		"a volume grows for the databases":                       volumeGrows,
		"a named backup has no later rows":                       namedComesBack,
		"a group takes the restored databases without a person":  groupComesBack,
		"generated passwords return only to the same server":     passwordsComeBack,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				// Each virtual clock starts at the same time, which is before the backups.
				time.Sleep(time.Until(lost.lostAt) + time.Second)

				own := lost
				own.store = clone(t, lost.store)
				scenario(t, own)
			})
		})
	}
}

const jobEnabled = "SELECT enabled FROM msdb.dbo.sysjobs WHERE name = N'invoices'"

func rebuildComesBack(t *testing.T, lost lostServer) {
	t.Helper()
	n := startNewServers(t, lost.store, 1, nil)
	task := ag.RecoverTask{Step: ag.RecoverRestore, Rebuild: &backup.Rebuild{}, Key: lost.key, EnableJobs: true}

	if r := n.recover(0, task); r.Obstacles[0].Reason != backup.ObstacleArchiveInUse {
		t.Fatalf("right after the last backup: %+v", r)
	}

	local.Sleep(t.Context(), 2*time.Hour) // two log intervals of the lost server, in virtual time
	n.restart()
	n.recover(0, task, backup.RecoveryDone)
	n.expect(map[string]string{"SELECT COUNT(*) FROM stock.dbo.t": "2", jobEnabled: "1"})
}

func passwordsComeBack(t *testing.T, lost lostServer) {
	t.Helper()

	for name, c := range map[string]struct {
		change func(*managerFixture)
		want   ag.Password
	}{
		"the same server":   {change: func(*managerFixture) {}, want: webPassword},
		"another name":      {change: func(b *managerFixture) { b.m.Config.Name = "copy" }},
		"another namespace": {change: func(b *managerFixture) { b.m.Config.Namespace = "test" }},
	} {
		n := startNewServers(t, lost.store, 1, nil, c.change)
		n.recover(0, lost.task(), backup.RecoveryDone)

		if got := n.managers[0].recoverer.Ask(lost.task()).Passwords["shop-web"]; got != c.want {
			t.Errorf("%s gets the password %q", name, string(got))
		}

		n.stop()
	}
}

func TestRebuild_TakesOnlyAnAnswerOfTheStoreForNoArchive(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		empty := storetest.New()
		empty.SetFaults(storetest.Faults{Down: true})
		n := startNewServers(t, empty, 1, nil)
		task := ag.RecoverTask{Step: ag.RecoverRestore, Rebuild: &backup.Rebuild{}}

		if r := n.recover(
			0,
			task,
		); r.Obstacles[0].Reason != backup.ObstacleStore ||
			r.Stage == backup.RecoveryNoArchive {
			t.Fatalf("while the store is down: %+v", r)
		}

		empty.SetFaults(storetest.Faults{})
		n.recover(0, task, backup.RecoveryNoArchive)
	})
}

func volumeGrows(t *testing.T, lost lostServer) {
	t.Helper()
	var space atomic.Pointer[spool.Space]
	space.Store(&spool.Space{Total: 1 << 30, Free: 1 << 20})
	n := startNewServers(t, lost.store, 1, nil, func(b *managerFixture) {
		b.m.Config.MaxSizes = map[v1alpha1.VolumeKind]int64{v1alpha1.VolumeData: 10 << 30}
		b.spool.Measure = func() (spool.Volumes, error) {
			return spool.Volumes{v1alpha1.VolumeData: *space.Load()}, nil
		}
	})
	m := n.managers[0]
	go m.meter.Loop(t.Context())
	n.until("the manager asks for a larger volume", func() bool {
		r := n.recover(0, lost.task(), backup.RecoveryPlanning)
		volumes := m.buildStatus().Volumes

		return strings.Contains(r.Step, "expand the volume") && len(volumes) > 0 && volumes[0].AwaitedBytes > 1<<30
	})
	space.Store(&spool.Space{Total: 4 << 30, Free: 3 << 30})
	n.recover(0, lost.task(), backup.RecoveryDone)
	n.expect(map[string]string{"SELECT COUNT(*) FROM stock.dbo.t": "2"})
}

func namedComesBack(t *testing.T, lost lostServer) {
	t.Helper()

	a, err := archive.Open(t.Context(), lost.store, lostArchive)
	if err != nil {
		t.Fatal(err)
	}

	p, err := a.Plan(t.Context(), archive.Request{Database: "stock"})
	if err == nil {
		err = a.PutNamed(t.Context(), "old", "r1", time.Now().Add(time.Hour), []chain.Set{p.Steps[0].Set})
	}

	if err != nil {
		t.Fatal(err)
	}

	n := startNewServers(t, lost.store, 1, nil)
	task := lost.task()
	task.From.Backup, task.From.At = "old", backup.NoMoment()
	n.recover(0, task, backup.RecoveryDone)
	n.expect(map[string]string{
		"SELECT COUNT(*) FROM stock.dbo.t":                         "0",
		"SELECT COUNT(*) FROM sys.databases WHERE database_id > 4": "1",
	})
}

func instanceComesBack(t *testing.T, lost lostServer) {
	t.Helper()
	n := startNewServers(t, lost.store, 1, nil)
	task := lost.task()
	other, _ := age.GenerateX25519Identity()

	task.Key = ag.Password(other.String())
	if r := n.recover(0, task); r.Obstacles[0].Reason != backup.ObstacleKey ||
		n.ask(0, "SELECT COUNT(*) FROM sys.databases WHERE database_id > 4") != "0" {
		t.Fatalf("with a wrong key: %+v", r)
	}

	task.Key = lost.key
	n.recover(0, task, backup.RecoveryRestoring)
	n.restart()

	r := n.recover(0, task, backup.RecoveryDone)
	if r.Restored != 2 {
		t.Fatalf("want 2 restored databases: %+v", r)
	}

	if r.Total != 2 {
		t.Fatalf("want 2 databases in all: %+v", r)
	}

	if r.Databases[0].Name != "orders" {
		t.Errorf("the first database is not orders: %+v", r)
	}

	if !r.Databases[0].Until.Equal(r.Databases[1].Until) {
		t.Errorf("the databases were restored to different times: %+v", r)
	}

	if !strings.Contains(strings.Join(r.Notes, "\n"), "not restored: gone") {
		t.Errorf("no note names the database that was not restored: %q", r.Notes)
	}

	if len(r.Notes) != 3 {
		t.Fatalf("want 3 notes: %q", r.Notes)
	}

	if !strings.Contains(r.Notes[2], "stock has change data capture") {
		t.Errorf("the last note is not about change data capture: %q", r.Notes)
	}

	n.expect(map[string]string{
		"SELECT COUNT(*) FROM stock.dbo.t": "2",
		jobEnabled:                         "0",
		"SELECT COUNT(*) FROM sys.databases WHERE database_id > 4 AND is_broker_enabled = 1":             "2",
		"SELECT name FROM sys.databases WHERE is_cdc_enabled = 1":                                        "stock",
		tsql.HasContainedAuthentication():                                                                "contained database authentication",
		"SELECT SUSER_SNAME(owner_sid) FROM sys.databases WHERE name = N'stock'":                         "ann]e",
		"SELECT default_database_name FROM sys.server_principals WHERE name = N'ann]e'":                  "stock",
		"SELECT IS_SRVROLEMEMBER(N'zz_auditors', N'ann]e')":                                              "1",
		"SELECT pvt_key_encryption_type FROM sys.certificates WHERE name = N'tde'":                       "MK",
		"SELECT COUNT(*) FROM sys.messages WHERE message_id = 50001":                                     "1",
		"SELECT COUNT(*) FROM sys.databases WHERE name IN (N'gone', N'cache') OR state_desc <> 'ONLINE'": "0",
	})

	if err := n.application(0, "web", webPassword, "SELECT COUNT(*) FROM orders.dbo.t"); err != nil {
		t.Errorf("the application cannot read with its old password: %v", err)
	}

	record, _ := os.ReadFile(n.managers[0].site.Disk.Path("recovery/record.json"))
	if !json.Valid(record) ||
		strings.Contains(string(record), "AGE-SECRET") ||
		strings.Contains(string(record), "in the job") {
		t.Errorf("the record on the volume: %s", record)
	}

	// Git applies the objects again, and the operator generates new passwords.
	if a := n.login(ag.LoginTask{
		Name:       "web",
		Password:   "Thief;Passw0rd",
		ObjectName: "thief",
	}); a.State != ag.TaskFailed {
		t.Errorf("another object has taken the login over: %+v", a)
	}

	if a := n.login(ag.LoginTask{
		Name:       "web",
		Password:   "New;Passw0rd",
		ObjectName: "shop-web",
	}); a.State != ag.TaskDone || a.Login.SID != lost.sid {
		t.Fatalf("%+v, %v", a, a.Error)
	}

	if err := n.application(0, "web", "New;Passw0rd", "SELECT COUNT(*) FROM orders.dbo.t"); err != nil {
		t.Errorf("the application cannot read with its new password: %v", err)
	}

	// The resource is created again on this volume.
	n.run(0, "DROP DATABASE orders")
	n.stop()
	n.managers[0].Config.UID = "uid-2"
	n.restart()
	n.recover(0, task, backup.RecoveryHasData)
	n.expect(map[string]string{"SELECT COUNT(*) FROM sys.databases WHERE name = N'orders'": "0"})
}

func lateBackup(t *testing.T, lost lostServer) {
	t.Helper()

	withheld := map[string][]byte{}
	for _, key := range lost.store.Keys() {
		if strings.Contains(key, "/data/stock-") && strings.HasSuffix(key, ".bak") {
			withheld[key], _ = lost.store.Peek(key)
			lost.store.Remove(key)
		}
	}

	n := startNewServers(t, lost.store, 1, nil)
	n.recover(0, lost.task(), backup.RecoveryIncomplete)

	for key, data := range withheld {
		lost.store.Poke(key, data)
	}

	n.restart()
	n.recover(0, lost.task(), backup.RecoveryDone)
	n.expect(map[string]string{"SELECT COUNT(*) FROM stock.dbo.t": "2"})
}

func removedDamagedLog(t *testing.T, lost lostServer) {
	t.Helper()

	var newestLog string
	for _, key := range lost.store.Keys() {
		if strings.Contains(key, "/data/stock-") && strings.HasSuffix(key, ".trn") {
			newestLog = key
		}
	}

	content, _ := lost.store.Peek(newestLog)
	lost.store.Poke(newestLog, make([]byte, len(content)))

	n := startNewServers(t, lost.store, 1, nil)
	n.recover(0, lost.task(), backup.RecoveryIncomplete)

	lost.store.Remove(newestLog)
	n.restart()

	if report := n.recover(0, lost.task(), backup.RecoveryDone); !strings.Contains(report.Notes[0], newestLog) {
		t.Errorf("the first note does not name the lost backup: %q", report.Notes)
	}

	n.expect(map[string]string{"SELECT COUNT(*) FROM stock.dbo.t": "0", "SELECT COUNT(*) FROM orders.dbo.t": "1"})
}

func failedDatabase(t *testing.T, lost lostServer) {
	t.Helper()

	for _, key := range lost.store.Keys() {
		if data, _ := lost.store.Peek(key); strings.Contains(key, "/data/orders-") && strings.HasSuffix(key, ".bak") {
			lost.store.Poke(key, make([]byte, len(data)))
		}
	}

	n := startNewServers(t, lost.store, 1, nil)
	task := lost.task()
	task.Key = ""

	r := n.recover(0, task, backup.RecoveryIncomplete)
	d := r.Databases[0]

	if r.Restored != 1 {
		t.Errorf("want 1 restored database: %+v", r)
	}

	if d.Name != "orders" {
		t.Errorf("the first database is not orders: %+v", r)
	}

	if d.State != backup.DatabaseFailed {
		t.Errorf("the database has not failed: %+v", d)
	}

	if d.Message == "" {
		t.Errorf("the failure has no message: %+v", d)
	}

	if !strings.Contains(strings.Join(r.Notes, "\n"), "random passwords, so set new ones: ann]e, web") ||
		n.application(0, "web", webPassword, "SELECT 1") == nil {
		t.Errorf("without the key, no old password may work: %q", r.Notes)
	}

	n.expect(map[string]string{
		"SELECT SUSER_SNAME(0x" + lost.sid + ")":                         "web",
		"SELECT COUNT(*) FROM msdb.dbo.sysjobs WHERE name = N'invoices'": "0",
	})

	if a := n.login(ag.LoginTask{
		Name:       "web",
		Password:   webPassword,
		ObjectName: "shop-web",
		SID:        lost.sid,
	}); a.State != ag.TaskDone {
		t.Errorf("an object that has outlived the server does not set its password again: %v", a.Error)
	}

	if a := n.login(ag.LoginTask{
		Name:       "web",
		Password:   "Other;Passw0rd",
		ObjectName: "shop-web",
		SID:        lost.sid,
	}); a.State != ag.TaskFailed {
		t.Error("a password that was set after the restore is overwritten")
	}

	n.restart()

	r = n.recover(0, ag.RecoverTask{Step: ag.RecoverFinish}, backup.RecoveryDone)
	if r.Databases[0].State != backup.DatabaseFailed {
		t.Errorf("%+v", r)
	}

	for _, name := range []string{"orders", "cache"} {
		n.waits(0, ag.DatabaseTask{Name: name}, ag.ReasonDropped, "No empty one takes its place")
	}

	other := startNewServers(t, lost.store, 1, nil)
	other.recover(0, ag.RecoverTask{Step: ag.RecoverCheck}, backup.RecoveryEmpty)
	other.run(0, "CREATE DATABASE mine")
	other.recover(0, task, backup.RecoveryHasData)
}

func groupComesBack(t *testing.T, lost lostServer) {
	t.Helper()
	n := startNewServers(t, lost.store, 2, nil)

	task := lost.task()
	task.EnableJobs = true
	if r := n.recover(0, task, backup.RecoveryJoining); r.Certificates != 1 ||
		!slices.Equal(n.managers[0].buildStatus().RecoveredDatabases, []string{"orders", "stock"}) {
		t.Fatalf("%+v; to join: %q", r, n.managers[0].buildStatus().RecoveredDatabases)
	}

	if r := n.recover(0, task, backup.RecoveryJoining); !strings.Contains(strings.Join(r.Notes, "\n"),
		"on the other replicas: EXEC sp_configure") {
		t.Errorf("the notes do not say what a contained database needs: %q", r.Notes)
	}

	task.Step = ag.RecoverCertificates
	if r := n.recover(1, task, backup.RecoveryDone); len(r.Notes) > 0 ||
		n.ask(1, "SELECT COUNT(*) FROM sys.certificates WHERE name = N'tde'") != "1" {
		t.Errorf("%+v", r)
	}

	n.cluster.MakeGroup(t, simserver.Group{Options: "CLUSTER_TYPE = EXTERNAL, DB_FAILOVER = ON"})

	for i := range n.managers {
		n.run(i, tsql.SetGroupOwner("ag1", local.OperatorLogin), tsql.GrantCreateAnyDatabaseAsSA("ag1"))
	}

	n.until("the first replica holds the Lease as the primary", func() bool {
		return n.managers[0].View.Snapshot().Local.Role == ag.RolePrimary && n.managers[0].guard.HoldsLease()
	})
	n.declared(0, "orders")
	n.expect(map[string]string{jobEnabled: "0"})
	n.declared(0, "stock")
	n.recover(0, ag.RecoverTask{Step: ag.RecoverFinish}, backup.RecoveryDone)

	if n.expect(map[string]string{jobEnabled: "1"}); len(n.managers[0].buildStatus().RecoveredDatabases) > 0 {
		t.Error("databases are still to join")
	}
}

// Nothing but the schedule saves this group, whose second replica is the primary by then.
func TestRecovery_OfAGroupThatWasLostInMidWrite(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		key, _ := age.GenerateX25519Identity()
		policy := &backup.Policy{
			Mode:               backup.ModeManaged,
			Archive:            lostArchive,
			Full:               backup.Never,
			Differential:       backup.Never,
			LogIntervalSeconds: 1,
			RetentionDays:      30,
			Recipient:          key.Recipient().String(),
		}
		old := &newServers{store: storetest.New()}
		g := startDatabaseGroup(t, 2, true, func(b *managerFixture) {
			b.m.Config.Backup, b.spool = policy, old.ports(b.m, policy)
		})
		saved := func() bool {
			now := time.Now()
			g.until("the store has everything", func() bool {
				return slices.ContainsFunc(g.managers, func(m *manager) bool {
					s := m.backups.Summary()
					return s != nil && s.Databases == 1 && s.Waiting == 0 && s.Until.After(now)
				})
			})

			return slices.ContainsFunc(old.store.Keys(), func(key string) bool {
				text, _ := old.store.Peek(key)
				return isSet(key) && strings.Contains(string(text), `"late"`)
			})
		}
		g.declared(0, "orders")
		g.run(0, "CREATE TABLE orders.dbo.t (v int)", "INSERT INTO orders.dbo.t VALUES (1)")
		saved()
		g.failover(0, 1)
		g.works("the database on the new primary", func() error {
			return g.try(1, "SELECT COUNT(*) FROM orders.dbo.t")
		})
		g.run(1, "CREATE LOGIN late WITH PASSWORD = N'"+webPassword+"'",
			"USE orders; CREATE USER late; GRANT SELECT TO late", "INSERT INTO orders.dbo.t VALUES (2)")
		g.until("the store has the login", saved)

		n := startNewServers(t, clone(t, old.store), 1, nil)
		r := n.recover(0, ag.RecoverTask{
			Step: ag.RecoverRestore,
			From: backup.Recovery{Server: "ag1"},
			Key:  ag.Password(key.String()),
		}, backup.RecoveryDone)
		n.expect(map[string]string{"SELECT COUNT(*) FROM orders.dbo.t": "2"})

		if err := n.application(0, "late", webPassword, "SELECT COUNT(*) FROM orders.dbo.t"); err != nil ||
			len(r.Notes) > 0 {
			t.Errorf("%v; %+v", err, r)
		}
	})
}

func clone(t *testing.T, from *storetest.Memory) *storetest.Memory {
	t.Helper()

	to := storetest.New()
	for _, key := range from.Keys() {
		data, _ := from.Peek(key)
		to.Poke(key, data)
	}

	return to
}
