package phases

import (
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// phaseDeletionProtection records if spec.deletionProtection is set and the API server is not known to enforce it. It
// sends no request for a resource without that field.
func (r *Runner) phaseDeletionProtection(ctx context.Context, sc *scope.Scope) error {
	if !sc.Server.Spec.DeletionProtection {
		return nil
	}

	const remedy = "a cluster administrator must apply the operator's manifests again"

	switch err := r.CheckDeletionProtection(ctx); {
	case errors.Is(err, kube.ErrNoProtectionPolicy):
		sc.ProtectionWarning = fmt.Sprintf("deletionProtection has no effect: the ValidatingAdmissionPolicy %s or "+
			"its binding is missing, or does not deny in all namespaces. To restore it, %s",
			manifests.ProtectionName, remedy)
	case err != nil:
		sc.ProtectionWarning = fmt.Sprintf(
			"deletionProtection may have no effect: the operator cannot %v. If this lasts, %s", err, remedy)
	}

	return nil
}
