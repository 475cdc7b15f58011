package agops

import (
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestNoGroupIsCreatedUntilTheDataIsBack(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		restoring bool
		role      ag.Role
		planned   bool
	}{
		{restoring: false, role: ag.RoleNone, planned: true},
		{restoring: true, role: ag.RoleNone, planned: false},
		{restoring: true, role: ag.RoleSecondary, planned: true},
	} {
		var snap ag.Snapshot
		snap.Replicas = []ag.Replica{{Name: "ag1-0"}}
		l := &snap.Replicas[0].Local
		l.Reach = ag.ReachOK
		l.Role = c.role
		l.ServerName = "ag1-0"
		l.HADR = true
		l.Endpoint = ag.EndpointMissing

		plan := new(Setup).Plan(
			ag.Policy{GroupName: "ag1", Restoring: c.restoring}, ag.Memory{}, snap, ag.Authority{}, nil, time.Now(),
		)
		if (plan.Step != nil) != c.planned {
			t.Errorf("%+v: got the step %v", c, plan.Step)
		}
	}
}

func TestRestoredDatabasesJoinWithoutADeclaration(t *testing.T) {
	t.Parallel()
	primary := &ag.Replica{
		Name:    "ag1-0",
		Manager: ag.ManagerStatus{RecoveredDatabases: []string{"orders", "dropped", "declared"}},
	}
	primary.Local.UserDatabases = []ag.UserDatabase{{Name: "orders"}, {Name: "declared"}, {Name: "other"}}
	d := &draftPlan{}
	planDatabases(
		d, ag.Policy{DatabasesWithObjects: []string{"declared"}}, ag.Memory{}, ag.Snapshot{}, primary, nil, time.Now(),
	)

	if want := []SetupStep{{
		kind:     stepAddDatabase,
		replica:  "ag1-0",
		database: "orders",
	}}; !slices.Equal(d.steps, want) {
		t.Errorf("got %v, want %v", d.steps, want)
	}
}

func TestANewNameInTheSpecWaitsForAnObjectOfTheSameManifest(t *testing.T) {
	t.Parallel()
	primary := ag.Replica{
		Name:  "ag1-0",
		Pod:   ag.Pod{Exists: true, UID: "p"},
		Local: ag.Local{Reach: ag.ReachOK, Role: ag.RolePrimary},
	}

	run := ag.Run{Replica: "ag1-0", PodUID: "p", Nonce: "n"}
	primary.Manager = ag.ManagerStatus{Reach: ag.ReachOK, PodUID: "p", Nonce: "n"}
	for generation, want := range map[int64]int64{1: 0, 2: 5} {
		p := ag.Policy{IsClusterTypeExternal: true, Generation: generation, Databases: []string{"both"}}
		m := ag.Memory{Initialized: true}
		for second := range want + 1 {
			plan := new(Setup).Plan(
				p,
				m,
				ag.Snapshot{Replicas: []ag.Replica{primary}},
				ag.Authority{Exists: true, Holder: run},
				nil,
				time.Unix(second, 0),
			)
			m = plan.Memory
			if (plan.Report.Step == "add database both") != (second == want) || plan.Report.Done {
				t.Errorf("generation %d, after %d s: %+v", generation, second, plan.Report)
			}
		}
	}
}
