// Package nodefit says which nodes a pod may use, for both the operator and the plugin.
package nodefit

import (
	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	scheduling "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
)

// Accepts reports whether the scheduler may put a pod on a node, judging by the pod's node selector, node affinity and
// tolerations. It does not check whether the node has room.
func Accepts(node *corev1.Node, pod corev1.PodSpec) bool {
	matches, _ := nodeaffinity.GetRequiredNodeAffinity(&corev1.Pod{Spec: pod}).Match(node)
	preventsScheduling := func(t *corev1.Taint) bool { return t.Effect != corev1.TaintEffectPreferNoSchedule }
	const withComparisonOperators = true // tolerations may use Lt and Gt
	_, tainted := scheduling.FindMatchingUntoleratedTaint(
		logr.Discard(), node.Spec.Taints, pod.Tolerations, preventsScheduling, withComparisonOperators,
	)

	return matches && !tainted
}
