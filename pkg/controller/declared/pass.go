// Package declared is what the queues of databases and logins share: the frame of a pass over one object, which declares
// something on a server, and what its status says of it.
package declared

import (
	"context"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Pauses until the next look.
const (
	// AfterFailure is for servers that do not respond and statements that failed.
	AfterFailure = 15 * time.Second
	// ForPerson is for what a person has to do, and for what the operator does not watch; AtRest for what changes only with
	// an event.
	ForPerson = time.Minute
	AtRest    = 10 * time.Minute
)

const (
	// FieldOwner of what the operator creates, and of status.
	FieldOwner = "kubectl-mssql-controller"
	// finalizerOwner: Flux removes what owners whose names begin with kubectl add to the objects that it applies.
	finalizerOwner = "mssql-operator"
)

// askTimeout is for one question to an instance manager.
const askTimeout = 5 * time.Second

// Object declares a database or a login.
type Object interface {
	client.Object
	Declaration() v1alpha1.Declaration
}

// Step does a queue's own work on an object and writes its status. It tells when to look again.
type Step[T Object] func(ctx context.Context, o T, s Server) (again time.Duration, err error)

// Over makes one pass: look over an object that stays. One that is being deleted waits for drop, until that has nothing
// more to do, if its deletionPolicy is Delete and no other object declares the same.
func Over[T interface {
	Object
	DeepCopy() T
}](ctx context.Context, c client.Client, req ctrl.Request, o T, all client.ObjectList, look, drop Step[T]) (ctrl.Result, error) {
	if err := c.Get(ctx, req.NamespacedName, o); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	d := o.Declaration()
	if err := c.List(ctx, all, client.InNamespace(req.Namespace)); err != nil {
		return ctrl.Result{}, fmt.Errorf("list the %ss of namespace %s: %w", d.What, req.Namespace, err)
	}
	s, err := findServer(ctx, c, client.ObjectKey{Namespace: req.Namespace, Name: d.Server})
	if err != nil {
		return ctrl.Result{}, err
	}
	others := same(o, all)
	for _, x := range others {
		if c := x.GetCreationTimestamp().Compare(o.GetCreationTimestamp().Time); s.Older == "" && (c < 0 || c == 0 && x.GetName() < o.GetName()) {
			s.Older = x.GetName()
		}
	}
	was, changed := o.DeepCopy(), false
	switch wanted := d.DeletionPolicy == v1alpha1.DeletionDelete; {
	case o.GetDeletionTimestamp() == nil && wanted:
		changed = controllerutil.AddFinalizer(o, d.Finalizer)
	case o.GetDeletionTimestamp() == nil:
		changed = controllerutil.RemoveFinalizer(o, d.Finalizer)
	case !controllerutil.ContainsFinalizer(o, d.Finalizer):
		return ctrl.Result{}, nil
	default:
		if wanted && len(others) == 0 {
			if again, err := drop(ctx, o, s); again > 0 || err != nil {
				return ctrl.Result{RequeueAfter: again}, err
			}
		}
		changed = controllerutil.RemoveFinalizer(o, d.Finalizer)
	}
	if changed {
		err = c.Patch(ctx, o, client.MergeFromWithOptions(was, client.MergeFromWithOptimisticLock{}), client.FieldOwner(finalizerOwner))
		if apierrors.IsConflict(err) {
			return ctrl.Result{RequeueAfter: firstRetry}, nil // the change that came first may begin no pass
		}
		if err != nil || was.GetDeletionTimestamp() != nil {
			return ctrl.Result{}, client.IgnoreNotFound(err)
		}
	}
	// A finalizer begins no other pass.
	again, err := look(ctx, o, s)
	return ctrl.Result{RequeueAfter: again}, err
}

// same lists the other objects that declare the same and are not being deleted.
func same(o Object, all client.ObjectList) []Object {
	var out []Object
	d := o.Declaration()
	for _, x := range of(d.Server, all) {
		if x.GetUID() != o.GetUID() && x.GetDeletionTimestamp() == nil && strings.EqualFold(x.Declaration().Name, d.Name) {
			out = append(out, x)
		}
	}
	return out
}

// of lists the objects of a server.
func of(server string, all client.ObjectList) []Object {
	var out []Object
	_ = meta.EachListItem(all, func(x runtime.Object) error {
		if o, ok := x.(Object); ok && o.Declaration().Server == server {
			out = append(out, o)
		}
		return nil
	})
	return out
}

// Tasks asks instance managers for work. They answer at once.
type Tasks interface {
	Task(ctx context.Context, key ag.Key, replica string, pod ag.Pod, task ag.Task) (ag.TaskAnswer, error)
}

// Ask asks the primary's instance manager for a task. Tasks for one object that differ have different suffixes.
func (s Server) Ask(ctx context.Context, tasks Tasks, o Object, suffix string, t ag.Task) (ag.TaskAnswer, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	t.ID = fmt.Sprintf("%s %s/%s/%d/%d%s", o.Declaration().What, o.GetName(), o.GetUID(), o.GetGeneration(), s.Epoch, suffix)
	t.AGUID, t.Epoch = s.UID, s.Epoch
	return tasks.Task(ctx, s.Key, s.Primary, s.Pod, t)
}
