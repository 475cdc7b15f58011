package fence_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

func TestAFenceDoesNotCountOnAReplicaThatARolloutStops(t *testing.T) {
	t.Parallel()

	stopped := func(group *v1alpha1.SQLServerAvailabilityGroup) {
		group.Status.Rollout = &v1alpha1.RolloutStatus{Replica: "sales-2"}
	}
	advancing := verbtest.WithRollout(v1alpha1.ReasonRolloutInProgress)
	waiting := verbtest.WithRollout(v1alpha1.ReasonRolloutWaits)

	for _, target := range []string{"sales-0", "sales-1"} {
		fence := "fence on sales " + target + " --dry-run"

		verbtest.RunOnSales(t, fence, waiting, stopped).
			Want(t, exit.Refused, "only 1 of 3", "the rollout restarts sales-2")
		verbtest.RunOnSales(t, fence, advancing).Want(t, exit.OK, "risk the rollout can stop sales-")
		verbtest.RunOnSales(t, fence, waiting).Want(t, exit.OK)
		verbtest.RunOnSales(t, fence, waiting).WantNo(t, "the rollout can stop")
	}

	verbtest.RunOnSales(t, "fence on sales sales-2 --dry-run", advancing, stopped).Want(t, exit.OK)
}

func TestAFenceNamesNoRestartingReplicaAsSuccessor(t *testing.T) {
	t.Parallel()

	fiveReplicas := func(group *v1alpha1.SQLServerAvailabilityGroup) {
		group.Status.CommitRule.K = 2
		group.Status.Rollout = &v1alpha1.RolloutStatus{Replica: "sales-2"}

		for _, name := range []string{"sales-3", "sales-4"} {
			added := group.Status.ReplicaStatuses[1]
			added.Name = name
			group.Status.ReplicaStatuses = append(group.Status.ReplicaStatuses, added)
			group.Status.CommitRule.Set = append(group.Status.CommitRule.Set, name)
			group.Spec.Replicas = append(group.Spec.Replicas, group.Spec.Replicas[0])
		}
	}

	verbtest.RunOnSales(t, "fence on sales sales-0 --dry-run", fiveReplicas).
		Want(t, exit.OK, "can take over without data loss: sales-1, sales-3, sales-4")
}

func TestARefusedFenceSaysThatOnlyTheFallbackIsMissing(t *testing.T) {
	t.Parallel()

	withoutFailover := func(group *v1alpha1.SQLServerAvailabilityGroup) {
		verbtest.WithReplica(1, verbtest.NotPromotable("R13: too few replicas respond"))(group)
		verbtest.WithReplica(2, verbtest.NotPromotable("R13: too few replicas respond"))(group)
	}

	verbtest.RunOnSales(t, "fence on sales sales-0 --dry-run", withoutFailover).
		Want(t, exit.Refused, "a switchover could work, but no failover could follow")
}

func TestAFenceIsWrittenDownAndTakenBack(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	a.Add(t, verbtest.Sales())
	verbtest.FakeGroupOperator(t, a)

	got := verbtest.Run(t, a, "fence", "on", "sales", "sales-2", "--reason", "disk is failing")
	if got.Code != exit.OK {
		t.Fatal(got)
	}

	list, err := v1alpha1.ParseFenced(verbtest.SalesAnnotations(a)[v1alpha1.AnnotationFenced])
	if err != nil {
		t.Fatal(err)
	}

	if len(list) != 1 {
		t.Fatalf("want one fence, got %+v", list)
	}

	if list[0].Replica != "sales-2" {
		t.Fatalf("%s is fenced, want sales-2", list[0].Replica)
	}

	if list[0].Reason != "disk is failing" {
		t.Fatalf("the fence has the wrong reason %q", list[0].Reason)
	}

	if list[0].Since == nil {
		t.Fatal("the fence has no time")
	}

	listed := verbtest.Run(t, a, "fence", "list")
	if !strings.Contains(listed.Stdout, "prod/sales") ||
		!strings.Contains(listed.Stdout, "disk is failing") ||
		!strings.Contains(listed.Stdout, "fenced") {
		t.Error(listed)
	}

	got = verbtest.Run(t, a, "fence", "list", "-A", "-o", "name")
	if strings.TrimSpace(got.Stdout) != "replica/sales-2" {
		t.Error(got)
	}

	if got := verbtest.Run(t, a, "fence", "off", "sales", "sales-2"); got.Code != exit.OK ||
		!strings.Contains(got.Stderr, "sales-2 is back: synchronized") {
		t.Fatal(got)
	}

	if text, ok := verbtest.SalesAnnotations(a)[v1alpha1.AnnotationFenced]; ok {
		t.Errorf("the annotation stays: %q", text)
	}

	if got := verbtest.Run(t, a, "fence", "list"); got.Code != exit.OK ||
		!strings.Contains(got.Stderr, "No replica is fenced") ||
		got.Stdout != "" {
		t.Error(got)
	}
}

