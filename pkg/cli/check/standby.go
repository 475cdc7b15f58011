package check

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
)

// judgeStandby adds the verdict row for a standby, or for a source that is closed for a cutover. For any other server
// it adds nothing and returns false. Neither kind has clients, so after true the caller skips the rows about failover
// and addresses.
func judgeStandby(
	s *section,
	phase v1alpha1.Phase,
	conditions []metav1.Condition,
	restore *v1alpha1.ServerRestoreStatus,
	statusCommand string,
) bool {
	available := meta.FindStatusCondition(conditions, v1alpha1.ConditionAvailable)
	if available == nil || (phase != v1alpha1.PhaseStandby && phase != v1alpha1.PhaseClosed) {
		return false
	}

	verdict := string(phase) + ": " + available.Message
	if available.Reason == v1alpha1.ReasonStandby && restore.Lacking() == 0 {
		s.addOK("verdict", verdict)
	} else {
		s.addWarning(reasons.Code(available.Reason), "verdict", verdict, statusCommand)
	}

	return true
}
