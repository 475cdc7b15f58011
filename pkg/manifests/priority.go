package manifests

import (
	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// RestoreTestClass returns the name of the PriorityClass for restore tests, for the installation in a namespace.
func RestoreTestClass(namespace string) string {
	o := Options{Namespace: namespace}
	return o.clusterName("kubectl-mssql-restore-test")
}

// restoreTestClass lets the pod of a restore test give way to ordinary pods, and evict none. Its value is above the one
// below which the cluster autoscaler adds no node.
func restoreTestClass(o Options) *schedulingv1.PriorityClass {
	return &schedulingv1.PriorityClass{
		TypeMeta:         metav1.TypeMeta{APIVersion: schedulingv1.SchemeGroupVersion.String(), Kind: "PriorityClass"},
		ObjectMeta:       metav1.ObjectMeta{Name: RestoreTestClass(o.Namespace), Labels: installationLabels(o)},
		Value:            -1,
		PreemptionPolicy: new(corev1.PreemptNever),
		Description:      "Temporary servers of restore tests.",
	}
}
