package phases

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// inspectSidecars records what is wrong with the sidecars of a replica's pod. That is kept apart from the problems of
// the scope, which concern the server.
func (r *Runner) inspectSidecars(sc *scope.Scope, pod *corev1.Pod) {
	trouble := workload.DiagnoseSidecars(pod, r.Clock.Now())
	if trouble == nil {
		return
	}

	sc.SidecarProblems = append(sc.SidecarProblems,
		scope.Problem{Reason: trouble.Reason, Replica: pod.Name, Message: trouble.Message})
	// No event tells that a restarted sidecar has now run for long enough.
	sc.Requeue(workload.SidecarSettleTime)
}
