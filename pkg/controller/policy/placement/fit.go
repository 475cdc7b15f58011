package placement

import (
	"slices"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	scheduling "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
)

// Volumes says where the volumes of a pod can be used.
type Volumes struct {
	// Known is false if a volume is not bound yet or cannot be read.
	Known bool
	// Affinities has the required node affinity of each volume that has one.
	Affinities []*corev1.NodeSelector
}

// usableOn reports whether the node matches the node affinity of every volume.
func (v Volumes) usableOn(node *corev1.Node) bool {
	return !slices.ContainsFunc(v.Affinities, func(selector *corev1.NodeSelector) bool {
		return !Selects(selector, node)
	})
}

// Selects reports whether a volume's node affinity allows the node, by the scheduler's rule. A nil selector allows
// every node.
func Selects(selector *corev1.NodeSelector, node *corev1.Node) bool {
	if selector == nil {
		return true
	}

	matches, _ := scheduling.MatchNodeSelectorTerms(node, selector) // an invalid term matches no node

	return matches
}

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
