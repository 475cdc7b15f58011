package workload

import (
	"encoding/json"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

// What earlier releases noted on the volume claims is read whole: it proves that the
// previous server has stopped.
func TestReleased_LastPodsAreReadWhole(t *testing.T) {
	t.Parallel()
	released.Check(t, "volume claims", func(t *testing.T, r *released.Release) {
		for _, text := range r.Lines("objects/last-pods.txt") {
			claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{
				Name:        "data-demo-0",
				Annotations: map[string]string{v1alpha1.Group + "/last-pod": text},
			}}

			last, err := ParseLastPod(claim)
			if err != nil {
				r.Broken("annotation last-pod", err.Error())
				continue
			}

			var then, now any
			if err := json.Unmarshal([]byte(text), &then); err != nil {
				t.Fatal(err)
			}

			claim.Annotations = nil // what is written holds what was read, not what stood there
			if err := SetLastPod(claim, last); err != nil {
				t.Fatal(err)
			}

			if err := json.Unmarshal([]byte(claim.Annotations[v1alpha1.AnnotationLastPod]), &now); err != nil {
				t.Fatal(err)
			}

			r.KeepMembers("annotation last-pod", then, now)
		}
	})
}

// The mounts keep a moved instance away from a node that can write its old cache over newer data.
func TestReleased_MountsAreReadWhole(t *testing.T) {
	t.Parallel()
	released.CheckSince(t, "0.4.0", "mounts", func(_ *testing.T, r *released.Release) {
		r.Keep("keys/mounts.txt", released.Keys("annotation mounts", []Mount{}))
		r.Keep("keys/last-pod.txt", released.Keys("annotation last-pod", LastPod{}))

		for _, text := range r.Lines("objects/mounts.txt") {
			claim := &corev1.PersistentVolumeClaim{}
			claim.Annotations = map[string]string{"kubectl-mssql.io/mounts": text}

			mounts, err := ParseMounts(claim)
			r.KeepRead("annotation mounts", []byte(text), mounts, err)
		}
	})
}
