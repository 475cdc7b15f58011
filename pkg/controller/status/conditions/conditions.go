package conditions

import (
	"cmp"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// cause is the reason and the message of a condition. The zero value means that there is none, so cmp.Or picks the
// first cause that is set.
type cause struct{ reason, message string }

func (c cause) isSet() bool { return c.reason != "" }

// summary holds the causes from which Progressing, Degraded, Reconciling and Stalled follow.
type summary struct {
	// change is what the operator is carrying out.
	change cause
	// postponedChange is the change that the operator would carry out if the resource were not paused or closed.
	postponedChange cause
	// fault is what is wrong.
	fault cause
	// permanentFault is a fault that only a person can end.
	permanentFault cause
	// whyIdle replaces the usual reason and message of Progressing False.
	whyIdle cause
}

// writeConditions sets the four conditions. Reconciling and Stalled exclude each other and are absent unless True,
// as kstatus asks.
func (s summary) writeConditions(list *[]metav1.Condition, generation int64, now time.Time) {
	s.fault = cmp.Or(s.permanentFault, s.fault)
	reconciling := cmp.Or(s.change, s.fault, s.postponedChange)
	if s.permanentFault.isSet() {
		s.change = cause{}
		reconciling = cause{}
		s.whyIdle = cause{
			reason:  s.permanentFault.reason,
			message: "the operator cannot continue: see the condition " + v1alpha1.ConditionDegraded,
		}
	}

	// set makes a condition True if c is set. If not, it is False with whenFalse, or absent if that is not set either.
	set := func(conditionType string, c, whenFalse cause) {
		status := metav1.ConditionTrue
		if !c.isSet() {
			status = metav1.ConditionFalse
			c = whenFalse
		}

		if !c.isSet() {
			meta.RemoveStatusCondition(list, conditionType)
			return
		}

		meta.SetStatusCondition(list, metav1.Condition{
			Type:               conditionType,
			Status:             status,
			Reason:             c.reason,
			Message:            c.message,
			ObservedGeneration: generation,
			LastTransitionTime: metav1.NewTime(now),
		})
	}
	set(v1alpha1.ConditionProgressing, s.change, cmp.Or(s.whyIdle, cause{
		reason:  v1alpha1.ReasonAsExpected,
		message: "no change is in progress",
	}))
	set(v1alpha1.ConditionDegraded, s.fault, cause{reason: v1alpha1.ReasonAsExpected, message: "no failure is known"})
	set(v1alpha1.ConditionReconciling, reconciling, cause{})
	set(v1alpha1.ConditionStalled, s.permanentFault, cause{})
}

// IsDerived reports whether a condition type is one of the four that only summarize a resource's other conditions.
func IsDerived(conditionType string) bool {
	switch conditionType {
	case v1alpha1.ConditionProgressing, v1alpha1.ConditionDegraded, v1alpha1.ConditionReconciling,
		v1alpha1.ConditionStalled:
		return true
	}

	return false
}

// conditions holds a resource's existing conditions, from which this package derives its own.
type conditions []metav1.Condition

// causeWithStatus returns the reason and the message of a condition if it has that status, or else the zero cause.
func (list conditions) causeWithStatus(conditionType string, status metav1.ConditionStatus) cause {
	if condition := meta.FindStatusCondition(list, conditionType); condition != nil && condition.Status == status {
		return cause{reason: condition.Reason, message: condition.Message}
	}

	return cause{}
}

// causeIfTrue returns the reason and the message of a condition that is True, or else the zero cause.
func (list conditions) causeIfTrue(conditionType string) cause {
	return list.causeWithStatus(conditionType, metav1.ConditionTrue)
}

// causeIfFalse returns the reason and the message of a condition that is False, or else the zero cause.
func (list conditions) causeIfFalse(conditionType string) cause {
	return list.causeWithStatus(conditionType, metav1.ConditionFalse)
}

// causeUnlessTrue returns the reason and the message of a condition that is False or Unknown, or else the zero cause.
func (list conditions) causeUnlessTrue(conditionType string) cause {
	return cmp.Or(list.causeIfFalse(conditionType), list.causeWithStatus(conditionType, metav1.ConditionUnknown))
}
