// Package podstatetest builds pods with a sidecar for tests.
package podstatetest

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// The indexes of the containers in the status of a [CrashingSidecar]. The kubelet sorts them by name.
const (
	Sidecar = 0
	Server  = 1
)

// CrashingSidecar returns a pod whose server started an hour before now and is ready. Its sidecar "agent" has just
// exited, and has kept the pod unready from the beginning.
func CrashingSidecar(name string, now time.Time) *corev1.Pod {
	started := metav1.NewTime(now.Add(-time.Hour))

	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: name, Annotations: map[string]string{v1alpha1.AnnotationSidecars: "agent"}},
		Spec:       corev1.PodSpec{NodeName: "node-of-" + name},
		Status: corev1.PodStatus{
			Phase: corev1.PodRunning,
			Conditions: []corev1.PodCondition{{
				Type:               corev1.PodReady,
				Status:             corev1.ConditionFalse,
				Reason:             "ContainersNotReady",
				LastTransitionTime: started,
			}},
			ContainerStatuses: []corev1.ContainerStatus{
				Sidecar: {
					Name:  "agent",
					State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}},
					LastTerminationState: corev1.ContainerState{
						Terminated: &corev1.ContainerStateTerminated{ExitCode: 3, FinishedAt: metav1.NewTime(now)},
					},
				},
				Server: {
					Name:        v1alpha1.ContainerName,
					ContainerID: "server",
					Ready:       true,
					State:       corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: started}},
				},
			},
		},
	}
}
