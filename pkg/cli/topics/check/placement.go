package check

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/podstate"
)

// checkControllerSpread warns if the ready controllers share a node although there is another. It adds no row about
// what the user may not read.
func (ch *Checker) checkControllerSpread(ctx context.Context, s *section, namespace string) {
	controllers := ch.readyPods(ctx, namespace, client.MatchingLabels{manifests.LabelPart: manifests.LabelPartValue})
	if len(controllers) < 2 {
		return
	}

	last := controllers[len(controllers)-1]
	node := last.Spec.NodeName

	if usesOtherNode(controllers, node) || !ch.hasOtherNode(ctx, node) {
		return
	}

	s.addWarning(CodeControllersShareNode, "spread",
		fmt.Sprintf("all %d ready controllers run on %s: if that node is lost, nothing fails over",
			len(controllers), node),
		"delete one, and its successor prefers another node: "+
			ch.Self.Kubectl("-n %s delete pod %s", namespace, last.Name))
}

// hasOtherNode reports whether another node runs a replica, or accepts new pods. The replicas answer that for a user
// who may not list nodes.
func (ch *Checker) hasOtherNode(ctx context.Context, name string) bool {
	replicas := ch.readyPods(ctx, ch.Namespace, client.MatchingLabels{v1alpha1.LabelManagedBy: v1alpha1.ManagedBy})
	if usesOtherNode(replicas, name) {
		return true
	}

	var nodes corev1.NodeList

	return ch.Client.List(ctx, &nodes) == nil && slices.ContainsFunc(nodes.Items, func(node corev1.Node) bool {
		return node.Name != name && isNodeReady(&node) && !node.Spec.Unschedulable && len(node.Spec.Taints) == 0 &&
			unsupportedPlatform(&node) == ""
	})
}

// readyPods returns the ready pods with these labels that are not being deleted, or nil if they cannot be listed.
func (ch *Checker) readyPods(ctx context.Context, namespace string, labels client.MatchingLabels) []corev1.Pod {
	var pods corev1.PodList
	if ch.Client.List(ctx, &pods, client.InNamespace(namespace), labels) != nil {
		return nil
	}

	return slices.DeleteFunc(pods.Items, func(pod corev1.Pod) bool {
		return !podstate.Ready(&pod) || pod.DeletionTimestamp != nil
	})
}

func usesOtherNode(pods []corev1.Pod, node string) bool {
	return slices.ContainsFunc(pods, func(pod corev1.Pod) bool { return pod.Spec.NodeName != node })
}
