package events

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// OfBackupRequest returns the events for a backup request that has begun or ended. request is the request
// in the annotation, or nil.
func OfBackupRequest(before, after *v1alpha1.LastRequestStatus, request *v1alpha1.Request) []Event {
	if after == nil || !v1alpha1.RequestKind(after.Kind).OfBackups() {
		return nil
	}

	var events []Event

	what := "backup of " + cmp.Or(after.Target, "all databases") + " (" + after.ID + ")"
	if after.Kind == string(v1alpha1.RequestReleaseBackup) {
		what = "release of a named backup (" + after.ID + ")"
	}

	begun := before == nil || before.ID != after.ID
	if begun && request != nil {
		note := "a " + what + " was requested by " + cmp.Or(request.By, "unknown")
		if request.Reason != "" {
			note += ": " + request.Reason
		}

		events = append(events, Event{Kind: corev1.EventTypeNormal, Reason: v1alpha1.EventBackupRequested, Note: note})
	}

	if after.Result == v1alpha1.RequestRunning || (!begun && before.Result == after.Result) {
		return events
	}

	if after.Result == v1alpha1.RequestDone && after.Kind == string(v1alpha1.RequestReleaseBackup) {
		return events // nothing was backed up
	}

	ended := Event{
		Kind:   corev1.EventTypeWarning,
		Reason: v1alpha1.EventRefused,
		Note:   "the " + what + ": " + after.Message,
	}

	switch after.Result {
	case v1alpha1.RequestDone:
		ended.Kind = corev1.EventTypeNormal
		ended.Reason = v1alpha1.EventBackedUp
	case v1alpha1.RequestFailed:
		ended.Reason = v1alpha1.ReasonBackupFailed
	}

	return append(events, ended)
}
