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
	kinds  = []v1alpha1.RequestKind
	answer = v1alpha1.LastRequestStatus
)

// row is the life cycle of some kinds of requests. Each function may be nil.
type row struct {
	kinds      kinds
	groupsOnly bool
	// yields: the request is not accepted while a failover still needs status.lastRequest.
	yields bool
	// withdraw returns the message for a running request that was removed or replaced.
	withdraw func(w write, replaced bool) string
	// answer returns the progress or the result of an open request, or nil if there is none yet.
	answer func(write, *v1alpha1.Request) *answer
	// status updates the fields that outlast the request.
	status func(write)
	events func(before, after *answer, q *v1alpha1.Request) []events.Event
}

// table is applied in order.
var table = []row{
	{kinds: kinds{v1alpha1.RequestFailover, v1alpha1.RequestRebootstrap}, groupsOnly: true}, // the engine answers them
	{
		kinds:    kinds{v1alpha1.RequestRestart},
		yields:   true,
		answer:   restart,
		withdraw: func(w write, _ bool) string { return "canceled; " + w.Status().LastRequest.Message },
	},
	{kinds: kinds{v1alpha1.RequestCutover}, yields: true, answer: cutover},
	{ // package backups yields to a failover itself, before it sends a task
		kinds:    kinds{v1alpha1.RequestBackup, v1alpha1.RequestNamedBackup, v1alpha1.RequestReleaseBackup},
		withdraw: func(write, bool) string { return "canceled; backups that have begun can still finish" },
		answer:   func(w write, _ *v1alpha1.Request) *answer { return w.Backup },
		events:   events.OfBackupRequest,
	},
	{
		kinds:  kinds{v1alpha1.RequestRotatePassword},
		answer: func(w write, _ *v1alpha1.Request) *answer { return w.Scope.Password.Answer },
		status: func(w write) { w.Scope.Password.Fill(w.View) },
	},
	{
		kinds:    kinds{v1alpha1.RequestRotateCertificates},
		yields:   true,
		withdraw: func(w write, replaced bool) string { return expiry.Withdraw(w.View, replaced) },
		answer:   func(w write, q *v1alpha1.Request) *answer { return w.certificates().Answer(w.View, q.ID) },
		status:   func(w write) { w.certificates().Fill(w.View) },
		events:   events.OfRotation,
	},
}

// Supported reports whether the server takes requests of a kind.
func Supported(v server.View, kind v1alpha1.RequestKind) bool {
	return slices.ContainsFunc(table, func(r row) bool {
		return slices.Contains(r.kinds, kind) && (v.Group != nil || !r.groupsOnly)
	})
}

// supported lists the kinds of requests that the server takes.
func supported(v server.View) (names []string) {
	for _, r := range table {
		for _, kind := range r.kinds {
			if Supported(v, kind) {
				names = append(names, string(kind))
			}
		}
	}

	return names
}
