package events

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// drainEvents returns the warning for a drain that has just become overdue.
func drainEvents(before, after *v1alpha1.DrainStatus) []Event {
	isOverdue := func(s *v1alpha1.DrainStatus) bool { return s != nil && s.Reason == v1alpha1.ReasonDrainWaits }
	if isOverdue(before) || !isOverdue(after) {
		return nil
	}

	return []Event{{Kind: corev1.EventTypeWarning, Reason: v1alpha1.ReasonDrainWaits, Note: after.Message}}
}
