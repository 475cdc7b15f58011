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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	workers       = 8
	minRetryDelay = time.Second
	maxRetryDelay = 30 * time.Second
	// passTimeout is the deadline of a whole pass. Every call in a pass has a shorter deadline of its own.
	passTimeout = 2 * time.Minute
)

// NewControllerBuilder returns a controller builder that watches the objects of one kind and their servers. Each kind
// has its own queue, so that it cannot delay a failover. newList must return an empty list of that kind.
func NewControllerBuilder(mgr ctrl.Manager, object Object, newList func() client.ObjectList) *builder.Builder {
	kindName := object.Declaration().What
	enqueueObjectsOfServer := handler.EnqueueRequestsFromMapFunc(func(
		ctx context.Context,
		server client.Object,
	) []reconcile.Request {
		key := ag.Key{Namespace: server.GetNamespace(), Name: server.GetName()}
		return requestsForServer(ctx, mgr.GetClient(), newList(), key)
	})

	affected := builder.WithPredicates(serverChangesFor(object))

	return ctrl.NewControllerManagedBy(mgr).
		Named(kindName).
		For(object, builder.WithPredicates(predicate.Or[client.Object](
			predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{},
		))).
		Watches(&v1alpha1.SQLServerAvailabilityGroup{}, enqueueObjectsOfServer, affected).
		Watches(&v1alpha1.SQLServerInstance{}, enqueueObjectsOfServer, affected).
		WithOptions(controllerOptions())
}

// serverChangesFor passes the events of a server after which all its objects of one kind are checked.
func serverChangesFor(kind Object) predicate.Funcs {
	if _, isLogin := kind.(*v1alpha1.SQLServerLogin); isLogin {
		return predicate.Funcs{UpdateFunc: affectsLogins}
	}

	return predicate.Funcs{UpdateFunc: affectsDeclaredObjects}
}

// NewServerControllerBuilder returns a controller builder for a feature that is declared in the spec of a group or
// instance, such as the monitoring login. A change of the feature's condition triggers a pass too, because the server's
// own reconciler can overwrite that condition with an old value.
func NewServerControllerBuilder(mgr ctrl.Manager, name, conditionType string) *builder.Builder {
	conditionOf := func(o client.Object) *metav1.Condition {
		return meta.FindStatusCondition(server.Of(o).Status().Conditions, conditionType)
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

// requestsForServer returns a request for each object of one kind on a server. all is an empty list of that kind.
func requestsForServer(
	ctx context.Context,
	cached client.Reader,
	all client.ObjectList,
	key ag.Key,
) []reconcile.Request {
	if err := cached.List(
		ctx, all, client.InNamespace(key.Namespace), client.UnsafeDisableDeepCopy,
	); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot list the objects of a server",
			"namespace", key.Namespace)

		return nil
	}

	var out []reconcile.Request
	for _, other := range objectsOfServer(key.Name, all) {
		out = append(out, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(other)})
	}

	return out
}
