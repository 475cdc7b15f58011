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

// Facts is what one pass has found. Report is a group's and may be nil, Manager is an instance's.
type Facts struct {
	Scope   *scope.Scope
	Report  *agops.Report
	Manager ag.ManagerStatus
	Backup  *v1alpha1.LastRequestStatus
	Now     time.Time
}

func (f Facts) certificateFacts() expiry.Facts {
	return expiry.Facts{Scope: f.Scope, Report: f.Report, Manager: f.Manager, Now: f.Now}
}

// statusUpdate is one update of a status. The resource in View can be newer than the scope's.
type statusUpdate struct {
	Facts
	server.View
}

// Fill updates status.lastRequest, and the other fields that belong to requests.
func (f Facts) Fill(v server.View) {
	w := statusUpdate{Facts: f, View: v}
	// For a group, the condition Configured names an unsupported kind.
	if q := server.Unanswered(server.Request(f.Scope.Resource), v.Status().LastRequest); q != nil &&
		v.Instance != nil &&
		!Supported(v, q.Kind) {
		w.storeResult(newResult(q, v1alpha1.RequestRefused, v1alpha1.ReasonInvalidAnnotation,
			"an instance supports only requests of the kinds "+strings.Join(supportedKinds(v), ", ")))
	}

	for _, r := range handlers {
		if w.advanceRequest(r); r.fillStatus != nil {
			r.fillStatus(w)
		}
	}
}

func (w statusUpdate) advanceRequest(r handler) {
	// The annotation was read with the status, so the answer to a replaced request cannot overwrite that
	// of its successor.
	q, err := v1alpha1.ParseRequest(w.Meta().Annotations[v1alpha1.AnnotationRequest])
	if err != nil {
		return // it may still be the running request
	}

	last := w.Status().LastRequest
	var running v1alpha1.RequestKind
	if last != nil && last.Result == v1alpha1.RequestRunning {
		running = v1alpha1.RequestKind(last.Kind)
	}

	if r.withdraw != nil && slices.Contains(r.kinds, running) && (q == nil || q.ID != last.ID) {
		last.Result, last.Message, last.CompletedAt = v1alpha1.RequestCancelled, r.withdraw(w, q != nil),
			new(metav1.NewTime(w.Now))
	}

	switch {
	case r.result == nil || q == nil || !slices.Contains(r.kinds, q.Kind):
	case r.yieldsToFailover && running == v1alpha1.RequestFailover && (w.Report == nil || w.Report.Authority.Operation != nil):
	case server.Unanswered(q, last) != nil:
		if a := r.result(w, q); a != nil && a.ID == q.ID {
			w.storeResult(a.DeepCopy())
		}
	}
}

func (w statusUpdate) storeResult(a *requestStatus) {
	if a.Result != v1alpha1.RequestRunning && a.CompletedAt == nil {
		a.CompletedAt = new(metav1.NewTime(w.Now))
	}

	*w.StatusFields().LastRequest = a
}

// Events returns the events for the requests that have begun or ended with a write of the status.
func Events(before, after server.View) (list []events.Event) {
	for _, r := range handlers {
		if r.events != nil {
			list = append(list,
				r.events(before.Status().LastRequest, after.Status().LastRequest, server.Request(before.Object()))...)
		}
	}

	return list
}
