package workload

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/podstate"
)

// SidecarSettleTime is how long a sidecar must run after an exit until it no longer counts as failing. One that crashes
// in a loop runs for moments in between.
const SidecarSettleTime = time.Minute

// DiagnoseSidecars returns what is wrong with the pod's sidecars, or nil if all run. A sidecar that fails goes before
// one that is only starting. pod may be nil.
func DiagnoseSidecars(pod *corev1.Pod, now time.Time) *diagnosis.Finding {
	if pod == nil || pod.DeletionTimestamp != nil {
		return nil
	}

	var starting *diagnosis.Finding
	for _, name := range podstate.Sidecars(pod) {
		var status corev1.ContainerStatus

		hasName := func(c corev1.ContainerStatus) bool { return c.Name == name }
		if i := slices.IndexFunc(pod.Status.ContainerStatuses, hasName); i >= 0 {
			status = pod.Status.ContainerStatuses[i]
		}

		if failure := sidecarFailure(status, now); failure != "" {
			return newTrouble(v1alpha1.ReasonSidecarFailing, "sidecar "+name+" "+failure)
		}

		if status.State.Running == nil && starting == nil {
			starting = newTrouble(v1alpha1.ReasonSidecarsStarting, "sidecar "+name+" is starting")
		}
	}

	return starting
}

// sidecarFailure returns how a sidecar fails, as the rest of a sentence, or "" if it runs or is starting. The text
// stays the same throughout a crash loop, so that the status does not change with each restart.
func sidecarFailure(status corev1.ContainerStatus, now time.Time) string {
	if waiting := status.State.Waiting; waiting != nil {
		switch {
		case isPullFailure(waiting.Reason):
			return fmt.Sprintf("cannot start: its image %s cannot be pulled", status.Image)
		case isCreationFailure(waiting.Reason):
			return "cannot start: " + strings.TrimSuffix(messageOrReason(waiting), ".")
		}
	}

	exit := status.State.Terminated
	if exit == nil {
		exit = status.LastTerminationState.Terminated
	}

	// After a restart of its node, a container has an exit that the kubelet has not observed.
	hasExitedByItself := exit != nil && exit.Reason != reasonStatusUnknown && exit.Reason != "Unknown"
	running := status.State.Running
	hasSettled := running != nil && now.Sub(running.StartedAt.Time) >= SidecarSettleTime

	switch {
	case !hasExitedByItself || hasSettled:
		return ""
	case exit.Reason == "OOMKilled":
		return "has exceeded its memory limit"
	}

	return "has ended with " + podstate.ExitText(exit)
}
