package placement

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/nodefit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Layout is where the pods of a group or an instance are, and where they can go.
type Layout struct {
	Spec *v1alpha1.ServerSpec
	// Pods and Volumes are by replica.
	Pods    map[string]*corev1.Pod
	Volumes map[string]Volumes
	// Nodes are all nodes of the cluster.
	Nodes []corev1.Node
}

// ReplicasBySharedNode returns the replicas of each node that runs several.
func ReplicasBySharedNode(pods map[string]*corev1.Pod) map[string][]string {
	replicasByNode := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(pods)) {
		if pod := pods[name]; pod.Spec.NodeName != "" && pod.DeletionTimestamp == nil {
			replicasByNode[pod.Spec.NodeName] = append(replicasByNode[pod.Spec.NodeName], name)
		}
	}

	maps.DeleteFunc(replicasByNode, func(_ string, replicas []string) bool { return len(replicas) < 2 })

	return replicasByNode
}

// SharedNodes returns the nodes that run more than one replica. Each entry names a secondary that a restart would move
// to a free node, or says why there is none. Whether that node has enough room is not checked.
func (l Layout) SharedNodes() []v1alpha1.SharedNode {
	var sharedNodes []v1alpha1.SharedNode
	replicasByNode := ReplicasBySharedNode(l.Pods)
	for _, node := range slices.Sorted(maps.Keys(replicasByNode)) {
		shared := v1alpha1.SharedNode{Name: node, Replicas: replicasByNode[node]}
		for _, name := range slices.Backward(shared.Replicas) {
			if l.Pods[name].Labels[v1alpha1.LabelRole] == v1alpha1.RolePrimary {
				continue // its restart would interrupt writes
			}

			shared.Message = l.whyCannotMoveToFreeNode(name)
			if shared.Message == "" {
				shared.Movable = name
				break
			}
		}

		sharedNodes = append(sharedNodes, shared)
	}

	return sharedNodes
}

// whyCannotMoveToFreeNode returns why the next pod of a replica would not get a node of its own, or "".
func (l Layout) whyCannotMoveToFreeNode(replica string) string {
	nextPod := l.Pods[replica].Spec

	nextPod.Affinity = l.Spec.Affinity // the present pod may be pinned to its node
	var freeNodes []*corev1.Node
	for i := range l.Nodes {
		if node := &l.Nodes[i]; l.isFreeNode(node) && nodefit.Accepts(node, nextPod) {
			freeNodes = append(freeNodes, node)
		}
	}

	volumes := l.Volumes[replica]
	affinity := l.Spec.Affinity
	switch {
	case len(freeNodes) == 0:
		return "no other node is free for them"
	case !volumes.Known:
		return "the operator cannot tell on which nodes the volume of " + replica + " can be used"
	case !slices.ContainsFunc(freeNodes, volumes.usableOn):
		return "the volume of " + replica + " cannot be used on a free node"
	case affinity != nil && affinity.PodAntiAffinity == nil && len(l.Spec.TopologySpreadConstraints) == 0:
		return "spec.affinity has no podAntiAffinity, so the scheduler does not spread them"
	}

	return ""
}

// isFreeNode reports whether a node takes new pods and runs no replica.
func (l Layout) isFreeNode(node *corev1.Node) bool {
	for _, pod := range l.Pods {
		if pod.Spec.NodeName == node.Name {
			return false
		}
	}

	return workload.ViewNode(node).Ready && !kubestore.IsDraining(node)
}

// DescribeWaitForDrainedNode explains a replica whose pod cannot be scheduled, because every node that can use its
// volumes is being drained. It returns nil in any other case.
func (l Layout) DescribeWaitForDrainedNode(replica string) *advice.Explanation {
	volumes := l.Volumes[replica]
	var nodes []string
	for i := range l.Nodes {
		if node := &l.Nodes[i]; volumes.usableOn(node) {
			if !kubestore.IsDraining(node) {
				return nil
			}

			nodes = append(nodes, node.Name)
		}
	}

	if len(volumes.Affinities) == 0 || len(nodes) == 0 {
		return nil
	}

	slices.Sort(nodes)

	where := "is on node " + nodes[0] + ", which is"
	if len(nodes) > 1 {
		where = "can be used only on the nodes " + humanize.Names(nodes) + ", which are"
	}

	return &advice.Explanation{
		Sentence: "the pod is pending: its volume " + where + " being drained",
		Steps:    []advice.Step{advice.Do("It starts when the maintenance is over", advice.Uncordon(nodes[0]))},
	}
}
