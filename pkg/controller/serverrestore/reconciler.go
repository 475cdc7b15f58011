package serverrestore

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/leader"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/queues"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// The delays until the next pass: while the restore makes progress, and while it waits for a person.
	progressPollInterval = time.Second
	blockedPollInterval  = 5 * time.Second
	workers              = 4
)

// Reconciler reconciles status.restore. It has queues of its own, so that it cannot delay a failover.
type Reconciler struct {
	*kube.Client
	Tasks tasks.Sender
}

// SetupWithManager registers the reconciler for both kinds.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	for name, kind := range map[string]client.Object{
		"availabilitygroup-restore": &v1alpha1.SQLServerAvailabilityGroup{},
		"instance-restore":          &v1alpha1.SQLServerInstance{},
	} {
		err := ctrl.NewControllerManagedBy(mgr).Named(name).
			For(kind, builder.WithPredicates(predicate.NewPredicateFuncs(hasUnfinishedRestore),
				predicate.Or(predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{}))).
			WithOptions(controller.Options{
				MaxConcurrentReconciles: workers,
				ReconciliationTimeout:   kube.PassLimit,
				NewQueue:                queues.New,
			}).
			Complete(leader.Only(reconcile.Func(func(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
				empty, _ := kind.DeepCopyObject().(client.Object)
				again, err := r.Pass(ctx, req.NamespacedName, empty)

				return ctrl.Result{RequeueAfter: again}, err
			})))
		if err != nil {
			return err
		}
	}

	return nil
}

func hasUnfinishedRestore(o client.Object) bool {
	return o.GetDeletionTimestamp() == nil && desired.For(o).RestoreUnfinished()
}

// Pass takes the restore of one resource a step further, and returns the delay until the next pass. It reads the
// resource into o from the API server, because a stale status must not open or close a server.
func (r *Reconciler) Pass(ctx context.Context, key client.ObjectKey, o client.Object) (time.Duration, error) {
	if err := r.Live.Get(ctx, key, o); err != nil || !hasUnfinishedRestore(o) {
		return 0, client.IgnoreNotFound(err)
	}

	before, _ := o.DeepCopyObject().(client.Object)
	s := desired.For(o)

	status := s.StatusFields().Restore
	was := *status
	if was == nil {
		// The status comes before any task, so that a removal of the field cannot open a server that is being restored.
		*status = inProgressStatus(&v1alpha1.ServerRestoreStatus{
			Phase: v1alpha1.ServerRestorePending,
		}, "waiting for the servers to start")
	} else {
		p := pass{Reconciler: r, server: s, annotations: o.GetAnnotations(), status: was.DeepCopy()}
		p.status.Obstacle = ""
		*status = p.nextStatus(ctx)
	}

	next := *status
	again := blockedPollInterval
	if next.Reason == v1alpha1.ReasonRestoringServer ||
		next.Reason == v1alpha1.ReasonCuttingOver ||
		hasRecentCutoverRequest(o, next, r.Clock.Now()) {
		again = progressPollInterval
	}

	if equality.Semantic.DeepEqual(was, next) {
		return again, nil
	}

	err := r.Status().Patch(
		ctx,
		o,
		client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}),
		client.FieldOwner(kube.FieldManager),
	)
	switch {
	case apierrors.IsConflict(err):
		return progressPollInterval, nil
	case err != nil:
		return 0, client.IgnoreNotFound(err)
	case was != nil && was.StartedAt == nil && next.StartedAt != nil:
		r.Event(o, corev1.EventTypeNormal, v1alpha1.ReasonRestoringServer, "Restore",
			"restoring %s from archive %s to %s",
			humanize.Count(next.TotalDatabases, "database"), next.Archive, next.RestoredTo)
	}

	return again, nil
}
