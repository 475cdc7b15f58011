package database_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/database"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

var managersNow = time.Date(2026, 12, 17, 14, 0, 0, 0, time.UTC)

func minutesAgo(n int) time.Time { return managersNow.Add(-time.Duration(n) * time.Minute) }

// replicas is a cluster whose instance managers answer as the test says. The primary of sales is sales-0.
type replicas struct {
	*clitest.API
	t *testing.T
}

func newReplicas(t *testing.T, edits ...func(*v1alpha1.SQLServerAvailabilityGroup)) replicas {
	t.Helper()

	group := sales()
	group.Spec.Databases = nil
	group.Status = v1alpha1.SQLServerAvailabilityGroupStatus{}
	group.Status.PrimaryReplica = "sales-0"

	for _, edit := range edits {
		edit(group)
	}

	r := replicas{API: clitest.Start(t), t: t}
	r.Add(t, group)
	r.report(managerapi.Report{Replica: "sales-0"})
	r.report(managerapi.Report{Replica: "sales-1"})

	return r
}

func withManagedBackups(group *v1alpha1.SQLServerAvailabilityGroup) {
	group.Spec.Backup = &v1alpha1.BackupSpec{Store: &v1alpha1.StoreSpec{S3: &v1alpha1.S3StoreSpec{Bucket: "sql"}}}
}

func (r replicas) serve(pod, path string, document any) {
	text, err := json.Marshal(document)
	if err != nil {
		r.t.Fatal(err)
	}

	r.Page(pod, v1alpha1.PortProbes, path, string(text))
}

func (r replicas) report(report managerapi.Report) {
	report.Now = managersNow
	r.serve(report.Replica, managerapi.PathReport, report)
}

func (r replicas) has(pod string, databases ...managerapi.ListedDatabase) {
	r.serve(pod, managerapi.PathInventory, managerapi.Inventory{Replica: pod, Databases: databases})
}

// shows checks the rows of `database list`, and returns its warnings.
func (r replicas) shows(args string, want ...string) (errOut string) {
	r.t.Helper()
	code, out, errOut := run(r.t, r.API, strings.Fields("database list "+args)...)
	r.t.Log("\n" + out + errOut)

	var got []string
	for line := range strings.Lines(out) {
		got = append(got, oneLine(line))
	}

	if code != exit.OK || len(got) == 0 || !slices.Equal(got[1:], want) {
		r.t.Errorf("exit %d, want the rows\n%s", code, strings.Join(want, "\n"))
	}

	return errOut
}

func (r replicas) items() []database.Item {
	r.t.Helper()
	_, out, errOut := run(r.t, r.API, "database", "list", "sales", "-o", "json")

	var document struct{ Items []database.Item }
	if err := json.Unmarshal([]byte(out), &document); err != nil {
		r.t.Fatal(err, errOut)
	}

	return document.Items
}

func own(name string) managerapi.ListedDatabase {
	return managerapi.ListedDatabase{
		Name:          name,
		State:         "ONLINE",
		RecoveryModel: "FULL",
		SizeBytes:     new(int64(16 << 20)),
	}
}

func grouped(name string) managerapi.ListedDatabase {
	listed := own(name)
	listed.InGroup = true

	return listed
}

func inState(listed managerapi.ListedDatabase, state ag.DatabaseState) managerapi.ListedDatabase {
	listed.State = state
	return listed
}

func backedUp(listed managerapi.ListedDatabase, at time.Time) managerapi.ListedDatabase {
	listed.LastBackup = at
	return listed
}

func numbered(n int) (databases []managerapi.ListedDatabase) {
	for i := range n {
		databases = append(databases, grouped(fmt.Sprintf("db%03d", i+1)))
	}

	return databases
}

func TestList_ShowsEveryDatabaseOfEveryReplica(t *testing.T) {
	t.Parallel()
	r := newReplicas(t)
	r.Add(t, declared("absent"))
	r.has("sales-0", grouped("orders"), own("old"), own("Old"))
	r.has("sales-1", inState(grouped("orders"), "SUSPECT"), inState(own("old"), "RESTORING"))

	r.shows("sales",
		"Old sales-0 (not replicated) ONLINE FULL 16MB none - -",
		"absent - not found - - - absent -",
		"old sales-0 (not replicated) ONLINE FULL 16MB none - -",
		"old sales-1 (not replicated) RESTORING FULL 16MB none - -",
		"orders sales-0, sales-1 ONLINE (SUSPECT on sales-1) FULL 16MB none - -")

	if old := r.items()[2]; len(old.Replicas) > 0 || !slices.Equal(old.OnlyOn, []string{"sales-0"}) {
		t.Errorf("replicas or onlyOn has changed its meaning: %+v", old)
	}
}

func TestList_ShowsTheUndeclaredDatabasesOfAnInstance(t *testing.T) {
	t.Parallel()
	instance := &v1alpha1.SQLServerInstance{}
	instance.Namespace, instance.Name = "prod", "one"
	r := replicas{API: clitest.Start(t), t: t}
	r.Add(t, instance)
	r.has("one-0", inState(own("shop"), "OFFLINE"))

	r.shows("one", "shop one-0 OFFLINE FULL 16MB none - -")
	r.shows("-A", "prod/one shop one-0 OFFLINE FULL 16MB none - -")
}

