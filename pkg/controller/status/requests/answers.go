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

func newResult(q *v1alpha1.Request, result, reason, message string) *requestStatus {
	return &requestStatus{ID: q.ID, Kind: string(q.Kind), Target: q.Target, Result: result, Reason: reason, Message: message}
}

// restartResult is done when every pod that the request names has been recreated for it and is ready.
func restartResult(w statusUpdate, q *v1alpha1.Request) *requestStatus {
	sc := w.Scope
	if seen := server.Request(sc.Resource); seen == nil || seen.ID != q.ID {
		return nil // the findings are about another request
	}

	if w.Instance != nil {
		return instanceRestartResult(w, q)
	}

	if sc.Restart == nil {
		return nil
	}

	waits := slices.Clone(sc.Restarts)
	for _, name := range sc.Server.Replicas {
		if (q.Target == "" || q.Target == name) && !slices.Contains(waits, name) && !workload.Ready(sc.Pods[name]) {
			waits = append(waits, name)
		}
	}

	if sc.RestartRefused == nil && len(waits) > 0 {
		return newResult(q, v1alpha1.RequestRunning, "", "waiting to restart: "+strings.Join(waits, ", "))
	}

	w.Group.Status.Memory = cmp.Or(w.Group.Status.Memory, &v1alpha1.MemoryStatus{})

	w.Group.Status.Memory.HandledRequest = q.ID
	if p := sc.RestartRefused; p != nil {
		return newResult(q, v1alpha1.RequestRefused, p.Reason, p.Message)
	}

	return newResult(q, v1alpha1.RequestDone, "", "restarted")
}

func instanceRestartResult(w statusUpdate, q *v1alpha1.Request) *requestStatus {
	name := w.Instance.ReplicaName()
	switch pod := w.Scope.Pods[name]; {
	case w.Scope.Restart == nil:
		return newResult(q, v1alpha1.RequestRefused, ag.ReasonUnknownReplica, "the only server is "+name)
	case w.Scope.RestartRefused != nil:
		return newResult(q, v1alpha1.RequestRefused, w.Scope.RestartRefused.Reason, w.Scope.RestartRefused.Message)
	case pod == nil || scope.RestartDue(q, pod) || !workload.Ready(pod):
		return newResult(q, v1alpha1.RequestRunning, "", "waiting to restart: "+name)
	}

	return newResult(q, v1alpha1.RequestDone, "", "restarted")
}

// cutoverResult has no answer while the standby is waiting: status.restore.standby shows that.
func cutoverResult(w statusUpdate, q *v1alpha1.Request) *requestStatus {
	a := &requestStatus{
		ID:     q.ID,
		Kind:   string(q.Kind),
		Result: v1alpha1.RequestRefused,
		Reason: v1alpha1.ReasonInvalidAnnotation,
	}
	switch s, restore := w.Scope.Server, w.Status().Restore; {
	case w.Answer(q.ID) != nil:
		return nil
	case q.Cutover == nil || q.Cutover.UID != string(s.UID):
		a.Message = "the cutover was requested for another resource"
	case q.Cutover.Closure == "" && !q.AllowDataLoss:
		a.Message = "a cutover needs a closed source, or allowDataLoss"
	case v1alpha1.Following(s.Spec.RestoreFrom, restore):
		return nil
	case restore == nil || restore.Standby == nil:
		a.Message = s.Name + " is not a standby"
	default:
		a.Result = v1alpha1.RequestDone
		a.Reason = ""
		a.Message = "the databases are no longer following"
	}

	return a
}
