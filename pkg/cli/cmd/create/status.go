package create

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// firstProblem is the message of the condition that a person must act on.
func firstProblem(conditions []metav1.Condition) string {
	for _, c := range conditions {
		if c.Type == v1alpha1.ConditionConfigured && c.Status == metav1.ConditionFalse {
			return c.Message
		}
	}

	for _, c := range conditions {
		if c.Type == v1alpha1.ConditionBootstrapFailed && c.Status == metav1.ConditionTrue {
			return c.Message
		}
	}

	return ""
}
