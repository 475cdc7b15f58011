package kubestore

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestDraining(t *testing.T) {
	t.Parallel()

	for key, want := range map[string]bool{
		"ToBeDeletedByClusterAutoscaler":       true,
		"karpenter.sh/disrupted":               true,
		"DeletionCandidateOfClusterAutoscaler": false,
		corev1.TaintNodeNotReady:               false,
		"dedicated":                            false,
	} {
		if got := convertNode(&corev1.Node{
			Spec: corev1.NodeSpec{Taints: []corev1.Taint{{Key: key}}},
		}).Draining; got != want {
			t.Errorf("taint %s: draining is %t", key, got)
		}
	}

	if !IsDraining(&corev1.Node{Spec: corev1.NodeSpec{Unschedulable: true}}) {
		t.Error("a cordoned node is not being drained")
	}
}
