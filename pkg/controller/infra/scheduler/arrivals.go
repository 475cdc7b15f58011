package scheduler

import (
	"context"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// Arrivals queues each group that this process sees for the first time before all routine work. The queue would give
// the groups of the first listing its lowest priority. After the loss of a zone, the degraded groups that came first
// could then keep every worker busy, and the others would never get a pass.
func Arrivals() handler.EventHandler {
	return handler.Funcs{
		CreateFunc: func(
			_ context.Context,
			e event.CreateEvent,
			q workqueue.TypedRateLimitingInterface[reconcile.Request],
		) {
			if queue, ok := q.(priorityqueue.PriorityQueue[reconcile.Request]); ok {
				queue.AddWithOpts(priorityqueue.AddOpts{Priority: new(priorityUrgent)}, reconcile.Request{
					NamespacedName: client.ObjectKeyFromObject(e.Object),
				})
			}
		},
	}
}
