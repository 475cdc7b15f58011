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

func (v Volumes) usableOn(n *corev1.Node) bool {
	return !slices.ContainsFunc(v.Affinities, func(s *corev1.NodeSelector) bool { return !Selects(s, n) })
}

// Selects applies the scheduler's rule for the node affinity of a volume. A nil selector matches every node.
func Selects(selector *corev1.NodeSelector, node *corev1.Node) bool {
	if selector == nil {
		return true
	}

	matches, _ := scheduling.MatchNodeSelectorTerms(node, selector) // an invalid term matches no node

	return matches
}

// Accepts reports whether the name, labels and taints of a node allow a pod.
func Accepts(node *corev1.Node, pod corev1.PodSpec) bool {
	matches, _ := nodeaffinity.GetRequiredNodeAffinity(&corev1.Pod{Spec: pod}).Match(node)
	preventsScheduling := func(t *corev1.Taint) bool { return t.Effect != corev1.TaintEffectPreferNoSchedule }
	_, tainted := scheduling.FindMatchingUntoleratedTaint(
		logr.Discard(), node.Spec.Taints, pod.Tolerations, preventsScheduling, true,
	)

	return matches && !tainted
}
