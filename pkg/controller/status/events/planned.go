package events

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// usualSymptoms holds, by condition type, the reasons that planned work causes. No other reason is ever expected.
var usualSymptoms = map[string][]string{
	v1alpha1.ConditionAvailable: {
		v1alpha1.ReasonNoPrimary, v1alpha1.ReasonServiceLeadsElsewhere, v1alpha1.ReasonCommitsBlocked,
		v1alpha1.ReasonVolumePending,
	},
	v1alpha1.ConditionHealthy: {
		v1alpha1.ReasonNoPrimary, v1alpha1.ReasonServiceLeadsElsewhere, v1alpha1.ReasonCommitsBlocked,
		v1alpha1.ReasonCommitsSlow, v1alpha1.ReasonReplicasMissing, v1alpha1.ReasonReplicasBehind,
		v1alpha1.ReasonDatabasesMissing, v1alpha1.ReasonNoSafeCandidate,
	},
	v1alpha1.ConditionFailoverReady:   {v1alpha1.ReasonNoSafeCandidate, v1alpha1.ReasonAutomaticFailoverOff},
	v1alpha1.ConditionDatabasesReady:  {v1alpha1.ReasonDatabasesMissing},
	v1alpha1.ConditionDatabasesJoined: {v1alpha1.ReasonJoining},
	v1alpha1.ConditionEncrypted:       {v1alpha1.ReasonEncrypting},
	v1alpha1.ConditionConfigured:      {v1alpha1.ReasonVolumePending},
}

// goesAsPlanned reports whether a resource with these conditions is being changed, and has no fault.
func goesAsPlanned(conditions []metav1.Condition) bool {
	return meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionProgressing) && !isDegraded(conditions)
}

func isDegraded(conditions []metav1.Condition) bool {
	return meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionDegraded)
}

// isUsualSymptom reports whether planned work can cause the trouble that a condition shows.
func isUsualSymptom(condition metav1.Condition, phase v1alpha1.Phase) bool {
	if !showsFault(condition) {
		return false
	}

	// In these phases, only a pod that a drain has evicted can lack a node.
	if condition.Reason == v1alpha1.ReasonUnschedulable {
		return phase == v1alpha1.PhaseProgressing || phase == v1alpha1.PhaseSwitchingOver
	}

	return slices.Contains(usualSymptoms[condition.Type], condition.Reason)
}

// isFirstVerdictOnBackups reports whether the backup history has just become known. That happens after each start of
// a server, often when the planned work is already over, and shows nothing new about the backups.
func isFirstVerdictOnBackups(stored *metav1.Condition, current metav1.Condition) bool {
	return current.Type == v1alpha1.ConditionDatabasesBackedUp && stored != nil &&
		stored.Status == metav1.ConditionUnknown
}
