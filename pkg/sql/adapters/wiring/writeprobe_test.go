package wiring

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

func TestAReportWithADoubtHasTheReadinessOfTheSameReading(t *testing.T) {
	t.Parallel()
	var r agops.Report
	r.Snapshot.Replicas = []ag.Replica{{Name: "a-0", Local: ag.Local{Reach: ag.ReachOK, Role: ag.RolePrimary}}}
	r.Snapshot.Replicas[0].Pod.RoleLabel = ag.RolePrimary
	r.Decision.Readiness = []ag.Readiness{{Replica: "a-1", CanBePromoted: true}, {Replica: "a-2", CanBePromoted: true}}
	probeResult{
		doubtfulWrites:     &ag.Writes{State: ag.WritesSlow},
		noLongerPromotable: []ag.Readiness{{Replica: "a-2", Rule: "R12", Message: "database new is SYNCHRONIZING"}},
	}.addToReport(&r)

	got := r.Decision.Readiness
	if r.Writes().State != ag.WritesSlow {
		t.Errorf("writes %s, want slow", r.Writes().State)
	}

	if !got[0].CanBePromoted {
		t.Errorf("a-1 cannot be promoted: %+v", got[0])
	}

	if got[1].CanBePromoted {
		t.Errorf("a-2 can still be promoted: %+v", got[1])
	}

	if got[1].Rule != "R12" {
		t.Errorf("rule of a-2 %q, want R12", got[1].Rule)
	}
}

func TestThePrimaryIsProbedWhileOnlyANewDatabaseWaits(t *testing.T) {
	t.Parallel()

	for older, want := range map[ag.SyncState]bool{ag.SyncSynchronized: true, ag.SyncSynchronizing: false} {
		copies := []ag.Database{{Name: "old", Sync: older}, {Name: "new", Sync: ag.SyncInitializing}}
		primary := ag.Local{Reach: ag.ReachOK, Role: ag.RolePrimary, RequiredToCommit: 1, Databases: copies}

		var r agops.Report
		r.Snapshot.Replicas = []ag.Replica{
			{Name: "a-0", Mode: ag.ModeSynchronous, Local: primary},
			{Name: "a-1", Mode: ag.ModeSynchronous, SeenByPrimary: &ag.Remote{Connected: true, Databases: copies}},
		}
		r.Snapshot.Replicas[0].Pod.RoleLabel = ag.RolePrimary

		if got := acceptsWrites(&r); got != want {
			t.Errorf("the older copy is %s: got %t", older, got)
		}
	}
}
