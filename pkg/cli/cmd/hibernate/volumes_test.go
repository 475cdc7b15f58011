package hibernate

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestAVolumeOfOneNodeIsLocal(t *testing.T) {
	t.Parallel()

	for key, want := range map[string]bool{
		"openebs.io/nodeid":      true,
		corev1.LabelHostname:     true,
		corev1.LabelTopologyZone: false,
	} {
		term := corev1.NodeSelectorTerm{
			MatchExpressions: []corev1.NodeSelectorRequirement{{Key: key, Operator: corev1.NodeSelectorOpIn}},
		}

		var volume corev1.PersistentVolume
		volume.Spec.NodeAffinity = &corev1.VolumeNodeAffinity{
			Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{term}},
		}

		if got := isLocal(&volume); got != want {
			t.Errorf("%s: got %t", key, got)
		}
	}
}
