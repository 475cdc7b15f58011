package tsql_test

import (
	"flag"
	"fmt"
	"os"
	"slices"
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
	guard := tsql.Guard{
		Group:    "ag1",
		Until:    until,
		Roles:    []ag.Role{ag.RoleSecondary, ag.RoleResolving},
		Sequence: 4294967300,
	}
	open := tsql.Guard{Group: "ag1"}
	second := tsql.Replica{Server: "ag1-1", URL: "TCP://ag1-1.ag1.ns.svc:5022", Mode: ag.ModeSynchronous}
	app := ag.Login{
		Name:        "we]b",
		Kind:        ag.LoginSQL,
		SID:         "a1b2",
		Hash:        ag.PasswordHash{2, 0, 1},
		CheckPolicy: true,
		Disabled:    true,
		Database:    "orders",
		Language:    "us_english",
		Roles:       []string{"auditors"},
		Permissions: []ag.ServerPermission{
			{State: "DENY", Name: "ALTER TRACE"},
			{State: "GRANT", Name: "CONNECT SQL"},
			{State: "GRANT", Name: "IMPERSONATE", On: "ops"},
		},
	}
	other := ag.Login{
		Name:            "web",
		Kind:            ag.LoginSQL,
		SID:             "a1b2",
		Hash:            ag.PasswordHash{2, 0, 3},
		CheckPolicy:     true,
		CheckExpiration: true,
		Database:        "master",
		Language:        "us_english",
		Permissions: []ag.ServerPermission{
			{State: "GRANT", Name: "CONNECT SQL"},
			{State: "GRANT_WITH_GRANT_OPTION", Name: "ALTER TRACE"},
			{State: "GRANT", Name: "X; SHUTDOWN"},
		},
	}
	job := ag.Job{
		Name:           "night's work",
		Description:    "backs up",
		Category:       "Reports",
		StartStep:      1,
		Local:          true,
		NotifyEventLog: 2,
		NotifyEmail:    2,
		Operator:       ag.JobOperator{Name: "dba", Email: "dba@example.com", Enabled: true},
		Steps: []ag.JobStep{
			{
				Name:          "one",
				Subsystem:     "TSQL",
				Command:       "SELECT N'x'",
				Database:      "orders",
				OnSuccess:     3,
				OnFail:        2,
				Retries:       1,
				RetryInterval: 5,
			},
			{
				Name:         "two",
				Subsystem:    "TSQL",
				Command:      "SELECT 2",
				Database:     "master",
				DatabaseUser: "report",
				OnSuccess:    1,
				OnFail:       2,
			},
		},
		Schedules: []ag.JobSchedule{{
			Name:       "daily",
			Enabled:    true,
			Type:       4,
			Interval:   1,
			SubdayType: 1,
			StartDate:  20260101,
			EndDate:    99991231,
			StartTime:  20000,
			EndTime:    235959,
		}},
	}
	message := ag.UserMessage{Number: 50001, Language: "us_english", Severity: 16, Logged: true, Text: "it's %s"}

	texts := []goldenText{
		{
			name: "create group external",
			text: tsql.CreateGroup(tsql.Group{
				Name:                  "ag1",
				IsClusterTypeExternal: true,
				Lease:                 15 * time.Second,
				First: tsql.Replica{
					Server:   "ag1-0",
					URL:      "TCP://ag1-0.ag1.ns.svc:5022",
					Mode:     ag.ModeSynchronous,
					Readable: true,
				},
			}, until),
		},
		{
			name: "create group none",
			text: tsql.CreateGroup(tsql.Group{Name: "a]g", Lease: 15 * time.Second, First: second}, time.Time{}),
		},
		{
			name: "create group basic",
			text: tsql.CreateGroup(tsql.Group{
				Name:                  "ag1",
				IsClusterTypeExternal: true,
				Lease:                 15 * time.Second,
				First:                 tsql.Replica{Server: "ag1-0", URL: "TCP://ag1-0:5022", Mode: ag.ModeSynchronous},
				BasicWith: []tsql.Replica{
					{Server: "ag1-1", URL: "TCP://ag1-1:5022", Mode: ag.ModeSynchronous},
					{Server: "ag1-2", URL: "TCP://ag1-2:5022", Mode: ag.ModeConfigurationOnly},
				},
			}, until),
		},
		{name: "drop group", text: tsql.DropGroup("ag1")},
		{name: "endpoint names", text: tsql.EndpointNames()},
		{name: "drop endpoint", text: tsql.DropEndpoint("mirroring")},
		{name: "group names", text: tsql.GroupNames()},
		{name: "closed databases", text: tsql.ClosedDatabases()},
		{name: "recover copy", text: tsql.RecoverCopy("orders", true)},
		{
			name: "add replica",
			text: tsql.AddReplica(tsql.Guard{
				Group: "ag1",
				Until: until,
				Roles: []ag.Role{ag.RolePrimary},
			}, true, second),
		},
		{name: "add replica none", text: tsql.AddReplica(open, false, second)},
		{
			name: "add witness",
			text: tsql.AddReplica(open, true, tsql.Replica{
				Server: "ag1-2",
				URL:    "TCP://ag1-2.ag1.ns.svc:5022",
				Mode:   ag.ModeConfigurationOnly,
			}),
		},
		{name: "remove replica", text: tsql.RemoveReplica("ag1", "ag1-1")},
		{name: "drop former group", text: tsql.DropFormerGroup("ag1", time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC))},
		{name: "modify mode", text: tsql.ModifyReplicaMode(open, "ag1-1", ag.ModeAsynchronous)},
		{
			name: "modify readable",
			text: tsql.ModifyReplicaReadable("ag1", tsql.Replica{Server: "ag1-1", Readable: true}),
		},
		{
			name: "modify readable with intent",
			text: tsql.ModifyReplicaReadable("ag1", tsql.Replica{Server: "ag1-1", Readable: true, IntentOnly: true}),
		},
		{name: "retry seeding", text: strings.Join(tsql.RetrySeeding("ag1", "ag1-1"), "\n-- next batch\n")},
		{name: "join", text: tsql.Join("ag1", true)},
		{name: "hand over", text: tsql.SetGroupOwner("a]g", "kubectl_mssql")},
		{name: "grant create any database", text: tsql.GrantCreateAnyDatabase("ag1")},
		{name: "deny create any database", text: tsql.DenyCreateAnyDatabase("ag1")},
		{name: "grant create any database as sa", text: tsql.GrantCreateAnyDatabaseAsSA("ag1")},
		{name: "re-seat", text: tsql.SetRoleSecondary(guard)},
		{name: "offline", text: tsql.Offline(tsql.Guard{Group: "ag1", Until: until, Roles: []ag.Role{ag.RolePrimary}})},
		{name: "failover", text: tsql.Failover(guard, false)},
		{name: "force", text: tsql.Failover(guard, true)},
		{name: "renew write lease", text: tsql.RenewWriteLease(tsql.Guard{Group: "ag1", Until: until}, 15*time.Second)},
		{name: "commit rule", text: tsql.SetCommitRule(open, 1)},
		{name: "leave", text: tsql.Leave(guard)},
		{name: "left", text: tsql.RemainingGroupTies("ag1")},
		{name: "drop copy", text: tsql.DropCopy("o']dd")},
		{name: "checkpoint", text: tsql.Checkpoint("or]ders")},
		{name: "open", text: tsql.Open("or]ders")},
		{
			name: "guard none or resolving",
			text: tsql.Offline(tsql.Guard{Group: "ag1", Roles: []ag.Role{ag.RoleNone, ag.RoleResolving}, Sequence: 7}),
		},
		{name: "server time", text: tsql.ServerTime()},
		{
			name: "create endpoint",
			text: tsql.CreateEndpoint(tsql.Endpoint{Name: "mirroring", Port: 5022, Certificate: "c-0"}),
		},
		{
			name: "create endpoint witness",
			text: tsql.CreateEndpoint(tsql.Endpoint{Name: "mirroring", Port: 5022, Certificate: "c-0", Witness: true}),
		},
		{name: "start endpoint", text: tsql.StartEndpoint("mirroring")},
		{name: "stop endpoint", text: tsql.StopEndpoint("mirroring")},
		{name: "endpoint certificate", text: tsql.SetEndpointCertificate("mirroring", "c-0-2")},
		{name: "reconnect endpoint", text: tsql.ReconnectEndpoint("ag1", "mirroring", "c-0-2")},
		{name: "grant connect", text: tsql.GrantConnect("mirroring", "c-1")},
		{name: "create master key", text: tsql.CreateMasterKey("it's")},
		{
			name: "create certificate",
			text: tsql.CreateCertificate("c-0", "ag1-0 of ag1", start, start.AddDate(10, 0, 0)),
		},
		{name: "export certificate", text: tsql.ExportCertificate("c-0")},
		{name: "keyed certificates", text: tsql.KeyedCertificates()},
		{name: "keys", text: tsql.Keys()},
		{name: "backup encryptors", text: tsql.BackupEncryptors()},
		{name: "create encryption certificate", text: tsql.CreateEncryptionCertificate("t]de")},
		{name: "encryption states", text: tsql.EncryptionStates()},
		{name: "encryptor of a database", text: tsql.EncryptorOf("app's [db]")},
		{name: "create encryption login", text: tsql.CreateEncryptionLogin("p'w", "t]de").Text()},
		{name: "drop encryption login", text: tsql.DropEncryptionLogin()},
		{name: "has encryption user", text: tsql.HasEncryptionUser("app's [db]")},
		{name: "admit encryption login", text: tsql.AdmitEncryptionLogin().ConfinedText()},
		{name: "dismiss encryption login", text: tsql.DismissEncryptionLogin().ConfinedText()},
		{name: "create encryption key", text: tsql.CreateEncryptionKey("t]de")},
		{name: "change encryption certificate", text: tsql.ChangeEncryptionCertificate("t]de")},
		{name: "create encryption role", text: tsql.CreateEncryptionRole("t]de")},
		{name: "drop encryption role", text: tsql.DropEncryptionRole()},
		{name: "unfinished scan", text: tsql.UnfinishedScan("app's [db]")},
		{name: "resume encryption manually", text: tsql.ResumeEncryptionManually("app's [db]")},
		{name: "turn encryption on", text: tsql.TurnEncryptionOn("app's [db]")},
		{
			name: "encrypted backup",
			text: tsql.TakeBackup(tsql.Backup{
				Database:    "app",
				File:        "/spool/1.bak",
				ID:          "1",
				Compress:    true,
				Certificate: "t]de",
			}),
		},
		{name: "protect by master key manually", text: tsql.ProtectByMasterKeyManually("t]de")},
		{name: "store master key password manually", text: tsql.StoreMasterKeyPasswordManually("o'rders")},
		{name: "export keyed certificate", text: tsql.ExportKeyedCertificate("t'de", "p'w").Text()},
		{
			name: "prove keyed certificate",
			text: tsql.VerifyKeyedCertificate([]byte{0x30, 0x82}, []byte{0x1e}, "p'w", "once").Text(),
		},
		{
			name: "import keyed certificate",
			text: tsql.ImportKeyedCertificate("t]de", []byte{0x30, 0x82}, []byte{0x1e}, "p'w").Text(),
		},
		{name: "trust certificate", text: tsql.TrustCertificate("c-1", []byte{0x30, 0x82, 0xab}, "mirroring")},
		{name: "drop trust", text: tsql.DropTrust("c-1")},
		{
			name: "operator login",
			text: strings.Join(tsql.OperatorLogin("kubectl_mssql", "p'w", "random"), "\n-- next batch\n"),
		},
		{name: "login password reset", text: tsql.ResetLoginPassword("kubectl_mssql", "p'w").Text()},
		{name: "login password", text: tsql.SetLoginPassword("kubectl_mssql", "p'w").Text()},
		{name: "manager login", text: tsql.ManagerLogin("kubectl_mssql_manager", "p'w").Text()},
		{name: "name of sa", text: tsql.SAName()},
		{name: "logins", text: tsql.ServerLogins()},
		{name: "logins digest", text: tsql.LoginsDigest()},
		{name: "enable login manually", text: tsql.EnableLoginManually("o'brien]")},
		{name: "grant connect manually", text: tsql.GrantConnectManually("web")},
		{
			name: "end denial of a role manually",
			text: tsql.EndDenialManually(ag.Denial{Grantee: "web", Role: "db_denydatawriter"}),
		},
		{name: "end denial manually", text: tsql.EndDenialManually(ag.Denial{
			Grantee:     "public",
			Permissions: []ag.UserPermission{{Name: "INSERT", Schema: "dbo"}, {Name: "DELETE", Schema: "dbo"}},
		})},
		{name: "sees all logins", text: tsql.SeesAllLogins()},
		{name: "lock waits", text: tsql.LockWaits()},
		{name: "end session manually", text: tsql.EndSessionManually(54, "2026-12-17T14:02:31.007")},
		{name: "databases with the files of", text: tsql.DatabasesWithFilesOf("shop")},
		{name: "rename database manually", text: tsql.RenameDatabaseManually("shop_old", "shop")},
		{name: "drop login manually", text: tsql.DropLoginManually("web")},
		{name: "grant manually", text: tsql.GrantManually("web", tsql.PermissionConnect, "VIEW SERVER STATE")},
		{name: "rights digest", text: tsql.RightsDigest([]string{"app"})},
		{name: "create login", text: tsql.CreateLogin(app).Text()},
		{name: "account sid", text: tsql.AccountSID(`DOM\o'neil`)},
		{
			name: "create declared windows login",
			text: tsql.CreateWindowsLogin(`DOM\svc`, "010500000000000515000000e9030000").Text(),
		},
		{name: "owned by", text: tsql.OwnedBy([]byte{1, 5})},
		{name: "powerful databases", text: tsql.PowerfulDatabases()},
		{
			name: "create windows login",
			text: tsql.CreateLogin(ag.Login{
				Name:        `DOM\svc`,
				Kind:        ag.LoginWindows,
				SID:         "010500000000000515000000e9030000",
				Database:    "master",
				Permissions: []ag.ServerPermission{{State: "GRANT", Name: "CONNECT SQL"}},
			}).Text(),
		},
		{
			name: "create entra login",
			text: tsql.CreateLogin(ag.Login{
				Name:        "web@example.org",
				Kind:        ag.LoginEntra,
				SID:         "00112233445566778899aabbccddeeff",
				Database:    "orders",
				Language:    "us_english",
				Permissions: []ag.ServerPermission{{State: "GRANT", Name: "CONNECT SQL"}},
			}).Text(),
		},
		{
			name: "create server role",
			text: tsql.CreateLogin(ag.Login{
				Name:        "auditors",
				Kind:        ag.LoginRole,
				Permissions: []ag.ServerPermission{{State: "GRANT", Name: "VIEW SERVER STATE"}},
			}).Text(),
		},
		{name: "change login", text: tsql.ChangeLogin(app, other).Text()},
		{name: "jobs", text: tsql.ServerJobs()},
		{name: "job outcomes", text: tsql.JobOutcomes()},
		{name: "failed job steps manually", text: tsql.FailedJobSteps(oddName)},
		{name: "create job", text: tsql.WriteJob(job, "web", nil).Text()},
		{
			name: "change job",
			text: tsql.WriteJob(ag.Job{Name: "night's work", Steps: job.Steps[:1], Local: true}, "web", &job).Text(),
		},
		{name: "disable job", text: tsql.EnableJob("night's work", false)},
		{name: "prefer the primary for backups", text: tsql.PreferPrimaryForBackups("ag]1")},
		{name: "drop job", text: tsql.DropJob("night's work")},
		{name: "start job", text: tsql.StartJob("cdc.orders_capture")},
		{name: "add capture job", text: tsql.AddCaptureJob(ag.CaptureJob{Database: "or]ders", Kind: tsql.CaptureJob})},
		{
			name: "add capture job like another",
			text: tsql.AddCaptureJob(ag.CaptureJob{
				Database:   "orders",
				Kind:       tsql.CaptureJob,
				MaxTrans:   5000,
				MaxScans:   10,
				Continuous: true,
			}),
		},
		{
			name: "add cleanup job",
			text: tsql.AddCaptureJob(ag.CaptureJob{
				Database:  "orders",
				Kind:      tsql.CleanupJob,
				Retention: 20160,
				Threshold: 5000,
			}),
		},
		{
			name: "change cleanup job",
			text: tsql.ChangeCaptureJob(ag.CaptureJob{
				Database:  "orders",
				Kind:      tsql.CleanupJob,
				Retention: 20160,
				Threshold: 5000,
			}),
		},
		{name: "add message", text: tsql.AddMessage(message)},
		{name: "drop message", text: tsql.DropMessage(message)},
		{name: "free a login's name", text: tsql.RenameLogin(app, "web (replaced 1a2b3c4d)")},
		{name: "drop login", text: tsql.DropLogin(app)},
		{name: "disable login", text: tsql.DisableLogin("web")},
		{name: "find login", text: tsql.FindLogin("o'brien")},
		{name: "create application login", text: tsql.CreateApplicationLogin("we]b", "p'w", "").Text()},
		{name: "create application login again", text: tsql.CreateApplicationLogin("web", "p'w", "a1b2").Text()},
		{name: "open database", text: tsql.ReadDatabaseAccess("app's [db]")},
		{name: "database user", text: tsql.DatabaseUser("app's [db]", "we]b", []byte{0xa1, 0xb2})},
		{name: "user permissions", text: tsql.UserPermissions("app's [db]", "it's", []string{"app", "it's"})},
		{name: "grant and revoke", text: tsql.ChangeUser(
			tsql.GrantToUser(ag.UserPermission{Name: "EXECUTE"}, "a]b"),
			tsql.GrantToUser(ag.UserPermission{Name: "VIEW DEFINITION", Schema: "c]d"}, "a]b"),
			tsql.RevokeFromUser(ag.UserPermission{Name: "EXECUTE"}, "a]b"),
			tsql.RevokeFromUser(ag.UserPermission{Name: "SELECT", Schema: "c]d"}, "a]b"),
		).ConfinedText()},
		{name: "spelled roles", text: tsql.SpelledRoles("app's [db]", []string{"db_owner", "it's"})},
		{name: "enter database", text: tsql.EnterDatabase("app's [db]")},
		{name: "become owner", text: tsql.BecomeOwner()},
		{
			name: "create user",
			text: tsql.ChangeUser(tsql.CreateUser("we]b"), tsql.AddToRole("db_datareader", "we]b")).ConfinedText(),
		},
		{name: "adopt user", text: tsql.ChangeUser(tsql.AdoptUser("we]b")).ConfinedText()},
		{
			name: "drop user",
			text: tsql.ChangeUser(tsql.DropFromRole("db_owner", "we]b"), tsql.DropUser("we]b")).ConfinedText(),
		},
		{name: "database master key", text: tsql.DatabaseMasterKey("app's [db]")},
		{name: "create database master key", text: tsql.CreateDatabaseMasterKey("it's").ConfinedText()},
		{name: "prove master key password", text: tsql.ProveMasterKeyPassword("app's [db]", "it's").Text()},
		{name: "store master key password", text: tsql.StoreMasterKeyPassword("app's [db]", "it's").Text()},
		{name: "database facts", text: tsql.DatabaseFacts("app's [db]")},
		{name: "spelled name", text: tsql.SpelledName("app's [db]")},
		{
			name: "create database",
			text: tsql.CreateDatabase("ag1", "app", tsql.NewDatabase{Collation: "Latin1_General_100_CI_AS"}),
		},
		{
			name: "create database, files",
			text: tsql.CreateDatabase("", "app's [db]", tsql.NewDatabase{
				DataFolder: "/var/opt/mssql/data/",
				LogFolder:  "/log",
			}),
		},
		{name: "user databases", text: tsql.UserDatabases()},
		{name: "unsaved logs", text: tsql.UnsavedLogs()},
		{name: "statistics", text: tsql.Statistics([]string{"Errors/sec", "Log Growths"})},
		{name: "waits", text: tsql.Waits([]string{"HADR_SYNC_COMMIT", "WRITELOG"})},
		{name: "held logs", text: tsql.HeldLogs()},
		{name: "full backups", text: tsql.FullBackups("/tmp")},
		{name: "last backups", text: tsql.LastBackups("/tmp")},
		{name: "database catalog", text: tsql.DatabaseCatalog()},
		{name: "delete backup history", text: tsql.DeleteBackupHistory(36)},
		{name: "orphaned users", text: tsql.OrphanedUsers("app")},
		{name: "login name", text: tsql.LoginName([]byte{1, 0xab})},
		{name: "disable broker", text: tsql.DisableBroker("app")},
		{name: "physical check", text: tsql.CheckDatabase("app's [db]", true)},
		{name: "check progress", text: tsql.CheckProgress()},
		{name: "last checks", text: tsql.LastChecks()},
		{name: "enable broker", text: tsql.EnableBroker("app's [db]")},
		{
			name: "swap with broker",
			text: tsql.Replacement{
				Name:        "a",
				StagedName:  "b",
				KeptName:    "c",
				OldGUID:     "1",
				NewGUID:     "2",
				MovesBroker: true,
			}.Swap(time.Time{}),
		},
		{name: "set trustworthy", text: tsql.SetTrustworthy("app's [db]", true)},
		{name: "set chaining", text: tsql.SetChaining("app's [db]", false)},
		{name: "files of tempdb", text: tsql.TempDBFiles()},
		{
			name: "move a file of tempdb",
			text: tsql.MoveTempDBFile("temp'dev", "/var/opt/mssql-volumes/tempdb/tempdb.mdf"),
		},
		{name: "default folders", text: tsql.DefaultFolders()},
		{name: "database users", text: tsql.DatabaseUsers("app's [db]")},
		{name: "drop database", text: tsql.DropDatabase("ag1", "app's [db]")},
		{name: "drop restored copy", text: tsql.DropRestoredCopy("app's [db]")},
		{name: "drop kept database", text: tsql.DropKeptDatabase("app's [db]", "1")},
		{name: "drop manually", text: tsql.DropManually("app's [db]")},
		{name: "set online manually", text: tsql.SetOnlineManually("app's [db]")},
		{name: "recover manually", text: tsql.RecoverManually("app's [db]")},
		{
			name: "drop left copy",
			text: tsql.DropLeftCopy("ag1", ag.RecordedDatabase{
				Name:      "app's [db]",
				Family:    "F00D",
				DeletedAt: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC),
			}),
		},
		{name: "own database", text: tsql.OwnDatabase("app", "sa")},
		{name: "full recovery", text: tsql.SetRecoveryFull("app")},
		{name: "auto close off", text: tsql.SetAutoCloseOff("app")},
		{name: "first backup of a new database", text: tsql.BackupToNull("app")},
		{name: "differential backup", text: tsql.BackupDifferential("app", "/var/opt/mssql/data/app.bak")},
		{name: "full backup", text: tsql.BackupFull("app", "/var/opt/mssql/data/app.bak")},
		{name: "log backup", text: tsql.BackupLog("app", "/var/opt/mssql/data/app.trn")},
		{name: "first copy", text: tsql.JoinProgress("ag1", "app")},
		{name: "join copy", text: tsql.JoinCopy("ag1", "app")},
		{name: "drop own copy", text: tsql.DropOwnCopy("ag1", "app")},
		{name: "own and empty", text: tsql.OwnAndEmpty("app")},
		{name: "uncopied", text: tsql.UncopiedObjects()},
		{name: "inventory", text: tsql.Inventory()},
		{name: "states of the databases", text: tsql.DatabaseStates()},
		{name: "files of limited databases", text: tsql.FilesOfLimitedDatabases()},
		{name: "free pages", text: tsql.FreePages("app")},
		{name: "active log", text: tsql.ActiveLog("app")},
		{name: "let a file grow manually", text: tsql.LetFileGrowManually("app", "app_log", true)},
		{name: "readable databases", text: tsql.ReadableDatabases()},
		{name: "damaged pages", text: tsql.DamagedPages()},
		{name: "server collation", text: tsql.ServerCollation()},
		{name: "trigger on a change of the owner", text: tsql.OwnerTrigger("app")},
		{name: "drop a user manually", text: tsql.DropUserManually("web")},
		{name: "last log backup", text: tsql.LastLogBackup("app")},
		{name: "drop partial copy", text: tsql.DropPartialCopy("ag1", "app")},
		{name: "drop seeded copy", text: tsql.DropSeededCopy("ag1", "app")},
		{name: "add database", text: tsql.AddDatabase("ag1", "app")},
		{name: "remove database", text: tsql.RemoveDatabase("ag1", "app")},
		{name: "resume database", text: tsql.ResumeDatabase("app")},
		{name: "resume database that its primary holds back", text: tsql.ResumeHeldDatabase("app")},
		{name: "suspend database", text: tsql.SuspendDatabase("app")},
		{name: "own copies", text: tsql.OwnCopies("ag1")},
		{name: "observe", text: tsql.Observe("ag1")},
		{name: "observe role", text: tsql.ObserveRole("ag1")},
		{name: "promotion progress", text: tsql.PromotionProgress("ag1")},
		{name: "states of the group's databases", text: tsql.GroupDatabaseStates("ag1")},
		{name: "age of a database", text: tsql.AgeOfDatabase("app's [db]")},
		{name: "recent restore of msdb", text: tsql.RecentRestoreOfMsdb(time.Minute)},
		{name: "certificate dates", text: tsql.CertificateDates()},
		{name: "trust", text: tsql.EndpointTrust()},
		{name: "ping", text: tsql.Ping("t-1")},
		{name: "diagnostics", text: tsql.Diagnostics()},
		{name: "product version", text: tsql.ProductVersion()},
		{name: "server identity", text: tsql.ServerIdentity()},
		{name: "product", text: tsql.Product()},
		{name: "manager state", text: tsql.ManagerState("ag1")},
		{name: "manager databases without lag", text: tsql.ManagerDatabasesWithoutLag("ag1")},
		{name: "manager databases", text: tsql.ManagerDatabases("ag1")},
		{name: "oldest alter", text: tsql.OldestAlter()},
		{name: "backlog", text: tsql.Backlog()},
		{name: "reverting", text: tsql.UndoProgress()},
		{name: "manager copies", text: tsql.ManagerCopies("ag1")},
		{name: "max server memory", text: tsql.MaxServerMemory()},
		{name: "set max server memory", text: tsql.SetMaxServerMemory(2949)},
		{name: "options", text: tsql.Options()},
		{name: "configure", text: tsql.Configure("fill factor (%)", 80)},
		{name: "reconfigure", text: tsql.Reconfigure()},
		{name: "lasting files", text: tsql.PersistentFiles()},
	}
	var b strings.Builder
	for _, x := range slices.Concat(texts, backupTexts(), restoreTexts(), serverTexts(), observationTexts()) {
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

// lineContinuations removes what SQL Server removes from a string literal: a backslash with the following line break.
var lineContinuations = strings.NewReplacer("\\\n", "", "\\\r\n", "")

func FuzzQuoting(f *testing.F) {
	for _, s := range []string{
		"",
		"a",
		"]",
		"]]",
		"'",
		"''; DROP DATABASE x--",
		"a]; SHUTDOWN --",
		"ü]’'",
		"\x00",
		"N'",
		"a\\\nb",
		"a\\\\\r\n'",
	} {
		f.Add(s)
	}

	f.Fuzz(func(t *testing.T, s string) {
		checkReadsBack(t, s, tsql.Ident(s), "[", ']')
		checkReadsBack(t, s, lineContinuations.Replace(tsql.Literal(s)), "N'", '\'')
	})
}

// checkReadsBack checks that quoted is exactly the original text between the given quotes.
func checkReadsBack(t *testing.T, original, quoted, opening string, closing byte) {
	t.Helper()

	if !strings.HasPrefix(quoted, opening) {
		t.Fatalf("%q does not begin with %s", quoted, opening)
	}

	value, rest, isClosed := unquote(quoted[len(opening):], closing)
	if !isClosed {
		t.Errorf("%q is not closed", quoted)
	}

	if value != original {
		t.Errorf("%q reads back as %q, want %q", quoted, value, original)
	}

	if rest != "" {
		t.Errorf("%q leaves %q after its closing quote", quoted, rest)
	}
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
