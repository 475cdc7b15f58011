// Package declared holds what the reconcilers of SQLServerDatabase and SQLServerLogin objects share. Each such object
// declares something on a server. This package finds that server and its primary, handles finalizers and duplicates,
// sends tasks to the instance manager, and writes the common part of the status.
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
	// AfterFailure applies after a server did not respond or a statement failed.
	AfterFailure = 15 * time.Second
	// ForPerson applies while a person must act, or while the object depends on something that is not watched. AtRest
	// applies when any relevant change triggers a pass anyway.
	ForPerson = time.Minute
	AtRest    = 10 * time.Minute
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

// Over runs one pass over the object that req names, using o and all as empty buffers. It maintains the finalizer, and
// calls look unless the object is being deleted. The items of all are those of the cache, and must not be changed.
//
// For a deleted object it calls drop, if deletionPolicy is Delete and no other object declares the same thing, or if
// its work is unfinished. The finalizer stays until drop returns no delay and no error.
func Over[T interface {
	Object
	DeepCopy() T
}](
	ctx context.Context,
	c client.Client,
	req ctrl.Request,
	o T,
	all client.ObjectList,
	look, drop Step[T],
) (ctrl.Result, error) {
	if err := c.Get(ctx, req.NamespacedName, o); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}

	d := o.Declaration()
	if err := c.List(ctx, all, client.InNamespace(req.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return ctrl.Result{}, fmt.Errorf("list the %ss of namespace %s: %w", d.What, req.Namespace, err)
	}

	s, err := FindServer(ctx, c, client.ObjectKey{Namespace: req.Namespace, Name: d.Server})
	if err != nil {
		return ctrl.Result{}, err
	}

	others := findDuplicates(o, all)
	for _, x := range others {
		if c := x.GetCreationTimestamp().Compare(o.GetCreationTimestamp().Time); s.Older == "" &&
			(c < 0 || (c == 0 && x.GetName() < o.GetName())) {
			s.Older = x.GetName()
		}
	}

	was := o.DeepCopy()
	changed := false
	switch wanted := d.DeletionPolicy == v1alpha1.DeletionDelete; {
	case o.GetDeletionTimestamp() == nil && (wanted || d.Unfinished):
		changed = controllerutil.AddFinalizer(o, d.Finalizer)
	case o.GetDeletionTimestamp() == nil:
		changed = controllerutil.RemoveFinalizer(o, d.Finalizer)
	case !controllerutil.ContainsFinalizer(o, d.Finalizer):
		return ctrl.Result{}, nil
	default:
		if (wanted && len(others) == 0) || d.Unfinished {
			if again, err := drop(ctx, o, s); again > 0 || err != nil {
				return ctrl.Result{RequeueAfter: again}, err
			}
		}

		changed = controllerutil.RemoveFinalizer(o, d.Finalizer)
	}

	if changed {
		err = c.Patch(
			ctx,
			o,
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
	again, err := look(ctx, o, s)

	return ctrl.Result{RequeueAfter: addJitter(again, o.GetUID())}, err
}

// addJitter shortens the delay AtRest by up to a tenth, so that the objects of a fleet are not all checked
// at the same moment.
func addJitter(again time.Duration, uid types.UID) time.Duration {
	if again != AtRest {
		return again
	}

	return again - stableFraction(again/10, uid)
}

// stableFraction returns a part of d that is always the same for one object.
func stableFraction(d time.Duration, uid types.UID) time.Duration {
	const steps = 1000
	return d / steps * time.Duration(crc32.ChecksumIEEE([]byte(uid))%steps)
}

// findDuplicates returns the other objects that declare the same name on the same server and are not being deleted.
func findDuplicates(o Object, all client.ObjectList) []Object {
	var out []Object
	d := o.Declaration()
	for _, x := range objectsOfServer(d.Server, all) {
		if x.GetUID() != o.GetUID() &&
			x.GetDeletionTimestamp() == nil &&
			strings.EqualFold(x.Declaration().Name, d.Name) {
			out = append(out, x)
		}
	}

	return out
}

// objectsOfServer returns the objects that belong to a server.
func objectsOfServer(server string, all client.ObjectList) []Object {
	var out []Object
	_ = meta.EachListItem(all, func(x runtime.Object) error {
		if o, ok := x.(Object); ok && o.Declaration().Server == server {
			out = append(out, o)
		}

		return nil
	})

	return out
}

// Ask sends a task to the primary's instance manager, or polls it if it was already sent. Different tasks for the same
// object and generation must have different suffixes.
func (s Server) Ask(ctx context.Context, via tasks.Sender, o Object, suffix string, t ag.Task) (ag.TaskAnswer, error) {
	t.ID = fmt.Sprintf(
		"%s %s/%s/%d/%d%s", o.Declaration().What, o.GetName(), o.GetUID(), o.GetGeneration(), s.Epoch, suffix,
	)
	t.AGUID = s.UID
	t.Epoch = s.Epoch

	return tasks.Ask(ctx, via, tasks.Target{Key: s.Key, Replica: s.Primary, Pod: s.Pod}, t)
}
