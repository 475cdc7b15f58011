package restart

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
)

// addUpgrade adds to the plan that the server comes back with a newer major version, if it does.
func (o *Options) addUpgrade(
	plan *change.Plan,
	runningVersion string,
	image *v1alpha1.ImageStatus,
	backup *v1alpha1.BackupStatus,
) {
	o.plansUpgrade = image != nil && image.Previous != ""
	if o.plansUpgrade {
		plan.AddUpgrade(runningVersion, image.Version, backup)
		plan.Raise(change.Copy)
	}
}

// addPrimaryUpgrade adds a major upgrade to the plan of a restart that includes the primary, if the primary restarts in
// place. It refuses a restart whose switchover would upgrade the databases.
func (o *Options) addPrimaryUpgrade(plan *change.Plan) error {
	group := o.Group
	primary := group.Status.PrimaryReplica
	if change.DataReplicas(group) == 1 || group.RestartsInPlace(primary) != "" {
		o.addUpgrade(plan, group.Status.Version, group.Status.Image, group.Status.Backup)
		return nil
	}

	isUpgraded := func(r v1alpha1.ReplicaStatus) bool { return change.Upgraded(group, r.Name) }
	if slices.ContainsFunc(group.Status.ReplicaStatuses, isUpgraded) {
		return exit.Errorf(exit.Refused, o.Command("failover", o.Name),
			"cannot restart primary %s: a secondary has a newer major version, and a switchover to it cannot be undone",
			primary)
	}

	return nil
}
