package kube

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/queues"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
)

const (
	// workers is the number of concurrent passes for one kind. A pass spends most of its time waiting for servers, and
	// a lost node can take dozens of primaries with it.
	workers = 64
	// PassTimeout is the deadline of a whole pass. Every call in a pass has a shorter deadline of its own.
	PassTimeout = 2 * time.Minute
	// minRetryDelay and maxRetryDelay bound the back-off after a failed pass. A longer one would delay
	// the next failover.
	minRetryDelay = time.Second
	maxRetryDelay = 5 * time.Second
)

// podHandler enqueues the owner of a pod. For a deleted pod it first records how the pod ended, so that
// the pass finds that record.
type podHandler struct {
	handler.EventHandler
	ends *workload.Ends
}

// Delete records how a deleted pod has ended, and then queues the pod's owner. It implements handler.EventHandler.
func (h podHandler) Delete(
	ctx context.Context,
	e event.DeleteEvent,
	q workqueue.TypedRateLimitingInterface[reconcile.Request],
) {
	if pod, ok := e.Object.(*corev1.Pod); ok {
		h.ends.NoteDeleted(pod)
	}

	h.EventHandler.Delete(ctx, e, q)
}

func controllerOptions() controller.Options {
	return controller.Options{
		MaxConcurrentReconciles: workers,
		ReconciliationTimeout:   PassTimeout,
		NewQueue:                queues.New,
		RateLimiter: workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](
			minRetryDelay, maxRetryDelay,
		),
	}
}

// Watch returns a controller builder with the watches that groups and instances have in common. The
// caller adds its own and completes it.
func (c *Client) Watch(mgr ctrl.Manager, name string, kind client.Object, component string) *builder.Builder {
	owner := handler.EnqueueRequestForOwner(mgr.GetScheme(), mgr.GetRESTMapper(), kind, handler.OnlyControllerOwner())

	return ctrl.NewControllerManagedBy(mgr).
		Named(name).
		For(kind, builder.WithPredicates(specOrAnnotationsChanged())).
		Owns(&corev1.Service{}).
		Owns(&corev1.Secret{}).
		Owns(&corev1.ConfigMap{}).
		Owns(&corev1.ServiceAccount{}).
		Owns(&rbacv1.Role{}).
		Owns(&rbacv1.RoleBinding{}).
		Watches(&corev1.Pod{}, podHandler{EventHandler: owner, ends: c.Ends}).
		// PVCs and some Secrets, such as that of sa, have no owner reference. Their labels name the resource.
		Watches(&corev1.Secret{}, handler.EnqueueRequestsFromMapFunc(mapByLabels(component))).
		Watches(&corev1.PersistentVolumeClaim{}, handler.EnqueueRequestsFromMapFunc(mapByLabels(component))).
		Watches(
			&corev1.Node{},
			handler.EnqueueRequestsFromMapFunc(c.mapNodeToResources(component)),
			builder.WithPredicates(nodeHealthChanged()),
		).
		WithOptions(controllerOptions())
}

// mapByLabels maps an object without an owner reference, such as a data PVC or the Secret of sa, to its resource.
func mapByLabels(component string) handler.MapFunc {
	return func(_ context.Context, o client.Object) []reconcile.Request {
		l := o.GetLabels()
		if l[v1alpha1.LabelManagedBy] != v1alpha1.ManagedBy || l[v1alpha1.LabelComponent] != component {
			return nil
		}

		return []reconcile.Request{{
			NamespacedName: types.NamespacedName{Namespace: o.GetNamespace(), Name: l[v1alpha1.LabelInstance]},
		}}
	}
}

// nodeNameField is the cache's index of pods by their node.
const nodeNameField = "spec.nodeName"

// indexPodByNode returns a pod's key in the cache's index of pods by node.
func indexPodByNode(o client.Object) []string {
	if pod, ok := o.(*corev1.Pod); ok {
		return []string{pod.Spec.NodeName}
	}

	return nil
}

// mapNodeToResources maps a node to the resources that have a pod on it. A resource whose pod is already deleted is not
// found; it polls the node instead.
func (c *Client) mapNodeToResources(component string) handler.MapFunc {
	return func(ctx context.Context, o client.Object) []reconcile.Request {
		var pods corev1.PodList
		if err := c.List(ctx, &pods, client.MatchingFields{nodeNameField: o.GetName()}, client.UnsafeDisableDeepCopy,
			client.MatchingLabels{
				v1alpha1.LabelManagedBy: v1alpha1.ManagedBy,
				v1alpha1.LabelComponent: component,
			}); err != nil {
			ctrl.LoggerFrom(ctx).Error(err, "Cannot list the pods of a node", "node", o.GetName())
			return nil
		}

		seen := map[types.NamespacedName]bool{}
		var out []reconcile.Request
		for i := range pods.Items {
			p := &pods.Items[i]

			key := types.NamespacedName{Namespace: p.Namespace, Name: p.Labels[v1alpha1.LabelInstance]}
			if !seen[key] {
				seen[key] = true
				out = append(out, reconcile.Request{NamespacedName: key})
			}
		}

		return out
	}
}
