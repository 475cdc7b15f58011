package kube

import (
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
)

// specOrAnnotationsChanged passes changes of a resource's spec or annotations, and the start of its deletion. It drops
// status updates, so that the operator's own writes do not trigger a pass.
func specOrAnnotationsChanged() predicate.Predicate {
	return predicate.Or(
		predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{}, deletionStarted(),
	)
}

// deletionStarted returns a predicate that passes only those updates which mark an object for deletion.
func deletionStarted() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		return (e.ObjectOld.GetDeletionTimestamp() == nil) != (e.ObjectNew.GetDeletionTimestamp() == nil)
	}}
}

// nodeHealthChanged passes the creation and deletion of a node, and updates that change its workload.NodeView or
// start or end a drain.
func nodeHealthChanged() predicate.Predicate {
	return predicate.Funcs{
		CreateFunc: func(event.CreateEvent) bool { return true },
		DeleteFunc: func(event.DeleteEvent) bool { return true },
		UpdateFunc: func(e event.UpdateEvent) bool {
			before, ok1 := e.ObjectOld.(*corev1.Node)
			after, ok2 := e.ObjectNew.(*corev1.Node)

			if !ok1 || !ok2 {
				return true
			}

			healthChanged := workload.ViewNode(before) != workload.ViewNode(after)

			return healthChanged || kubestore.IsDraining(before) != kubestore.IsDraining(after)
		},
		GenericFunc: func(event.GenericEvent) bool { return false },
	}
}
