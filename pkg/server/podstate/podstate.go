// Package podstate reads the state of SQL Server from its pod. Kubernetes sums up all containers in a pod's phase and
// in its condition Ready, so a failing sidecar changes both. The functions here leave the sidecars out.
package podstate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// reasonContainersNotReady is the kubelet's reason for a pod that is not ready because of one of its containers.
const reasonContainersNotReady = "ContainersNotReady"

// Sidecars returns the names of the pod's containers that come from spec.sidecars. A container that a webhook has added
// is none of them: it can be a proxy, without which the server cannot be reached.
func Sidecars(pod *corev1.Pod) []string {
	names := strings.Split(pod.Annotations[v1alpha1.AnnotationSidecars], ",")

	return slices.DeleteFunc(names, func(name string) bool { return name == "" || name == v1alpha1.ContainerName })
}

// ServerStatuses returns the statuses of the pod's containers, without those of sidecars and init containers.
func ServerStatuses(pod *corev1.Pod) []corev1.ContainerStatus {
	sidecars := Sidecars(pod)
	if len(sidecars) == 0 {
		return pod.Status.ContainerStatuses
	}

	return slices.DeleteFunc(slices.Clone(pod.Status.ContainerStatuses), func(c corev1.ContainerStatus) bool {
		return slices.Contains(sidecars, c.Name)
	})
}

// ServerContainer returns the status of SQL Server's container, or the zero value if the pod has none yet.
func ServerContainer(pod *corev1.Pod) corev1.ContainerStatus {
	for _, container := range pod.Status.ContainerStatuses {
		if container.Name == v1alpha1.ContainerName {
			return container
		}
	}

	return corev1.ContainerStatus{}
}

// ReadyCondition returns the pod's condition Ready, or the zero value if it has none.
func ReadyCondition(pod *corev1.Pod) corev1.PodCondition {
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodReady {
			return condition
		}
	}

	return corev1.PodCondition{}
}

// Ready reports whether the pod is ready, or would be without its sidecars.
func Ready(pod *corev1.Pod) bool {
	return ReadyCondition(pod).Status == corev1.ConditionTrue || ReadyExceptForSidecars(pod)
}

// ReadyExceptForSidecars reports whether only sidecars keep the pod from being ready.
//
// When a node stops responding, Kubernetes marks its ready pods as not ready. It leaves such a pod as it is, so the
// result stays true. A caller that knows the node must check it too.
func ReadyExceptForSidecars(pod *corev1.Pod) bool {
	condition := ReadyCondition(pod)
	if condition.Status == corev1.ConditionTrue || condition.Reason != reasonContainersNotReady {
		return false
	}

	statuses := ServerStatuses(pod)
	allAreReady := !slices.ContainsFunc(statuses, func(c corev1.ContainerStatus) bool { return !c.Ready })

	return len(Sidecars(pod)) > 0 && len(statuses) > 0 && allAreReady
}

// MarkNodeNotReady changes the caller's copy of a pod whose node does not respond, so that [Ready] no longer relies on
// what that node last said about the containers.
func MarkNodeNotReady(pod *corev1.Pod) {
	if !ReadyExceptForSidecars(pod) {
		return
	}

	for i := range pod.Status.Conditions {
		if pod.Status.Conditions[i].Type == corev1.PodReady {
			pod.Status.Conditions[i].Reason = "NodeNotReady"
		}
	}
}

// SeenReadyAt returns a time, by the node's clock, at which the kubelet has seen the server ready in its present
// container. It is zero if the server is not ready, or if the status has no such time.
//
// That is when the pod became ready. While a sidecar keeps the pod from that, it is the latest start or exit of a
// sidecar, because the status that reports it also shows the server as ready. If that is earlier, or no sidecar has
// ever started, it is the time before which the kubelet did not probe the server.
func SeenReadyAt(pod *corev1.Pod) time.Time {
	if condition := ReadyCondition(pod); condition.Status == corev1.ConditionTrue {
		return condition.LastTransitionTime.UTC()
	}

	if !ReadyExceptForSidecars(pod) {
		return time.Time{}
	}

	latest := earliestReadinessProbe(pod)
	for _, container := range pod.Status.ContainerStatuses {
		if changedAt := lastChange(container); container.Name != v1alpha1.ContainerName && changedAt.After(latest) {
			latest = changedAt.UTC()
		}
	}

	return latest
}

// earliestReadinessProbe returns the time before which the kubelet did not probe the readiness of the server's running
// container. It is zero if that container does not run, or has no such probe.
func earliestReadinessProbe(pod *corev1.Pod) time.Time {
	var probe *corev1.Probe
	for i := range pod.Spec.Containers {
		if container := &pod.Spec.Containers[i]; container.Name == v1alpha1.ContainerName {
			probe = container.ReadinessProbe
		}
	}

	for _, status := range pod.Status.ContainerStatuses {
		if status.Name == v1alpha1.ContainerName && status.State.Running != nil && probe != nil {
			return status.State.Running.StartedAt.Add(time.Duration(probe.InitialDelaySeconds) * time.Second).UTC()
		}
	}

	return time.Time{}
}

// lastChange returns when a container last started or exited, or zero if it has never run.
func lastChange(container corev1.ContainerStatus) time.Time {
	switch {
	case container.State.Running != nil:
		return container.State.Running.StartedAt.Time
	case container.State.Terminated != nil:
		return container.State.Terminated.FinishedAt.Time
	case container.LastTerminationState.Terminated != nil:
		return container.LastTerminationState.Terminated.FinishedAt.Time
	}

	return time.Time{}
}

// Phase returns the phase that the pod would have without its sidecars. A sidecar that has never started keeps a pod
// Pending, although its server runs.
func Phase(pod *corev1.Pod) corev1.PodPhase {
	if pod.Status.Phase != corev1.PodPending || len(Sidecars(pod)) == 0 {
		return pod.Status.Phase
	}

	serverHasStarted := slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		hasStarted := c.State.Running != nil || c.State.Terminated != nil || c.LastTerminationState.Terminated != nil
		return c.Name == v1alpha1.ContainerName && hasStarted
	})
	if serverHasStarted {
		return corev1.PodRunning
	}

	return corev1.PodPending
}

// ExitText says how a container has ended: out of memory, by a signal, or with an exit code.
func ExitText(exit *corev1.ContainerStateTerminated) string {
	if exit.Reason == "OOMKilled" {
		return "OOMKilled (raise resources.limits.memory)"
	}

	if exit.Signal != 0 {
		return fmt.Sprintf("signal %d", exit.Signal)
	}

	return fmt.Sprintf("exit code %d", exit.ExitCode)
}
