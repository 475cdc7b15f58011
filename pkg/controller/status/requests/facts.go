package requests

import (
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/events"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/expiry"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// Facts is what one pass has found.
type Facts struct {
	Scope *scope.Scope
	// Report is the engine's report on a group, or nil.
	Report *agops.Report
	// Manager is the status of a standalone instance's instance manager.
	Manager ag.ManagerStatus
	// Backup is the progress or the result of a backup request, or nil.
	Backup *v1alpha1.LastRequestStatus
	Now    time.Time
}

func (f Facts) certificateFacts() expiry.Facts {
	return expiry.Facts{Scope: f.Scope, Report: f.Report, Manager: f.Manager, Now: f.Now}
}

// statusUpdate is one update of a status. The resource in View can be newer than the scope's.
type statusUpdate struct {
	Facts
	server.View
}

// Fill updates status.lastRequest of the group or instance in view, and the other status fields that requests change.
// Each kind of request has a handler that does so.
func (f Facts) Fill(view server.View) {
	update := statusUpdate{Facts: f, View: view}

	// Only an instance refuses an unsupported kind here. For a group, the condition Configured names it.
	request := server.Unanswered(server.Request(f.Scope.Resource), view.Status().LastRequest)
	if request != nil && view.Instance != nil && !Supported(view, request.Kind) {
		update.storeResult(newResult(request, v1alpha1.RequestRefused, v1alpha1.ReasonInvalidAnnotation,
			"an instance supports only requests of the kinds "+strings.Join(supportedKinds(view), ", ")))
	}

	for _, kindHandler := range handlers {
		update.advanceRequest(kindHandler)

		if kindHandler.fillStatus != nil {
			kindHandler.fillStatus(update)
		}
	}
}

// advanceRequest updates status.lastRequest for the kinds of requests that one handler covers. It first cancels a
// running request that has left the annotation. Then it stores the progress or the result of the request that is there.
func (u statusUpdate) advanceRequest(kindHandler handler) {
	// The annotation was read together with the status, so the result of a replaced request cannot overwrite that of
	// its successor.
	request, err := v1alpha1.ParseRequest(u.Meta().Annotations[v1alpha1.AnnotationRequest])
	if err != nil {
		return // an unreadable annotation may still hold the running request, so nothing is canceled
	}

	last := u.Status().LastRequest
	var runningKind v1alpha1.RequestKind
	if last != nil && last.Result == v1alpha1.RequestRunning {
		runningKind = v1alpha1.RequestKind(last.Kind)
	}

	canCancel := kindHandler.cancel != nil && slices.Contains(kindHandler.kinds, runningKind)
	if canCancel && (request == nil || request.ID != last.ID) {
		wasReplaced := request != nil
		last.Message = kindHandler.cancel(u, wasReplaced) // last points into the status
		last.Result = v1alpha1.RequestCancelled
		last.CompletedAt = new(metav1.NewTime(u.Now))
	}

	// A failover that may still be running needs status.lastRequest for its own result.
	failoverMayBeRunning := runningKind == v1alpha1.RequestFailover &&
		(u.Report == nil || u.Report.Authority.Operation != nil)
	if kindHandler.yieldsToFailover && failoverMayBeRunning {
		return
	}

	u.answerRequest(kindHandler, request, last)
}

// answerRequest stores the progress or the result that the handler has for a request. It does nothing if the request
// is nil, is of a kind that the handler does not cover, or already has its final result.
func (u statusUpdate) answerRequest(kindHandler handler, request *v1alpha1.Request, lastResult *requestStatus) {
	if kindHandler.result == nil || request == nil || !slices.Contains(kindHandler.kinds, request.Kind) {
		return
	}

	if server.Unanswered(request, lastResult) == nil {
		return
	}

	if result := kindHandler.result(u, request); result != nil && result.ID == request.ID {
		u.storeResult(result.DeepCopy())
	}
}

// storeResult writes status.lastRequest. A final result without a time of completion gets the time of this pass.
func (u statusUpdate) storeResult(result *requestStatus) {
	if result.Result != v1alpha1.RequestRunning && result.CompletedAt == nil {
		result.CompletedAt = new(metav1.NewTime(u.Now))
	}

	*u.StatusFields().LastRequest = result
}

// Events returns the events for the requests that have begun or ended between two versions of a resource's status.
func Events(before, after server.View) (list []events.Event) {
	for _, kindHandler := range handlers {
		if kindHandler.events != nil {
			list = append(list,
				kindHandler.events(
					before.Status().LastRequest, after.Status().LastRequest, server.Request(before.Object()),
				)...)
		}
	}

	return list
}
