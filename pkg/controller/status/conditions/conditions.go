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

func (c cause) holds() bool { return c.reason != "" }

// state is what a status amounts to.
type state struct {
	// change is what the operator is carrying out, and held what it would carry out without a pause.
	change, held cause
	// fault is what is wrong, and stall a fault that only a person can end.
	fault, stall cause
	// idle replaces the usual reason and message of Progressing False.
	idle cause
}

// write sets the four conditions. Reconciling and Stalled exclude each other and are absent unless True,
// as kstatus asks.
func (s state) write(list *[]metav1.Condition, generation int64, now time.Time) {
	s.fault = cmp.Or(s.stall, s.fault)
	reconciling := cmp.Or(s.change, s.fault, s.held)
	if s.stall.holds() {
		s.change = cause{}
		reconciling = cause{}
		s.idle = cause{
			reason:  s.stall.reason,
			message: "the operator cannot continue: see the condition " + v1alpha1.ConditionDegraded,
		}
	}

	set := func(kind string, c, otherwise cause) {
		status := metav1.ConditionTrue
		if !c.holds() {
			status = metav1.ConditionFalse
			c = otherwise
		}

		if !c.holds() {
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
	set(v1alpha1.ConditionProgressing, s.change, cmp.Or(s.idle, cause{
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

// with returns the reason and the message of a condition if it has that status.
func (l conditions) with(kind string, status metav1.ConditionStatus) cause {
	if c := meta.FindStatusCondition(l, kind); c != nil && c.Status == status {
		return cause{reason: c.Reason, message: c.Message}
	}

	return cause{}
}

func (l conditions) isTrue(kind string) cause  { return l.with(kind, metav1.ConditionTrue) }
func (l conditions) isFalse(kind string) cause { return l.with(kind, metav1.ConditionFalse) }

func (l conditions) notTrue(kind string) cause {
	return cmp.Or(l.isFalse(kind), l.with(kind, metav1.ConditionUnknown))
}
