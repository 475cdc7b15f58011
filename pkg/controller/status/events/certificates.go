package events

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// OfRotation returns the events for a rotation of the certificates that was just requested or has just succeeded.
// before and after are status.lastRequest around a write of the status, and request is from the annotation. A failure
// gets its event from the condition CertificatesCurrent.
func OfRotation(before, after *v1alpha1.LastRequestStatus, request *v1alpha1.Request) []Event {
	isRotation := request != nil && request.Kind == v1alpha1.RequestRotateCertificates
	if !isRotation || after == nil || after.ID != request.ID {
		return nil
	}

	var events []Event
	begun := before == nil || before.ID != after.ID
	if begun {
		note := "a rotation of the certificates (" + request.ID + ") was requested by " + cmp.Or(request.By, "unknown")
		if request.Reason != "" {
			note += ": " + request.Reason
		}

		events = append(events, Event{
			Kind:   corev1.EventTypeNormal,
			Reason: v1alpha1.ReasonRotatingCertificates,
			Note:   note,
		})
	}

	if after.Result == v1alpha1.RequestDone && (begun || before.Result != after.Result) {
		events = append(events, Event{
			Kind:   corev1.EventTypeNormal,
			Reason: v1alpha1.EventCertificateIssued,
			Note:   after.Message,
		})
	}

	return events
}
