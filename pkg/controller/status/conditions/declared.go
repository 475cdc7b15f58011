package conditions

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Declared sums up the status of a database or a login, from its condition Ready.
func Declared(d v1alpha1.Declaration, now time.Time) {
	l := conditions(*d.Conditions)
	not := l.causeIfFalse(v1alpha1.ConditionReady)
	summary{
		change: cmp.Or(l.causeWithStatus(v1alpha1.ConditionReady, metav1.ConditionUnknown), not.onlyIf(inProgressReasons()...)),
		fault:  not.exceptIf(inProgressReasons()...),
		stall:  not.onlyIfPermanent(),
	}.writeConditions(d.Conditions, *d.ObservedGeneration, now)
}
