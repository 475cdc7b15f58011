package group

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/readers"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// updateReadableLabels updates the label readable of the pods after a change of readableSecondary.
func (r *Reconciler) updateReadableLabels(ctx context.Context, sc *scope.Scope, report *agops.Report) error {
	if sc.Paused {
		return nil
	}

	var errs []error
	for _, mark := range readers.PlanReadableLabels(sc.Pods, report.Snapshot) {
		_, err := r.patchReaderLabel(ctx, sc, v1alpha1.LabelReadable, mark)
		errs = append(errs, err)
	}

	return errors.Join(errs...)
}

// routeReaders sets the label serves-reads on the pods that the read-only Service must route to, and
// removes it from the others.
func (r *Reconciler) routeReaders(
	ctx context.Context,
	sc *scope.Scope,
	group *v1alpha1.SQLServerAvailabilityGroup,
	report *agops.Report,
) error {
	if sc.Paused {
		return nil
	}

	now := r.Clock.Now()
	for _, mark := range r.readerMemory.PlanLabels(group, sc.Pods, report.Snapshot, now) {
		if done, err := r.patchReaderLabel(ctx, sc, v1alpha1.LabelServesReads, mark); err != nil || !done {
			return err
		}
	}

	r.readerMemory.NoteLabelsApplied(group.UID, now)

	if r.readerMemory.HasReturningSecondary(group.UID) {
		sc.Requeue(scope.RouteRecheck)
	}

	return nil
}

// patchReaderLabel sets a label of a replica's pod to "true" or removes it, as mark says, and reports whether the write
// succeeded. The patch is conditional on the resourceVersion, because the pod's role may have changed. After a
// conflict, the next pass decides again.
func (r *Reconciler) patchReaderLabel(
	ctx context.Context,
	sc *scope.Scope,
	label string,
	mark readers.LabelChange,
) (bool, error) {
	pod := sc.Pods[mark.Replica]
	labeled := pod.DeepCopy()
	delete(labeled.Labels, label)

	if mark.On {
		labeled.Labels[label] = "true"
	}

	patch := client.MergeFromWithOptions(pod, client.MergeFromWithOptimisticLock{})
	switch err := r.Patch(ctx, labeled, patch, client.FieldOwner(kube.FieldManager)); {
	case apierrors.IsConflict(err), apierrors.IsNotFound(err):
		sc.Requeue(scope.AfterWrite)
		return false, nil
	case err != nil:
		return false, fmt.Errorf("label pod %s for readers: %w", mark.Replica, err)
	}

	sc.Pods[mark.Replica] = labeled

	return true, nil
}
