package placement

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	scheduling "k8s.io/component-helpers/scheduling/corev1"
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
