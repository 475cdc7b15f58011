package uninstall

import (
	"context"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// goneTimeout outlasts the grace period of the controllers' pods.
const goneTimeout = time.Minute

// waitUntilGone returns the first of the deleted objects that still exists when ctx ends, or nil. Kubernetes
// keeps an object until its dependents are gone, and an install that finds it in that time applies to an
// object that is about to vanish.
func waitUntilGone(
	ctx context.Context,
	c client.Reader,
	deleted []*unstructured.Unstructured,
) *unstructured.Unstructured {
	for _, u := range deleted {
		err := wait.PollUntilContextCancel(ctx, 250*time.Millisecond, true, func(ctx context.Context) (bool, error) {
			live := &unstructured.Unstructured{}
			live.SetGroupVersionKind(u.GroupVersionKind())
			// One that the user may not read is not waited for, nor one that another tool has created again.
			err := c.Get(ctx, client.ObjectKeyFromObject(u), live)
			over := apierrors.IsNotFound(err) ||
				meta.IsNoMatchError(err) ||
				apierrors.IsForbidden(err) ||
				apierrors.IsUnauthorized(err)

			return ctx.Err() == nil && (over || (err == nil && live.GetDeletionTimestamp() == nil)), nil
		})
		if err != nil {
			return u
		}
	}

	return nil
}