func TestAFenceOfThePrimaryNeedsAnOperatorThatMovesIt(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	a.Add(t, verbtest.Sales())
	a.Add(t, verbtest.StaleLease(manifests.DefaultNamespace, manifests.Name, 10*time.Minute))

	got := verbtest.Run(t, a, "fence", "on", "sales", "sales-0", "--yes")
	if got.Code != exit.Refused || !strings.Contains(got.Stderr, "failover sales --direct") || len(a.Writes()) > 0 {
		t.Errorf("writes %v\n%s", a.Writes(), got)
	}
}

func TestFence_DoesNotCountOnAReplicaThatLeaves(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		stay   int
		target string
		code   exit.Code
	}{
		"one of two that stay":   {stay: 2, target: "sales-1", code: exit.Refused},
		"the other one":          {stay: 2, target: "sales-0", code: exit.Refused},
		"one of two that leave":  {stay: 1, target: "sales-2", code: exit.OK},
		"one of three that stay": {stay: 3, target: "sales-2", code: exit.OK},
	} {
		g := verbtest.Sales()
		verbtest.WithRecordedReplicas(g)
		g.Spec.Replicas = g.Spec.Replicas[:c.stay]
		g.Spec.ScaleDown = v1alpha1.ScaleDownAllowed
		g.Spec.Durability = v1alpha1.DurabilityRequired
		a := clitest.Start(t)
		a.Add(t, g)

		got := verbtest.Run(t, a, "fence", "on", "sales", c.target, "--dry-run")
		if got.Code != c.code ||
			(c.code == exit.Refused &&
				!strings.Contains(strings.Join(strings.Fields(got.String()), " "), "the removal of sales-2")) {
			t.Errorf("%s: want exit %d\n%s", name, c.code, got)
		}
	}
}

func TestUnfencingSaysThatThereIsNoPrimary(t *testing.T) {
	t.Parallel()

	group := verbtest.Sales(verbtest.WithUnreachableReplica(0), verbtest.WithReplica(2, verbtest.Unseeded))
	group.Status.PrimaryReplica = ""
	group.Annotations = map[string]string{v1alpha1.AnnotationFenced: `[{"replica":"sales-2"}]`}

	a := clitest.Start(t)
	a.Add(t, group)
	verbtest.Run(t, a, "fence", "off", "sales", "sales-2", "--timeout=500ms").Want(t, exit.Timeout,
		"there is no primary now", "waiting for a primary")
}

func TestTheFenceOfARemovedReplicaCanBeLifted(t *testing.T) {
	t.Parallel()

	api := clitest.Start(t)
	api.Add(t, verbtest.Sales(func(group *v1alpha1.SQLServerAvailabilityGroup) {
		group.Annotations = map[string]string{
			v1alpha1.AnnotationFenced: `[{"replica":"sales-2"},{"replica":"sales-3"}]`,
		}
	}))

	verbtest.Run(t, api, "fence", "on", "sales", "sales-3").Want(t, exit.NotFound, "has no replica sales-3")
	verbtest.Run(t, api, "fence", "off", "sales", "sales-3", "--dry-run").Want(t, exit.OK, "no server starts")
	verbtest.Run(t, api, "fence", "off", "sales", "sales-3", "--timeout", "2s").Want(t, exit.OK, "sales-3 unfenced")

	if got := verbtest.SalesAnnotations(api)[v1alpha1.AnnotationFenced]; got != `[{"replica":"sales-2"}]` {
		t.Errorf("the fences are %s, want only that of sales-2", got)
	}

	verbtest.Run(t, api, "fence", "off", "sales", "sales-3").Want(t, exit.NotFound, "has no replica sales-3")
}
