package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/podstate"
)

// newTrouble returns the finding of a fault that keeps a pod from running.
func newTrouble(reason, sentence string, steps ...advice.Step) *diagnosis.Finding {
	return new(diagnosis.New(reason, diagnosis.NoImpact, sentence, steps...))
}

func commandsFor(pod *corev1.Pod) advice.Server {
	return advice.For(pod.Namespace, cmp.Or(pod.Labels[v1alpha1.LabelAG], pod.Labels[v1alpha1.LabelInstance]))
}

// Diagnose returns why a pod does not start, with a remedy, or nil if it finds no fault. It quotes the messages of the
// kubelet and the scheduler.
func Diagnose(pod *corev1.Pod) *diagnosis.Finding {
	if trouble := DiagnoseScheduling(pod, nil); trouble != nil {
		return trouble
	}

	const initImageSource = "the operator's image (flag --operator-image of the controller)"
	for _, container := range pod.Status.InitContainerStatuses {
		if trouble := diagnoseContainer(pod, container, initImageSource); trouble != nil {
			return trouble
		}
	}

	for _, container := range pod.Status.ContainerStatuses {
		if container.Name != v1alpha1.ContainerName {
			continue
		}

		if trouble := diagnoseContainer(pod, container, "spec.image"); trouble != nil {
			return trouble
		}
	}

	return nil
}

// DiagnoseClaims returns the trouble of a pod that waits for a volume. It names the first of the pod's PVCs that is not
// bound, and is nil if there is none.
func DiagnoseClaims(claims []*corev1.PersistentVolumeClaim, isClassMissing func(string) bool) *diagnosis.Finding {
	const reason = v1alpha1.ReasonVolumePending

	for _, claim := range claims {
		if claim == nil || claim.Spec.VolumeName != "" {
			continue
		}

		lookAtClaim := advice.Look(
			"See what the PVC waits for",
			advice.On(claim.Namespace, "pvc", claim.Name).Describe(),
		)

		class := *cmp.Or(claim.Spec.StorageClassName, new(string))
		switch {
		case class == "":
			return newTrouble(
				reason,
				"its PVC names no StorageClass, and has no volume yet",
				advice.Look(
					"If it stays so, check that the cluster has a default StorageClass",
					advice.ListStorageClasses(),
				),
				lookAtClaim,
			)
		case isClassMissing(class):
			trouble := newTrouble(reason, fmt.Sprintf("StorageClass %q does not exist", class),
				advice.Look("Create that class, for example as a copy of one of these", advice.ListStorageClasses()),
				advice.Look("If you create volumes manually instead, provide a free PersistentVolume of that class",
					advice.ListVolumes()))
			trouble.Title = "StorageClass missing"

			return trouble
		}

		return newTrouble(reason, fmt.Sprintf("StorageClass %q has provided no volume yet", class), lookAtClaim)
	}

	return nil
}

// DiagnoseScheduling returns why the scheduler finds no node for the pod, or nil. others are the server's other pods.
func DiagnoseScheduling(pod *corev1.Pod, others []corev1.Pod) *diagnosis.Finding {
	if pod.Spec.NodeName != "" {
		return nil
	}

	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodScheduled &&
			condition.Status == corev1.ConditionFalse &&
			condition.Reason == corev1.PodReasonUnschedulable {
			if withoutVolume(condition.Message) {
				return newTrouble(v1alpha1.ReasonVolumePending, "a PVC of the pod has no volume yet",
					advice.Look("If it stays so, see which one", advice.List(pod.Namespace, "pvc")))
			}

			// What follows the first sentence is about preemption and devices.
			verdict, _, _ := strings.Cut(condition.Message, ". ")

			trouble := explainNoNode(pod, others, verdict)
			trouble.Error = strings.TrimSuffix(verdict, ".")

			return trouble
		}
	}

	return nil
}

