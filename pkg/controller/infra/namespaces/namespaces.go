// Package namespaces tracks the watched namespaces in which the operator has its rights. Deleting a namespace deletes
// the operator's Role there, and a cache that includes such a namespace never syncs, for any namespace.
package namespaces

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Watch polls the operator's rights in the watched namespaces.
type Watch struct {
	// Client must read from the API server directly, with a deadline for each call.
	Client client.Client
	Names  []string
	// PollInterval is the delay between two checks.
	PollInterval time.Duration
	Log          logr.Logger
}

// Served returns the namespaces in which the operator can work now, and logs the others.
func (w Watch) Served(ctx context.Context) []string {
	served := w.usableNamespaces(ctx, w.Names)
	for _, name := range w.Names {
		if !slices.Contains(served, name) {
			w.Log.Error(errNoRights,
				"A watched namespace is left out, and its groups have no failover. If it was created again, "+
					"repeat the installation "+
					"with the same options to restore the operator's Role; otherwise remove it from --watch-namespaces",
				"namespace", name)
		}
	}

	return served
}

var errNoRights = errors.New("the operator may not list availability groups there")

// WaitForChange polls until the operator gains or loses its rights in a watched namespace, and returns true. served
// lists the namespaces in which it has them now. It returns false when ctx is done.
//
// A change must show in two polls in a row, because an API server that has just started can refuse what it allows a
// moment later. Each poll also removes the finalizers that would block the deletion of an unusable namespace.
func (w Watch) WaitForChange(ctx context.Context, served []string) bool {
	differed := false

	hasChanged := func(ctx context.Context) (bool, error) {
		usable := w.usableNamespaces(ctx, served)
		w.unblockDeletions(ctx, usable)

		differedBefore := differed
		differed = !slices.Equal(usable, served)

		return differedBefore && differed, nil
	}

	const pollAtOnce = false

	return wait.PollUntilContextCancel(ctx, w.PollInterval, pollAtOnce, hasChanged) == nil
}

// unblockDeletions removes the operator's finalizers in each watched namespace that is no longer usable and is being
// deleted. It only logs errors, because the next poll tries again.
func (w Watch) unblockDeletions(ctx context.Context, usable []string) {
	for _, name := range w.Names {
		if slices.Contains(usable, name) {
			continue
		}

		if err := w.removeFinalizers(ctx, name); err != nil && ctx.Err() == nil {
			w.Log.Error(err, "Cannot remove the finalizers of databases and logins in a namespace that is left out",
				"namespace", name)
		}
	}
}

// usableNamespaces returns the watched namespaces in which the operator may list groups. After an error other than
// Forbidden, a namespace keeps its earlier state, which usableBefore gives.
func (w Watch) usableNamespaces(ctx context.Context, usableBefore []string) []string {
	return slices.DeleteFunc(slices.Clone(w.Names), func(name string) bool {
		err := w.Client.List(
			ctx, newMetadataList("SQLServerAvailabilityGroup"), client.InNamespace(name), client.Limit(1),
		)

		return apierrors.IsForbidden(err) || (err != nil && !slices.Contains(usableBefore, name))
	})
}

// removeFinalizers removes the finalizers of databases and logins in a namespace that is being deleted. They would
// block the deletion, because their reconcilers have lost their rights. Nothing needs to be dropped,
// because the servers are deleted too.
func (w Watch) removeFinalizers(ctx context.Context, name string) error {
	namespace := &corev1.Namespace{}
	if err := w.Client.Get(ctx, client.ObjectKey{Name: name}, namespace); err != nil ||
		namespace.DeletionTimestamp == nil {
		return client.IgnoreNotFound(err)
	}

	return errors.Join(
		w.removeFinalizersOfKind(ctx, name, "SQLServerDatabase", v1alpha1.FinalizerDatabase),
		w.removeFinalizersOfKind(ctx, name, "SQLServerLogin", v1alpha1.FinalizerLogin),
	)
}

// removeFinalizersOfKind removes a finalizer from all objects of one kind in the namespace that are being deleted.
func (w Watch) removeFinalizersOfKind(ctx context.Context, namespace, kind, finalizer string) error {
	all := newMetadataList(kind)
	if err := w.Client.List(ctx, all, client.InNamespace(namespace)); err != nil {
		return fmt.Errorf("list the objects of kind %s: %w", kind, err)
	}

	var errs []error
	for i := range all.Items {
		object := &all.Items[i]
		object.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))

		before := object.DeepCopy()
		if object.DeletionTimestamp == nil || !controllerutil.RemoveFinalizer(object, finalizer) {
			continue
		}

		// Another operator process may have done this already.
		err := w.Client.Patch(ctx, object, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
		if client.IgnoreNotFound(err) != nil && !apierrors.IsConflict(err) {
			errs = append(errs, fmt.Errorf("%s %s: %w", kind, object.Name, err))
		}
	}

	return errors.Join(errs...)
}

func newMetadataList(kind string) *metav1.PartialObjectMetadataList {
	l := &metav1.PartialObjectMetadataList{}
	l.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind + "List"))

	return l
}
