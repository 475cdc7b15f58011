package pause_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

func TestAPauseThatStopsASwitchoverHalfwaySaysSo(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	a.Add(t, verbtest.Sales())
	a.React(func(_ string, u *unstructured.Unstructured) {
		_ = unstructured.SetNestedField(u.Object, string(v1alpha1.PhasePaused), "status", "phase")
		_ = unstructured.SetNestedMap(u.Object, map[string]any{
			"id":    "o1",
			"kind":  "switchover",
			"phase": "demoting",
		}, "status", "authority", "operation")
	})

	got := verbtest.Run(t, a, "pause", "sales")
	if got.Code != exit.Conflict ||
		!strings.Contains(verbtest.OneLine(got.Stderr), "writes may be down") ||
		!strings.Contains(got.Stderr, "resume sales") {
		t.Error(got)
	}
}

func TestRunning_APauseThatWaitsLeavesFailoverArmed(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	g := verbtest.Sales()
	g.Annotations = map[string]string{v1alpha1.AnnotationPaused: "true"}
	g.Status.Rollout = &v1alpha1.RolloutStatus{Replica: "sales-1"}
	a.Add(t, g)
	verbtest.Run(t, a, "status", "sales").Want(t, exit.OK, "begins when sales-1 is back", "once the pause has begun")
	verbtest.Run(t, a, "status", "sales", "-v").Want(t, exit.OK, "Automatic failover armed")
	verbtest.Run(t, a, "pause", "sales", "--dry-run").Want(t, exit.OK, "sales is to be paused when sales-1 is back")
}
