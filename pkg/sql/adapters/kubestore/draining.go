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

// IsDraining reports whether a node is cordoned, or marked for removal by an autoscaler.
func IsDraining(node *corev1.Node) bool {
	return node.Spec.Unschedulable || slices.ContainsFunc(node.Spec.Taints, func(taint corev1.Taint) bool {
		return taint.Key == taintClusterAutoscaler || taint.Key == taintKarpenter
	})
}
