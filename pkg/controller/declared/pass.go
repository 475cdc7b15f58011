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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/apirefusal"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Delays until the next pass.
const (
	// RetryDelay applies after a server did not respond or a statement failed.
	RetryDelay = 15 * time.Second
	// UserActionDelay applies while a person must act, or while the object depends on something that is not watched.
	UserActionDelay = 30 * time.Second
	// IdleDelay applies to an idle object, for which any relevant change triggers a pass anyway.
	IdleDelay = 10 * time.Minute
	// confirmationDelay applies once, after an object has become ready. An instance manager looks for changes only once
	// a minute, so it sees none if a new database is dropped again within that minute.
	confirmationDelay = 90 * time.Second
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

// Reconcile runs one pass over a SQLServerDatabase or SQLServerLogin. It reads the object, finds its server, adds or
// removes the finalizer, and calls reconcileObject. object and namespaceObjects are empty values to read into. The
// listed items belong to the cache, and must not be changed.
//
// For a deleted object it calls finalize instead, if there is anything to clean up. The finalizer stays until finalize
// returns no delay and no error.
func Reconcile[T interface {
	Object
	DeepCopy() T
}](
	ctx context.Context,
	c client.Client,
	turns *Turns,
	req ctrl.Request,
	object T,
	namespaceObjects client.ObjectList,
	reconcileObject, finalize Step[T],
) (ctrl.Result, error) {
	turn := &turn{turns: turns, object: req}
	defer turn.end()

	if err := c.Get(ctx, req.NamespacedName, object); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}

	declaration := object.Declaration()
	if err := c.List(
		ctx, namespaceObjects, client.InNamespace(req.Namespace), client.UnsafeDisableDeepCopy,
	); err != nil {
		return ctrl.Result{}, fmt.Errorf("list the %ss of namespace %s: %w", declaration.What, req.Namespace, err)
	}

	ctx = apirefusal.ForServer(ctx, ag.Key{Namespace: req.Namespace, Name: declaration.Server})

	target, err := FindServer(ctx, c, client.ObjectKey{Namespace: req.Namespace, Name: declaration.Server})
	if err != nil {
		return ctrl.Result{}, err
	}

	duplicates := findDuplicates(object, namespaceObjects)
	target.turn = turn
	target.OlderDuplicate = findOlder(object, duplicates)

	original := object.DeepCopy()
	finalizersChanged := false
	dropOnDelete := declaration.DeletionPolicy == v1alpha1.DeletionDelete

	// The object needs a finalizer if its deletion drops something on the server, or must cancel unfinished work.
	switch {
	case object.GetDeletionTimestamp() == nil && (dropOnDelete || declaration.Unfinished):
		finalizersChanged = controllerutil.AddFinalizer(object, declaration.Finalizer)
	case object.GetDeletionTimestamp() == nil:
		finalizersChanged = controllerutil.RemoveFinalizer(object, declaration.Finalizer)
	case !controllerutil.ContainsFinalizer(object, declaration.Finalizer):
		return ctrl.Result{}, nil
	default: // the object is being deleted; what another object declares too is not dropped
		if (dropOnDelete && len(duplicates) == 0) || declaration.Unfinished {
			if delay, err := finalize(ctx, object, target); delay > 0 || err != nil {
				return ctrl.Result{RequeueAfter: delay}, err
			}
		}

		finalizersChanged = controllerutil.RemoveFinalizer(object, declaration.Finalizer)
	}

	if finalizersChanged {
		err = c.Patch(
			ctx,
			object,
			client.MergeFromWithOptions(original, client.MergeFromWithOptimisticLock{}),
			client.FieldOwner(finalizerOwner),
		)
		if apierrors.IsConflict(err) {
			return ctrl.Result{RequeueAfter: minRetryDelay}, nil // the conflicting change may not trigger a pass
		}

		if err != nil || original.GetDeletionTimestamp() != nil {
			return ctrl.Result{}, client.IgnoreNotFound(err)
		}
	}

	target.check = checkRequestedOn(object)

	wasReady := isReady(object)

	// Continue now, because a change of finalizers triggers no pass.
	delay, err := reconcileObject(ctx, object, target)
	if delay == IdleDelay && !wasReady && isReady(object) {
		delay = confirmationDelay
	}

	if err == nil && target.check != nil {
		target.check.isRunning = turn.isCheckRunning || turn.isAwaited
		if err = target.check.writeAnswer(ctx, c, object.DeepCopy(), object); apierrors.IsConflict(err) {
			return ctrl.Result{RequeueAfter: minRetryDelay}, nil
		}
	}

	return ctrl.Result{RequeueAfter: addJitter(delay, object.GetUID())}, err
}

func isReady(object Object) bool {
	return meta.IsStatusConditionTrue(*object.Declaration().Conditions, v1alpha1.ConditionReady)
}

// addJitter shortens the delay of an idle object by up to a tenth, so that many objects are not all checked at the same
// moment. Any other delay is returned as it is.
func addJitter(delay time.Duration, uid types.UID) time.Duration {
	if delay != IdleDelay {
		return delay
	}

	return delay - stableFraction(delay/10, uid)
}

// stableFraction returns a pseudo-random duration below limit. The same UID always gives the same duration.
func stableFraction(limit time.Duration, uid types.UID) time.Duration {
	const steps = 1000
	return limit / steps * time.Duration(crc32.ChecksumIEEE([]byte(uid))%steps)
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

// SendTask sends a task to the primary's instance manager. The task's ID is built from the object, its generation, the
// epoch and idSuffix. Sending the same ID again polls the task, so different tasks of one object need different
// suffixes.
func (s Server) SendTask(
	ctx context.Context,
	sender tasks.Sender,
	object Object,
	idSuffix string,
	task ag.Task,
) (ag.TaskAnswer, error) {
	task.ID = fmt.Sprintf(
		"%s %s/%s/%d/%d%s", object.Declaration().What, object.GetName(), object.GetUID(), object.GetGeneration(),
		s.Epoch, idSuffix,
	)
	task.AGUID = s.UID
	task.Epoch = s.Epoch

	return tasks.Send(ctx, sender, tasks.Target{Key: s.Key, Replica: s.Primary, Pod: s.Pod}, task)
}

// findOlder returns the name of a duplicate that was created before the object, or "". Of two objects that declare the
// same thing, only the older one is applied. If they have the same age, the name that sorts first wins.
func findOlder(object Object, duplicates []Object) string {
	for _, other := range duplicates {
		order := other.GetCreationTimestamp().Compare(object.GetCreationTimestamp().Time)
		if order < 0 || (order == 0 && other.GetName() < object.GetName()) {
			return other.GetName()
		}
	}

	return ""
}
