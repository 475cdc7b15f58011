package scope

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// GroupRestart returns the restart request in the group's annotation, or nil if there is none or it has a final result.
// The inputs phase reports an annotation that cannot be parsed.
func GroupRestart(group *v1alpha1.SQLServerAvailabilityGroup) *v1alpha1.Request {
	request := server.Of(group).PendingRequest()
	if request == nil || request.Kind != v1alpha1.RequestRestart {
		return nil
	}

	return request
}

// RestartRefusal returns why a restart request is refused, or nil. A request without a target restarts every replica.
func RestartRefusal(request *v1alpha1.Request, group *v1alpha1.SQLServerAvailabilityGroup) *Problem {
	if request == nil {
		return nil
	}

	if request.Target != "" && !slices.Contains(group.ReplicaNames(), request.Target) {
		return new(NewProblem(ag.ReasonUnknownReplica, fmt.Sprintf("there is no replica %s", request.Target)))
	}

	if refusal := refusalForFence(request, group); refusal != nil {
		return refusal
	}

	// The expected primary is checked only until the restart has begun, because the restart itself moves the primary.
	if last := group.Status.LastRequest; last != nil && last.ID == request.ID {
		return nil
	}

	primary := group.Status.PrimaryReplica
	if request.ExpectedPrimary != "" && primary != "" && primary != request.ExpectedPrimary {
		return new(NewProblem(ag.ReasonStaleView,
			fmt.Sprintf("the primary is %s, not %s", primary, request.ExpectedPrimary)))
	}

	return nil
}

// refusalForFence returns why a fenced replica prevents the requested restart, or nil. A fenced replica cannot be
// restarted itself, and it also prevents a restart of the whole group.
func refusalForFence(request *v1alpha1.Request, group *v1alpha1.SQLServerAvailabilityGroup) *Problem {
	fenced, err := v1alpha1.ParseFenced(group.Annotations[v1alpha1.AnnotationFenced])
	if err != nil {
		return new(NewProblem(v1alpha1.ReasonInvalidAnnotation, err.Error()))
	}

	for _, fence := range fenced {
		if request.Target == fence.Replica {
			return new(NewProblem(v1alpha1.ReasonReplicaFenced,
				fence.Replica+" is fenced, so its server stays stopped"))
		}

		if request.Target == "" && slices.Contains(group.ReplicaNames(), fence.Replica) {
			return new(NewProblem(v1alpha1.ReasonReplicaFenced,
				fence.Replica+" is fenced, and the others cannot be restarted one at a time without it"))
		}
	}

	return nil
}

// RestartDue reports whether the restart request applies to this pod and the pod has not yet been recreated for it.
func RestartDue(request *v1alpha1.Request, pod *corev1.Pod) bool {
	if request == nil || (request.Target != "" && request.Target != pod.Name) {
		return false
	}

	return pod.Annotations[v1alpha1.AnnotationRestart] != request.ID
}

// RestartID returns the ID of a restart request, or "" for nil.
func RestartID(request *v1alpha1.Request) string {
	if request == nil {
		return ""
	}

	return request.ID
}

// InstanceRestart returns the restart request in the instance's annotation, or nil. It also returns a completed
// request, so that every later pod carries its ID and is not restarted again. The inputs phase reports an annotation
// that cannot be parsed.
func InstanceRestart(instance *v1alpha1.SQLServerInstance) *v1alpha1.Request {
	request := server.Request(instance)
	if request == nil || request.Kind != v1alpha1.RequestRestart {
		return nil
	}

	if request.Target != "" && request.Target != instance.ReplicaName() {
		return nil
	}

	// A refused request must not be carried out later, when the reason for the refusal is gone.
	if answer := server.Of(instance).Answer(request.ID); answer != nil && answer.Result == v1alpha1.RequestRefused {
		return nil
	}

	return request
}
