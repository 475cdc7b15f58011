package status

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// uncheckedGracePeriod is how long a True condition may stay unchecked after Available has changed. A switchover or a
// restart takes less time, so it does not disturb the other conditions.
const uncheckedGracePeriod = time.Minute

// withdrawUnchecked sets those of the given conditions to Unknown that are True and have no verdict in this pass. A
// False condition stays, because a problem is not solved by being unchecked.
func withdrawUnchecked(
	verdicts map[string]Verdict,
	before []metav1.Condition,
	now time.Time,
	why string,
	types ...string,
) {
	if hasAvailableChanged(verdicts, before, now, uncheckedGracePeriod) {
		return
	}

	for _, conditionType := range types {
		if _, checked := verdicts[conditionType]; checked ||
			FindCondition(before, conditionType).Status != metav1.ConditionTrue {
			continue
		}

		reason := v1alpha1.ReasonNotChecked
		if conditionType == v1alpha1.ConditionDatabasesBackedUp {
			reason = v1alpha1.ReasonBackupsUnknown
		}

		verdicts[conditionType] = unknownVerdict(reason, why)
	}
}

// withdrawSafeTargets stops showing replicas as able to take over when a group cannot be checked, at the time when
// withdrawUnchecked withdraws the conditions. s must have the conditions of this pass.
func withdrawSafeTargets(f GroupFacts, s *v1alpha1.SQLServerAvailabilityGroupStatus) {
	if !f.Initialized() {
		return
	}

	// There is no grace period if the fences are unreadable, because waiting does not help then.
	if !f.fencesUnreadable() && hasAvailableChanged(nil, s.Conditions, f.Now, uncheckedGracePeriod) {
		return
	}

	s.SafeTargets = "0"
	for i := range s.ReplicaStatuses {
		s.ReplicaStatuses[i].FailoverReady = false
		// The refusal is removed too, because some refusals say that a person may promote the replica
		// without data loss.
		s.ReplicaStatuses[i].FailoverRefusal = ""
	}
}

// fencesUnreadable reports whether the annotation of fenced replicas cannot be parsed. The engine then checks and
// promotes nothing, and waiting does not change that.
func (f GroupFacts) fencesUnreadable() bool {
	_, err := v1alpha1.ParseFenced(f.Group.Annotations[v1alpha1.AnnotationFenced])
	return err != nil
}

// hasAvailableChanged reports whether the condition Available changes in this pass, or has changed within
// the given time.
func hasAvailableChanged(
	verdicts map[string]Verdict,
	before []metav1.Condition,
	now time.Time,
	within time.Duration,
) bool {
	stored := FindCondition(before, v1alpha1.ConditionAvailable)
	current, judged := verdicts[v1alpha1.ConditionAvailable]

	return (judged && current.status != stored.Status) || now.Sub(stored.LastTransitionTime.Time) < within
}

// primaryConditions returns the condition types that only a responding primary or standalone server can confirm.
func primaryConditions() []string {
	return []string{
		v1alpha1.ConditionDatabasesJoined, v1alpha1.ConditionLogsBackedUp, v1alpha1.ConditionDatabasesBackedUp,
		v1alpha1.ConditionServerObjectsInSync, v1alpha1.ConditionUsersHaveLogins,
	}
}

// notReportedText returns the message for a condition that cannot be checked because the server has not reported.
func notReportedText(server string) string {
	if server == "" {
		return "this cannot be checked, because there is no primary"
	}

	return "this cannot be checked, because " + server + " does not respond or has not reported it yet"
}
