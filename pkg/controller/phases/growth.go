package phases

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// expandClaim raises the storage request of a PVC to size. An expansion beyond the size in the spec is automatic
// growth, which is not tried again for a while after the API server has rejected it.
func (r *Runner) expandClaim(
	ctx context.Context,
	sc *scope.Scope,
	volume v1alpha1.Volume,
	claim *corev1.PersistentVolumeClaim,
	size resource.Quantity,
) error {
	isAutomatic := size.Cmp(volume.Size) > 0
	if !isAutomatic {
		return r.patchClaimSize(ctx, claim, size)
	}

	generation := sc.Resource.GetGeneration()
	if recentRefusal := r.expansionRefusals.ActiveRefusal(claim.UID, generation, r.Clock.Now()); recentRefusal != nil {
		return recentRefusal
	}

	// The patch must fail if claim is out of date, because it could then lower a request that was just raised.
	err := r.patchClaimSize(ctx, claim, size, client.MergeFromWithOptimisticLock{})
	if kube.IsRejected(err) {
		r.expansionRefusals.Add(claim.UID, generation, r.Clock.Now(), err)
	}

	return err
}

// fieldThatLimitsSize returns the field of the spec that a user must lower to get a PVC smaller than size. A size above
// the one in the spec comes from automatic growth, so its field is the limit of that growth.
func fieldThatLimitsSize(volume v1alpha1.Volume, size resource.Quantity) string {
	if size.Cmp(volume.Size) > 0 {
		return volume.Kind.MaxSizeField()
	}

	return volume.Kind.SizeField()
}
