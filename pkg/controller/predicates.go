package controller

import (
	"maps"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
)

// leaseRecord lets everything of a Lease through but renewals: holders renew every
// two seconds.
func leaseRecord() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, ok1 := e.ObjectOld.(*coordinationv1.Lease)
		after, ok2 := e.ObjectNew.(*coordinationv1.Lease)
		if !ok1 || !ok2 {
			return true
		}
		b, a := before.Spec.DeepCopy(), after.Spec.DeepCopy()
		b.RenewTime, a.RenewTime = nil, nil
		b.AcquireTime, a.AcquireTime = nil, nil
		return !equality.Semantic.DeepEqual(b, a) || !maps.Equal(before.Annotations, after.Annotations)
	}}
}
