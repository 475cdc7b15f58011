package events

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// OfRefusedStatements returns a warning for each statement that SQL Server has begun to refuse.
func OfRefusedStatements(before, after []v1alpha1.RefusedStatement) (events []Event) {
	for _, refused := range after {
		isSame := func(known v1alpha1.RefusedStatement) bool {
			return known.Name == refused.Name && known.Number == refused.Number
		}
		if !slices.ContainsFunc(before, isSame) {
			events = append(events, Event{
				Kind:   corev1.EventTypeWarning,
				Reason: v1alpha1.ReasonStatementRefused,
				Note:   refused.Sentence(),
			})
		}
	}

	return events
}
