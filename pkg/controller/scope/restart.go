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
func GroupRestart(g *v1alpha1.SQLServerAvailabilityGroup) *v1alpha1.Request {
	r := server.Of(g).Pending()
	if r == nil || r.Kind != v1alpha1.RequestRestart {
		return nil
	}

	return r
}

// RestartRefusal returns why a restart request is refused, or nil. The request's expected primary is checked only until
// the restart has begun, because the restart itself moves the primary.
func RestartRefusal(order *v1alpha1.Request, g *v1alpha1.SQLServerAvailabilityGroup) *Problem {
	if order == nil {
		return nil
	}

	if order.Target != "" && !slices.Contains(g.ReplicaNames(), order.Target) {
		return &Problem{Reason: ag.ReasonUnknownReplica, Message: fmt.Sprintf("there is no replica %s", order.Target)}
	}

	fenced, err := v1alpha1.ParseFenced(g.Annotations[v1alpha1.AnnotationFenced])
	if err != nil {
		return &Problem{Reason: v1alpha1.ReasonInvalidAnnotation, Message: err.Error()}
	}

	for _, f := range fenced {
		if order.Target == f.Replica {
			return &Problem{
				Reason:  v1alpha1.ReasonReplicaFenced,
				Message: f.Replica + " is fenced, so its server stays stopped",
			}
		}

		if order.Target == "" && slices.Contains(g.ReplicaNames(), f.Replica) {
			return &Problem{
				Reason:  v1alpha1.ReasonReplicaFenced,
				Message: f.Replica + " is fenced, and the others cannot be restarted one at a time without it",
			}
		}
	}

	if last := g.Status.LastRequest; last != nil && last.ID == order.ID {
		return nil
	}

	if p := g.Status.PrimaryReplica; order.ExpectedPrimary != "" && p != "" && p != order.ExpectedPrimary {
		return &Problem{
			Reason:  ag.ReasonStaleView,
			Message: fmt.Sprintf("the primary is %s, not %s", p, order.ExpectedPrimary),
		}
	}

	return nil
}

// RestartDue reports whether the restart request applies to this pod and the pod has not yet been recreated for it.
func RestartDue(order *v1alpha1.Request, pod *corev1.Pod) bool {
	if order == nil || (order.Target != "" && order.Target != pod.Name) {
		return false
	}

	return pod.Annotations[v1alpha1.AnnotationRestart] != order.ID
}

// RestartID returns the ID of a restart request, or "" for nil.
func RestartID(order *v1alpha1.Request) string {
	if order == nil {
		return ""
	}

	return order.ID
}

// InstanceRestart returns the restart request in the instance's annotation, or nil. It also returns a completed
// request, so that every later pod carries its ID and is not restarted again. The inputs phase reports an annotation
// that cannot be parsed.
func InstanceRestart(i *v1alpha1.SQLServerInstance) *v1alpha1.Request {
	r := server.Request(i)
	if r == nil || r.Kind != v1alpha1.RequestRestart || (r.Target != "" && r.Target != i.ReplicaName()) {
		return nil
	}

	// A refused request must not be carried out later, when the reason for the refusal is gone.
	if answer := server.Of(i).Answer(r.ID); answer != nil && answer.Result == v1alpha1.RequestRefused {
		return nil
	}

	return r
}
