package restoretest

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// delayIfIdle returns the delay until the next pass if the cache shows that there is nothing to do or to write,
// and otherwise 0. So a source costs no call to the API server between its tests. A cache that lacks the
// start of a test still shows that test as due.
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
