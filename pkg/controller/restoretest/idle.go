package restoretest

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// delayIfIdle checks, from the cache alone, whether a group or an instance has no restore test to run and no status to
// write. If so, it frees the resource's test slot, updates the metrics, and returns the delay until the next pass. It
// returns 0 if a full pass is needed.
//
// This saves calls to the API server between tests. A stale cache does no harm: it shows a test that has just begun as
// still due.
func (r *Reconciler) delayIfIdle(ctx context.Context, name client.ObjectKey, empty client.Object) time.Duration {
	object, _ := empty.DeepCopyObject().(client.Object)
	if r.Get(ctx, name, object) != nil || object.GetDeletionTimestamp() != nil {
		return 0
	}

	p, stored := r.newPass(sourceOf(object))
	if stored.Current != nil || !p.source.hasManagedBackups() {
		return 0
	}

	temporary := client.ObjectKey{Namespace: name.Namespace, Name: p.source.instanceName()}
	if !apierrors.IsNotFound(r.Get(ctx, temporary, &v1alpha1.SQLServerInstance{})) {
		return 0
	}

	delay := p.untilDue()
	period := p.updateUnproven()
	if delay == 0 || !equality.Semantic.DeepEqual(stored, p.RestoreTestStatus) {
		return 0
	}

	r.releaseTestSlot(sourceKey{kind: p.source.Kind, name: name})
	r.Metrics.ObserveRestoreTests(p.source.Kind, name, stored, period)

	return delay
}
