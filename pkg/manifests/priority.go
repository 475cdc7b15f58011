package manifests

import (
	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// RestoreTestClass returns the name of the PriorityClass for restore tests, for the installation in a namespace.
func RestoreTestClass(namespace string) string {
	o := Options{Namespace: namespace}
	return o.clusterWideName("kubectl-mssql-restore-test")
}

// restoreTestClass returns the PriorityClass for the temporary pods of restore tests. Ordinary pods can evict such a
// pod, and it evicts none itself. The priority is still high enough for the cluster autoscaler to add a node for it.
func restoreTestClass(o Options) *schedulingv1.PriorityClass {
	return &schedulingv1.PriorityClass{
		TypeMeta:         metav1.TypeMeta{APIVersion: schedulingv1.SchemeGroupVersion.String(), Kind: "PriorityClass"},
		ObjectMeta:       metav1.ObjectMeta{Name: RestoreTestClass(o.Namespace), Labels: installationLabels(o)},
		Value:            -1,
		PreemptionPolicy: new(corev1.PreemptNever),
		Description:      "Temporary servers of restore tests.",
	}
}
