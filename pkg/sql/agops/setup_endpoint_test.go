package agops_test

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

func TestADroppedEndpointIsPlannedWithoutAPrimaryButNotInAPause(t *testing.T) {
	t.Parallel()

	snap := ag.Snapshot{Replicas: []ag.Replica{
		{Name: "a", Local: ag.Local{Reach: ag.ReachTimeout}},
		{Name: "b", Local: ag.Local{Reach: ag.ReachOK, Role: ag.RoleResolving, Endpoint: ag.EndpointMissing}},
	}}
	for paused, want := range map[bool]string{false: "recreate the endpoint of b", true: ""} {
		plan := (&agops.Setup{}).Plan(
			ag.Policy{Paused: paused}, ag.Memory{Initialized: true}, snap, ag.Authority{}, nil, time.Unix(1e9, 0),
		)
		if plan.Report.Step != want {
			t.Errorf("paused %v: got %q, want %q", paused, plan.Report.Step, want)
		}
	}
}
