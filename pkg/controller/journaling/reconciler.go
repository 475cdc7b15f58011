// Package journaling writes status.journal of groups and instances. It is a reconciler of its own, so that it cannot
// delay a failover. Package journal decides what is written.
package journaling

import (
	"cmp"
	"context"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/leader"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/queues"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/journal"
)

// conflictRetryDelay is the wait after another reconciler has written the same status first.
const conflictRetryDelay = time.Second

type queue = workqueue.TypedRateLimitingInterface[ctrl.Request]

// Reconciler keeps the journals.
type Reconciler struct {
	client.Client
	// Live reads past the cache, which has no managedFields.
	Live  client.Reader
	Clock clock.PassiveClock

	controller controller.Controller

	mu sync.Mutex
	// unwritten holds, by server, what the watches have shown. A crashed pod can be gone before the next pass.
	unwritten map[client.ObjectKey][]v1alpha1.JournalEntry
}

// SetupWithManager registers the reconciler. It watches only the servers and their pods until WatchKind is called.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) (err error) {
	r.unwritten = map[client.ObjectKey][]v1alpha1.JournalEntry{}
	pods := handler.TypedEnqueueRequestsFromMapFunc(func(_ context.Context, pod *corev1.Pod) []ctrl.Request {
		key := client.ObjectKey{Namespace: pod.Namespace, Name: pod.Labels[v1alpha1.LabelInstance]}
		return r.remember(key, journal.OfPod(pod))
	})

	r.controller, err = ctrl.NewControllerManagedBy(mgr).Named("journal").
		Watches(&v1alpha1.SQLServerAvailabilityGroup{}, &handler.EnqueueRequestForObject{}).
		Watches(&v1alpha1.SQLServerInstance{}, &handler.EnqueueRequestForObject{}).
		WatchesRawSource(source.Kind(mgr.GetCache(), &corev1.Pod{}, pods)).
		WithOptions(controller.Options{ReconciliationTimeout: kube.PassTimeout, NewQueue: queues.New}).
		Build(leader.OnlyWhileLeading(r))

	return err
}

// WatchKind adds databases or logins to what is recorded. The kind's CRD must be installed.
func (r *Reconciler) WatchKind(mgr ctrl.Manager, kind declared.Object) error {
	note := func(object declared.Object, q queue) {
		key := client.ObjectKey{Namespace: object.GetNamespace(), Name: object.Declaration().Server}
		for _, request := range r.remember(key, journal.OfObject(object)) {
			q.Add(request)
		}
	}

	return r.controller.Watch(source.Kind(mgr.GetCache(), kind, handler.TypedFuncs[declared.Object, ctrl.Request]{
		CreateFunc: func(_ context.Context, e event.TypedCreateEvent[declared.Object], q queue) { note(e.Object, q) },
		UpdateFunc: func(_ context.Context, e event.TypedUpdateEvent[declared.Object], q queue) { note(e.ObjectNew, q) },
		DeleteFunc: func(_ context.Context, e event.TypedDeleteEvent[declared.Object], q queue) {
			// An object without a finalizer is gone before it has a time of deletion.
			deleted, _ := e.Object.DeepCopyObject().(declared.Object) // A copy has the type of its original.
			deleted.SetDeletionTimestamp(cmp.Or(deleted.GetDeletionTimestamp(), new(metav1.NewTime(r.now()))))
			note(deleted, q)
		},
	}))
}

// remember keeps entries for the next pass over a server, and returns the request for that pass.
func (r *Reconciler) remember(key client.ObjectKey, entries []v1alpha1.JournalEntry) []ctrl.Request {
	if len(entries) == 0 || key.Name == "" {
		return nil
	}

	r.mu.Lock()
	defer r.mu.Unlock()

	r.unwritten[key] = journal.Merge(r.unwritten[key], entries)

	return []ctrl.Request{{NamespacedName: key}}
}

// Reconcile brings the journal of one group or instance up to date.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	r.mu.Lock()
	seen := r.unwritten[req.NamespacedName]
	delete(r.unwritten, req.NamespacedName)
	r.mu.Unlock()

	err := client.IgnoreNotFound(r.write(ctx, req.NamespacedName, seen))
	if err != nil {
		r.remember(req.NamespacedName, seen)
	}

	if apierrors.IsConflict(err) {
		return ctrl.Result{RequeueAfter: conflictRetryDelay}, nil
	}

	return ctrl.Result{}, err
}

// write sends no request unless the cached server shows that there is something new.
func (r *Reconciler) write(ctx context.Context, key client.ObjectKey, seen []v1alpha1.JournalEntry) error {
	now := r.now()

	cached, err := declared.FindServer(ctx, r.Client, key)
	if err != nil || cached.IsGone ||
		equality.Semantic.DeepEqual(cached.View.Status().Journal, journal.Next(cached.View, seen, now)) {
		return err
	}

	live, err := declared.FindServer(ctx, r.Live, key)
	if err != nil || live.IsGone {
		return err
	}

	next := live.Copy()
	*next.StatusFields().Journal = journal.Next(live.View, seen, now)

	if equality.Semantic.DeepEqual(live.Object(), next.Object()) {
		return nil
	}

	patch := client.MergeFromWithOptions(live.Object(), client.MergeFromWithOptimisticLock{})

	return r.Status().Patch(ctx, next.Object(), patch, client.FieldOwner(declared.FieldOwner))
}

// now returns the time in whole seconds, as the API stores it.
func (r *Reconciler) now() time.Time { return r.Clock.Now().Truncate(time.Second) }
