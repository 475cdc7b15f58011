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
func (s *Runner) expandClaim(
	ctx context.Context,
	sc *scope.Scope,
	volume v1alpha1.Volume,
	claim *corev1.PersistentVolumeClaim,
	size resource.Quantity,
) error {
	isAutomatic := size.Cmp(volume.Size) > 0
	if !isAutomatic {
		return s.patchClaimSize(ctx, claim, size)
	}

	generation := sc.Resource.GetGeneration()
	if recentRefusal := s.expansionRefusals.ActiveRefusal(claim.UID, generation, s.Clock.Now()); recentRefusal != nil {
		return recentRefusal
	}

	// The patch must fail if claim is out of date, because it could then lower a request that was just raised.
	err := s.patchClaimSize(ctx, claim, size, client.MergeFromWithOptimisticLock{})
	if kube.Rejected(err) {
		s.expansionRefusals.Add(claim.UID, generation, s.Clock.Now(), err)
	}

	return err
}

// sizeField returns the field of the spec with which a person can lower size.
func sizeField(volume v1alpha1.Volume, size resource.Quantity) string {
	if size.Cmp(volume.Size) > 0 {
		return volume.Kind.MaxSizeField()
	}

	return volume.Kind.SizeField()
}
