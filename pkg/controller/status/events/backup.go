package events

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// OfBackupRequest returns the events for a backup request that has begun or ended. q is the one in the
// annotation, or nil.
func OfBackupRequest(before, after *v1alpha1.LastRequestStatus, q *v1alpha1.Request) []Event {
	if after == nil || !v1alpha1.RequestKind(after.Kind).OfBackups() {
		return nil
	}

	var out []Event

	what := "backup of " + cmp.Or(after.Target, "all databases") + " (" + after.ID + ")"
	if after.Kind == string(v1alpha1.RequestReleaseBackup) {
		what = "release of a named backup (" + after.ID + ")"
	}

	begun := before == nil || before.ID != after.ID
	if begun && q != nil {
		note := "a " + what + " was requested by " + cmp.Or(q.By, "unknown")
		if q.Reason != "" {
			note += ": " + q.Reason
		}

		out = append(out, Event{Kind: corev1.EventTypeNormal, Reason: v1alpha1.EventBackupRequested, Note: note})
	}

	if after.Result == v1alpha1.RequestRunning || (!begun && before.Result == after.Result) {
		return out
	}

	e := Event{Kind: corev1.EventTypeWarning, Reason: v1alpha1.EventRefused, Note: "the " + what + ": " + after.Message}
	if after.Result == v1alpha1.RequestDone && after.Kind == string(v1alpha1.RequestReleaseBackup) {
		return out // nothing was backed up
	}

	switch after.Result {
	case v1alpha1.RequestDone:
		e.Kind = corev1.EventTypeNormal
		e.Reason = v1alpha1.EventBackedUp
	case v1alpha1.RequestFailed:
		e.Reason = v1alpha1.ReasonBackupFailed
	}

	return append(out, e)
}
