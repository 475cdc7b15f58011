package requests

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// newResult returns the value of status.lastRequest that answers a request.
func newResult(request *v1alpha1.Request, result, reason, message string) *requestStatus {
	return &requestStatus{
		ID:      request.ID,
		Kind:    string(request.Kind),
		Target:  request.Target,
		Result:  result,
		Reason:  reason,
		Message: message,
	}
}

// restartResult returns the progress or the result of a restart request, or nil if this pass knows nothing about it. A
// restart is done when every requested pod has been recreated and is ready. When the request of a group ends,
// restartResult also marks it as handled in status.memory.
func restartResult(update statusUpdate, request *v1alpha1.Request) *requestStatus {
	sc := update.Scope
	if seen := server.Request(sc.Resource); seen == nil || seen.ID != request.ID {
		return nil // this pass began with another request in the annotation
	}

	if update.Instance != nil {
		return instanceRestartResult(update, request)
	}

	if sc.Restart == nil {
		return nil // this pass has not taken up the restart
	}

	// A replica is pending until its pod has been replaced and is ready.
	pending := slices.Clone(sc.PendingRestarts)
	for _, name := range sc.Server.Replicas {
		isTarget := request.Target == "" || request.Target == name
		if isTarget && !slices.Contains(pending, name) && !workload.Ready(sc.Pods[name]) {
			pending = append(pending, name)
		}
	}

	if sc.RestartRefused == nil && len(pending) > 0 {
		return newResult(request, v1alpha1.RequestRunning, "", "waiting to restart: "+strings.Join(pending, ", "))
	}

	update.Group.Status.Memory = cmp.Or(update.Group.Status.Memory, &v1alpha1.MemoryStatus{})
	update.Group.Status.Memory.HandledRequest = request.ID

	if refusal := sc.RestartRefused; refusal != nil {
		return newResult(request, v1alpha1.RequestRefused, refusal.Reason, refusal.Sentence)
	}

	return newResult(request, v1alpha1.RequestDone, "", "restarted")
}

// instanceRestartResult returns the progress or the result of a restart request for a standalone instance.
func instanceRestartResult(update statusUpdate, request *v1alpha1.Request) *requestStatus {
	name := update.Instance.ReplicaName()
	switch pod := update.Scope.Pods[name]; {
	case update.Scope.Restart == nil: // the request names another server
		return newResult(request, v1alpha1.RequestRefused, ag.ReasonUnknownReplica, "the only server is "+name)
	case update.Scope.RestartRefused != nil:
		return newResult(
			request, v1alpha1.RequestRefused, update.Scope.RestartRefused.Reason, update.Scope.RestartRefused.Sentence,
		)
	case pod == nil || scope.RestartDue(request, pod) || !workload.Ready(pod):
		return newResult(request, v1alpha1.RequestRunning, "", "waiting to restart: "+name)
	}

	return newResult(request, v1alpha1.RequestDone, "", "restarted")
}

// cutoverResult returns the result of a cutover request: refused, or done once the standby no longer follows its
// source. It returns nil if the request already has a result, and while the standby still follows, because
// status.restore.standby shows that progress.
func cutoverResult(update statusUpdate, request *v1alpha1.Request) *requestStatus {
	result := &requestStatus{
		ID:     request.ID,
		Kind:   string(request.Kind),
		Result: v1alpha1.RequestRefused,
		Reason: v1alpha1.ReasonInvalidAnnotation,
	}
	standby := update.Scope.Server
	restore := update.Status().Restore

	switch {
	case update.Answer(request.ID) != nil:
		return nil
	case request.Cutover == nil || request.Cutover.UID != string(standby.UID):
		result.Message = "the cutover was requested for another resource"
	// Closure identifies the closing of the source, whose last backups the standby must have.
	case request.Cutover.Closure == "" && !request.AllowDataLoss:
		result.Message = "a cutover needs a closed source, or allowDataLoss"
	case v1alpha1.Following(standby.Spec.RestoreFrom, restore):
		return nil
	case restore == nil || restore.Standby == nil:
		result.Message = standby.Name + " is not a standby"
	default:
		result.Result = v1alpha1.RequestDone
		result.Reason = ""
		result.Message = "the databases are no longer following"
	}

	return result
}
