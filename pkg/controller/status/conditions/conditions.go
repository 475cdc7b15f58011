package conditions

import (
	"cmp"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// cause is why a condition is True. The zero value means that it is not.
type cause struct{ reason, message string }

func (c cause) isSet() bool { return c.reason != "" }

// summary is what a status amounts to.
type summary struct {
	// change is what the operator is carrying out, and held what it would carry out without a pause.
	change, postponed cause
	// fault is what is wrong, and stall a fault that only a person can end.
	fault, stall cause
	// whyIdle replaces the usual reason and message of Progressing False.
	whyIdle cause
}

// writeConditions sets the four conditions. Reconciling and Stalled exclude each other and are absent unless True,
// as kstatus asks.
func (s summary) writeConditions(list *[]metav1.Condition, generation int64, now time.Time) {
	s.fault = cmp.Or(s.stall, s.fault)
	reconciling := cmp.Or(s.change, s.fault, s.postponed)
	if s.stall.isSet() {
		s.change = cause{}
		reconciling = cause{}
		s.whyIdle = cause{
			reason:  s.stall.reason,
			message: "the operator cannot continue: see the condition " + v1alpha1.ConditionDegraded,
		}
	}

	set := func(kind string, c, otherwise cause) {
		status := metav1.ConditionTrue
		if !c.isSet() {
			status = metav1.ConditionFalse
			c = otherwise
		}

		if !c.isSet() {
			meta.RemoveStatusCondition(list, kind)
			return
		}

		meta.SetStatusCondition(list, metav1.Condition{
			Type:               kind,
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
	set(v1alpha1.ConditionStalled, s.stall, cause{})
}

// Has reports whether a condition type is one that this package derives.
func Has(conditionType string) bool {
	switch conditionType {
	case v1alpha1.ConditionProgressing, v1alpha1.ConditionDegraded, v1alpha1.ConditionReconciling,
		v1alpha1.ConditionStalled:
		return true
	}

	return false
}

// conditions are those that the others are derived from.
type conditions []metav1.Condition

// causeWithStatus returns the reason and the message of a condition if it has that status.
func (l conditions) causeWithStatus(kind string, status metav1.ConditionStatus) cause {
	if c := meta.FindStatusCondition(l, kind); c != nil && c.Status == status {
		return cause{reason: c.Reason, message: c.Message}
	}

	return cause{}
}

func (l conditions) causeIfTrue(kind string) cause {
	return l.causeWithStatus(kind, metav1.ConditionTrue)
}
func (l conditions) causeIfFalse(kind string) cause {
	return l.causeWithStatus(kind, metav1.ConditionFalse)
}

func (l conditions) causeUnlessTrue(kind string) cause {
	return cmp.Or(l.causeIfFalse(kind), l.causeWithStatus(kind, metav1.ConditionUnknown))
}
