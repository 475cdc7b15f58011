package tsql_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

type goldenText struct{ name, text string }

const (
	oddName = "app's [db]"
	oddFile = "/backup/it's.bak"
)

var someTime = time.Date(2026, 3, 4, 5, 6, 7, 0, time.UTC)

func backupTexts() []goldenText {
	everything := tsql.BackupSurvey{IncludeGroupDatabases: true, IncludeAutoClose: true, Progress: true}

	return []goldenText{
		{name: "survey outside the group", text: tsql.SurveyForBackups(tsql.BackupSurvey{})},
		{name: "survey for backups", text: tsql.SurveyForBackups(everything)},
		{name: "smaller surveys", text: strings.Join(tsql.SmallerSurveys(everything), nextBatch)},
		{name: "promotion points", text: tsql.PromotionPoints()},
		{name: "foreign backups", text: tsql.ForeignBackups("kubectl_mssql")},
		{name: "discard log", text: tsql.DiscardLog("ag1", oddName)},
		{name: "backup record", text: tsql.BackupRecord("id-1")},
		{name: "backup algorithm", text: tsql.BackupAlgorithm("id-1")},
		{name: "backup header", text: tsql.BackupHeader(oddFile)},
		{name: "used pages", text: tsql.UsedPages(oddName)},
		{name: "is restored copy", text: tsql.IsRestoredCopy(oddName)},
		{name: "quiet backups", text: tsql.QuietBackups()},
		{name: "set marker", text: tsql.SetMarker("it's").ConfinedText()},
		{name: "read marker", text: tsql.ReadMarker(oddName)},
	}
}

func restoreTexts() []goldenText {
	devices := []string{oddFile}
	full := tsql.RestoreStep{
		Database:  oddName,
		FirstFile: "/data/a.mdf",
		Devices:   devices,
		Position:  2,
		Creates:   true,
		Moves:     []tsql.Move{{Logical: "a's", Path: "/data/a.mdf"}},
	}
	log := tsql.RestoreStep{
		Database:  oddName,
		FirstFile: "/data/a.mdf",
		Devices:   devices,
		Log:       true,
		StopAt:    "2026-03-04T05:06:07.000",
	}
	script := tsql.Script{Database: oddName, Folder: "/backup", HadBroker: true, Steps: []tsql.ScriptStep{
		{Files: []string{"full.bak"}, FirstLSN: "1"},
		{Files: []string{"log.trn"}, FirstLSN: "2", Log: true, StopAt: log.StopAt},
	}}
	replacement := tsql.Replacement{
		Group:      "ag1",
		Name:       "app",
		StagedName: "b",
		KeptName:   "c",
		OldGUID:    "1",
		NewGUID:    "2",
	}

	return []goldenText{
		{name: "restore log", text: tsql.Restore(log)},
		{name: "restore", text: tsql.Restore(full)},
		{name: "recover restored", text: tsql.RecoverRestored(oddName, "/data/a.mdf", true)},
		{name: "drop unfinished", text: tsql.DropUnfinished(oddName, "/data/a.mdf")},
		{name: "restored database", text: tsql.RestoredDatabase("/data/a.mdf")},
		{name: "backup files", text: tsql.BackupFiles(devices, 2)},
		{name: "database files", text: tsql.DatabaseFiles(oddName)},
		{name: "restore target", text: tsql.RestoreTarget()},
		{name: "set recovery simple", text: tsql.SetRecoverySimple(oddName)},
		{name: "mark restored", text: tsql.MarkRestored("it's").ConfinedText()},
		{name: "unmark restored", text: tsql.UnmarkRestored().ConfinedText()},
		{name: "has contained authentication", text: tsql.HasContainedAuthentication()},
		{name: "enable contained authentication", text: tsql.EnableContainedAuthentication()},
		{name: "restore script", text: tsql.RestoreScript(script)},
		{name: "media label", text: tsql.MediaLabel(oddFile)},
		{name: "media headers", text: tsql.MediaHeaders(oddFile, 2)},
		{name: "verify backup", text: tsql.VerifyBackup(devices, 2)},
		{name: "import target", text: tsql.ImportTarget()},
		{name: "imported database", text: tsql.ImportedDatabase(oddName)},
		{name: "open imported", text: tsql.OpenImported(oddName, true)},
		{name: "set compatibility manually", text: tsql.SetCompatibilityManually(oddName, 160)},
		{name: "close source manually", text: tsql.CloseSourceManually(oddName, "last", oddFile)},
		{name: "open source manually", text: tsql.OpenSourceManually(oddName)},
		{name: "database identities", text: tsql.DatabaseIdentities("app", oddName)},
		{name: "replacement prepare", text: replacement.Prepare()},
		{name: "replacement swap", text: replacement.Swap(someTime)},
		{name: "replacement set aside", text: replacement.SetAside()},
		{name: "replacement finish old", text: replacement.FinishOld()},
		{name: "replacement finish new", text: replacement.FinishNew()},
		{name: "replacement join", text: replacement.Join(someTime)},
		{name: "replacement drop new", text: replacement.DropNew("b")},
		{name: "catalog entry", text: tsql.CatalogEntry("b")},
		{name: "drop obstacles", text: tsql.DropObstacles("b")},
		{name: "replacement remove damaged", text: replacement.RemoveDamaged("5/2026-12-17T14:00:00", someTime)},
		{name: "replacement swap damaged", text: replacement.SwapDamaged("5/2026-12-17T14:00:00", someTime)},
		{
			name: "drop damaged copy",
			text: tsql.DropDamagedCopy("ag", ag.RecordedDatabase{Name: "b", DeletedAt: someTime}),
		},
	}
}

