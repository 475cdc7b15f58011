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
	not := l.isFalse(v1alpha1.ConditionReady)
	state{
		change: cmp.Or(l.with(v1alpha1.ConditionReady, metav1.ConditionUnknown), not.only(working()...)),
		fault:  not.except(working()...),
		stall:  not.final(),
	}.write(d.Conditions, *d.ObservedGeneration, now)
}
