package restart

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
)

// addUpgrade adds to the plan that the server comes back with a newer major version, if it does.
func (o *Options) addUpgrade(
	p *change.Plan,
	running string,
	image *v1alpha1.ImageStatus,
	backup *v1alpha1.BackupStatus,
) {
	o.plansUpgrade = image != nil && image.Previous != ""
	if o.plansUpgrade {
		p.AddUpgrade(running, image.Version, backup)
		p.Raise(change.Copy)
	}
}

// addPrimaryUpgrade is addUpgrade for a restart that includes the primary. It refuses one whose switchover would
// upgrade the databases.
func (o *Options) addPrimaryUpgrade(p *change.Plan) error {
	g := o.Group
	primary := g.Status.PrimaryReplica
	if change.DataReplicas(g) == 1 || g.RestartsInPlace(primary) != "" {
		o.addUpgrade(p, g.Status.Version, g.Status.Image, g.Status.Backup)
		return nil
	}

	if slices.ContainsFunc(g.Status.ReplicaStatuses, func(r v1alpha1.ReplicaStatus) bool {
		return change.Upgraded(g, r.Name)
	}) {
		return exit.Errorf(exit.Refused, o.Command("failover", o.Name),
			"cannot restart primary %s: a secondary has a newer major version, and a switchover to it cannot be undone",
			primary)
	}

	return nil
}
