package declared

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// requestedCheck is the state of the request in [v1alpha1.AnnotationCheck] during one pass.
type requestedCheck struct {
	id string
	// isRunning is also true while the check waits for its turn.
	isRunning bool
}

// checkRequestedOn returns nil if the object asks for no check.
func checkRequestedOn(object Object) *requestedCheck {
	if id := object.GetAnnotations()[v1alpha1.AnnotationCheck]; id != "" {
		return &requestedCheck{id: id}
	}

	return nil
}

// SendCheck is SendTask for the task that compares an object with its server. A requested check gets a task of its own,
// because an earlier task may have read the server before the request.
func (s Server) SendCheck(
	ctx context.Context,
	sender tasks.Sender,
	object Object,
	idSuffix string,
	task ag.Task,
) (ag.TaskAnswer, error) {
	if s.check != nil {
		idSuffix += "/" + s.check.id
	}

	return s.turn.await(ctx, func() (ag.TaskAnswer, error) { return s.SendTask(ctx, sender, object, idSuffix, task) })
}

// writeAnswer shows in the annotations that the check is running, or has ended. The status must be written first.
func (r *requestedCheck) writeAnswer(ctx context.Context, c client.Client, before, object Object) error {
	annotations := object.GetAnnotations()

	switch {
	case annotations[v1alpha1.AnnotationCheck] != r.id:
		return nil // Writing the status has brought in a newer request, which gets its own pass.
	case !r.isRunning:
		delete(annotations, v1alpha1.AnnotationCheck)
		delete(annotations, v1alpha1.AnnotationChecking)
	case annotations[v1alpha1.AnnotationChecking] == r.id:
		return nil
	default:
		annotations[v1alpha1.AnnotationChecking] = r.id
	}

	patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})

	return client.IgnoreNotFound(c.Patch(ctx, object, patch, client.FieldOwner(FieldOwner)))
}
