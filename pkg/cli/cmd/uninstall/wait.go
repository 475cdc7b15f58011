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

// gonePollInterval is the time between two checks of a deleted object.
const gonePollInterval = 250 * time.Millisecond

// waitUntilGone returns the first of the deleted objects that still exists when ctx ends, or nil. Kubernetes
// keeps an object until its dependents are gone, and an install that finds it in that time applies to an
// object that is about to vanish.
func waitUntilGone(
	ctx context.Context,
	kube client.Reader,
	deleted []*unstructured.Unstructured,
) *unstructured.Unstructured {
	for _, object := range deleted {
		err := wait.PollUntilContextCancel(ctx, gonePollInterval, true, func(ctx context.Context) (bool, error) {
			return isDeletionOver(ctx, kube, object), nil
		})
		if err != nil {
			return object
		}
	}

	return nil
}

// isDeletionOver reports whether there is no reason to wait any longer for a deleted object. That is so if it is gone,
// if the user may not read it, or if another tool has created it again.
func isDeletionOver(ctx context.Context, kube client.Reader, deleted *unstructured.Unstructured) bool {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(deleted.GroupVersionKind())

	err := kube.Get(ctx, client.ObjectKeyFromObject(deleted), live)
	if ctx.Err() != nil {
		return false
	}

	isGone := apierrors.IsNotFound(err) || meta.IsNoMatchError(err)
	isUnreadable := apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err)
	isRecreated := err == nil && live.GetDeletionTimestamp() == nil

	return isGone || isUnreadable || isRecreated
}
