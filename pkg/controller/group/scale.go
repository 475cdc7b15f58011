package group

import (
	"context"
	"errors"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/scaling"
)

// retireRemovedReplicas deletes the pods and Secrets of replicas that were removed from the group. The list of replicas
// in the status can be lost, so a replica counts as gone only if neither the primary nor the Lease knows it. report is
// nil if the engine's step has failed.
func (r *Reconciler) retireRemovedReplicas(
	ctx context.Context,
	sc *scope.Scope,
	group *v1alpha1.SQLServerAvailabilityGroup,
	report *agops.Report,
) error {
	var errs []error
	for ordinal := len(sc.Server.Replicas); ordinal < scaling.MaxReplicas; ordinal++ {
		name := group.ReplicaName(ordinal)
		isGone := report != nil && report.Scaling().IsRemoved(name)
		errs = append(errs, r.Phases.RetireReplica(ctx, sc, name, isGone))
	}

	return errors.Join(errs...)
}

// whyRemovalDelaysRollout returns why a rollout must wait for the removal of a replica, or "". A blocked removal does
// not delay the rollout, because a new pod may be what unblocks the removal.
func whyRemovalDelaysRollout(report *agops.Report) string {
	removal := report.Scaling().NextRemovalStep()
	if removal.Replica != "" && !removal.Blocked && removal.Step != scaling.SwitchOver {
		return removal.Replica + " is being removed"
	}

	return ""
}