func serverTexts() []goldenText {
	deleted := ag.RecordedDatabase{Name: oddName, Family: "0b6f6c1e-52d1-4a53-8f0e-000000000001", DeletedAt: someTime}
	contained := tsql.Group{
		Name:                  "ag1",
		IsClusterTypeExternal: true,
		Contained:             true,
		Reuse:                 true,
		First:                 tsql.Replica{Server: "ag1-0", URL: "TCP://ag1-0:5022", Mode: ag.ModeSynchronous},
	}

	return []goldenText{
		{name: "create group contained", text: tsql.CreateGroup(contained, someTime)},
		{name: "client sessions", text: tsql.ClientSessions()},
		{name: "unencrypted sessions", text: tsql.UnencryptedSessions()},
		{name: "application sessions", text: tsql.ApplicationSessions()},
		{name: "end session", text: tsql.EndSession(77)},
		{name: "is inside contained group", text: tsql.IsInsideContainedGroup()},
		{name: "user sids", text: tsql.UserSIDs(oddName)},
		{name: "group has database", text: tsql.GroupHasDatabase("ag1", oddName)},
		{name: "join state", text: tsql.JoinState("ag1", oddName)},
		{name: "resume manually", text: tsql.ResumeManually(oddName, true)},
		{name: "drop left copy on primary", text: tsql.DropLeftCopyOnPrimary("ag1", deleted)},
		{name: "create encryption key as owner", text: tsql.CreateEncryptionKeyAsOwner("c]").ConfinedText()},
		{
			name: "change encryption certificate as owner",
			text: tsql.ChangeEncryptionCertificateAsOwner("c]").ConfinedText(),
		},
		{name: "error log", text: tsql.ErrorLog(0)},
		{
			name: "log between",
			text: tsql.LogBetween(tsql.ServerLog, 0, time.Date(2026, 12, 17, 2, 0, 0, 0, time.UTC), time.Time{}),
		},
		{name: "utc offset", text: tsql.UTCOffset()},
		{name: "check database manually", text: tsql.CheckDatabaseManually(oddName)},
		{name: "restart log chain manually", text: tsql.RestartLogChainManually(oddName)},
		{name: "failover manually", text: tsql.FailoverManually("ag1")},
		{name: "force failover manually", text: tsql.ForceFailoverManually("ag1")},
		{name: "create init login", text: tsql.CreateInitLogin("in]it", "p'w").Text()},
		{name: "revoke create database", text: tsql.RevokeCreateDatabase("in]it")},
		{name: "init logins", text: tsql.InitLogins()},
		{name: "init databases", text: tsql.InitDatabases(oddName)},
		{name: "init record", text: tsql.InitRecord(oddName)},
		{name: "any user object", text: tsql.AnyUserObject(oddName)},
		{name: "set init record", text: tsql.SetInitRecord("it's").ConfinedText()},
		{name: "init session", text: tsql.InitSession()},
		{name: "enabled triggers", text: tsql.EnabledTriggers(oddName)},
		{name: "give database", text: strings.Join(tsql.GiveDatabase(oddName, "sa"), nextBatch)},
		{name: "enable trigger", text: tsql.EnableTrigger("t]").ConfinedText()},
		{name: "set multi user", text: tsql.SetMultiUser(oddName)},
		{name: "add database manually", text: tsql.AddDatabaseManually("ag1", oddName)},
		{name: "map user manually", text: tsql.MapUserManually("u]", "l]")},
		{name: "add to sysadmin", text: tsql.AddToSysadmin("l]")},
		{name: "portable logins", text: tsql.PortableLogins()},
		{name: "server names", text: tsql.ServerNames()},
		{name: "rename server", text: tsql.RenameServer("old", "new")},
	}
}

