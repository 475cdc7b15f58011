// Package requests has the kinds of requests to a group or an instance, and writes status.lastRequest. It makes no
// calls: other packages do the work, and record their findings in the scope.
package requests

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/events"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/expiry"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

type (
	kinds         = []v1alpha1.RequestKind
	requestStatus = v1alpha1.LastRequestStatus
)

// handler is the life cycle of some kinds of requests. Each function may be nil.
type handler struct {
	kinds      kinds
	groupsOnly bool
	// yieldsToFailover: the request is not accepted while a failover still needs status.lastRequest.
	yieldsToFailover bool
	// withdraw returns the message for a running request that was removed or replaced.
	withdraw func(w statusUpdate, replaced bool) string
	// result returns the progress or the result of an open request, or nil if there is none yet.
	result func(statusUpdate, *v1alpha1.Request) *requestStatus
	// fillStatus updates the fields that outlast the request.
	fillStatus func(statusUpdate)
	events     func(before, after *requestStatus, q *v1alpha1.Request) []events.Event
}

// handlers is applied in order.
var handlers = []handler{
	{kinds: kinds{v1alpha1.RequestFailover, v1alpha1.RequestRebootstrap}, groupsOnly: true}, // the engine answers them
	{
		kinds:            kinds{v1alpha1.RequestRestart},
		yieldsToFailover: true,
		result:           restartResult,
		withdraw:         func(w statusUpdate, _ bool) string { return "canceled; " + w.Status().LastRequest.Message },
	},
	{kinds: kinds{v1alpha1.RequestCutover}, yieldsToFailover: true, result: cutoverResult},
	{ // package backups yields to a failover itself, before it sends a task
		kinds:    kinds{v1alpha1.RequestBackup, v1alpha1.RequestNamedBackup, v1alpha1.RequestReleaseBackup},
		withdraw: func(statusUpdate, bool) string { return "canceled; backups that have begun can still finish" },
		result:   func(w statusUpdate, _ *v1alpha1.Request) *requestStatus { return w.Backup },
		events:   events.OfBackupRequest,
	},
	{
		kinds:      kinds{v1alpha1.RequestRotatePassword},
		result:     func(w statusUpdate, _ *v1alpha1.Request) *requestStatus { return w.Scope.Password.Answer },
		fillStatus: func(w statusUpdate) { w.Scope.Password.Fill(w.View) },
	},
	{
		kinds:            kinds{v1alpha1.RequestRotateCertificates},
		yieldsToFailover: true,
		withdraw:         func(w statusUpdate, replaced bool) string { return expiry.Withdraw(w.View, replaced) },
		result: func(w statusUpdate, q *v1alpha1.Request) *requestStatus {
			return w.certificateFacts().Answer(w.View, q.ID)
		},
		fillStatus: func(w statusUpdate) { w.certificateFacts().Fill(w.View) },
		events:     events.OfRotation,
	},
}

// Supported reports whether the server takes requests of a kind.
func Supported(v server.View, kind v1alpha1.RequestKind) bool {
	return slices.ContainsFunc(handlers, func(r handler) bool {
		return slices.Contains(r.kinds, kind) && (v.Group != nil || !r.groupsOnly)
	})
}

// supportedKinds lists the kinds of requests that the server takes.
func supportedKinds(v server.View) (names []string) {
	for _, r := range handlers {
		for _, kind := range r.kinds {
			if Supported(v, kind) {
				names = append(names, string(kind))
			}
		}
	}

	return names
}
