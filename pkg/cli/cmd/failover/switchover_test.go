package failover_test

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

// Automatic failover that is off keeps no replica from taking over when a user asks for it.
func TestASwitchoverIsPossibleWithoutAutomaticFailover(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	off := func(replica *v1alpha1.ReplicaStatus) {
		verbtest.NotPromotable("automatic failover, in any words")(replica)
		replica.FailoverOnly = v1alpha1.FailoverOnlyOnRequest
	}
	a.Add(t, verbtest.Sales(verbtest.WithReplica(1, off), verbtest.WithReplica(2, off)))

	got := verbtest.Run(t, a, "failover", "sales", "--dry-run")
	if got.Code != exit.OK ||
		!strings.Contains(got.Stdout, "would promote sales-1") ||
		strings.Contains(got.Stdout, "refused  automatic") {
		t.Error(got)
	}

	if got := verbtest.Run(t, a, "status", "sales"); strings.Count(got.Stdout, "no loss") != 2 {
		t.Errorf("status does not show what a switchover would lose\n%s", got)
	}
}

func TestASwitchoverPassesOverDamagedPages(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	damaged := func(replica *v1alpha1.ReplicaStatus) { replica.DamagedDatabases = []string{"orders"} }
	a.Add(t, verbtest.Sales(verbtest.WithReplica(1, damaged)))

	got := verbtest.Run(t, a, "failover", "sales", "--to", "sales-1", "--dry-run")
	if got.Code != exit.Refused || !strings.Contains(got.Stdout+got.Stderr, "damaged pages") {
		t.Error(got)
	}

	if got := verbtest.Run(t, a, "failover", "sales", "--dry-run"); !strings.Contains(got.Stdout, "promote sales-2") {
		t.Error(got)
	}
}

// The operator responds a moment before the status names the new primary. A script continues with sql,
// which needs that name.
func TestASwitchoverEndsWhenTheNewPrimaryIsKnown(t *testing.T) {
	t.Parallel()

	for primary, code := range map[string]exit.Code{"": exit.Timeout, "sales-1": exit.OK} {
		a := clitest.Start(t)
		q := v1alpha1.Request{ID: "first", Kind: v1alpha1.RequestFailover, Target: "sales-1"}
		a.Add(t, verbtest.Sales(verbtest.WithRequest(q), func(g *v1alpha1.SQLServerAvailabilityGroup) {
			g.Status.LastRequest = &v1alpha1.LastRequestStatus{
				ID:     "first",
				Kind:   string(q.Kind),
				Target: q.Target,
				Result: v1alpha1.RequestRunning,
			}
		}))
		go func() {
			a.Await(
				10*time.Second,
				func(r clitest.Request) bool { return r.Verb == "get" && r.Resource == verbtest.GroupResource },
			)
			a.Change(verbtest.GroupResource, "prod", "sales", func(u *unstructured.Unstructured) {
				_ = unstructured.SetNestedField(u.Object, v1alpha1.RequestDone, "status", "lastRequest", "result")
				_ = unstructured.SetNestedField(u.Object, primary, "status", "primaryReplica")
				verbtest.EditStored(t, u, verbtest.AssignRoles)
			})
		}()

		if got := verbtest.Run(t, a, "failover", "sales", "--to", "sales-1", "--timeout", "3s"); got.Code != code {
			t.Errorf("primary %q:\n%s", primary, got)
		}
	}
}

func TestASwitchoverIsSentAgainOnlyWhileItsPlanHolds(t *testing.T) {
	t.Parallel()

	type group = v1alpha1.SQLServerAvailabilityGroup

	for name, c := range map[string]struct {
		meanwhile func(*group)
		want      exit.Code
	}{
		"only the number has changed": {meanwhile: func(*group) {}, want: exit.OK},
		"a secondary has dropped out": {
			meanwhile: verbtest.WithReplica(2, verbtest.NotPromotable("it is behind")),
			want:      exit.Refused,
		},
		"the primary has changed": {
			meanwhile: func(g *group) { g.Status.PrimaryReplica = "sales-2" },
			want:      exit.Refused,
		},
		"the number keeps changing": {
			meanwhile: verbtest.WithReplica(0, func(r *v1alpha1.ReplicaStatus) { r.SequenceNumber++ }),
			want:      exit.Refused,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := clitest.Start(t)
			a.Add(t, verbtest.Sales())
			a.React(func(_ string, u *unstructured.Unstructured) {
				request, _ := v1alpha1.ParseRequest(u.GetAnnotations()[v1alpha1.AnnotationRequest])
				if request == nil {
					return
				}

				g := verbtest.Sales(verbtest.WithRequest(*request))
				primary := &g.Status.ReplicaStatuses[0]
				primary.SequenceNumber = max(primary.SequenceNumber+1, request.ExpectedSequence)

				c.meanwhile(g)

				g.Status.LastRequest = &v1alpha1.LastRequestStatus{
					ID: request.ID, Result: v1alpha1.RequestRefused, Reason: ag.ReasonStaleView,
				}
				if request.ExpectedSequence == primary.SequenceNumber {
					verbtest.Reconcile(g)
				}

				u.Object["status"], _ = runtime.DefaultUnstructuredConverter.ToUnstructured(&g.Status)
			})

			if got := verbtest.Run(t, a, "failover", "sales", "--yes"); got.Code != c.want {
				t.Errorf("want exit %d\n%s", c.want, got)
			}
		})
	}
}

func oldPrimaryResolves(g *v1alpha1.SQLServerAvailabilityGroup) {
	g.Status.Phase = v1alpha1.PhaseDegraded
	g.Status.ReplicaStatuses[0].Role = "RESOLVING"
	g.Status.ReplicaStatuses[0].State = "resolving"
}

func TestASwitchoverReturnsWhenTheOldPrimaryHasRejoined(t *testing.T) {
	t.Parallel()
	a := verbtest.StartWithOperator(t, verbtest.Sales(), oldPrimaryResolves)

	go func() {
		a.AwaitAll(10*time.Second, func(requests []clitest.Request) bool {
			readsAfterPatch := -1
			for _, request := range requests {
				if request.Verb == "patch" || readsAfterPatch >= 0 {
					readsAfterPatch++
				}
			}

			return readsAfterPatch >= 2
		})
		a.Change(
			verbtest.GroupResource,
			"prod",
			"sales",
			func(stored *unstructured.Unstructured) { verbtest.EditStored(t, stored, verbtest.Reconcile) },
		)
	}()

	got := verbtest.Run(t, a, "failover", "sales", "--yes")
	got.WantVerbatim(t, exit.OK, "waiting for sales-0 to rejoin", "sales-0 rejoined as a secondary")
}

func TestASwitchoverHasSucceededEvenIfTheOldPrimaryStaysAway(t *testing.T) {
	t.Parallel()
	a := verbtest.StartWithOperator(t, verbtest.Sales(), oldPrimaryResolves)

	got := verbtest.Run(t, a, "failover", "sales", "--yes", "--timeout", "1s", "-o", "json")
	got.WantVerbatim(t, exit.OK, "done, but still waiting for sales-0 to rejoin", `"result": "Done"`)

	if !strings.Contains(got.Stdout, "sales-0 is offline") || strings.Contains(got.Stderr, "sales-0 is offline") {
		t.Errorf("want the operator's own steps only in the document\n%s", got)
	}
}
