package status

import (
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// wantJoined makes one pass, whose list of databases the next one finds in the status.
func wantJoined(t *testing.T, f GroupFacts, when, reason, says string) {
	t.Helper()

	if v, known := judgeDatabasesJoined(f); !known || v.reason != reason || !strings.Contains(v.message, says) {
		t.Errorf("%s: got %+v, want %s and %q", when, v, reason, says)
	}

	f.Group.Status.OutsideDatabases = statusOf(f).OutsideDatabases
}

func TestDatabasesJoined_AStrandedDatabaseStaysAProblemUntilItIsGone(t *testing.T) {
	t.Parallel()
	f := healthyGroupFacts()
	f.Report.Policy.IgnoredDatabases = []string{"tmp_*"}
	old := &f.Report.Snapshot.Replicas[0]
	next := &f.Report.Snapshot.Replicas[1]
	old.Local.UserDatabases = []ag.UserDatabase{{Name: "crm", State: ag.DatabaseOnline}, {Name: "tmp_1"}}
	wantJoined(t, f, "before the failover", v1alpha1.ReasonOnPrimaryOnly, "crm")

	was := old.Local
	old.Local = ag.Local{Reach: ag.ReachTimeout}
	f.Report.Authority.Holder.Replica = next.Name
	next.Local.Role = ag.RolePrimary
	next.SeenByPrimary = nil
	const stranded = "1 of 1 databases is not on the primary shop-1: crm (outside the group on shop-0)"
	wantJoined(t, f, "after the old primary died", v1alpha1.ReasonStranded, stranded)
	wantJoined(t, f, "while it stays down", v1alpha1.ReasonStranded, stranded)

	old.Local, old.Local.Role = was, ag.RoleSecondary
	f.Group.Status.OutsideDatabases = nil
	wantJoined(t, f, "when it is back", v1alpha1.ReasonStranded, stranded)

	if got := f.Group.Status.OutsideDatabases; len(got) != 1 || !slices.Equal(got[0].Replicas, []string{"shop-0"}) {
		t.Errorf("the status lists %+v", got)
	}

	next.Local.UserDatabases = []ag.UserDatabase{{Name: "web"}}
	wantJoined(t, f, "beside another problem", v1alpha1.ReasonStranded, "; 1 of 2 databases is on shop-1 only: web")

	old.Local.UserDatabases = nil
	next.Local.UserDatabases = nil
	wantJoined(t, f, "after it was dropped", v1alpha1.ReasonAsExpected, "")
}

func TestDatabasesJoined_ANewDatabaseDoesNotHideTheStrandedOneOfItsName(t *testing.T) {
	t.Parallel()
	f := healthyGroupFacts()
	old, next := &f.Report.Snapshot.Replicas[0], &f.Report.Snapshot.Replicas[1]
	crm, own := ag.UserDatabase{Name: "crm", State: ag.DatabaseOnline}, ag.UserDatabase{Name: "own"}
	own.State = ag.DatabaseOnline
	old.Local.UserDatabases, next.Local.UserDatabases = []ag.UserDatabase{own, crm}, []ag.UserDatabase{own}
	wantJoined(t, f, "before the failover", v1alpha1.ReasonOnPrimaryOnly, "crm")

	f.Report.Authority.Holder.Replica = next.Name
	old.Local.Role, next.Local.Role = ag.RoleSecondary, ag.RolePrimary
	next.Local.UserDatabases = []ag.UserDatabase{own, crm}

	for _, when := range []string{"once it is created again", "in the next pass"} {
		wantJoined(t, f, when, v1alpha1.ReasonRecreated, "1 of 2 databases is new on shop-1")
	}

	f.Group.Status = statusOf(f)

	causes := slices.DeleteFunc(diagnosis.Of(server.Of(f.Group)).Causes, func(cause diagnosis.Cause) bool {
		return cause.Reason() != v1alpha1.ReasonRecreated
	})
	if len(causes) == 0 || causes[0].Impact == diagnosis.NoImpact ||
		!strings.Contains(causes[0].Steps[0].Command, "crm") {
		t.Errorf("the diagnosis has %+v", causes)
	}

	old.Local.UserDatabases = []ag.UserDatabase{own}
	wantJoined(t, f, "after the old one was dropped", v1alpha1.ReasonOnPrimaryOnly, "crm")
}

func TestDatabasesJoined_NamesTheCopiesThatADroppedDatabaseLeaves(t *testing.T) {
	t.Parallel()
	f := healthyGroupFacts()

	r := f.Report.Snapshot.Replicas
	for i := range r[1:] {
		r[i+1].Local.UserDatabases = []ag.UserDatabase{{Name: "orders", State: ag.DatabaseRestoring}}
	}

	r[0].Local.UserDatabases = []ag.UserDatabase{{Name: "orders", InGroup: true}}
	wantJoined(t, f, "while it is seeded", v1alpha1.ReasonAsExpected, "")
	r[0].Local.UserDatabases = nil
	wantJoined(t, f, "after it was dropped", v1alpha1.ReasonStranded, "orders (outside the group on shop-1, shop-2)")
	r[0].Local.UserDatabases = []ag.UserDatabase{{Name: "Orders"}}
	wantJoined(t, f, "after it was created again",
		v1alpha1.ReasonOnPrimaryOnly, "Orders (a database of that name is also outside the group on shop-1, shop-2)")
}

func TestDatabasesJoined_NamesADeclaredDatabaseThatIsGone(t *testing.T) {
	t.Parallel()
	f := healthyGroupFacts()
	primary := &f.Report.Snapshot.Replicas[0]
	f.Report.Policy.DatabasesWithObjects = []string{"orders"}
	wantJoined(t, f, "before it is created", v1alpha1.ReasonAsExpected, "")
	missing := []ag.MissingDatabase{{Name: "orders", Reason: ag.ReasonHistoryUnknown}}
	primary.Manager.MissingDatabases = missing
	wantJoined(t, f, "on a new server", v1alpha1.ReasonHistoryUnknown, "probably new: orders")
	primary.Manager.MissingDatabases = nil
	wantJoined(t, f, "after a restart of the manager", v1alpha1.ReasonHistoryUnknown, "orders")
	primary.Manager.MissingDatabases = missing
	primary.Local.UserDatabases = []ag.UserDatabase{{Name: "orders", InGroup: true}}
	wantJoined(t, f, "after it was restored", v1alpha1.ReasonAsExpected, "")
	f.Report.Policy.DatabasesWithObjects = nil
	primary.Local.UserDatabases = nil
	wantJoined(t, f, "after its object was deleted", v1alpha1.ReasonAsExpected, "")
}

func TestStranded_IsTheFirstLineOnlyIfApplicationsMissTheDatabase(t *testing.T) {
	t.Parallel()

	online := []ag.UserDatabase{{Name: "crm", State: ag.DatabaseOnline}}
	restoring := []ag.UserDatabase{{Name: "crm", State: ag.DatabaseRestoring}}

	for name, c := range map[string]struct {
		databases       []ag.UserDatabase
		ignored, copies []string
		isMissed        bool
	}{
		"left behind":      {databases: online, isMissed: true},
		"dropped":          {databases: restoring},
		"ignored":          {databases: online, ignored: []string{"crm"}},
		"kept or restored": {databases: online, copies: []string{"crm"}},
	} {
		f := healthyGroupFacts()
		f.Report.Policy.IgnoredDatabases = c.ignored
		replicas := f.Report.Snapshot.Replicas

		if c.isMissed {
			replicas[1].Local.UserDatabases = restoring
		}

		replicas[2].Local.UserDatabases = c.databases
		replicas[2].Manager = ag.ManagerStatus{Reach: ag.ReachOK, Restores: ag.Restores{InspectionCopies: c.copies}}
		f.Group.Status = statusOf(f)

		replicas[2].Manager = ag.ManagerStatus{Reach: ag.ReachTimeout} // The verdict outlasts its silence.
		f.Group.Status = statusOf(f)

		got := diagnosis.Of(server.Of(f.Group))
		if isMissed := got.WritesToSome() == diagnosis.WritesDownTo([]string{"crm"}); isMissed != c.isMissed {
			t.Errorf("%s: the verdict is %q", name, got.Verdict())
		} else if isMissed && !strings.Contains(got.Causes[0].Steps[0].Command, "failover shop --to shop-2") {
			t.Errorf("%s: the steps are %+v", name, got.Causes[0].Steps)
		}
	}
}
