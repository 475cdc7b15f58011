package check

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
)

// judgeStandby gives the verdict on a standby or a closed source, and returns false for any other server. Neither has
// clients, so failover and addresses do not matter.
func judgeStandby(
	s *section,
	phase v1alpha1.Phase,
	conditions []metav1.Condition,
	restore *v1alpha1.ServerRestoreStatus,
	look string,
) bool {
	c := meta.FindStatusCondition(conditions, v1alpha1.ConditionAvailable)
	if c == nil || (phase != v1alpha1.PhaseStandby && phase != v1alpha1.PhaseClosed) {
		return false
	}

	if verdict := string(phase) + ": " + c.Message; c.Reason == v1alpha1.ReasonStandby && restore.Lacking() == 0 {
		s.addOK("verdict", verdict)
	} else {
		s.addWarning(reasons.Code(c.Reason), "verdict", verdict, look)
	}

	return true
}
