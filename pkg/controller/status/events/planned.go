package events

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// usualSymptoms holds, by condition type, the reasons that planned work causes. No other reason is ever expected.
var usualSymptoms = map[string][]string{
	v1alpha1.ConditionAvailable: {
		v1alpha1.ReasonNoPrimary, v1alpha1.ReasonServiceLeadsElsewhere, v1alpha1.ReasonCommitsBlocked,
		v1alpha1.ReasonVolumePending, v1alpha1.ReasonJoining,
	},
	v1alpha1.ConditionHealthy: {
		v1alpha1.ReasonNoPrimary, v1alpha1.ReasonServiceLeadsElsewhere, v1alpha1.ReasonCommitsBlocked,
		v1alpha1.ReasonCommitsSlow, v1alpha1.ReasonReplicasMissing, v1alpha1.ReasonReplicasBehind,
		v1alpha1.ReasonDatabasesMissing, v1alpha1.ReasonNoSafeCandidate,
	},
	v1alpha1.ConditionFailoverReady:   {v1alpha1.ReasonNoSafeCandidate, v1alpha1.ReasonAutomaticFailoverOff},
	v1alpha1.ConditionDatabasesReady:  {v1alpha1.ReasonDatabasesMissing},
	v1alpha1.ConditionDatabasesJoined: {v1alpha1.ReasonJoining},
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

	// In these phases, a pod can lack a node only after a drain or a hibernation.
	if condition.Reason == v1alpha1.ReasonUnschedulable {
		return phase == v1alpha1.PhaseProgressing ||
			phase == v1alpha1.PhaseSwitchingOver ||
			phase == v1alpha1.PhaseWaking
	}

	return slices.Contains(usualSymptoms[condition.Type], condition.Reason)
}

// isFirstVerdictOnBackups reports whether the backup history has just become known. That happens after each start of
// a server, often when the planned work is already over, and shows nothing new about the backups.
func isFirstVerdictOnBackups(stored *metav1.Condition, current metav1.Condition) bool {
	return current.Type == v1alpha1.ConditionDatabasesBackedUp && stored != nil &&
		stored.Status == metav1.ConditionUnknown
}

// requestedStates holds the reasons that only say what a person has asked for.
var requestedStates = []string{
	v1alpha1.ReasonStandby, v1alpha1.ReasonCuttingOver, v1alpha1.ReasonClosedForCutover, v1alpha1.ReasonEncrypting,
	v1alpha1.ReasonPaused, v1alpha1.ReasonAutomaticFailoverOff, v1alpha1.ReasonHibernationWaits,
	v1alpha1.ReasonHibernating, v1alpha1.ReasonHibernated, v1alpha1.ReasonWaking, v1alpha1.ReasonAwake,
}

// isRequestedState reports whether a condition is False only because of what a person has asked for. all holds the
// resource's conditions.
func isRequestedState(condition metav1.Condition, all []metav1.Condition, phase v1alpha1.Phase) bool {
	switch condition.Reason {
	case v1alpha1.ReasonNoSafeCandidate: // no replica takes over during a pause
		return phase == v1alpha1.PhasePaused && !isDegraded(all)
	case v1alpha1.ReasonFullBackupMissing:
		backups := meta.FindStatusCondition(all, v1alpha1.ConditionBackupsHealthy)
		return backups != nil && backups.Reason == v1alpha1.ReasonFirstBackupPending
	}

	return slices.Contains(requestedStates, condition.Reason)
}

// recoveryStages holds the reasons of the condition Healthy through which a replica returns, as after a fence.
var recoveryStages = []string{
	v1alpha1.ReasonReplicasMissing, v1alpha1.ReasonReplicasBehind, v1alpha1.ReasonDatabasesMissing,
	v1alpha1.ReasonNoSafeCandidate,
}

// isStepOfRecovery reports whether the condition Healthy has moved on to a lesser fault. stored may be nil.
func isStepOfRecovery(stored *metav1.Condition, current metav1.Condition) bool {
	if stored == nil || current.Type != v1alpha1.ConditionHealthy {
		return false
	}

	storedStage := slices.Index(recoveryStages, stored.Reason)

	return storedStage >= 0 && slices.Index(recoveryStages, current.Reason) > storedStage
}

// withCalmJoins makes the event about joining databases Normal if all of them are new, and nothing else is amiss. A
// database that is being restored or initialized outside the group leaves it healthy, and so is no planned work yet.
func withCalmJoins(events []Event, after v1alpha1.SQLServerAvailabilityGroupStatus) []Event {
	hasLostCopy := slices.ContainsFunc(after.OutsideDatabases, func(db v1alpha1.OutsideDatabase) bool {
		return !after.GroupDatabases.IsNew(db.Name)
	})
	if hasLostCopy || isDegraded(after.Conditions) {
		return events
	}

	for i := range events {
		if events[i].Reason == v1alpha1.ReasonJoining {
			events[i].Kind = corev1.EventTypeNormal
		}
	}

	return events
}
