package events

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// OfBackupRequest returns the events for a backup request that has begun or ended. before and after are
// status.lastRequest around a write of the status, and request is from the annotation. Each may be nil.
func OfBackupRequest(before, after *v1alpha1.LastRequestStatus, request *v1alpha1.Request) []Event {
	if after == nil || !v1alpha1.RequestKind(after.Kind).OfBackups() {
		return nil
	}

	isRelease := after.Kind == string(v1alpha1.RequestReleaseBackup)

	subject := "backup of " + cmp.Or(after.Target, "all databases") + " (" + after.ID + ")"
	if isRelease {
		subject = "release of a named backup (" + after.ID + ")"
	}

	var events []Event

	begun := before == nil || before.ID != after.ID
	if begun && request != nil {
		note := "a " + subject + " was requested by " + cmp.Or(request.By, "unknown")
		if request.Reason != "" {
			note += ": " + request.Reason
		}

		events = append(events, Event{Kind: corev1.EventTypeNormal, Reason: v1alpha1.EventBackupRequested, Note: note})
	}

	ended := after.Result != v1alpha1.RequestRunning && (begun || before.Result != after.Result)
	if !ended {
		return events
	}

	if isRelease && after.Result == v1alpha1.RequestDone {
		return events // nothing was backed up
	}

	return append(events, backupEndEvent(after.Result, "the "+subject+": "+after.Message))
}

// backupEndEvent returns the event for a backup request that has ended with the given result. Any result other than
// done or failed counts as a refusal.
func backupEndEvent(result, note string) Event {
	switch result {
	case v1alpha1.RequestDone:
		return Event{Kind: corev1.EventTypeNormal, Reason: v1alpha1.EventBackedUp, Note: note}
	case v1alpha1.RequestFailed:
		return Event{Kind: corev1.EventTypeWarning, Reason: v1alpha1.ReasonBackupFailed, Note: note}
	}

	return Event{Kind: corev1.EventTypeWarning, Reason: v1alpha1.EventRefused, Note: note}
}
