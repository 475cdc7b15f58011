package status

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestRefusedStatements_ReplicasShareAnEntryAndEssentialOnesComeFirst(t *testing.T) {
	t.Parallel()

	observe := []ag.RefusedStatement{{Name: "Observe", Number: 207}}
	offline := []ag.RefusedStatement{{Name: "Offline", Number: 102, Essential: true}}

	got := refusedStatements(&scope.Scope{},
		ag.Replica{Name: "demo-0", Refused: observe, Manager: ag.ManagerStatus{Refused: observe}},
		ag.Replica{Name: "demo-1", Refused: offline, Manager: ag.ManagerStatus{Refused: observe}})

	want := []v1alpha1.RefusedStatement{
		{Name: "Offline", Number: 102, Essential: true, Replicas: []string{"demo-1"}},
		{Name: "Observe", Number: 207, Replicas: []string{"demo-0", "demo-1"}},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}

func TestRefusedStatements_OfAnInstanceComeAndGo(t *testing.T) {
	t.Parallel()

	instance := &v1alpha1.SQLServerInstance{}
	instance.Name = "one"

	for _, refused := range [][]ag.RefusedStatement{{{Name: "Ping"}}, nil} {
		InstanceFacts{
			Instance: instance,
			Scope:    scope.New(desired.For(instance), instance),
			Manager:  ag.ManagerStatus{Reach: ag.ReachOK, Refused: refused},
		}.Fill(&instance.Status)

		if got := instance.Status.RefusedStatements; len(got) != len(refused) {
			t.Errorf("got %v, want %v", got, refused)
		}
	}
}
