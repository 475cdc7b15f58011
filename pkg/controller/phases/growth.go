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

// expandClaim raises the request of a PVC to size. An automatic expansion, which is one beyond the size in the
// spec, pauses after a refusal. It also fails with a conflict if claim is out of date, because it could
// then lower a request that was just raised.
func (s *Runner) expandClaim(
	ctx context.Context,
	sc *scope.Scope,
	v v1alpha1.Volume,
	claim *corev1.PersistentVolumeClaim,
	size resource.Quantity,
) error {
	if size.Cmp(v.Size) <= 0 {
		return s.patchClaimSize(ctx, claim, size)
	}

	if err := s.expansionRefusals.Standing(claim.UID, sc.Resource.GetGeneration(), s.Clock.Now()); err != nil {
		return err
	}

	err := s.patchClaimSize(ctx, claim, size, client.MergeFromWithOptimisticLock{})
	if kube.Rejected(err) {
		s.expansionRefusals.Add(claim.UID, sc.Resource.GetGeneration(), s.Clock.Now(), err)
	}

	return err
}

// sizeField returns the field of the spec with which a person can lower size.
func sizeField(v v1alpha1.Volume, size resource.Quantity) string {
	if size.Cmp(v.Size) > 0 {
		return v.Kind.MaxSizeField()
	}

	return v.Kind.SizeField()
}
