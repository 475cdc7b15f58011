package phases

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/hibernation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// BrokenReplicas returns the replicas whose servers do not run and cannot start. Such a server has nothing to finish,
// so a hibernation does not wait for it.
func (r *Runner) BrokenReplicas(ctx context.Context, sc *scope.Scope) []string {
	var broken []string

	for _, name := range sc.Server.Replicas {
		// The scope lacks a pod if the pass has failed before it was read.
		pod := r.cachedOwnPod(ctx, sc, name)
		hasWaitedTooLong := r.Clock.Since(startOfWait(pod, sc.Claims[name])) >= hibernation.WakeLimit

		if !mayRunServer(sc, pod) && isKeptFromStarting(sc, name, hasWaitedTooLong) {
			broken = append(broken, name)
		}
	}

	return broken
}

// mayRunServer reports whether a pod runs its server, or is on a node that no longer tells. pod may be nil.
func mayRunServer(sc *scope.Scope, pod *corev1.Pod) bool {
	return pod != nil && (workload.HasRunningContainer(pod) || slices.Contains(sc.NodesDown, pod.Spec.NodeName))
}

// isKeptFromStarting reports whether a known cause keeps a replica's server from starting. The hold of a hibernation
// counts as one, because the checks that have found the cause do not run under it.
func isKeptFromStarting(sc *scope.Scope, replica string, hasWaitedTooLong bool) bool {
	return sc.Lifecycle.KeepsServersDown() || slices.ContainsFunc(sc.Problems, func(problem scope.Problem) bool {
		concernsReplica := problem.Replica() == replica || problem.BlocksPods

		return concernsReplica && !problem.IsBeingRetried && (preventsStart(problem) || hasWaitedTooLong)
	})
}

// preventsStart reports whether a problem keeps a server from starting, and is more than the usual wait for a volume,
// or for a node that an autoscaler adds. Those count only after hibernation.WakeLimit.
func preventsStart(problem scope.Problem) bool {
	isUsualWait := problem.Reason == v1alpha1.ReasonVolumePending || problem.Reason == v1alpha1.ReasonUnschedulable

	return problem.AffectsPods() && !isUsualWait && !problem.IsBeingRetried
}

// startOfWait returns since when a replica waits for a node or a volume. pod and dataClaim may be nil. Without both
// there is nothing to wait for, and it returns the zero time.
func startOfWait(pod *corev1.Pod, dataClaim *corev1.PersistentVolumeClaim) time.Time {
	switch {
	case pod != nil:
		return pod.CreationTimestamp.Time
	case dataClaim != nil:
		return dataClaim.CreationTimestamp.Time
	}

	return time.Time{}
}

// whyPinnedPodMustStay names a pod that waits for the node of its predecessor, or returns "". That pod is the only
// record that the predecessor may still use the volume, so without it a server could start elsewhere (safety rule R8).
func whyPinnedPodMustStay(sc *scope.Scope) string {
	for _, name := range sc.Server.Replicas {
		pod := sc.Pods[name]
		if pod == nil || pod.Spec.NodeName != "" {
			continue
		}

		if node := workload.PinnedTo(pod); node != "" {
			return name + " waits for node " + node + ", where its previous pod may still be running. " +
				"Make that node schedulable; if that pod has certainly stopped, confirm it: " +
				advice.On(pod.Namespace, "pod", name).Delete()
		}
	}

	return ""
}
