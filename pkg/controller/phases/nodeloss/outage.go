package nodeloss

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// outageWindow is how long a NotReady node counts as part of an outage. Some clusters keep stopped nodes for months.
const outageWindow = 15 * time.Minute

// taintShutDown is on a node whose machine the cloud reports as stopped.
const taintShutDown = "node.cloudprovider.kubernetes.io/shutdown"

// whyOutageIsWidespread returns a message if so many nodes are NotReady that the network or the control plane is the
// likely cause, and otherwise "". The instance must not move then. Its own node always counts as lost, so that the
// status can warn before that node fails.
func (f Facts) whyOutageIsWidespread() string {
	// own is 1 if the instance's node exists. ready and lost count only the other nodes.
	var own, ready, lost int

	for i := range f.AllNodes {
		switch node := &f.AllNodes[i]; {
		case node.Name == f.LastPod.Node:
			own++
		case workload.ViewNode(node).Ready:
			ready++
		case !isLongDownOrOff(node, f.Now):
			lost++
		}
	}

	if lost == 0 || own+lost <= ready {
		return ""
	}

	return fmt.Sprintf("most nodes are NotReady once its own is lost (%d of %d), which points to the network or "+
		"the control plane. A node no longer counts when it has been NotReady for %s",
		own+lost, own+lost+ready, humanize.Age(outageWindow))
}

// isLongDownOrOff reports whether a NotReady node is known to be off, or has been NotReady for long. Such a node is no
// sign of a current outage.
func isLongDownOrOff(node *corev1.Node, now time.Time) bool {
	knownToBeOff := slices.ContainsFunc(node.Spec.Taints, func(taint corev1.Taint) bool {
		return taint.Key == taintShutDown || taint.Key == corev1.TaintNodeOutOfService
	})

	return knownToBeOff || slices.ContainsFunc(node.Status.Conditions, func(condition corev1.NodeCondition) bool {
		since := condition.LastTransitionTime

		return condition.Type == corev1.NodeReady && !since.IsZero() && now.Sub(since.Time) > outageWindow
	})
}
