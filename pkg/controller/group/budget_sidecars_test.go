package group

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/kubernetes/scheme"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/podstate"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/podstate/podstatetest"
)

// withCrashingSidecars returns the facts of a healthy group of three, in which the sidecars of these replicas crash.
func withCrashingSidecars(replicas ...string) status.GroupFacts {
	facts := threeInStep()
	for _, name := range replicas {
		facts.Scope.Pods[name] = podstatetest.CrashingSidecar(name, statustest.Now)
		facts.Scope.SidecarProblems = append(facts.Scope.SidecarProblems,
			scope.ProblemOf(v1alpha1.ReasonSidecarFailing, name, advice.Say("")))
	}

	facts.Scope.Pods["shop-0"].Labels = map[string]string{v1alpha1.LabelRole: v1alpha1.RolePrimary}

	return facts
}

// evictablePods returns the pods that the API server would evict under this budget, if it were asked for each alone.
func evictablePods(t *testing.T, budget *policyv1.PodDisruptionBudget, sc *scope.Scope) []string {
	t.Helper()

	selector, err := metav1.LabelSelectorAsSelector(budget.Spec.Selector)
	if err != nil {
		t.Fatal(err)
	}

	isSelected := func(name string) bool { return selector.Matches(labels.Set(sc.Server.ReplicaLabels(name))) }
	isReady := func(name string) bool { return podstate.ReadyCondition(sc.Pods[name]).Status == corev1.ConditionTrue }

	spare := -budget.Spec.MinAvailable.IntValue()
	for _, name := range sc.Server.Replicas {
		if isSelected(name) && isReady(name) {
			spare++
		}
	}

	return slices.DeleteFunc(slices.Clone(sc.Server.Replicas), func(name string) bool {
		switch {
		case !isSelected(name):
			return false
		case isReady(name):
			return spare <= 0
		}

		return *budget.Spec.UnhealthyPodEvictionPolicy != policyv1.AlwaysAllow && spare < 0
	})
}

// The steps run in order, because each finds the budget that the previous one has left.
func TestBudget_CountsServersInsteadOfPodsWhileSidecarsFail(t *testing.T) {
	t.Parallel()

	draining := withCrashingSidecars("shop-1")
	draining.Scope.Draining = []string{"node-shop-2"}

	serverDown := withCrashingSidecars("shop-0", "shop-1", "shop-2")
	serverDown.Scope.Pods["shop-2"].Status.ContainerStatuses[podstatetest.Server].Ready = false

	// The sidecars run again, and only the pods still have them.
	unknown := threeInStep()
	unknown.Report = nil
	unknown.Scope.Pods["shop-1"].Annotations = map[string]string{v1alpha1.AnnotationSidecars: "agent"}

	api := fake.NewClientBuilder().Build()
	r := &Reconciler{Client: &kube.Client{
		Client: api,
		Live:   api,
		Scheme: scheme.Scheme,
		Clock:  clocktesting.NewFakeClock(statustest.Now),
	}}

	for _, step := range []struct {
		name  string
		facts status.GroupFacts
		want  []string
	}{
		{
			name:  "all sidecars fail",
			facts: withCrashingSidecars("shop-0", "shop-1", "shop-2"),
			want:  []string{"shop-1"},
		},
		{name: "a node without a failing sidecar is drained", facts: draining, want: []string{"shop-2"}},
		{name: "a server is down", facts: serverDown, want: []string{"shop-2"}},
		{name: "no primary reports", facts: unknown, want: []string{}},
		{name: "no sidecar is left", facts: threeInStep(), want: []string{"shop-0", "shop-1", "shop-2"}},
	} {
		sc := step.facts.Scope
		if err := r.applyDisruptionBudget(t.Context(), sc, step.facts.Group, step.facts.Report); err != nil {
			t.Fatal(err)
		}

		var budget policyv1.PodDisruptionBudget
		if err := api.Get(t.Context(), client.ObjectKeyFromObject(step.facts.Group), &budget); err != nil {
			t.Fatal(err)
		}

		if diff := cmp.Diff(step.want, evictablePods(t, &budget, sc)); diff != "" {
			t.Errorf("%s: pods that can be evicted (-want +got):\n%s", step.name, diff)
		}
	}
}
