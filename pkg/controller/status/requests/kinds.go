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

// handler holds the functions that report on some kinds of requests. Each function may be nil.
type handler struct {
	kinds      kinds
	groupsOnly bool
	// yieldsToFailover is true if the request is not accepted while a failover still needs status.lastRequest.
	yieldsToFailover bool
	// cancel returns the message for a running request that was removed or replaced.
	cancel func(update statusUpdate, replaced bool) string
	// result returns the progress or the result of an open request, or nil if there is none yet.
	result func(statusUpdate, *v1alpha1.Request) *requestStatus
	// fillStatus updates the fields that outlast the request.
	fillStatus func(statusUpdate)
	events     func(before, after *requestStatus, request *v1alpha1.Request) []events.Event
}

// handlers has a handler for every kind of request. Fill applies them in this order.
var handlers = []handler{
	{kinds: kinds{v1alpha1.RequestFailover, v1alpha1.RequestRebootstrap}, groupsOnly: true}, // the engine answers them
	{
		kinds:            kinds{v1alpha1.RequestRestart},
		yieldsToFailover: true,
		result:           restartResult,
		cancel: func(update statusUpdate, _ bool) string {
			return "canceled; " + update.Status().LastRequest.Message
		},
	},
	{kinds: kinds{v1alpha1.RequestCutover}, yieldsToFailover: true, result: cutoverResult},
	{ // package backups yields to a failover itself, before it sends a task
		kinds:  kinds{v1alpha1.RequestBackup, v1alpha1.RequestNamedBackup, v1alpha1.RequestReleaseBackup},
		cancel: func(statusUpdate, bool) string { return "canceled; backups that have begun can still finish" },
		result: func(update statusUpdate, _ *v1alpha1.Request) *requestStatus { return update.Backup },
		events: events.OfBackupRequest,
	},
	{
		kinds: kinds{v1alpha1.RequestRotatePassword},
		result: func(update statusUpdate, _ *v1alpha1.Request) *requestStatus {
			return update.Scope.Password.Answer
		},
		fillStatus: func(update statusUpdate) { update.Scope.Password.Fill(update.View) },
	},
	{
		kinds:            kinds{v1alpha1.RequestRotateCertificates},
		yieldsToFailover: true,
		cancel: func(update statusUpdate, replaced bool) string {
			return expiry.Withdraw(update.View, replaced)
		},
		result: func(update statusUpdate, request *v1alpha1.Request) *requestStatus {
			return update.certificateFacts().Answer(update.View, request.ID)
		},
		fillStatus: func(update statusUpdate) { update.certificateFacts().Fill(update.View) },
		events:     events.OfRotation,
	},
}

// Supported reports whether the group or instance in view accepts requests of a kind. Some kinds, such as a failover,
// are only for groups.
func Supported(view server.View, kind v1alpha1.RequestKind) bool {
	return slices.ContainsFunc(handlers, func(h handler) bool {
		return slices.Contains(h.kinds, kind) && (view.Group != nil || !h.groupsOnly)
	})
}

// supportedKinds lists the kinds of requests that the server takes.
func supportedKinds(view server.View) (names []string) {
	for _, h := range handlers {
		for _, kind := range h.kinds {
			if Supported(view, kind) {
				names = append(names, string(kind))
			}
		}
	}

	return names
}
