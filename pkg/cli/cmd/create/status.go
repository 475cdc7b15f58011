package create

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// firstProblem returns the message of the first condition that the user must act on, or "".
func firstProblem(conditions []metav1.Condition) string {
	for _, condition := range conditions {
		if condition.Type == v1alpha1.ConditionConfigured && condition.Status == metav1.ConditionFalse {
			return condition.Message
		}
	}

	for _, condition := range conditions {
		if condition.Type == v1alpha1.ConditionBootstrapFailed && condition.Status == metav1.ConditionTrue {
			return condition.Message
		}
	}

	return ""
}
