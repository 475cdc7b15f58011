package v1alpha1

import "testing"

func TestMayLoseFiles_NeedsAConsentForThisRemoval(t *testing.T) {
	t.Parallel()

	for annotation, want := range map[string]bool{
		``: false,
		`{"replicas":1,"uid":"u","generation":5}`:                      false,
		`{"replicas":1,"uid":"u","generation":5,"allowDataLoss":true}`: true,
		`{"replicas":2,"uid":"u","generation":5,"allowDataLoss":true}`: false,
		`{"replicas":1,"uid":"u","generation":3,"allowDataLoss":true}`: false,
	} {
		var g SQLServerAvailabilityGroup
		g.UID = "u"
		g.Generation = 5
		g.Annotations = map[string]string{AnnotationScaleDown: annotation}
		g.Spec.ScaleDown = ScaleDownAllowed
		g.Spec.Replicas = make([]AGReplicaSpec, 1)
		g.Status.Memory = &MemoryStatus{Replicas: []KnownReplica{{Generation: 4}, {Generation: 4}}}

		if got := g.MayLoseFiles(1); got != want {
			t.Errorf("with %q: got %t", annotation, got)
		}
	}
}
