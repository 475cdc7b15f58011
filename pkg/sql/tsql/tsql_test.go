package tsql_test

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

var update = flag.Bool("update", false, "write the golden file anew")

func TestStatementsAreTheGoldenOnes(t *testing.T) {
	t.Parallel()
	until := time.Date(2026, 3, 4, 5, 6, 7, 123456700, time.UTC)
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	guard := tsql.Guard{Group: "ag1", Until: until, Roles: []ag.Role{ag.RoleSecondary, ag.RoleResolving}, Sequence: 4294967300}
	open := tsql.Guard{Group: "ag1"}
	second := tsql.Replica{Server: "ag1-1", URL: "TCP://ag1-1.ag1.ns.svc:5022", Mode: ag.ModeSynchronous}
	app := ag.Login{
		Name: "we]b", Kind: ag.LoginSQL, SID: "a1b2", Hash: ag.PasswordHash{2, 0, 1}, CheckPolicy: true, Disabled: true, Database: "orders", Language: "us_english",
		Roles: []string{"auditors"}, Permissions: []ag.ServerPermission{{State: "DENY", Name: "ALTER TRACE"}, {State: "GRANT", Name: "CONNECT SQL"}, {State: "GRANT", Name: "IMPERSONATE", On: "ops"}},
	}
	other := ag.Login{
		Name: "web", Kind: ag.LoginSQL, SID: "a1b2", Hash: ag.PasswordHash{2, 0, 3}, CheckPolicy: true, CheckExpiration: true, Database: "master", Language: "us_english",
		Permissions: []ag.ServerPermission{{State: "GRANT", Name: "CONNECT SQL"}, {State: "GRANT_WITH_GRANT_OPTION", Name: "ALTER TRACE"}, {State: "GRANT", Name: "X; SHUTDOWN"}},
	}
	job := ag.Job{
		Name: "night's work", Description: "backs up", Category: "Reports", StartStep: 1, Local: true, NotifyEventLog: 2, NotifyEmail: 2,
		Operator: ag.JobOperator{Name: "dba", Email: "dba@example.com", Enabled: true},
		Steps: []ag.JobStep{
			{Name: "one", Subsystem: "TSQL", Command: "SELECT N'x'", Database: "orders", OnSuccess: 3, OnFail: 2, Retries: 1, RetryInterval: 5},
			{Name: "two", Subsystem: "TSQL", Command: "SELECT 2", Database: "master", DatabaseUser: "report", OnSuccess: 1, OnFail: 2},
		},
		Schedules: []ag.JobSchedule{{Name: "daily", Enabled: true, Type: 4, Interval: 1, SubdayType: 1, StartDate: 20260101, EndDate: 99991231, StartTime: 20000, EndTime: 235959}},
	}
	message := ag.UserMessage{Number: 50001, Language: "us_english", Severity: 16, Logged: true, Text: "it's %s"}
	texts := []struct{ name, text string }{
		{"create group external", tsql.CreateGroup(tsql.Group{Name: "ag1", External: true, Lease: 15 * time.Second,
			First: tsql.Replica{Server: "ag1-0", URL: "TCP://ag1-0.ag1.ns.svc:5022", Mode: ag.ModeSynchronous, Readable: true}}, until)},
		{"create group none", tsql.CreateGroup(tsql.Group{Name: "a]g", Lease: 15 * time.Second, First: second}, time.Time{})},
		{"drop group", tsql.DropGroup("ag1")},
		{"add replica", tsql.AddReplica(tsql.Guard{Group: "ag1", Until: until, Roles: []ag.Role{ag.RolePrimary}}, true, second)},
		{"add replica none", tsql.AddReplica(open, false, second)},
		{"add witness", tsql.AddReplica(open, true, tsql.Replica{Server: "ag1-2", URL: "TCP://ag1-2.ag1.ns.svc:5022", Mode: ag.ModeConfigurationOnly})},
		{"remove replica", tsql.RemoveReplica("ag1", "ag1-1")},
		{"drop former group", tsql.DropFormerGroup("ag1", time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC))},
		{"modify url", tsql.ModifyReplicaURL("ag1", "ag1-1", "TCP://x:5022")},
		{"modify mode", tsql.ModifyReplicaMode(open, "ag1-1", ag.ModeAsynchronous)},
		{"modify readable", tsql.ModifyReplicaReadable("ag1", tsql.Replica{Server: "ag1-1", Readable: true})},
		{"modify readable with intent", tsql.ModifyReplicaReadable("ag1", tsql.Replica{Server: "ag1-1", Readable: true, IntentOnly: true})},
		{"retry seeding", strings.Join(tsql.RetrySeeding("ag1", "ag1-1"), "\n-- next batch\n")},
		{"join", tsql.Join("ag1", true)},
		{"hand over", tsql.HandOver("a]g", "kubectl_mssql")},
		{"grant create any database", tsql.GrantCreateAnyDatabase("ag1")},
		{"deny create any database", tsql.DenyCreateAnyDatabase("ag1")},
		{"grant create any database as sa", tsql.GrantCreateAnyDatabaseAsSA("ag1")},
		{"re-seat", tsql.SetRoleSecondary(guard)},
		{"offline", tsql.Offline(tsql.Guard{Group: "ag1", Until: until, Roles: []ag.Role{ag.RolePrimary}})},
		{"failover", tsql.Failover(guard, false)},
		{"force", tsql.Failover(guard, true)},
		{"renew write lease", tsql.RenewWriteLease(tsql.Guard{Group: "ag1", Until: until}, 15*time.Second)},
		{"commit rule", tsql.SetCommitRule(open, 1)},
		{"leave", tsql.Leave(guard)},
		{"left", tsql.Left("ag1")},
		{"drop copy", tsql.DropCopy("o']dd")},
		{"checkpoint", tsql.Checkpoint("or]ders")},
		{"open", tsql.Open("or]ders")},
		{"guard none or resolving", tsql.Offline(tsql.Guard{Group: "ag1", Roles: []ag.Role{ag.RoleNone, ag.RoleResolving}, Sequence: 7})},
		{"server time", tsql.ServerTime()},
		{"create endpoint", tsql.CreateEndpoint(tsql.Endpoint{Name: "mirroring", Port: 5022, Certificate: "c-0"})},
		{"create endpoint witness", tsql.CreateEndpoint(tsql.Endpoint{Name: "mirroring", Port: 5022, Certificate: "c-0", Witness: true})},
		{"start endpoint", tsql.StartEndpoint("mirroring")},
		{"stop endpoint", tsql.StopEndpoint("mirroring")},
		{"endpoint certificate", tsql.SetEndpointCertificate("mirroring", "c-0-2")},
		{"reconnect endpoint", tsql.ReconnectEndpoint("ag1", "mirroring", "c-0-2")},
		{"grant connect", tsql.GrantConnect("mirroring", "c-1")},
		{"create master key", tsql.CreateMasterKey("it's")},
		{"create certificate", tsql.CreateCertificate("c-0", "ag1-0 of ag1", start, start.AddDate(10, 0, 0))},
		{"export certificate", tsql.ExportCertificate("c-0")},
		{"keyed certificates", tsql.KeyedCertificates()},
		{"keys", tsql.Keys()},
		{"backup encryptors", tsql.BackupEncryptors()},
		{"create encryption certificate", tsql.CreateEncryptionCertificate("t]de")},
		{"encryption states", tsql.EncryptionStates()},
		{"encryptor of a database", tsql.EncryptorOf("app's [db]")},
		{"create encryption login", tsql.CreateEncryptionLogin("p'w", "t]de").Text()},
		{"drop encryption login", tsql.DropEncryptionLogin()},
		{"has encryption user", tsql.HasEncryptionUser("app's [db]")},
		{"admit encryption login", tsql.AdmitEncryptionLogin().ConfinedText()},
		{"dismiss encryption login", tsql.DismissEncryptionLogin().ConfinedText()},
		{"create encryption key", tsql.CreateEncryptionKey("t]de")},
		{"change encryption certificate", tsql.ChangeEncryptionCertificate("t]de")},
		{"create encryption role", tsql.CreateEncryptionRole("t]de")},
		{"drop encryption role", tsql.DropEncryptionRole()},
		{"unfinished scan", tsql.UnfinishedScan("app's [db]")},
		{"resume encryption manually", tsql.ResumeEncryptionManually("app's [db]")},
		{"turn encryption on", tsql.TurnEncryptionOn("app's [db]")},
		{"encrypted backup", tsql.TakeBackup(tsql.Backup{Database: "app", File: "/spool/1.bak", ID: "1", Compress: true, Certificate: "t]de"})},
		{"protect by master key manually", tsql.ProtectByMasterKeyManually("t]de")},
		{"store master key password manually", tsql.StoreMasterKeyPasswordManually("o'rders")},
		{"export keyed certificate", tsql.ExportKeyedCertificate("t'de", "p'w").Text()},
		{"prove keyed certificate", tsql.ProveKeyedCertificate([]byte{0x30, 0x82}, []byte{0x1e}, "p'w", "once").Text()},
		{"import keyed certificate", tsql.ImportKeyedCertificate("t]de", []byte{0x30, 0x82}, []byte{0x1e}, "p'w").Text()},
		{"trust certificate", tsql.TrustCertificate("c-1", []byte{0x30, 0x82, 0xab}, "mirroring")},
		{"drop trust", tsql.DropTrust("c-1")},
		{"operator login", strings.Join(tsql.OperatorLogin("kubectl_mssql", "p'w", "random"), "\n-- next batch\n")},
		{"login password reset", tsql.ResetLoginPassword("kubectl_mssql", "p'w").Text()},
		{"login password", tsql.SetLoginPassword("kubectl_mssql", "p'w").Text()},
		{"manager login", tsql.ManagerLogin("kubectl_mssql_manager", "p'w").Text()},
		{"name of sa", tsql.SAName()},
		{"logins", tsql.ServerLogins()},
		{"logins digest", tsql.LoginsDigest()},
		{"create login", tsql.CreateLogin(app).Text()},
		{"account sid", tsql.AccountSID(`DOM\o'neil`)},
		{"create declared windows login", tsql.CreateWindowsLogin(`DOM\svc`, "010500000000000515000000e9030000").Text()},
		{"owned by", tsql.OwnedBy([]byte{1, 5})},
		{"powerful databases", tsql.PowerfulDatabases()},
		{"create windows login", tsql.CreateLogin(ag.Login{Name: `DOM\svc`, Kind: ag.LoginWindows, SID: "010500000000000515000000e9030000", Database: "master", Permissions: []ag.ServerPermission{{State: "GRANT", Name: "CONNECT SQL"}}}).Text()},
		{"create entra login", tsql.CreateLogin(ag.Login{Name: "web@example.org", Kind: ag.LoginEntra, SID: "00112233445566778899aabbccddeeff", Database: "orders", Language: "us_english", Permissions: []ag.ServerPermission{{State: "GRANT", Name: "CONNECT SQL"}}}).Text()},
		{"create server role", tsql.CreateLogin(ag.Login{Name: "auditors", Kind: ag.LoginRole, Permissions: []ag.ServerPermission{{State: "GRANT", Name: "VIEW SERVER STATE"}}}).Text()},
		{"change login", tsql.ChangeLogin(app, other).Text()},
		{"jobs", tsql.ServerJobs()},
		{"create job", tsql.WriteJob(job, "web", nil).Text()},
		{"change job", tsql.WriteJob(ag.Job{Name: "night's work", Steps: job.Steps[:1], Local: true}, "web", &job).Text()},
		{"disable job", tsql.EnableJob("night's work", false)},
		{"prefer the primary for backups", tsql.PreferPrimaryForBackups("ag]1")},
		{"drop job", tsql.DropJob("night's work")},
		{"start job", tsql.StartJob("cdc.orders_capture")},
		{"add capture job", tsql.AddCaptureJob(ag.CaptureJob{Database: "or]ders", Kind: tsql.CaptureJob})},
		{"add capture job like another", tsql.AddCaptureJob(ag.CaptureJob{Database: "orders", Kind: tsql.CaptureJob, MaxTrans: 5000, MaxScans: 10, Continuous: true})},
		{"add cleanup job", tsql.AddCaptureJob(ag.CaptureJob{Database: "orders", Kind: tsql.CleanupJob, Retention: 20160, Threshold: 5000})},
		{"change cleanup job", tsql.ChangeCaptureJob(ag.CaptureJob{Database: "orders", Kind: tsql.CleanupJob, Retention: 20160, Threshold: 5000})},
		{"add message", tsql.AddMessage(message)},
		{"drop message", tsql.DropMessage(message)},
		{"free a login's name", tsql.RenameLogin(app, "web (replaced 1a2b3c4d)")},
		{"drop login", tsql.DropLogin(app)},
		{"disable login", tsql.DisableLogin("web")},
		{"find login", tsql.FindLogin("o'brien")},
		{"create application login", tsql.CreateApplicationLogin("we]b", "p'w", "").Text()},
		{"create application login again", tsql.CreateApplicationLogin("web", "p'w", "a1b2").Text()},
		{"open database", tsql.OpenDatabase("app's [db]")},
		{"database user", tsql.DatabaseUser("app's [db]", "we]b", []byte{0xa1, 0xb2})},
		{"spelled roles", tsql.SpelledRoles("app's [db]", []string{"db_owner", "it's"})},
		{"enter database", tsql.EnterDatabase("app's [db]")},
		{"become owner", tsql.BecomeOwner()},
		{"create user", tsql.ChangeUser(tsql.CreateUser("we]b"), tsql.AddToRole("db_datareader", "we]b")).ConfinedText()},
		{"adopt user", tsql.ChangeUser(tsql.AdoptUser("we]b")).ConfinedText()},
		{"drop user", tsql.ChangeUser(tsql.DropFromRole("db_owner", "we]b"), tsql.DropUser("we]b")).ConfinedText()},
		{"database master key", tsql.DatabaseMasterKey("app's [db]")},
		{"create database master key", tsql.CreateDatabaseMasterKey("it's").ConfinedText()},
		{"prove master key password", tsql.ProveMasterKeyPassword("app's [db]", "it's").Text()},
		{"store master key password", tsql.StoreMasterKeyPassword("app's [db]", "it's").Text()},
		{"database facts", tsql.DatabaseFacts("app's [db]")},
		{"spelled name", tsql.SpelledName("app's [db]")},
		{"create database", tsql.CreateDatabase("ag1", "app", tsql.NewDatabase{Collation: "Latin1_General_100_CI_AS"})},
		{"create database, files", tsql.CreateDatabase("", "app's [db]", tsql.NewDatabase{DataFolder: "/var/opt/mssql/data/", LogFolder: "/log"})},
		{"user databases", tsql.UserDatabases()},
		{"unsaved logs", tsql.UnsavedLogs()},
		{"statistics", tsql.Statistics([]string{"Errors/sec", "Log Growths"})},
		{"held logs", tsql.HeldLogs()},
		{"full backups", tsql.FullBackups("/tmp")},
		{"delete backup history", tsql.DeleteBackupHistory(36)},
		{"orphaned users", tsql.OrphanedUsers("app")},
		{"login name", tsql.LoginName([]byte{1, 0xab})},
		{"disable broker", tsql.DisableBroker("app")},
		{"physical check", tsql.CheckDatabase("app's [db]", true)},
		{"check progress", tsql.CheckProgress()},
		{"last checks", tsql.LastChecks()},
		{"enable broker", tsql.EnableBroker("app's [db]")},
		{"swap with broker", tsql.Replacement{Name: "a", Staged: "b", Kept: "c", Old: "1", New: "2", Broker: true}.Swap(time.Time{})},
		{"set trustworthy", tsql.SetTrustworthy("app's [db]", true)},
		{"set chaining", tsql.SetChaining("app's [db]", false)},
		{"files of tempdb", tsql.TempDBFiles()},
		{"move a file of tempdb", tsql.MoveTempDBFile("temp'dev", "/var/opt/mssql-volumes/tempdb/tempdb.mdf")},
		{"default folders", tsql.DefaultFolders()},
		{"database users", tsql.DatabaseUsers("app's [db]")},
		{"drop database", tsql.DropDatabase("ag1", "app's [db]")},
		{"drop restored copy", tsql.DropRestoredCopy("app's [db]")},
		{"drop manually", tsql.DropManually("app's [db]")},
		{"recover manually", tsql.RecoverManually("app's [db]")},
		{"drop left copy", tsql.DropLeftCopy("ag1", ag.RecordedDatabase{Name: "app's [db]", Family: "F00D", DeletedAt: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)})},
		{"own database", tsql.OwnDatabase("app", "sa")},
		{"full recovery", tsql.SetRecoveryFull("app")},
		{"auto close off", tsql.SetAutoCloseOff("app")},
		{"first backup of a new database", tsql.BackupToNull("app")},
		{"differential backup", tsql.BackupDifferential("app", "/var/opt/mssql/data/app.bak")},
		{"full backup", tsql.BackupFull("app", "/var/opt/mssql/data/app.bak")},
		{"log backup", tsql.BackupLog("app", "/var/opt/mssql/data/app.trn")},
		{"first copy", tsql.FirstCopy("ag1", "app")},
		{"join copy", tsql.JoinCopy("ag1", "app")},
		{"drop own copy", tsql.DropOwnCopy("ag1", "app")},
		{"own and empty", tsql.OwnAndEmpty("app")},
		{"uncopied", tsql.Uncopied()},
		{"inventory", tsql.Inventory()},
		{"databases that are not online", tsql.DatabasesNotOnline()},
		{"readable databases", tsql.ReadableDatabases()},
		{"damaged pages", tsql.DamagedPages()},
		{"server collation", tsql.ServerCollation()},
		{"trigger on a change of the owner", tsql.OwnerTrigger("app")},
		{"drop a user manually", tsql.DropUserManually("web")},
		{"last log backup", tsql.LastLogBackup("app")},
		{"drop seeded copy", tsql.DropSeededCopy("ag1", "app")},
		{"add database", tsql.AddDatabase("ag1", "app")},
		{"remove database", tsql.RemoveDatabase("ag1", "app")},
		{"resume database", tsql.ResumeDatabase("app")},
		{"resume database that its primary holds back", tsql.ResumeHeldDatabase("app")},
		{"suspend database", tsql.SuspendDatabase("app")},
		{"own copies", tsql.OwnCopies("ag1")},
		{"observe", tsql.Observe("ag1")},
		{"observe role", tsql.ObserveRole("ag1")},
		{"trust", tsql.Trust()},
		{"ping", tsql.Ping("t-1")},
		{"diagnostics", tsql.Diagnostics()},
		{"product version", tsql.ProductVersion()},
		{"product", tsql.Product()},
		{"manager state", tsql.ManagerState("ag1")},
		{"manager databases", tsql.ManagerDatabases("ag1")},
		{"oldest alter", tsql.OldestAlter()},
		{"backlog", tsql.Backlog()},
		{"reverting", tsql.Reverting()},
		{"manager copies", tsql.ManagerCopies("ag1")},
		{"max server memory", tsql.MaxServerMemory()},
		{"set max server memory", tsql.SetMaxServerMemory(2949)},
		{"options", tsql.Options()},
		{"configure", tsql.Configure("fill factor (%)", 80)},
		{"reconfigure", tsql.Reconfigure()},
		{"lasting files", tsql.LastingFiles()},
	}
	var b strings.Builder
	for _, x := range texts {
		fmt.Fprintf(&b, "=== %s\n%s\n", x.name, x.text)
	}
	const golden = "testdata/statements.golden"
	if *update {
		if err := os.WriteFile(golden, []byte(b.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(string(want), b.String()); d != "" {
		t.Errorf("statements differ (-golden +now); go test -update writes them anew\n%s", d)
	}
}

func TestLeaseIsRoundedDownNeverUp(t *testing.T) {
	t.Parallel()
	for d, want := range map[time.Duration]string{
		15*time.Second + 999*time.Millisecond: "= 15)",
		300 * time.Millisecond:                "= 1)",
	} {
		if got := tsql.RenewWriteLease(tsql.Guard{Group: "a"}, d); !strings.Contains(got, want) {
			t.Errorf("%s: %s does not contain %q", d, got, want)
		}
	}
}

// unquote reads one quoted token from the start of text as SQL Server's lexer does,
// and returns its value and what follows.
func unquote(text string, closing byte) (value, rest string, ok bool) {
	var b strings.Builder
	for i := 0; i < len(text); i++ {
		if text[i] != closing {
			b.WriteByte(text[i])
			continue
		}
		if i+1 < len(text) && text[i+1] == closing {
			b.WriteByte(closing)
			i++
			continue
		}
		return b.String(), text[i+1:], true
	}
	return "", "", false
}

func FuzzQuoting(f *testing.F) {
	for _, s := range []string{"", "a", "]", "]]", "'", "''; DROP DATABASE x--", "a]; SHUTDOWN --", "ü]’'", "\x00", "N'"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		q := tsql.Ident(s)
		if v, rest, ok := unquote(q[1:], ']'); !ok || v != s || rest != "" || q[0] != '[' {
			t.Errorf("Ident(%q) = %q reads back as %q and leaves %q", s, q, v, rest)
		}
		l := tsql.Literal(s)
		if v, rest, ok := unquote(l[2:], '\''); !ok || v != s || rest != "" || l[:2] != "N'" {
			t.Errorf("Literal(%q) = %q reads back as %q and leaves %q", s, l, v, rest)
		}
	})
}

func FuzzTimeReadsBack(f *testing.F) {
	f.Add(int64(0), int64(0))
	f.Add(int64(1772600767), int64(123456789))
	f.Fuzz(func(t *testing.T, sec, nsec int64) {
		in := time.Unix(sec%253402300799, nsec%1e9).UTC()
		if in.Year() < 1 || in.Year() > 9999 {
			t.Skip()
		}
		got, err := time.Parse("'2006-01-02T15:04:05.9999999'", tsql.Time(in))
		if err != nil {
			t.Fatal(err)
		}
		if d := in.Sub(got); d < 0 || d >= 100*time.Nanosecond {
			t.Errorf("%s is written as %s: an expiry may only be rounded down", in, tsql.Time(in))
		}
	})
}
