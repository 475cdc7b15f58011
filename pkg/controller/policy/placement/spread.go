package placement

import (
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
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

// Sharing returns the replicas of each node that runs several.
func Sharing(pods map[string]*corev1.Pod) map[string][]string {
	on := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(pods)) {
		if p := pods[name]; p.Spec.NodeName != "" && p.DeletionTimestamp == nil {
			on[p.Spec.NodeName] = append(on[p.Spec.NodeName], name)
		}
	}

	maps.DeleteFunc(on, func(_ string, replicas []string) bool { return len(replicas) < 2 })

	return on
}

// SharedNodes returns the nodes that run several replicas, each with a replica that a restart moves away, or with the
// reason why there is none. It does not know how much room a node has.
func (l Layout) SharedNodes() []v1alpha1.SharedNode {
	var out []v1alpha1.SharedNode
	sharing := Sharing(l.Pods)
	for _, node := range slices.Sorted(maps.Keys(sharing)) {
		s := v1alpha1.SharedNode{Name: node, Replicas: sharing[node]}
		for _, name := range slices.Backward(s.Replicas) {
			if l.Pods[name].Labels[v1alpha1.LabelRole] == v1alpha1.RolePrimary {
				continue // its restart would interrupt writes
			}

			s.Message = l.whyStays(name)
			if s.Message == "" {
				s.Movable = name
				break
			}
		}

		out = append(out, s)
	}

	return out
}

// whyStays returns why the next pod of a replica would not get a node of its own, or "".
func (l Layout) whyStays(replica string) string {
	next := l.Pods[replica].Spec

	next.Affinity = l.Spec.Affinity // the present pod may be pinned to its node
	var free []*corev1.Node
	for i := range l.Nodes {
		if n := &l.Nodes[i]; l.isFreeNode(n) && Accepts(n, next) {
			free = append(free, n)
		}
	}

	volumes := l.Volumes[replica]
	affinity := l.Spec.Affinity
	switch {
	case len(free) == 0:
		return "no other node is free for them"
	case !volumes.Known:
		return "the operator cannot tell on which nodes the volume of " + replica + " can be used"
	case !slices.ContainsFunc(free, volumes.usableOn):
		return "the volume of " + replica + " cannot be used on a free node"
	case affinity != nil && affinity.PodAntiAffinity == nil && len(l.Spec.TopologySpreadConstraints) == 0:
		return "spec.affinity has no podAntiAffinity, so the scheduler does not spread them"
	}

	return ""
}

// isFreeNode reports whether a node takes new pods and runs no replica.
func (l Layout) isFreeNode(n *corev1.Node) bool {
	for _, p := range l.Pods {
		if p.Spec.NodeName == n.Name {
			return false
		}
	}

	return workload.ViewNode(n).Ready && !kubestore.Draining(n)
}

// AwaitedNode explains a pod that is pending because its volumes can be used only on nodes that are being drained. It
// returns "" for any other pod.
func (l Layout) AwaitedNode(replica string) string {
	volumes := l.Volumes[replica]
	var nodes []string
	for i := range l.Nodes {
		if n := &l.Nodes[i]; volumes.usableOn(n) {
			if !kubestore.Draining(n) {
				return ""
			}

			nodes = append(nodes, n.Name)
		}
	}

	if len(volumes.Affinities) == 0 || len(nodes) == 0 {
		return ""
	}

	slices.Sort(nodes)

	where := "is on node " + nodes[0] + ", which is"
	if len(nodes) > 1 {
		where = "can be used only on the nodes " + humanize.Names(nodes) + ", which are"
	}

	return fmt.Sprintf("the pod is pending: its volume %s being drained. It starts when the maintenance is over: %s",
		where, advice.Uncordon(nodes[0]))
}
