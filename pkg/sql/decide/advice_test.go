package decide

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestTheLastCopyIsNamedAlsoAfterAPersonHasOpenedIt(t *testing.T) {
	t.Parallel()

	for _, state := range []ag.DatabaseState{ag.DatabaseRestoring, ag.DatabaseOnline} {
		in := orphanedInput(t)
		in.Snapshot.Find("mssql-1").Local = ag.Local{
			Reach:         ag.ReachOK,
			Role:          ag.RoleNone,
			UserDatabases: []ag.UserDatabase{{Name: "orders", State: state}},
		}
		if way := newView(in).lastResortAdvice(); !strings.Contains(way, "--to mssql-2") {
			t.Errorf("%s, and another replica can be forced: %s", state, way)
		}

		in.Snapshot.Find("mssql-2").Local = ag.Local{Reach: ag.ReachOK, Role: ag.RoleNone}
		if way := newView(in).lastResortAdvice(); !strings.Contains(way, "mssql-1 has a copy of orders") {
			t.Errorf("%s, and the other replica is blank: %s", state, way)
		}
	}
}

// Copies outside the group show no position in the log, so the operator cannot tell which is the newest.
func TestEveryReplicaWithACopyOutsideTheGroupIsNamed(t *testing.T) {
	t.Parallel()

	in := orphanedInput(t)
	for _, name := range []string{"mssql-1", "mssql-2"} {
		in.Snapshot.Find(name).Local = ag.Local{
			Reach:         ag.ReachOK,
			Role:          ag.RoleNone,
			UserDatabases: []ag.UserDatabase{{Name: "orders", State: ag.DatabaseRestoring}},
		}
	}

	if way := newView(in).lastResortAdvice(); !strings.Contains(way, "mssql-1 has a copy of orders") ||
		!strings.Contains(way, "mssql-2 has a copy of orders") {
		t.Error(way)
	}
}
