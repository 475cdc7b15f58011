package workload

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// restartTime is how long a container may take to restart in a pod whose volumes are mounted.
const restartTime = time.Minute

// CannotMount reports whether a pod runs no container because it requires a Secret that is missing. A kubelet keeps a
// mounted Secret, but must mount it again after a restart of the node or of the kubelet.
func CannotMount(pod *corev1.Pod, secret string, now time.Time) bool {
	if pod == nil ||
		pod.DeletionTimestamp != nil ||
		Runs(pod) ||
		!slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
			return v.Secret != nil && v.Secret.SecretName == secret && (v.Secret.Optional == nil || !*v.Secret.Optional)
		}) {
		return false
	}

	mounted := false
	long := false
	for _, c := range pod.Status.Conditions {
		mounted = mounted || (c.Type == corev1.PodReadyToStartContainers && c.Status == corev1.ConditionTrue)
		long = long ||
			(c.Type == corev1.PodReady &&
				c.Status != corev1.ConditionTrue &&
				now.Sub(c.LastTransitionTime.Time) >= restartTime)
	}

	return !mounted || long
}