const nextBatch = "\n-- next batch\n"

func observationTexts() []goldenText {
	first, second := tsql.ObserveInHalves("ag1", nil)

	var details []string
	for _, detail := range tsql.AllDetails() {
		details = append(details, tsql.TryDetail("ag1", detail))
	}

	return []goldenText{
		{name: "observe in halves", text: first + nextBatch + second},
		{name: "observe role without waits", text: tsql.ObserveRoleWithoutWaits("ag1")},
		{name: "observe oldest alter", text: tsql.ObserveOldestAlter()},
		{name: "observe essentials", text: tsql.ObserveWithout("ag1", tsql.AllDetails())},
		{name: "try each detail", text: strings.Join(details, nextBatch)},
	}
}

func readFile(t *testing.T, name string) string {
	t.Helper()

	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}

	return string(text)
}

// builders returns the names of the package's exported functions that write T-SQL.
func builders(t *testing.T) (names []string) {
	t.Helper()

	withoutBuilders := []string{"name.go", "purposes.go", "quote.go"}

	files, _ := filepath.Glob("*.go")
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") || slices.Contains(withoutBuilders, name) {
			continue
		}

		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}

		for _, declaration := range file.Decls {
			if function, ok := declaration.(*ast.FuncDecl); ok && function.Name.IsExported() {
				names = append(names, function.Name.Name)
			}
		}
	}

	if len(names) == 0 {
		t.Fatal("found no builder")
	}

	return slices.DeleteFunc(names, func(name string) bool {
		return slices.Contains([]string{"Format", "Wrap", "NeedsExplicitFileNames"}, name)
	})
}

func TestEveryBuilderHasAGoldenText(t *testing.T) {
	t.Parallel()

	calls := readFile(t, "tsql_test.go") + readFile(t, "golden_test.go")
	for _, name := range builders(t) {
		if !strings.Contains(calls, "."+name+"(") {
			t.Errorf("%s has no golden text", name)
		}
	}
}

func TestEveryBatchHasANameWithAPurpose(t *testing.T) {
	t.Parallel()

	onlyForPeople := regexp.MustCompile(
		`manually|by hand|^(restore script|add to sysadmin|prefer the primary for backups)$`,
	)

	for _, entry := range strings.Split("\n"+readFile(t, "testdata/statements.golden"), "\n=== ")[1:] {
		title, batches, _ := strings.Cut(entry, "\n")

		for batch := range strings.SplitSeq(batches, nextBatch) {
			if _, hasPurpose := tsql.PurposeOf(tsql.NameOf(batch)); hasPurpose == onlyForPeople.MatchString(title) {
				t.Errorf("%s has the name %q; has a purpose: %t", title, tsql.NameOf(batch), hasPurpose)
			}
		}
	}
}

func FuzzWithoutValues_DoesNotDependOnThePassword(f *testing.F) {
	f.Add("app", "it's ]0x1F")
	f.Add("a'b]", "'; -- [\\\n")

	f.Fuzz(func(t *testing.T, login, password string) {
		got := tsql.WithoutValues(tsql.ManagerLogin(login, password).Text())
		if want := tsql.WithoutValues(tsql.ManagerLogin(login, "").Text()); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}
