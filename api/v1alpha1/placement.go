package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Reasons of status.drain, and of the condition RollingChange during a drain.
const (
	// ReasonNodeDraining means that a pod is on a node that is being drained.
	ReasonNodeDraining = "NodeDraining"
	// ReasonDrainWaits means that the drain has been blocked for five minutes. It is also the reason of
	// the event that says so.
	ReasonDrainWaits = "DrainWaits"
)

// Pods on nodes that are cordoned, or that an autoscaler is about to remove.
type DrainStatus struct {
	// Names of these nodes.
	// +listType=atomic
	Nodes []string `json:"nodes,omitempty"`
	// NodeDraining, or DrainWaits once the drain has been blocked for five minutes.
	Reason string `json:"reason,omitempty"`
	// What happens to the pods, or why they stay.
	Message string `json:"message,omitempty"`
	// Since when the primary cannot leave or a pod cannot be evicted. Empty if nothing is blocked.
	BlockedSince *metav1.Time `json:"blockedSince,omitempty"`
}

// A node that runs several replicas of the group.
type SharedNode struct {
	// Name of the node.
	Name string `json:"name"`
	// Replicas on the node.
	// +listType=atomic
	Replicas []string `json:"replicas,omitempty"`
	// Replica that can move to a free node if you restart it. Empty if none can.
	Movable string `json:"movable,omitempty"`
	// Why no replica can move.
	Message string `json:"message,omitempty"`
}

// RollingOut reports whether the condition RollingChange means that the operator is replacing pods. The condition is
// also true while the drain of a node is blocked, but the operator then replaces nothing.
func RollingOut(rollingChange metav1.Condition) bool {
	return rollingChange.Status == metav1.ConditionTrue && rollingChange.Reason != ReasonDrainWaits
}
