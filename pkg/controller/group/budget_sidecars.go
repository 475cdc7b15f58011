package group

import (
	"slices"

	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/placement"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// sidecarsMisleadBudget reports whether Kubernetes may count a pod as not ready although its server is. It would then
// allow the eviction of all such pods at once, and of no other.
func sidecarsMisleadBudget(sc *scope.Scope) bool {
	return slices.ContainsFunc(sc.SidecarProblems, func(p scope.Problem) bool {
		return workload.Ready(sc.Pods[p.Replica()])
	})
}

// evictableReplicas returns the replicas whose pods the chosen budget would let go, if Kubernetes counted servers
// instead of pods. They are those whose server is not ready, and at most one other.
func evictableReplicas(sc *scope.Scope, facts placement.BudgetFacts, chosen placement.Budget) []string {
	evictable := slices.Clone(facts.Missing)

	ready := slices.DeleteFunc(slices.Clone(sc.Server.Replicas), func(name string) bool {
		return slices.Contains(facts.Missing, name)
	})
	if chosen.Keep || len(ready) <= max(chosen.MinAvailable, 0) {
		return evictable
	}

	// A pod on a node that is being drained goes first, and among equals a secondary.
	rank := func(name string) int {
		rank := 0
		if !sc.IsOnDrainingNode(name) {
			rank += 2
		}

		if sc.Pods[name].Labels[v1alpha1.LabelRole] == v1alpha1.RolePrimary {
			rank++
		}

		return rank
	}

	return append(evictable, slices.MinFunc(ready, func(a, b string) int { return rank(a) - rank(b) }))
}

// allowOnlyEvictionsOf changes a budget so that it does not depend on the readiness of pods: it does not select the
// pods of the evictable replicas, and allows no eviction of any other.
func allowOnlyEvictionsOf(budget *policyv1.PodDisruptionBudget, evictable []string, replicaCount int) {
	budget.Spec.MinAvailable = ptr.To(intstr.FromInt(replicaCount))
	budget.Spec.UnhealthyPodEvictionPolicy = ptr.To(policyv1.IfHealthyBudget)

	if len(evictable) > 0 {
		budget.Spec.Selector.MatchExpressions = []metav1.LabelSelectorRequirement{
			{Key: v1alpha1.LabelReplica, Operator: metav1.LabelSelectorOpNotIn, Values: evictable},
		}
	}
}