// explainNoNode says what the nodes lack. It reads the scheduler's words, because there is no field for them.
func explainNoNode(pod *corev1.Pod, others []corev1.Pod, verdict string) *diagnosis.Finding {
	const reason = v1alpha1.ReasonUnschedulable

	if node := PinnedTo(pod); node != "" {
		return newTrouble(reason,
			"the pod does not fit node "+node+", and must run there because its previous pod may still be running",
			advice.Do("Make that node schedulable", ""),
			advice.Do("Only if the previous pod has certainly stopped, delete this one, so that any node can run it",
				advice.On(pod.Namespace, "pod", pod.Name).Delete()).Losing("two servers on one volume destroy it"))
	}

	var short []string
	var cpu, memory string

	if strings.Contains(verdict, "Insufficient cpu") {
		short = append(short, "CPU")
		cpu = cmp.Or(smallerRequest(pod, others, corev1.ResourceCPU), "CPU")
	}

	if strings.Contains(verdict, "Insufficient memory") {
		short = append(short, "memory")
		memory = cmp.Or(smallerRequest(pod, others, corev1.ResourceMemory), "MEMORY")
	}

	switch {
	case len(short) > 0:
		return newTrouble(reason, "no suitable node has enough free "+strings.Join(short, " and ")+" for the pod",
			advice.Do("Ask for less, or add a node", commandsFor(pod).ResizeCompute(cpu, memory)),
			advice.Look("See what the nodes have free", advice.DescribeNodes()))
	case strings.Contains(verdict, "node affinity/selector"):
		return newTrouble(reason, "no node fits the pod",
			advice.Look("Compare spec.nodeSelector and spec.affinity with the labels of the nodes",
				advice.ListNodeLabels()))
	}

	return newTrouble(reason, "no node fits the pod",
		advice.Look("Add a node, or change resources, nodeSelector, tolerations or affinity", advice.DescribeNodes()))
}

// smallerRequest returns what another replica that has a node requests of a resource, if that is less than the pod's
// request. Otherwise it returns "".
func smallerRequest(pod *corev1.Pod, others []corev1.Pod, name corev1.ResourceName) string {
	requestOf := func(pod *corev1.Pod) (request resource.Quantity) {
		for _, container := range pod.Spec.Containers {
			if container.Name == v1alpha1.ContainerName {
				request = container.Resources.Requests[name]
			}
		}

		return request
	}

	for i := range others {
		request := requestOf(&others[i])
		if others[i].Spec.NodeName != "" && !request.IsZero() && request.Cmp(requestOf(pod)) < 0 {
			return request.String()
		}
	}

	return ""
}

// withoutVolume reports whether the scheduler's message says that the pod lacks a volume, so that no node can run it.
func withoutVolume(schedulerMessage string) bool {
	return strings.Contains(schedulerMessage, "unbound immediate PersistentVolumeClaims")
}

// PinnedTo returns the only node on which the pod may run, or "" if it is not pinned.
func PinnedTo(pod *corev1.Pod) string {
	affinity := pod.Spec.Affinity
	if affinity == nil ||
		affinity.NodeAffinity == nil ||
		affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution == nil {
		return ""
	}

	for _, term := range affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms {
		for _, field := range term.MatchFields {
			if field.Key == metav1.ObjectNameField &&
				field.Operator == corev1.NodeSelectorOpIn &&
				len(field.Values) == 1 {
				return field.Values[0]
			}
		}
	}

	return ""
}

// diagnoseContainer returns why a container waits instead of running, or nil. imageSource names the setting that its
// image comes from.
func diagnoseContainer(pod *corev1.Pod, container corev1.ContainerStatus, imageSource string) *diagnosis.Finding {
	waiting := container.State.Waiting
	if waiting == nil {
		return nil
	}

	var trouble *diagnosis.Finding

	switch {
	case isPullFailure(waiting.Reason):
		action := fmt.Sprintf("Check %s, and that spec.imagePullSecrets names a Secret in namespace %s "+
			"with access to it", imageSource, pod.Namespace)

		trouble = newTrouble(v1alpha1.ReasonImagePullFailed,
			"image "+imageOfContainer(pod, container.Name)+" cannot be pulled", advice.Do(action, ""))
		trouble.Error = messageOrReason(waiting)
	case isCreationFailure(waiting.Reason):
		trouble = newTrouble(v1alpha1.ReasonContainerConfigError, "the container cannot be created")
		trouble.Error = messageOrReason(waiting)
	case waiting.Reason == "CrashLoopBackOff":
		trouble = explainFailedStart(pod, container.LastTerminationState.Terminated)
	}

	return trouble
}

// RetryTime is how long a start of SQL Server may last and still count as part of a crash loop.
const RetryTime = time.Minute

