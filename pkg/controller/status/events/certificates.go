package events

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// OfRotation returns the events for a request rotate-certificates that has begun or succeeded. q is the one in the
// annotation, or nil. A failure changes the condition CertificatesCurrent, which has its own event.
func OfRotation(before, after *v1alpha1.LastRequestStatus, q *v1alpha1.Request) []Event {
	if q == nil || q.Kind != v1alpha1.RequestRotateCertificates || after == nil || after.ID != q.ID {
		return nil
	}

	var out []Event
	begun := before == nil || before.ID != after.ID
	if begun {
		note := "a rotation of the certificates (" + q.ID + ") was requested by " + cmp.Or(q.By, "unknown")
		if q.Reason != "" {
			note += ": " + q.Reason
		}

		out = append(out, Event{Kind: corev1.EventTypeNormal, Reason: v1alpha1.ReasonRotatingCertificates, Note: note})
	}

	if after.Result == v1alpha1.RequestDone && (begun || before.Result != after.Result) {
		out = append(out, Event{
			Kind:   corev1.EventTypeNormal,
			Reason: v1alpha1.EventCertificateIssued,
			Note:   after.Message,
		})
	}

	return out
}
