package kubestore

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Cluster shows pods and nodes as the API server does. The reader may be a cache: the end of a
// container does not change back. What a node proves does, and is read again with [Nodes].
type Cluster struct {
	Reader client.Reader
}

// Pods implements observe.Cluster.
func (a Cluster) Pods(ctx context.Context, key ag.Key, replicas []string) ([]ag.Pod, []ag.Node, error) {
	pods := make([]ag.Pod, len(replicas))
	for i, name := range replicas {
		var pod corev1.Pod
		err := a.Reader.Get(ctx, types.NamespacedName{Namespace: key.Namespace, Name: name}, &pod)
		switch {
		case apierrors.IsNotFound(err):
		case err != nil:
			return nil, nil, fmt.Errorf("read pod %s/%s: %w", key.Namespace, name, err)
		case !belongsToGroup(&pod, key.Name):
			// A pod of that name that is not ours is no replica of this group.
		default:
			pods[i] = convertPod(&pod)
		}

		var claim corev1.PersistentVolumeClaim
		err = a.Reader.Get(ctx, types.NamespacedName{
			Namespace: key.Namespace,
			Name:      v1alpha1.VolumeData + "-" + name,
		}, &claim)
		switch {
		case apierrors.IsNotFound(err):
			pods[i].VolumeLoss = ag.VolumeDeleted
		case err != nil:
			return nil, nil, fmt.Errorf("read claim of %s/%s: %w", key.Namespace, name, err)
		default:
			pods[i].PVCUID, pods[i].VolumeLoss = string(claim.UID), dataVolumeLoss(&claim)
		}
	}

	nodes, err := a.listNodes(ctx)
	if err != nil {
		return nil, nil, err
	}

	for i := range pods {
		for _, n := range nodes {
			if n.Name == pods[i].Node && n.Name != "" {
				pods[i].NodeReady, pods[i].BootID, pods[i].OutOfService = n.Ready, n.BootID, n.OutOfService
				pods[i].NodeDraining = n.Draining
			}
		}
	}

	return pods, nodes, nil
}

// belongsToGroup tells whether a pod is the group's. Its owner says so too, so that a primary is not lost with a label.
func belongsToGroup(pod *corev1.Pod, group string) bool {
	owner := metav1.GetControllerOf(pod)

	return pod.Labels[v1alpha1.LabelAG] == group ||
		(owner != nil && owner.Kind == "SQLServerAvailabilityGroup" && owner.Name == group)
}

// listNodes reads all nodes: those of recorded holders outlive their pods. A namespaced
// installation may not read nodes: then nothing is known of them.
func (a Cluster) listNodes(ctx context.Context) ([]ag.Node, error) {
	var list corev1.NodeList

	err := a.Reader.List(ctx, &list, client.UnsafeDisableDeepCopy)
	if apierrors.IsForbidden(err) {
		return nil, nil
	}

	if err != nil {
		return nil, fmt.Errorf("read nodes: %w", err)
	}

	nodes := make([]ag.Node, 0, len(list.Items))
	for i := range list.Items {
		nodes = append(nodes, convertNode(&list.Items[i]))
	}

	slices.SortFunc(nodes, func(a, b ag.Node) int { return strings.Compare(a.Name, b.Name) })

	return nodes, nil
}

// Nodes reads single nodes; the reader must not be a cache.
type Nodes struct{ Reader client.Reader }

// Node implements agops.Nodes.
func (a Nodes) Node(ctx context.Context, name string) (ag.Node, error) {
	var n corev1.Node
	if err := a.Reader.Get(ctx, types.NamespacedName{Name: name}, &n); err != nil {
		return ag.Node{}, fmt.Errorf("read node %s: %w", name, err)
	}

	return convertNode(&n), nil
}

func convertNode(n *corev1.Node) ag.Node {
	out := ag.Node{Name: n.Name, BootID: n.Status.NodeInfo.BootID, Draining: Draining(n)}
	for _, c := range n.Status.Conditions {
		if c.Type == corev1.NodeReady {
			out.Ready = c.Status == corev1.ConditionTrue
		}
	}

	for _, t := range n.Spec.Taints {
		if t.Key == corev1.TaintNodeOutOfService {
			out.OutOfService = true
		}
	}

	return out
}

// portNameTDS names the container port of the TDS listener.
const portNameTDS = "tds"

func convertPod(p *corev1.Pod) ag.Pod {
	out := ag.Pod{
		Exists:      true,
		UID:         string(p.UID),
		IP:          p.Status.PodIP,
		Node:        p.Spec.NodeName,
		Phase:       string(p.Status.Phase),
		Terminating: p.DeletionTimestamp != nil,
		EndedBy:     explainTermination(p),
	}
	switch p.Labels[v1alpha1.LabelRole] {
	case v1alpha1.RolePrimary:
		out.RoleLabel = ag.RolePrimary
	case v1alpha1.RoleSecondary:
		out.RoleLabel = ag.RoleSecondary
	}

	for _, c := range p.Status.Conditions {
		if c.Type == corev1.PodReady {
			out.Ready = c.Status == corev1.ConditionTrue
			if out.Ready {
				out.ReadySince = c.LastTransitionTime.UTC()
			}
		}
	}

	for _, c := range p.Spec.Containers {
		for _, port := range c.Ports {
			if c.Name == v1alpha1.ContainerName && port.Name == portNameTDS {
				out.Port = port.ContainerPort
			}
		}
	}

	for i := range p.Status.ContainerStatuses {
		if s := &p.Status.ContainerStatuses[i]; s.Name == v1alpha1.ContainerName {
			out.Container = convertContainer(s)
		}
	}

	return out
}

func convertContainer(s *corev1.ContainerStatus) ag.Container {
	c := ag.Container{ID: s.ContainerID, Restarts: s.RestartCount}
	if s.State.Running != nil {
		c.Running = true
		c.StartedAt = s.State.Running.StartedAt.UTC()
	}

	if s.State.Waiting != nil {
		c.WaitingReason = s.State.Waiting.Reason
		c.WaitingMessage = s.State.Waiting.Message
	}

	ended := s.State.Terminated
	if ended == nil {
		ended = s.LastTerminationState.Terminated
	}

	if ended != nil {
		c.TerminatedID = ended.ContainerID
		c.TerminatedReason = ended.Reason
		c.ExitCode = ended.ExitCode
	}

	return c
}
