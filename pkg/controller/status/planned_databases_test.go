package status

import (
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	noCopy         = ag.SyncState("no copy")
	invoicesWait   = "commits to the new database invoices wait for a synchronized secondary"
	addingInvoices = "adding invoices to the group"
)

func invoicesOutside(f *GroupFacts) {
	f.Report.Snapshot.Find("shop-0").Local.UserDatabases = []ag.UserDatabase{{Name: "invoices"}}
	f.Group.Spec.Databases = []v1alpha1.DatabaseSpec{{Name: "invoices"}}
	f.Report.Policy.Databases = []string{"invoices"}
}

// invoicesAre adds the database invoices to the group, with the states of its copies on shop-1 and shop-2.
func invoicesAre(states ...ag.SyncState) deviation {
	return func(f *GroupFacts) {
		db := ag.Database{Name: "invoices", State: ag.DatabaseOnline, Sync: ag.SyncSynchronized, Joined: true}

		primary := &f.Report.Snapshot.Replicas[0].Local
		primary.RequiredToCommit = 1
		primary.Databases = append(primary.Databases, db)
		primary.UserDatabases = []ag.UserDatabase{{Name: "orders", InGroup: true}, {Name: "invoices", InGroup: true}}

		for i, state := range states {
			if state != noCopy {
				db.Sync = state
				seen := f.Report.Snapshot.Replicas[i+1].SeenByPrimary
				seen.Databases = append(seen.Databases, db)
			}
		}

		noSafeTarget(f)
	}
}

func withoutOrders(f *GroupFacts) {
	for i := range f.Report.Snapshot.Replicas {
		replica := &f.Report.Snapshot.Replicas[i]
		replica.Local.Databases = nil

		if replica.SeenByPrimary != nil {
			replica.SeenByPrimary.Databases = nil
		}
	}
}

func joinPasses() []plannedPass {
	return []plannedPass{
		passSaying(addingInvoices, invoicesOutside),
		passSaying(invoicesWait, invoicesAre(noCopy, noCopy)),
		passSaying(invoicesWait, invoicesAre(ag.SyncInitializing, ag.SyncNotSynchronizing)),
		passSaying(invoicesWait, invoicesAre(ag.SyncSynchronizing, ag.SyncSynchronizing)),
		passSaying(addingInvoices, invoicesAre(ag.SyncSynchronized, ag.SyncSynchronizing)),
		passSaying(settling, invoicesAre(ag.SyncSynchronized, ag.SyncSynchronized)),
	}
}

func TestJoin_IsNoOutageAndNamesTheDatabaseThatWaits(t *testing.T) {
	t.Parallel()

	w := groupAfter("join", nil)
	for i, pass := range joinPasses() {
		w.pass(pass.finds...)

		available := FindCondition(w.status.Conditions, v1alpha1.ConditionAvailable)
		if !w.is(v1alpha1.ConditionAvailable) || len(w.status.Outages) > 0 {
			t.Errorf("pass %d: %+v, outages %+v", i, available, w.status.Outages)
		}

		if waits := pass.says == invoicesWait; strings.Contains(available.Message, invoicesWait) != waits {
			t.Errorf("pass %d: Available says %q", i, available.Message)
		}
	}
}

func TestJoin_TheFirstDatabaseOfANewGroupIsNoOutage(t *testing.T) {
	t.Parallel()

	w := &watchedGroup{now: statustest.Now}
	for i, finds := range [][]deviation{
		{notCreatedYet},
		{withoutLabel},
		{withoutLabel},
		{invoicesOutside},
		{invoicesAre(ag.SyncSynchronizing, noCopy)},
	} {
		if warnings := w.pass(append([]deviation{withoutOrders}, finds...)...); len(warnings) > 0 {
			t.Errorf("pass %d: warnings %q", i, warnings)
		}
	}

	if w.is(v1alpha1.ConditionAvailable) || len(w.status.Outages) > 0 {
		t.Errorf("available is %t, outages %+v", w.is(v1alpha1.ConditionAvailable), w.status.Outages)
	}
}

func TestJoin_ALongSeedingIsNotBlockedButAStalledOneIsAnOutage(t *testing.T) {
	t.Parallel()

	waits := func(f *GroupFacts) {
		invoicesAre(ag.SyncInitializing, ag.SyncInitializing)(f)
		f.Report.Decision.Blocks = []ag.Block{{Reason: ag.ReasonCommitsWait, Replica: "shop-0", Message: "blocked"}}
	}

	w := groupAfter("join", nil)
	for minute := range 60 {
		w.now = w.now.Add(time.Minute)
		if warnings := w.pass(
			waits,
			seedingsIdleFor(0),
		); len(warnings) > 0 ||
			w.status.Phase != v1alpha1.PhaseProgressing {
			t.Fatalf("minute %d: phase %s, warnings %q", minute, w.status.Phase, warnings)
		}
	}

	w.now = w.now.Add(catchUpTime)
	if warnings := w.pass(waits, seedingsIdleFor(catchUpTime)); len(warnings) == 0 || w.status.OngoingOutage() == nil {
		t.Errorf("warnings %q, outages %+v", warnings, w.status.Outages)
	}
}

