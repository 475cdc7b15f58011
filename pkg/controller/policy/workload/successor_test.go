package workload

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestSuccessorNeedsNoProof(t *testing.T) {
	t.Parallel()

	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{UID: "pod"}, Spec: corev1.PodSpec{NodeName: "node"}}

	for name, c := range map[string]struct {
		record LastPod
		want   bool
	}{
		"the PVC records the pod":  {record: LastPod{UID: "pod", Node: "node"}, want: true},
		"its node is not recorded": {record: LastPod{UID: "pod"}},
		"another pod is recorded":  {record: LastPod{UID: "other", Node: "node"}},
		"an instance that can move": {
			record: LastPod{UID: "pod", Node: "node", Attachments: []Attachment{{Name: "a"}}},
		},
	} {
		claim := &corev1.PersistentVolumeClaim{}
		if err := SetLastPod(claim, c.record); err != nil {
			t.Fatal(err)
		}

		if got := SuccessorNeedsNoProof(claim, pod); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
