package desired

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

const releasedResources = "objects/resources.yaml"

// The group vault has one replica, so autoscalers must not evict its pod until the group has grown.
func TestReleased_APodOfAGrownGroupCanBeEvicted(t *testing.T) {
	t.Parallel()
	released.CheckSince(t, "0.4.0", "autoscalers", func(t *testing.T, r *released.Release) {
		group := released.Object[v1alpha1.SQLServerAvailabilityGroup](r, releasedResources, KindGroup, "vault")

		pod := released.Object[corev1.Pod](r, "objects/children.yaml", "Pod", "vault-0")
		if pod.Annotations[DoNotDisrupt] != "true" {
			t.Fatalf("the captured pod can be evicted already: %v", pod.Annotations)
		}

		group.Spec.Replicas = append(group.Spec.Replicas, group.Spec.Replicas[0])
		For(group).AnnotateForAutoscalers(&pod.ObjectMeta)

		if pod.Annotations[DoNotDisrupt] == "true" {
			r.Broken("annotation autoscaler-defaults", "the operator takes its own annotations for those of the user")
		}
	})
}

func TestReleased_ARestoreTestKeepsItsServiceAccount(t *testing.T) {
	t.Parallel()
	released.CheckSince(t, "0.4.0", "test accounts", func(_ *testing.T, r *released.Release) {
		source := released.Object[v1alpha1.SQLServerInstance](r, releasedResources, KindInstance, "single")
		test := released.Object[v1alpha1.SQLServerInstance](r, releasedResources, KindInstance, "single-test-*")

		if name := For(test).ServiceAccount().Name; name != source.Spec.Backup.RestoreTest.ServiceAccountName {
			r.Broken("annotation restore-test-account", "the test runs as "+name+", which the store does not trust")
		}
	})
}