func TestList_LacksADroppedDatabaseThatTheStatusStillNames(t *testing.T) {
	t.Parallel()
	r := newReplicas(t, func(g *v1alpha1.SQLServerAvailabilityGroup) {
		g.Status.Unreplicated = []v1alpha1.Unreplicated{{Replica: "sales-1", Databases: []string{"gone"}}}
		g.Status.OutsideDatabases = []v1alpha1.OutsideDatabase{{Name: "gone", Reason: v1alpha1.ReasonStranded}}
	})
	r.has("sales-0", grouped("orders"))
	r.has("sales-1", grouped("orders"))

	r.shows("sales", "orders sales-0, sales-1 ONLINE FULL 16MB none - -")
}

func TestList_ShowsAsUnknownWhatAnOlderReplicaDoesNotTell(t *testing.T) {
	t.Parallel()
	r := newReplicas(t, func(g *v1alpha1.SQLServerAvailabilityGroup) {
		g.Status.Unreplicated = []v1alpha1.Unreplicated{{Replica: "sales-1", Databases: []string{"old"}}}
	})
	r.has("sales-0", grouped("orders"))
	r.report(managerapi.Report{Replica: "sales-0", Copies: []managerapi.Copy{
		{Replica: "sales-1", Database: "orders", Sync: ag.SyncSynchronized},
	}})

	warnings := r.shows("sales",
		"old sales-1 (not replicated) ? ? ? ? - -",
		"orders sales-0, sales-1 ONLINE (? on sales-1) FULL 16MB ? - -")
	if !strings.Contains(warnings, "cannot ask sales-1") || !strings.Contains(warnings, "older release") {
		t.Errorf("the warning is missing: %s", warnings)
	}
}

func TestList_TakesTheLastBackupFromTheStoreIfTheOperatorTakesThem(t *testing.T) {
	t.Parallel()
	r := newReplicas(t, withManagedBackups)
	r.has("sales-0", backedUp(grouped("absent"), minutesAgo(1)), grouped("left"), grouped("new"), grouped("orders"))
	r.has("sales-1", own("copy"), own("orders"))
	r.report(managerapi.Report{Replica: "sales-0", Restorable: []backup.Restorable{
		{Database: "left", Limit: backup.LimitExcluded},
		{Database: "new", Limit: backup.LimitNoFullBackup},
		{Database: "orders", LastBackup: minutesAgo(4)},
	}})
	r.report(managerapi.Report{Replica: "sales-1", Restorable: []backup.Restorable{
		{Database: "copy", Replica: "sales-1", Limit: backup.LimitCopy},
		{Database: "orders", Replica: "sales-1", Limit: backup.LimitUnread},
	}})

	r.shows("sales",
		"absent sales-0 ONLINE FULL 16MB ? - -",
		"copy sales-1 (not replicated) ONLINE FULL 16MB none (copy) - -",
		"left sales-0 ONLINE FULL 16MB none (excluded) - -",
		"new sales-0 ONLINE FULL 16MB none - -",
		"orders sales-0 ONLINE FULL 16MB 4m0s ago - -",
		"orders sales-1 (not replicated) ONLINE FULL 16MB ? - -")
}

func TestList_TakesTheNewestBackupOfAllReplicasFromMsdb(t *testing.T) {
	t.Parallel()
	r := newReplicas(t)
	r.has("sales-0", backedUp(grouped("orders"), minutesAgo(50)))
	r.has("sales-1", backedUp(grouped("orders"), minutesAgo(4)))

	r.shows("sales", "orders sales-0, sales-1 ONLINE FULL 16MB 4m0s ago - -")
}

func TestList_FoldsOnlyEqualRowsOfALongTable(t *testing.T) {
	t.Parallel()
	r := newReplicas(t)
	databases := numbered(100)
	r.has("sales-1", databases...)

	for i := range databases {
		databases[i].LastBackup = minutesAgo(3 + i%2)
	}

	databases[49].State = "SUSPECT"
	databases[59].LastBackup = minutesAgo(40)
	databases[69].LastBackup = time.Time{}
	r.has("sales-0", databases...)

	hint := r.shows("sales",
		"db001, db002 and 95 more sales-0, sales-1 ONLINE FULL 1.5GB 4m0s ago - -",
		"db050 sales-0, sales-1 SUSPECT (ONLINE on sales-1) FULL 16MB 4m0s ago - -",
		"db060 sales-0, sales-1 ONLINE FULL 16MB 40m ago - -",
		"db070 sales-0, sales-1 ONLINE FULL 16MB none - -")
	if !strings.Contains(hint, "-v") {
		t.Errorf("the hint is missing: %s", hint)
	}

	for args, lines := range map[string]int{"sales -v": 101, "-A -v": 101, "-A": 5, "sales -o name": 100} {
		_, out, _ := run(t, r.API, strings.Fields("database list "+args)...)
		if got := strings.Count(out, "\n"); got != lines {
			t.Errorf("%s prints %d lines, want %d", args, got, lines)
		}
	}
}

func TestList_SendsNoMoreRequestsForMoreDatabases(t *testing.T) {
	t.Parallel()

	countRequests := func(databases int) int {
		r := newReplicas(t, withManagedBackups)
		r.has("sales-0", numbered(databases)...)
		r.has("sales-1", numbered(databases)...)
		r.RequireConcurrent("pods/proxy", 4)

		for _, listed := range numbered(databases) {
			r.Add(t, declared(listed.Name))
		}

		if items := r.items(); len(items) != databases || len(items[0].Copies) != 2 {
			t.Errorf("got %+v", items)
		}

		return len(r.Requests())
	}

	if few, many := countRequests(1), countRequests(100); few != many {
		t.Errorf("%d requests for one database, and %d for 100", few, many)
	}
}
