package group

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestARolloutWaitsForTheOperatorsOwnLastChange(t *testing.T) {
	t.Parallel()
	f := threeInStep()
	f.Scope.Outdated = []string{"shop-0"}
	f.Report.Outcomes = []ag.Outcome{{}}
	f.Scope.Next, f.Scope.Waits = workload.NextRollout(workload.RolloutFacts{Replicas: f.Scope.Server.Replicas, Outdated: f.Scope.Outdated, Busy: busy(f), Holder: "shop-0", Successor: "shop-1"})
	const want = "2 of 3 pods updated; remaining: shop-0; waiting because the last change has not taken effect yet"
	if c := status.FindCondition(statusOf(f).Conditions, v1alpha1.ConditionRollingChange); c.Message != want {
		t.Errorf("%q, want %q", c.Message, want)
	}
}
