package group

import (
	"context"
	"errors"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/scaling"
)

// retireRemovedReplicas deletes the pods and Secrets of removed replicas. The list in the status is no proof, because it can be lost:
// the primary and the Lease must not know the replica either. report is nil if the engine's step has failed.
func (r *Reconciler) retireRemovedReplicas(
	ctx context.Context,
	sc *scope.Scope,
	group *v1alpha1.SQLServerAvailabilityGroup,
	report *agops.Report,
) error {
	var errs []error
	for ordinal := len(sc.Server.Replicas); ordinal < scaling.MaxReplicas; ordinal++ {
		name := group.ReplicaName(ordinal)
		errs = append(errs, r.Phases.Retire(ctx, sc, name, report != nil && report.Scaling().Gone(name)))
	}

	return errors.Join(errs...)
}

// whyRemovalDelaysRollout returns why a rollout must wait for the removal of a replica, or "". A removal that is blocked holds nothing
// up, because a new pod can be what it needs.
func whyRemovalDelaysRollout(report *agops.Report) string {
	if x := report.Scaling().Next(); x.Replica != "" && !x.Blocked && x.Step != scaling.SwitchOver {
		return x.Replica + " is being removed"
	}

	return ""
}
