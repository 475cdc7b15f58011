package controller

import (
	coordinationv1 "k8s.io/api/coordination/v1"
	policyv1 "k8s.io/api/policy/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// SetupWithManager registers the reconciler.
func (r *GroupReconciler) SetupWithManager(mgr ctrl.Manager) error {
	r.upkeeps.patience = upkeepPatience
	if err := mgr.Add(&r.upkeeps); err != nil {
		return err
	}
	return r.Watch(mgr, "availabilitygroup", &v1alpha1.SQLServerAvailabilityGroup{}, v1alpha1.ComponentAG).
		Owns(&policyv1.PodDisruptionBudget{}).
		Owns(&coordinationv1.Lease{}, builder.WithPredicates(leaseRecord())).
		Complete(r)
}

// SetupWithManager registers the reconciler.
func (r *InstanceReconciler) SetupWithManager(mgr ctrl.Manager) error {
	return r.Watch(mgr, "instance", &v1alpha1.SQLServerInstance{}, v1alpha1.ComponentInstance).Complete(r)
}
