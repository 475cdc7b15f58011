// Package declared holds what the reconcilers of SQLServerDatabase and SQLServerLogin objects share. Each such object
// declares something on a server. This package finds that server and its primary, handles finalizers and duplicates,
// sends tasks to the instance manager, and writes the common part of the status.
//
// Begin reading at [Reconcile], which runs one pass.
package declared

import (
	"context"
	"fmt"
	"hash/crc32"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Delays until the next pass.
const (
	// RetryDelay applies after a server did not respond or a statement failed.
	RetryDelay = 15 * time.Second
	// UserActionDelay applies while a person must act, or while the object depends on something that is not watched.
	UserActionDelay = time.Minute
	// IdleDelay applies to an idle object, for which any relevant change triggers a pass anyway.
	IdleDelay = 10 * time.Minute
)

const (
	// FieldOwner is the field manager of the status and of the objects that the operator creates.
	FieldOwner = "kubectl-mssql-controller"
	// finalizerOwner is the field manager of finalizers. It must not begin with "kubectl", because Flux removes the
	// fields of such managers from the objects that it applies.
	finalizerOwner = "mssql-operator"
)

// Object declares a database or a login.
type Object interface {
	client.Object
	Declaration() v1alpha1.Declaration
}

// Step does the work that is specific to a kind, and writes the object's status. It returns the delay
// until the next pass.
type Step[T Object] func(ctx context.Context, o T, s Server) (again time.Duration, err error)

// Reconcile runs one pass over the object that req names, using object and all as empty buffers. It maintains the
// finalizer, and calls reconcileObject unless the object is being deleted. The items of all are those of the cache, and
// must not be changed.
//
// For a deleted object it calls finalize, if deletionPolicy is Delete and no other object declares the same thing, or
// if its work is unfinished. The finalizer stays until finalize returns no delay and no error.
func Reconcile[T interface {
	Object
	DeepCopy() T
}](
	ctx context.Context,
	c client.Client,
	req ctrl.Request,
	object T,
	all client.ObjectList,
	reconcileObject, finalize Step[T],
) (ctrl.Result, error) {
	if err := c.Get(ctx, req.NamespacedName, object); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}

	declaration := object.Declaration()
	if err := c.List(ctx, all, client.InNamespace(req.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return ctrl.Result{}, fmt.Errorf("list the %ss of namespace %s: %w", declaration.What, req.Namespace, err)
	}

	target, err := FindServer(ctx, c, client.ObjectKey{Namespace: req.Namespace, Name: declaration.Server})
	if err != nil {
		return ctrl.Result{}, err
	}

	duplicates := findDuplicates(object, all)
	target.Older = findOlder(object, duplicates)

	was := object.DeepCopy()
	changed := false
	dropOnDelete := declaration.DeletionPolicy == v1alpha1.DeletionDelete

	switch {
	case object.GetDeletionTimestamp() == nil && (dropOnDelete || declaration.Unfinished):
		changed = controllerutil.AddFinalizer(object, declaration.Finalizer)
	case object.GetDeletionTimestamp() == nil:
		changed = controllerutil.RemoveFinalizer(object, declaration.Finalizer)
	case !controllerutil.ContainsFinalizer(object, declaration.Finalizer):
		return ctrl.Result{}, nil
	default:
		if (dropOnDelete && len(duplicates) == 0) || declaration.Unfinished {
			if delay, err := finalize(ctx, object, target); delay > 0 || err != nil {
				return ctrl.Result{RequeueAfter: delay}, err
			}
		}

		changed = controllerutil.RemoveFinalizer(object, declaration.Finalizer)
	}

	if changed {
		err = c.Patch(
			ctx,
			object,
			client.MergeFromWithOptions(was, client.MergeFromWithOptimisticLock{}),
			client.FieldOwner(finalizerOwner),
		)
		if apierrors.IsConflict(err) {
			return ctrl.Result{RequeueAfter: minRetryDelay}, nil // the conflicting change may not trigger a pass
		}

		if err != nil || was.GetDeletionTimestamp() != nil {
			return ctrl.Result{}, client.IgnoreNotFound(err)
		}
	}

	// Continue now, because a change of finalizers triggers no pass.
	delay, err := reconcileObject(ctx, object, target)

	return ctrl.Result{RequeueAfter: addJitter(delay, object.GetUID())}, err
}

// addJitter shortens the delay IdleDelay by up to a tenth, so that the objects of a fleet are not all checked
// at the same moment.
func addJitter(delay time.Duration, uid types.UID) time.Duration {
	if delay != IdleDelay {
		return delay
	}

	return delay - stableFraction(delay/10, uid)
}

// stableFraction returns a pseudo-random duration below d that is always the same for one object.
func stableFraction(d time.Duration, uid types.UID) time.Duration {
	const steps = 1000
	return d / steps * time.Duration(crc32.ChecksumIEEE([]byte(uid))%steps)
}

// findDuplicates returns the other objects that declare the same name on the same server and are not being deleted.
func findDuplicates(object Object, all client.ObjectList) []Object {
	var out []Object
	declaration := object.Declaration()
	for _, other := range objectsOfServer(declaration.Server, all) {
		if other.GetUID() != object.GetUID() &&
			other.GetDeletionTimestamp() == nil &&
			strings.EqualFold(other.Declaration().Name, declaration.Name) {
			out = append(out, other)
		}
	}

	return out
}

// objectsOfServer returns the items of the list that declare something on the named server.
func objectsOfServer(server string, all client.ObjectList) []Object {
	var out []Object
	_ = meta.EachListItem(all, func(x runtime.Object) error {
		if object, ok := x.(Object); ok && object.Declaration().Server == server {
			out = append(out, object)
		}

		return nil
	})

	return out
}

// SendTask sends a task to the primary's instance manager, or polls it if it was already sent. Different tasks for the
// same object and generation must have different suffixes.
func (s Server) SendTask(
	ctx context.Context,
	sender tasks.Sender,
	object Object,
	suffix string,
	task ag.Task,
) (ag.TaskAnswer, error) {
	task.ID = fmt.Sprintf(
		"%s %s/%s/%d/%d%s", object.Declaration().What, object.GetName(), object.GetUID(), object.GetGeneration(),
		s.Epoch, suffix,
	)
	task.AGUID = s.UID
	task.Epoch = s.Epoch

	return tasks.Send(ctx, sender, tasks.Target{Key: s.Key, Replica: s.Primary, Pod: s.Pod}, task)
}

// findOlder returns the name of the first duplicate that takes precedence over the object, or "". The older object
// takes precedence, and the name decides between two of the same age.
func findOlder(object Object, duplicates []Object) string {
	for _, other := range duplicates {
		order := other.GetCreationTimestamp().Compare(object.GetCreationTimestamp().Time)
		if order < 0 || (order == 0 && other.GetName() < object.GetName()) {
			return other.GetName()
		}
	}

	return ""
}
