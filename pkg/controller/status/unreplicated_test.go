package status

import (
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// wantOnlyOn makes one pass, whose result the next one finds in the status.
func wantOnlyOn(t *testing.T, f GroupFacts, when, replica string, want ...string) {
	t.Helper()

	f.Group.Status.Unreplicated = statusOf(f).Unreplicated
	if got := server.OnlyOn(f.Group, replica); !slices.Equal(got, want) {
		t.Errorf("%s, only %s has %q, want %q", when, replica, got, want)
	}
}

func managerWith(objects ag.ServerObjects) ag.ManagerStatus {
	objects.Logins = 1

	return ag.ManagerStatus{Reach: ag.ReachOK, Objects: &objects}
}

func TestUnreplicated_OutlastsEveryAnswerThatIsNone(t *testing.T) {
	t.Parallel()

	f := healthyGroupFacts()
	f.Report.Policy.IgnoredDatabases = []string{"scratch"}
	replica := &f.Report.Snapshot.Replicas[2]
	responding := replica.Local

	replica.Local = ag.Local{Reach: ag.ReachNoPod}
	wantOnlyOn(t, f, "before its first answer", "shop-2",
		"perhaps databases outside the group, which it has not reported",
		"perhaps jobs, logins or other objects, which it has not compared with the primary's")

	replica.Local = responding
	replica.Local.UserDatabases = []ag.UserDatabase{
		{Name: "orders", State: ag.DatabaseOnline, InGroup: true},
		{Name: "scratch", State: ag.DatabaseOnline},
		{Name: "orders_before_1", State: ag.DatabaseOnline},
		{Name: "seeding", State: ag.DatabaseRestoring},
	}
	replica.Manager = managerWith(ag.ServerObjects{Unique: &ag.UniqueObjects{Names: []string{"job j"}, Count: 3}})
	replica.Manager.Restores.InspectionCopies = []string{"orders_before_1"}
	all := []string{"database orders_before_1", "database scratch", "job j", "2 more"}
	wantOnlyOn(t, f, "while it responds", "shop-2", all...)

	f.Report.Memory.LastRoleChangeAt = f.Now.Add(-time.Minute)

	for when, answer := range map[string]ag.Replica{
		"in silence":     {Local: ag.Local{Reach: ag.ReachTimeout, Err: &ag.Error{}}},
		"after an error": {Local: ag.Local{Reach: ag.ReachError, Err: &ag.Error{}}},
		"after an empty answer": {
			Local:   ag.Local{Reach: ag.ReachOK, Databases: []ag.Database{{Name: "orders"}}},
			Manager: ag.ManagerStatus{Reach: ag.ReachOK, Objects: &ag.ServerObjects{Problem: "no list yet"}},
		},
		"after a comparison with an earlier primary": {
			Local:   ag.Local{Reach: ag.ReachTimeout, Err: &ag.Error{}},
			Manager: managerWith(ag.ServerObjects{SyncedAgo: time.Hour}),
		},
	} {
		replica.Local, replica.Manager = answer.Local, answer.Manager
		wantOnlyOn(t, f, when, "shop-2", all...)
	}

	replica.Local = responding
	replica.Local.UserDatabases = []ag.UserDatabase{{Name: "orders", State: ag.DatabaseOnline, InGroup: true}}
	replica.Manager = managerWith(ag.ServerObjects{Unique: &ag.UniqueObjects{}})
	wantOnlyOn(t, f, "after all was dropped", "shop-2")
}

func TestUnreplicated_DoubtsWhereOnlyDifferencesAreKnown(t *testing.T) {
	t.Parallel()

	f := healthyGroupFacts()

	replicas := f.Report.Snapshot.Replicas
	for i := range replicas {
		replicas[i].Local.UserDatabases = []ag.UserDatabase{{Name: "orders", InGroup: true}}
	}

	replicas[1].Manager = managerWith(ag.ServerObjects{Jobs: []string{"j is only here"}, JobCount: 1})
	wantOnlyOn(t, f, "with an older instance manager", "shop-1", "perhaps what differs (j is only here)")
	wantOnlyOn(t, f, "without an equal secondary", "shop-0",
		"perhaps jobs, logins or other objects, because no secondary had the same ones")

	replicas[2].Manager = managerWith(ag.ServerObjects{})
	wantOnlyOn(t, f, "with an equal secondary", "shop-0")
}
