package workload

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestOnlyAPodThatWaitsForTheSecretCannotMount(t *testing.T) {
	t.Parallel()

	now := time.Unix(1800000000, 0)
	for name, c := range map[string]struct {
		sandbox        corev1.ConditionStatus
		unready        time.Duration
		runs, optional bool
		want           bool
	}{
		"its node has restarted":             {sandbox: corev1.ConditionFalse, want: true},
		"its container is about to restart":  {sandbox: corev1.ConditionTrue, unready: time.Second},
		"its container does not come back":   {sandbox: corev1.ConditionTrue, unready: time.Hour, want: true},
		"it runs and is not ready":           {sandbox: corev1.ConditionTrue, unready: time.Hour, runs: true},
		"it was created to start without it": {sandbox: corev1.ConditionFalse, optional: true},
	} {
		pod := &corev1.Pod{}

		pod.Spec.Volumes = []corev1.Volume{{
			VolumeSource: corev1.VolumeSource{
				Secret: &corev1.SecretVolumeSource{SecretName: "sa", Optional: &c.optional},
			},
		}}
		pod.Status.Conditions = []corev1.PodCondition{
			{Type: corev1.PodReadyToStartContainers, Status: c.sandbox},
			{
				Type:               corev1.PodReady,
				Status:             corev1.ConditionFalse,
				LastTransitionTime: metav1.NewTime(now.Add(-c.unready)),
			},
		}
		if c.runs {
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
				State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}},
			}}
		}

		if got := CannotMount(pod, "sa", now); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
