package group

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/placement"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/podstate/podstatetest"
)

// scopeWithFailingSidecars returns the scope of the group shop, whose primary is shop-0. The sidecars of the given
// replicas fail.
func scopeWithFailingSidecars(failing ...string) *scope.Scope {
	group := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "shop"}}
	group.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, 3)
	sc := scope.New(desired.For(group), group)

	for _, name := range sc.Server.Replicas {
		sc.Pods[name] = podstatetest.CrashingSidecar(name, time.Now())
	}

	sc.Pods["shop-0"].Labels = map[string]string{v1alpha1.LabelRole: v1alpha1.RolePrimary}

	for _, name := range failing {
		sc.SidecarProblems = append(sc.SidecarProblems,
			scope.ProblemOf(v1alpha1.ReasonSidecarFailing, name, advice.Say("sidecar agent fails")))
	}

	return sc
}

func TestBudget_WithFailingSidecarsLeavesOutOnlyThePodsThatMayGo(t *testing.T) {
	t.Parallel()

	usual := placement.Budget{MinAvailable: 2}
	for name, c := range map[string]struct {
		chosen                  placement.Budget
		draining, missing, want []string
	}{
		"no drain":           {chosen: usual, want: []string{"shop-1"}},
		"the primary's node": {chosen: usual, draining: []string{"node-of-shop-0"}, want: []string{"shop-0"}},
		"two nodes": {
			chosen:   usual,
			draining: []string{"node-of-shop-0", "node-of-shop-2"},
			want:     []string{"shop-2"},
		},
		"a server is missing": {chosen: usual, missing: []string{"shop-2"}, want: []string{"shop-2"}},
		"evictions are held":  {chosen: placement.Budget{MinAvailable: 3}},
		"nothing is known":    {chosen: placement.Budget{MinAvailable: 2, Keep: true}},
	} {
		sc := scopeWithFailingSidecars("shop-0", "shop-1", "shop-2")
		sc.Draining = c.draining
		budget := sc.Server.PodDisruptionBudget()
		allowOnlyEvictionsOf(budget, evictableReplicas(sc, placement.BudgetFacts{Missing: c.missing}, c.chosen), 3)

		selector, err := metav1.LabelSelectorAsSelector(budget.Spec.Selector)
		if err != nil {
			t.Fatal(err)
		}

		var leftOut []string
		for _, replica := range sc.Server.Replicas {
			if !selector.Matches(labels.Set(sc.Server.ReplicaLabels(replica))) {
				leftOut = append(leftOut, replica)
			}
		}

		if diff := cmp.Diff(c.want, leftOut); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestRollout_StopsWhileItCouldSpreadAFailingSidecar(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		failing     []string
		onlyRestart bool
		want        string
	}{
		"the new pod fails":      {failing: []string{"shop-2"}, want: "on shop-2, sidecar agent fails"},
		"an old pod fails":       {failing: []string{"shop-1"}},
		"all have failed before": {failing: []string{"shop-0", "shop-1", "shop-2"}},
		"no setting has changed": {failing: []string{"shop-2"}, onlyRestart: true},
	} {
		sc := scopeWithFailingSidecars(c.failing...)
		sc.Outdated = []string{"shop-0", "shop-1"}

		if c.onlyRestart {
			for replica, pod := range sc.Pods {
				pod.Annotations[v1alpha1.AnnotationDigest] = sc.PodDigest(replica)
			}
		}

		if got := sc.WhySidecarsHoldRollout(); got != c.want {
			t.Errorf("%s: the rollout waits because %q, want %q", name, got, c.want)
		}
	}
}

func TestSidecarsReady_FollowsThePods(t *testing.T) {
	t.Parallel()

	sc := scopeWithFailingSidecars("shop-1")
	expect := func(want metav1.ConditionStatus) {
		t.Helper()
		sc.FillSidecars(sc.Server.View, time.Now())

		var got metav1.ConditionStatus
		if c := meta.FindStatusCondition(sc.Server.Group.Status.Conditions, v1alpha1.ConditionSidecarsReady); c != nil {
			got = c.Status
		}

		if got != want {
			t.Errorf("the condition is %q, want %q", got, want)
		}
	}

	expect(metav1.ConditionFalse)

	sc.SidecarProblems = nil

	expect(metav1.ConditionTrue)
	delete(sc.Pods, "shop-1")
	expect(metav1.ConditionUnknown)
	clear(sc.Pods)
	expect("")
}
