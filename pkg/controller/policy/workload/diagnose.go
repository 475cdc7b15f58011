package workload

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// Diagnose returns why a pod does not start, with a remedy, or nil if it finds no fault. It quotes the messages of the
// kubelet and the scheduler.
func Diagnose(pod *corev1.Pod) *Trouble {
	if p := diagnoseScheduling(pod); p != nil {
		return p
	}

	for _, c := range pod.Status.InitContainerStatuses {
		if p := diagnoseContainer(pod, c, true); p != nil {
			return p
		}
	}

	for _, c := range pod.Status.ContainerStatuses {
		if c.Name != v1alpha1.ContainerName {
			continue
		}

		if p := diagnoseContainer(pod, c, false); p != nil {
			return p
		}
	}

	return nil
}

// pendingVolumeTrouble describes a pod with an unbound PVC. The scheduler does not say which one it is.
func pendingVolumeTrouble(pod *corev1.Pod) *Trouble {
	var claims []string
	for _, v := range pod.Spec.Volumes {
		if v.PersistentVolumeClaim != nil {
			claims = append(claims, v.PersistentVolumeClaim.ClaimName)
		}
	}

	which := "one of its PVCs"
	if len(claims) < 2 {
		claims = []string{v1alpha1.VolumeKind(v1alpha1.VolumeData).ClaimName(pod.Name)}
		which = "PVC " + claims[0]
	}

	return &Trouble{
		Reason: v1alpha1.ReasonVolumePending,
		Message: fmt.Sprintf(
			"%s has no volume yet. If it stays so, check that its StorageClass exists, or that the cluster has a "+
				"default one: %s",
			which, advice.InspectPVCs(pod.Namespace, strings.Join(claims, " "))),
	}
}

func diagnoseScheduling(pod *corev1.Pod) *Trouble {
	if pod.Spec.NodeName != "" {
		return nil
	}

	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled &&
			c.Status == corev1.ConditionFalse &&
			c.Reason == corev1.PodReasonUnschedulable {
			if withoutVolume(c.Message) {
				return pendingVolumeTrouble(pod)
			}

			remedy := "Add nodes, or change resources, nodeSelector, tolerations or affinity"
			if node := PinnedTo(pod); node != "" {
				remedy = fmt.Sprintf("It must run on node %s, where its previous pod may still be running. "+
					"Make that node schedulable; "+
					"if the previous pod has certainly stopped, delete this one, and it can run on any node: %s",
					node, advice.On(pod.Namespace, "pod", pod.Name).Delete())
			}

			return &Trouble{
				Reason: v1alpha1.ReasonUnschedulable,
				Message: fmt.Sprintf(
					"no node fits: %s. %s", strings.TrimSuffix(c.Message, "."), remedy),
			}
		}
	}

	return nil
}

// withoutVolume reports whether the scheduler's message says that the pod lacks a volume, so that no node can run it.
func withoutVolume(scheduler string) bool {
	return strings.Contains(scheduler, "unbound immediate PersistentVolumeClaims")
}

// PinnedTo returns the only node on which the pod may run, or "" if it is not pinned.
func PinnedTo(pod *corev1.Pod) string {
	a := pod.Spec.Affinity
	if a == nil || a.NodeAffinity == nil || a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution == nil {
		return ""
	}

	for _, t := range a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms {
		for _, f := range t.MatchFields {
			if f.Key == metav1.ObjectNameField && f.Operator == corev1.NodeSelectorOpIn && len(f.Values) == 1 {
				return f.Values[0]
			}
		}
	}

	return ""
}

func diagnoseContainer(pod *corev1.Pod, c corev1.ContainerStatus, init bool) *Trouble {
	w := c.State.Waiting
	if w == nil {
		return nil
	}

	problem := func(reason, format string, args ...any) *Trouble {
		return &Trouble{Reason: reason, Message: fmt.Sprintf(format, args...)}
	}

	field := "spec.image"
	if init {
		field = "the operator's image (flag --operator-image of the controller)"
	}

	switch w.Reason {
	case "ImagePullBackOff", "ErrImagePull", "ErrImageNeverPull", "InvalidImageName", "RegistryUnavailable",
		"ImageInspectError":
		return problem(v1alpha1.ReasonImagePullFailed,
			"image %s cannot be pulled: %s. Check %s, and that spec.imagePullSecrets names a Secret in namespace %s "+
				"with access to it",
			imageOfContainer(pod, c.Name), strings.TrimSuffix(messageOrReason(w), "."), field, pod.Namespace)
	case "CreateContainerConfigError", "CreateContainerError", "RunContainerError":
		return problem(v1alpha1.ReasonContainerConfigError, "the container cannot be created: %s", messageOrReason(w))
	case "CrashLoopBackOff":
		last := c.LastTerminationState.Terminated
		if last == nil {
			return problem(v1alpha1.ReasonServerDoesNotStart, "the container keeps exiting: %s", messageOrReason(w))
		}

		return problem(v1alpha1.ReasonServerDoesNotStart,
			"the container has exited %d times, the last time with %s: %s",
			c.RestartCount, exitText(last), explainExit(last.Message))
	}

	return nil
}

func messageOrReason(w *corev1.ContainerStateWaiting) string {
	if w.Message == "" {
		return w.Reason
	}

	return w.Message
}

func imageOfContainer(pod *corev1.Pod, container string) string {
	for _, list := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for _, c := range list {
			if c.Name == container {
				return c.Image
			}
		}
	}

	return ""
}

func exitText(t *corev1.ContainerStateTerminated) string {
	if t.Reason == "OOMKilled" {
		return "OOMKilled (raise resources.limits.memory)"
	}

	if t.Signal != 0 {
		return fmt.Sprintf("signal %d", t.Signal)
	}

	return fmt.Sprintf("exit code %d", t.ExitCode)
}