// DiagnoseRetry returns the trouble of a server that is in a crash loop, for the moments in which the kubelet tries it
// again and [Diagnose] finds nothing. It keeps the status steady, and no decision may depend on it.
func DiagnoseRetry(pod *corev1.Pod, now time.Time) *diagnosis.Finding {
	const restartsOfLoop = 2

	for _, container := range pod.Status.ContainerStatuses {
		exit := cmp.Or(container.State.Terminated, container.LastTerminationState.Terminated)
		if container.Name != v1alpha1.ContainerName || exit == nil || pod.DeletionTimestamp != nil {
			continue
		}

		failedAtStart := exit.ExitCode != 0 && exit.FinishedAt.Sub(exit.StartedAt.Time) < RetryTime
		running := container.State.Running
		gotFurther := container.Ready || (running != nil && now.Sub(running.StartedAt.Time) >= RetryTime)

		if container.RestartCount >= restartsOfLoop && failedAtStart && !gotFurther {
			return explainFailedStart(pod, exit)
		}
	}

	return nil
}

// explainFailedStart returns the trouble of a container that keeps exiting. It stays the same throughout a crash loop.
// exit may be nil.
func explainFailedStart(pod *corev1.Pod, exit *corev1.ContainerStateTerminated) *diagnosis.Finding {
	trouble := newTrouble(v1alpha1.ReasonServerDoesNotStart, "SQL Server exits at its start")

	switch {
	case exit == nil:
	case exit.Reason == "Completed": // as after a fence has ended
		trouble.Title = "start delayed"
		trouble.Sentence = "the kubelet delays the next start, because the container has restarted often"
		trouble.Steps = []advice.Step{advice.Do("To start it now", advice.On(pod.Namespace, "pod", pod.Name).Delete())}

		return trouble
	case exit.Reason == "OOMKilled":
		trouble.Sentence = "SQL Server is killed, because it exceeds its memory limit"
		trouble.Steps = []advice.Step{
			advice.Do("Raise resources.limits.memory", commandsFor(pod).ResizeCompute("", "MEMORY")),
		}
	default:
		lines, nodeProblem := readLastWords(exit.Message)

		trouble.Error = cmp.Or(withSentence(causeIn(lines), nodeProblem), podstate.ExitText(exit))
		if remedy := remedyFor(lines); remedy != "" {
			trouble.Steps = []advice.Step{advice.Do(remedy, "")}
		}
	}

	trouble.Steps = append(trouble.Steps,
		advice.Look("Remove the cause. The error log has more", commandsFor(pod).ErrorLog(pod.Name)))

	return trouble
}

// isPullFailure reports whether a container waits for this reason because its image cannot be pulled.
func isPullFailure(reason string) bool {
	return slices.Contains([]string{
		"ImagePullBackOff", "ErrImagePull", "ErrImageNeverPull", "InvalidImageName", "RegistryUnavailable",
		"ImageInspectError",
	}, reason)
}

// isCreationFailure reports whether a container waits for this reason because the node cannot create or start it.
func isCreationFailure(reason string) bool {
	return slices.Contains([]string{"CreateContainerConfigError", "CreateContainerError", "RunContainerError"}, reason)
}

func messageOrReason(waiting *corev1.ContainerStateWaiting) string {
	if waiting.Message == "" {
		return waiting.Reason
	}

	return waiting.Message
}

// imageOfContainer returns the image of the pod's container or init container of that name, or "".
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

// DescribeExit says how a container has ended, and quotes the end of its log, which need not show the cause.
func DescribeExit(exit *corev1.ContainerStateTerminated) string {
	return podstate.ExitText(exit) + ". Last output: " + explainExit(exit.Message)
}

// SchedulerTimeout is how long a scheduler may take to look at a pod before the status names it.
const SchedulerTimeout = 10 * time.Second

// AwaitsOtherScheduler reports whether a pod names a scheduler other than the default, which has not looked at it.
func AwaitsOtherScheduler(pod *corev1.Pod) bool {
	seenByScheduler := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodScheduled && c.Reason != corev1.PodReasonSchedulingGated
	})

	return pod.Spec.SchedulerName != corev1.DefaultSchedulerName && pod.Spec.NodeName == "" && !seenByScheduler
}
