package report

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestBelongsToResource_KnowsTheObjectsOfAGroupWithALongName(t *testing.T) {
	t.Parallel()

	g := &gatherer{options: &Options{Name: "cluster-sample"}}
	for name, want := range map[string]bool{
		"cluster-sample-rw":    true,
		"cluste-mvhbqh-1":      true,
		"data-cluste-mvhbqh-1": true,
		"cluste-aaaaaa-1":      false,
	} {
		if got := g.belongsToResource(corev1.ObjectReference{Name: name}); got != want {
			t.Errorf("%s: %v, want %v", name, got, want)
		}
	}
}
