package decide

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

func TestReleased_ASwitchoverLeftDatabasesBehind(t *testing.T) {
	t.Parallel()
	released.Check(t, "switchovers", func(t *testing.T, r *released.Release) {
		t.Helper()

		w := newWorld(3)
		w.servers[0].outside = []string{"crm"}

		in := idleGroupInput(t, w)
		in.Request = &ag.Request{ID: "r1", Kind: requestFailover}

		if result := Decide(in).Memory.LastResult; result != nil && result.Reason == ag.ReasonOnPrimaryOnly {
			r.Broken("any request is the consent to leave a database behind", "it is refused")
		}
	})
}
