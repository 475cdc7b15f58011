package workload

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/podstate"
)

// restartTime is how long a container may take to restart in a pod whose volumes are mounted.
const restartTime = time.Minute

// CannotMount reports whether a pod is stuck because it cannot mount a Secret, which the caller knows to be missing. A
// running pod is not affected. But the kubelet must mount the Secret again after it or its node has restarted.
func CannotMount(pod *corev1.Pod, secret string, now time.Time) bool {
	if pod == nil || pod.DeletionTimestamp != nil {
		return false
	}

	if HasRunningContainer(pod) || !requiresSecret(pod, secret) {
		return false
	}

	mounted := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReadyToStartContainers && c.Status == corev1.ConditionTrue
	})
	downLongerThanRestart := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		notReady := c.Type == corev1.PodReady && c.Status != corev1.ConditionTrue
		return notReady && now.Sub(c.LastTransitionTime.Time) >= restartTime
	})

	// A sidecar can have made the pod unready long before the server exited.
	if len(podstate.Sidecars(pod)) > 0 && serverExitedAfter(pod, now.Add(-restartTime)) {
		downLongerThanRestart = false
	}

	// A pod that still counts as mounted is stuck too, if it is down for longer than a container needs to restart.
	return !mounted || downLongerThanRestart
}

// serverExitedAfter reports whether the latest exit of the server's container was after a moment.
func serverExitedAfter(pod *corev1.Pod, moment time.Time) bool {
	return slices.ContainsFunc(podstate.ServerStatuses(pod), func(c corev1.ContainerStatus) bool {
		exit := cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated)
		return exit != nil && exit.FinishedAt.After(moment)
	})
}

// requiresSecret reports whether the pod has a volume from the Secret that is not optional.
func requiresSecret(pod *corev1.Pod, secret string) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(volume corev1.Volume) bool {
		source := volume.Secret
		if source == nil || source.SecretName != secret {
			return false
		}

		return source.Optional == nil || !*source.Optional
	})
}