func TestJoin_ExcusesNothingElse(t *testing.T) {
	t.Parallel()

	onSecondary := func(name string, change func(*ag.Remote)) deviation {
		return func(f *GroupFacts) { change(f.Report.Snapshot.Find(name).SeenByPrimary) }
	}
	fallsBehind := func(seen *ag.Remote) { seen.Databases[0].Sync = ag.SyncSynchronizing }
	isSuspended := func(seen *ag.Remote) { seen.Databases[0].Suspended = true }
	isDropped := func(seen *ag.Remote) { seen.Databases = seen.Databases[1:] }
	failsToSeed := func(seen *ag.Remote) { seen.SeedingFailed = []string{"invoices"} }

	for name, c := range map[string]struct {
		faults   []deviation
		isOutage bool
	}{
		"a replica is disconnected":  {faults: []deviation{isDisconnected("shop-2")}},
		"an older copy falls behind": {faults: []deviation{onSecondary("shop-2", fallsBehind)}},
		"an older copy is suspended": {faults: []deviation{onSecondary("shop-2", isSuspended)}},
		"an older copy is dropped":   {faults: []deviation{onSecondary("shop-2", isDropped)}},
		"the seeding fails":          {faults: []deviation{onSecondary("shop-2", failsToSeed)}, isOutage: true},
		"older commits are blocked": {
			faults:   []deviation{onSecondary("shop-1", fallsBehind), onSecondary("shop-2", fallsBehind)},
			isOutage: true,
		},
	} {
		w := groupAfter("join", joinPasses()[:4])

		warnings := w.pass(slices.Concat(joinPasses()[3].finds, c.faults)...)
		if len(warnings) == 0 || !w.is(v1alpha1.ConditionDegraded) {
			t.Errorf("%s: phase %s, warnings %q", name, w.status.Phase, warnings)
		}

		if isOutage := w.status.OngoingOutage() != nil; isOutage != c.isOutage {
			t.Errorf("%s: outages %+v", name, w.status.Outages)
		}
	}
}

func TestJoin_ACopyThatFallsBehindAgainIsAFault(t *testing.T) {
	t.Parallel()

	w := groupAfter("join", joinPasses()[:5])
	needsNoSecondary := func(f *GroupFacts) { f.Report.Snapshot.Find("shop-0").Local.RequiredToCommit = 0 }

	warnings := w.pass(invoicesAre(ag.SyncNotSynchronizing, ag.SyncSynchronizing), needsNoSecondary)
	if len(warnings) == 0 || !w.is(v1alpha1.ConditionDegraded) {
		t.Errorf("phase %s, warnings %q", w.status.Phase, warnings)
	}
}

func TestJoin_CommitsThatWaitDuringAPauseAreAnOutage(t *testing.T) {
	t.Parallel()

	w := groupAfter("join", joinPasses()[:4])
	w.pass(append(joinPasses()[3].finds, func(f *GroupFacts) { f.Scope.Paused = true })...)

	if w.status.OngoingOutage() == nil {
		t.Errorf("outages %+v", w.status.Outages)
	}
}

func TestJoin_ADatabaseIsNewOnlyOnce(t *testing.T) {
	t.Parallel()

	upgraded := groupAfter("join", nil)
	upgraded.status.GroupDatabases = nil

	for name, w := range map[string]*watchedGroup{
		"it has accepted writes":      groupAfter("join", joinPasses()[:5]),
		"it has joined":               groupAfter("join", joinPasses()),
		"an earlier release added it": upgraded,
	} {
		warnings := w.pass(invoicesAre(ag.SyncSynchronizing, ag.SyncSynchronizing))
		if len(warnings) == 0 || w.status.OngoingOutage() == nil {
			t.Errorf("%s: warnings %q, outages %+v", name, warnings, w.status.Outages)
		}
	}
}

func TestJoin_InAHealthyGroupWarnsOnlyOfALostCopy(t *testing.T) {
	t.Parallel()

	undeclared := func(f *GroupFacts) { f.Group.Spec.Databases = nil }
	if warnings := groupAfter("join", nil).pass(invoicesOutside, undeclared); len(warnings) > 0 {
		t.Errorf("warnings %q for a new database", warnings)
	}

	warnings := groupAfter("join", nil).pass(func(f *GroupFacts) {
		f.Report.Snapshot.Find("shop-0").Local.UserDatabases = []ag.UserDatabase{{Name: "orders", InGroup: true}}
		f.Report.Snapshot.Find("shop-2").SeenByPrimary.Databases = nil
	})
	if len(warnings) == 0 {
		t.Error("no warning for a lost copy")
	}
}

// The join of an imported database lowers the number of required secondaries first, and can end between two passes.
func TestJoin_OfAnImportIsPlannedWhileNoReplicaCanTakeOver(t *testing.T) {
	t.Parallel()

	isDeclaredByObject := func(f *GroupFacts) {
		object := v1alpha1.SQLServerDatabase{ObjectMeta: metav1.ObjectMeta{Name: "invoices"}}
		object.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReady, Reason: v1alpha1.ReasonJoining}}

		f.Databases = []v1alpha1.SQLServerDatabase{object}
		f.Group.Spec.Databases = nil
		f.Report.Policy.Databases = nil
	}

	for name, finds := range map[string][]deviation{
		"before it is added":  {invoicesOutside, isDeclaredByObject, noSafeTarget},
		"after it has joined": {invoicesAre(ag.SyncSynchronized, ag.SyncSynchronized)},
	} {
		w := groupAfter("join", nil)
		for range 2 {
			if warnings := w.pass(finds...); len(warnings) > 0 || w.status.Phase != v1alpha1.PhaseProgressing {
				t.Errorf("%s: phase %s, warnings %q", name, w.status.Phase, warnings)
			}
		}
	}
}
