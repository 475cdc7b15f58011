package controller

import (
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// SetupWithManager registers the reconciler.
func (r *InstanceReconciler) SetupWithManager(mgr ctrl.Manager) error {
	return r.Watch(mgr, "instance", &v1alpha1.SQLServerInstance{}, v1alpha1.ComponentInstance).Complete(r)
}
