package phases

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/podstate"
)

// inspectSidecars records what is wrong with the sidecars of a replica's pod. That is kept apart from the problems of
// the scope, which concern the server.
func (r *Runner) inspectSidecars(sc *scope.Scope, pod *corev1.Pod) {
	trouble := workload.DiagnoseSidecars(pod, r.Clock.Now())
	if trouble == nil {
		return
	}

	sc.SidecarProblems = append(sc.SidecarProblems, scope.Problem{Finding: trouble.Of(pod.Name)})
	// No event tells that a restarted sidecar has now run for long enough.
	sc.Requeue(workload.SidecarSettleTime)
}

// keepIgnoringReadiness edits svc, which is about to be applied, so that a read-only Service ignores readiness as long
// as a pod has a sidecar. One that is removed from the spec can keep its pods unready until they are replaced.
func (r *Runner) keepIgnoringReadiness(ctx context.Context, sc *scope.Scope, svc *corev1.Service) error {
	if desired.TargetRole(svc) != v1alpha1.ServiceRoleSecondary || svc.Spec.PublishNotReadyAddresses {
		return nil
	}

	var pods corev1.PodList

	err := r.List(ctx, &pods, client.InNamespace(sc.Server.Namespace), client.MatchingLabels(sc.Server.Selector()),
		client.UnsafeDisableDeepCopy)
	if err != nil {
		return fmt.Errorf("list its pods: %w", err)
	}

	svc.Spec.PublishNotReadyAddresses = slices.ContainsFunc(pods.Items, func(pod corev1.Pod) bool {
		return len(podstate.Sidecars(&pod)) > 0
	})

	return nil
}
