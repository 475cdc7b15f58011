package status

import (
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestDatabasesReady_NamesWhatAPersonHasToDo(t *testing.T) {
	t.Parallel()
	f := healthyGroupFacts()
	f.Group.Spec.Databases = []v1alpha1.DatabaseSpec{{Name: "Orders"}}

	const kept = "keep /var/opt/mssql/data/orders.bak on shop-0 until there is a newer full backup of database orders"
	f.Report.Memory.Setup = []ag.SetupStep{{Step: kept}}
	if v := judgeDatabasesReady(f); v.reason != v1alpha1.ReasonAsExpected || !strings.Contains(v.message, kept) {
		t.Errorf("all there: %+v", v)
	}

	f.Group.Spec.Databases = append(f.Group.Spec.Databases, v1alpha1.DatabaseSpec{Name: "archive"})

	f.Report.Snapshot.Replicas[1].SeenByPrimary.SeedingFailed = []string{"other"}
	f.Report.Memory.Setup = []ag.SetupStep{{
		Step:       "add database archive",
		LastError:  ag.NewPersonError(ag.ReasonJoinNeedsConsent, "run %s", "ALTER").Error(),
		LastReason: ag.ReasonJoinNeedsConsent,
	}}
	if v := judgeDatabasesReady(f); v.reason != v1alpha1.ReasonJoinNeedsConsent ||
		!strings.Contains(v.message, "add database archive: run ALTER") {
		t.Errorf("a large one waits: %+v", v)
	}
}

// An instance manager reports a failed restore from the store for a day, whatever becomes of the database.
func TestDatabasesReady_QuotesAFailedRestoreOnlyWhileItsCopyIsMissing(t *testing.T) {
	t.Parallel()

	const failure = "access is denied"

	for database, isQuoted := range map[string]bool{"archive": true, "orders": false, "dropped": false} {
		f := healthyGroupFacts()
		f.Group.Spec.Databases = []v1alpha1.DatabaseSpec{{Name: "Orders"}, {Name: "Archive"}}
		f.Report.Snapshot.Replicas[1].Manager.Rebuilds = []ag.Rebuild{{Database: database, Failure: failure}}

		if v := judgeDatabasesReady(f); strings.Contains(v.message, failure) != isQuoted {
			t.Errorf("%s: got %q", database, v.message)
		}
	}
}

// The engine keeps the attempts at a seeding for a while after its end, for the back-off.
func TestDatabasesReady_QuotesAFailedSeedingOnlyWhileItsCopyIsMissing(t *testing.T) {
	t.Parallel()

	const failure = "permission is denied"

	for database, isQuoted := range map[string]bool{"archive": true, "orders": false, "dropped": false} {
		f := healthyGroupFacts()
		f.Group.Spec.Databases = []v1alpha1.DatabaseSpec{{Name: "Orders"}, {Name: "Archive"}}
		f.Report.Memory.Setup = []ag.SetupStep{{Step: "seed again to " + database + " shop-1", LastError: failure}}

		if v := judgeDatabasesReady(f); strings.Contains(v.message, failure) != isQuoted {
			t.Errorf("%s: got %q", database, v.message)
		}
	}
}

func TestDatabasesJoined_NamesWhatAFailoverWouldLeaveBehind(t *testing.T) {
	t.Parallel()
	f := healthyGroupFacts()
	primary := &f.Report.Snapshot.Replicas[0]
	add := func(d ag.UserDatabase) { primary.Local.UserDatabases = append(primary.Local.UserDatabases, d) }
	add(ag.UserDatabase{Name: "orders", InGroup: true})
	check := func(reason, message string) {
		t.Helper()

		if v, known := judgeDatabasesJoined(f); !known || v.reason != reason || v.message != message {
			t.Errorf("got %+v, want %s %q", v, reason, message)
		}
	}
	check(v1alpha1.ReasonAsExpected, "every database on shop-0 is in the group and on every replica")
	add(ag.UserDatabase{Name: "declared"})
	f.Report.Policy = ag.Policy{Databases: []string{"declared"}, IgnoredDatabases: []string{"tmp_*"}}
	check(v1alpha1.ReasonJoining, "1 of 2 databases is joining the group: declared")
	add(ag.UserDatabase{Name: "old"})
	primary.Manager.RemovedDatabases = []string{"old"}
	check(v1alpha1.ReasonRemoved, "1 of 3 databases is on shop-0 only, taken out of the group by a person: old")
	add(ag.UserDatabase{Name: "crm"})
	add(ag.UserDatabase{Name: "tmp_1"})
	check(v1alpha1.ReasonOnPrimaryOnly, "1 of 4 databases is on shop-0 only: crm")

	if s := statusOf(f); s.Phase != v1alpha1.PhaseHealthy || len(s.OutsideDatabases) != 3 {
		t.Errorf("phase %s, outside %+v", s.Phase, s.OutsideDatabases)
	}

	primary.Local.Reach = ag.ReachTimeout

	if v, known := judgeDatabasesJoined(f); known {
		t.Errorf("without an answer of the primary: %+v", v)
	}
}

func TestDatabasesReady_AnObjectSpeaksForItself(t *testing.T) {
	t.Parallel()
	f := healthyGroupFacts()

	f.Group.Spec.Databases = []v1alpha1.DatabaseSpec{{Name: "orders"}, {Name: "Apart"}}
	f.Report.Policy.DatabasesWithObjects = []string{"apart"}
	if v := judgeDatabasesReady(f); v.reason != v1alpha1.ReasonAsExpected {
		t.Errorf("joinMode Manual keeps it outside: %+v", v)
	}
}

func TestStatus_NamesDatabasesOfTheGroupThatNobodyDeclares(t *testing.T) {
	t.Parallel()
	f := healthyGroupFacts()
	f.Report.Policy.Databases = []string{"orders"}
	f.Report.Policy.DatabasesWithObjects = []string{"crm"}

	primary := &f.Report.Snapshot.Replicas[0]
	for _, name := range []string{"orders", "crm", "old"} {
		primary.Local.UserDatabases = append(primary.Local.UserDatabases, ag.UserDatabase{Name: name, InGroup: true})
	}

	if got := statusOf(f).UndeclaredDatabases; !slices.Equal(got, []string{"old"}) {
		t.Errorf("got %q", got)
	}
}

func TestLogsBackedUp_WarnsBeforeTheVolumeIsFull(t *testing.T) {
	t.Parallel()
	f := healthyGroupFacts()
	primary := &f.Report.Snapshot.Replicas[0]
	primary.Manager.Reach = ag.ReachOK

	if v, known := judgeLogsBackedUp(f); !known || v.reason != v1alpha1.ReasonAsExpected {
		t.Errorf("got %+v, %t", v, known)
	}

	primary.Manager.UnsavedLogs = []ag.UnsavedLog{{Database: "orders", Percent: 30}}

	verdict, isKnown := judgeLogsBackedUp(f)
	if !isKnown {
		t.Error("the verdict is not known")
	}

	if verdict.reason != v1alpha1.ReasonLogBackupMissing {
		t.Errorf("the reason is %q, want %q", verdict.reason, v1alpha1.ReasonLogBackupMissing)
	}

	if !strings.Contains(verdict.message, "volume of shop-0") {
		t.Errorf("the message %q lacks %q", verdict.message, "volume of shop-0")
	}

	if !strings.Contains(verdict.message, "orders (30 %)") {
		t.Errorf("the message %q lacks %q", verdict.message, "orders (30 %)")
	}

	primary.Manager.Reach = ag.ReachTimeout

	if v, known := judgeLogsBackedUp(f); known {
		t.Errorf("a manager that does not answer tells nothing: %+v", v)
	}
}

func TestLogsBackedUp_OfAnInstance(t *testing.T) {
	t.Parallel()
	i := &v1alpha1.SQLServerInstance{}
	i.Name = "one"
	f := InstanceFacts{
		Instance: i,
		Scope:    scope.New(desired.For(i), i),
		Manager:  ag.ManagerStatus{Reach: ag.ReachOK, UnsavedLogs: []ag.UnsavedLog{{Database: "orders", Percent: 30}}},
	}
	f.Fill(&i.Status)

	if c := FindCondition(
		i.Status.Conditions, v1alpha1.ConditionLogsBackedUp,
	); c.Reason != v1alpha1.ReasonLogBackupMissing ||
		!strings.Contains(c.Message, "volume of one-0") {
		t.Errorf("got %+v", c)
	}
}

// Another database of that name keeps a copy from its replica: the status says so, and what to do.
func TestDatabasesJoined_NamesWhatIsInTheWay(t *testing.T) {
	t.Parallel()
	f := healthyGroupFacts()
	primary := &f.Report.Snapshot.Replicas[0]
	primary.Local.UserDatabases = append(primary.Local.UserDatabases, ag.UserDatabase{Name: "my crm", InGroup: true})
	f.Report.Snapshot.Replicas[1].SeenByPrimary.Connected = true

	f.Report.Memory.Setup = []ag.SetupStep{{
		Step:       "make way for my crm shop-1",
		LastError:  ag.NewPersonError(ag.ReasonCopyInTheWay, "drop it or rename it").Message,
		LastReason: ag.ReasonCopyInTheWay,
	}}
	want := v1alpha1.OutsideDatabase{
		Name:    "my crm",
		Reason:  v1alpha1.ReasonCopyInTheWay,
		Message: "on shop-1, drop it or rename it",
	}
	if got := statusOf(f).OutsideDatabases; !slices.ContainsFunc(got, func(x v1alpha1.OutsideDatabase) bool {
		return x.Name == want.Name && x.Reason == want.Reason && x.Message == want.Message
	}) {
		t.Errorf("got %+v", got)
	}

	if v, _ := judgeDatabasesJoined(f); v.reason != v1alpha1.ReasonCopyInTheWay ||
		!strings.Contains(v.message, "my crm (on shop-1, drop it or rename it)") {
		t.Errorf("got %+v", v)
	}
}

func TestDatabasesJoined_IgnoresCopiesToLookAtAndNamesRunningRestores(t *testing.T) {
	t.Parallel()
	f := healthyGroupFacts()

	replicas := f.Report.Snapshot.Replicas
	for i, name := range []string{"copy", "copy on the last primary"} {
		replicas[i].Local.UserDatabases, replicas[i].Manager.Restores.InspectionCopies = []ag.UserDatabase{
			{Name: name},
		},
			[]string{name}
	}

	if outside, _, known := outsideDatabases(f); !known || len(outside) > 0 {
		t.Errorf("got %+v, %t", outside, known)
	}

	replicas[0].Manager.Restores = ag.Restores{Running: []string{"copy"}}

	if v, _ := judgeDatabasesJoined(f); v.reason != v1alpha1.ReasonJoining ||
		!strings.Contains(v.message, "copy (it is being restored)") {
		t.Errorf("got %+v", v)
	}
}

// factsWithOutsideDatabase returns a healthy group whose primary has the database crm outside the group.
func factsWithOutsideDatabase() GroupFacts {
	f := healthyGroupFacts()
	f.Report.Snapshot.Replicas[0].Local.UserDatabases = []ag.UserDatabase{{Name: "crm", State: ag.DatabaseOnline}}

	return f
}

func TestStatus_MarksADatabaseThatBlocksASwitchover(t *testing.T) {
	t.Parallel()

	if got := statusOf(factsWithOutsideDatabase()).OutsideDatabases; len(got) != 1 || !got[0].BlocksSwitchover {
		t.Errorf("got %+v", got)
	}
}

func TestFailoverReady_NamesADatabaseThatStaysBehind(t *testing.T) {
	t.Parallel()

	v := judgeFailoverReady(factsWithOutsideDatabase())
	if v.reason != v1alpha1.ReasonAsExpected || !strings.Contains(v.message, "crm") {
		t.Errorf("got %+v", v)
	}
}

func TestStatus_OfAHealthyGroupSaysWhyThePreferredPrimaryWaits(t *testing.T) {
	t.Parallel()
	f := factsWithOutsideDatabase()
	f.Report.Policy.PreferredPrimaries = []string{"shop-1"}
	f.Report.Decision.Findings = []ag.Finding{{Replica: "shop-1", Message: "it waits"}}

	if s := statusOf(f); s.Phase != v1alpha1.PhaseHealthy || len(s.Findings) != 1 {
		t.Errorf("phase %s, findings %+v", s.Phase, s.Findings)
	}
}

func TestRollingChange_LeadsPastADeclaredDatabaseThatCannotJoin(t *testing.T) {
	t.Parallel()
	f := factsWithOutsideDatabase()
	f.Group.Spec.Databases = []v1alpha1.DatabaseSpec{{Name: "crm"}}
	f.Scope.Outdated = []string{"shop-0", "shop-2"}
	f.Scope.HoldRollout(f.WhyUnhealthy())

	want := f.Report.Policy.Commands().RestartReplica("shop-2")
	if v := judgeRolloutProgress(f); !strings.Contains(v.message, want) {
		t.Errorf("got %+v", v)
	}
}
