package uninstall

import (
	"context"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// terminating shows an object as being deleted for some reads, and then calls end.
type terminating struct {
	client.Reader
	reads int
	end   func()
	err   error
}

func (r *terminating) Get(_ context.Context, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
	if r.reads--; r.reads < 0 {
		r.end()
		return apierrors.NewNotFound(appsv1.Resource("deployments"), key.Name)
	}

	o.SetDeletionTimestamp(ptr.To(metav1.Now()))

	return r.err
}

func TestWaitGone_OutlastsAnObjectThatIsStillBeingDeleted(t *testing.T) {
	t.Parallel()

	deleted := []*unstructured.Unstructured{{}}
	r := &terminating{reads: 2, end: func() {}}
	if left := waitUntilGone(t.Context(), r, deleted); left != nil || r.reads >= 0 {
		t.Errorf("it returned %v with %d reads to go", left, r.reads)
	}

	r = &terminating{reads: 1, end: func() {}, err: apierrors.NewServiceUnavailable("restarting")}
	if waitUntilGone(t.Context(), r, deleted) != nil || r.reads >= 0 {
		t.Error("a failed read ended the wait")
	}

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	if waitUntilGone(ctx, &terminating{reads: 1, end: cancel}, deleted) == nil {
		t.Error("an object that was not seen to go is not named")
	}
}
