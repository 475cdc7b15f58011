package declared

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/queues"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

const (
	workers       = 8
	minRetryDelay = time.Second
	maxRetryDelay = 30 * time.Second
	// passTimeout is the deadline of a whole pass. Every call in a pass has a shorter deadline of its own.
	passTimeout = 2 * time.Minute
)

// Queue returns a controller builder that watches the objects of one kind and their servers. Each kind has its own
// queue, so that it cannot delay a failover. list must return an empty list of that kind.
func Queue(mgr ctrl.Manager, object Object, list func() client.ObjectList) *builder.Builder {
	what := object.Declaration().What
	ofServer := handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, server client.Object) []reconcile.Request {
		all := list()
		if err := mgr.GetClient().List(
			ctx, all, client.InNamespace(server.GetNamespace()), client.UnsafeDisableDeepCopy,
		); err != nil {
			ctrl.LoggerFrom(ctx).Error(err, "list "+what+"s", "namespace", server.GetNamespace())
			return nil
		}

		var out []reconcile.Request
		for _, other := range objectsOfServer(server.GetName(), all) {
			out = append(out, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(other)})
		}

		return out
	})

	return ctrl.NewControllerManagedBy(mgr).
		Named(what).
		For(object, builder.WithPredicates(predicate.Or[client.Object](
			predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{},
		))).
		Watches(
			&v1alpha1.SQLServerAvailabilityGroup{},
			ofServer,
			builder.WithPredicates(predicate.Funcs{UpdateFunc: affectsDeclaredObjects}),
		).
		Watches(&v1alpha1.SQLServerInstance{}, ofServer, builder.WithPredicates(predicate.Funcs{
			UpdateFunc: affectsDeclaredObjects,
		})).
		WithOptions(controllerOptions())
}

// ServerQueue returns a controller builder for something that groups and instances declare in their own specs. It also
// watches the condition that reports on it, because the server's reconciler can overwrite that with an earlier value.
func ServerQueue(mgr ctrl.Manager, name, condition string) *builder.Builder {
	conditionOf := func(o client.Object) *metav1.Condition {
		return meta.FindStatusCondition(server.Of(o).Status().Conditions, condition)
	}
	changed := builder.WithPredicates(predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		return affectsDeclaredObjects(e) ||
			!equality.Semantic.DeepEqual(conditionOf(e.ObjectOld), conditionOf(e.ObjectNew))
	}})

	return ctrl.NewControllerManagedBy(mgr).Named(name).
		Watches(&v1alpha1.SQLServerAvailabilityGroup{}, &handler.EnqueueRequestForObject{}, changed).
		Watches(&v1alpha1.SQLServerInstance{}, &handler.EnqueueRequestForObject{}, changed).
		WithOptions(controllerOptions())
}

func controllerOptions() controller.Options {
	return controller.Options{
		MaxConcurrentReconciles: workers,
		ReconciliationTimeout:   passTimeout,
		NewQueue:                queues.New,
		RateLimiter: workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](
			minRetryDelay, maxRetryDelay,
		),
	}
}
