package kubestore

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// Taints by which autoscalers mark a node just before they evict its pods. Neither of them cordons it by default.
const (
	taintClusterAutoscaler = "ToBeDeletedByClusterAutoscaler"
	taintKarpenter         = "karpenter.sh/disrupted"
)

// Draining reports whether a node is cordoned, or marked for removal by an autoscaler.
func Draining(n *corev1.Node) bool {
	return n.Spec.Unschedulable || slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool {
		return t.Key == taintClusterAutoscaler || t.Key == taintKarpenter
	})
}
