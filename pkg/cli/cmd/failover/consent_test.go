package failover_test

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

func TestYesIsEnoughForAnUpgradeThatTheOperatorWouldMakeItself(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	a.Add(t, verbtest.Sales(func(g *v1alpha1.SQLServerAvailabilityGroup) {
		g.Spec.Rollout = &v1alpha1.RolloutSpec{MajorVersion: v1alpha1.MajorVersionAutomatic}
		g.Status.Version, g.Status.ReplicaStatuses[2].Version = "16.0.4165.4", "17.0.1000.7"
	}))
	a.React(func(_ string, u *unstructured.Unstructured) {
		if q, _ := v1alpha1.ParseRequest(u.GetAnnotations()[v1alpha1.AnnotationRequest]); q != nil {
			_ = unstructured.SetNestedMap(u.Object, map[string]any{
				"id":     q.ID,
				"result": v1alpha1.RequestRunning,
			}, "status", "lastRequest")
		}
	})

	got := verbtest.Run(t, a, "failover", "sales", "--to", "sales-2", "--yes", "--wait=false")
	if got.Code != exit.OK ||
		!strings.Contains(verbtest.SalesAnnotations(a)[v1alpha1.AnnotationRequest], "sales-2") ||
		!strings.Contains(verbtest.OneLine(got.Stderr), "cannot open the databases again") {
		t.Errorf("want the request to be sent after a plan that names the upgrade\n%s", got)
	}
}

func TestADryRunNeedsTheConsentForUnfinishedInitScripts(t *testing.T) {
	t.Parallel()

	object := &v1alpha1.SQLServerDatabase{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "crm"}}
	object.Spec.ServerRef.Name = "sales"
	object.Status.Init = &v1alpha1.DatabaseInitStatus{Phase: v1alpha1.InitRunning, Replica: "sales-0"}

	group := verbtest.Sales()
	group.Status.OutsideDatabases = []v1alpha1.OutsideDatabase{
		{Name: "crm", Reason: v1alpha1.ReasonJoining, Replicas: []string{"sales-0"}},
		{Name: "hr", Reason: v1alpha1.ReasonInitFailed, Replicas: []string{"sales-0"}},
		{Name: "restoring", Reason: v1alpha1.ReasonJoining, Replicas: []string{"sales-0"}},
	}

	a := clitest.Start(t)
	a.Add(t, group, object)
	verbtest.Run(t, a, "failover", "sales", "--dry-run").Want(t, exit.Refused, "--without crm --without hr")
	verbtest.Run(t, a, "failover", "sales", "--dry-run", "--without=crm", "--without=hr").Want(t, exit.OK)
}

func TestForcedFailover_SaysOneThingAboutTheLoss(t *testing.T) {
	t.Parallel()

	const switchesOver = "none if sales-1 is still synchronized"

	for _, primaryResponds := range []bool{true, false} {
		group := verbtest.Sales()
		group.Status.ReplicaStatuses[0].Reachable = primaryResponds

		a := clitest.Start(t)
		a.Add(t, group)
		got := verbtest.Run(t, a, "failover", "sales", "--to", "sales-1", "--allow-data-loss", "--dry-run")

		text := strings.Join(strings.Fields(got.Stdout), " ")
		if strings.Contains(text, "has every commit") {
			t.Errorf("the plan promises every commit: %s", got)
		}

		if strings.Contains(text, switchesOver) != primaryResponds {
			t.Errorf("with a primary that responds %t: %s", primaryResponds, got)
		}
	}
}

func TestARefusalNamesTheReplacementThatHasADatabaseOutsideTheGroup(t *testing.T) {
	t.Parallel()

	object := verbtest.BusyDatabase("sales", v1alpha1.ReasonReplacing)
	object.Status.Replacement.RequestedAt = metav1.Date(2026, 12, 17, 14, 0, 0, 0, time.UTC)

	group := verbtest.Sales()
	group.Status.OutsideDatabases = []v1alpha1.OutsideDatabase{{
		Name:             "erp_restored_20261217_140000",
		Reason:           v1alpha1.ReasonJoining,
		Replicas:         []string{"sales-0"},
		BlocksSwitchover: true,
	}}

	a := clitest.Start(t)
	a.Add(t, group, object)
	got := verbtest.Run(t, a, "failover", "sales", "--dry-run")
	_, refusal, _ := strings.Cut(got.Stderr, "error:")

	if got.Code != exit.Refused || !strings.Contains(refusal, "cancel w1") ||
		strings.Contains(got.Stdout+got.Stderr, "database add") {
		t.Error(got)
	}
}

func TestADryRunSaysWhyTheOperatorHasNoVerdictOnAReplica(t *testing.T) {
	t.Parallel()

	const why = "the servers could not be checked"

	group := verbtest.Sales()
	unchecked := &group.Status.ReplicaStatuses[2]
	*unchecked = v1alpha1.ReplicaStatus{Name: unchecked.Name, AvailabilityMode: unchecked.AvailabilityMode}
	unchecked.Message = why

	a := clitest.Start(t)
	a.Add(t, group)
	verbtest.Run(t, a, "failover", "sales", "--dry-run").Want(t, exit.OK, why)
}
