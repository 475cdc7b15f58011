package failover

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
)

// requestTarget returns the replica that the request names. While major versions are mixed, the operator must not choose
// another one than the plan has described.
func (o *Options) requestTarget() string {
	g := o.Group
	if o.To != "" ||
		!slices.ContainsFunc(g.Status.ReplicaStatuses, func(r v1alpha1.ReplicaStatus) bool {
			return change.Upgraded(g, r.Name)
		}) {
		return o.To
	}

	return o.expectedTarget(listCandidates(g, ""))
}

// addUpgrade adds to the plan what a target with another build or a newer major version means.
func (o *Options) addUpgrade(p *change.Plan) {
	g, to := o.Group, o.requestTarget()
	if !change.Upgraded(g, to) {
		for _, r := range g.Status.ReplicaStatuses {
			differs := r.Version != "" && g.Status.Version != "" && r.Version != g.Status.Version
			if differs && (to == "" || to == r.Name) && r.AvailabilityMode != v1alpha1.ConfigurationOnly {
				p.Add("build", "%s runs SQL Server %s, and the primary %s; --to chooses the target",
					r.Name, r.Version, g.Status.Version)
			}
		}

		return
	}

	p.AddUpgrade(g.Status.Version, change.StatusOf(g, to).Version, g.Status.Backup)

	if g.ManualMajorVersion() {
		// Otherwise the operator is about to take this step itself, and --yes is enough, as in the
		// scripts of earlier releases.
		p.Raise(change.Copy)
	}

	p.Add("next", "the operator upgrades the other replicas at once, because they cannot follow a newer primary")

	if g.NeedsEverySecondary() {
		p.Add("writes",
			"blocked until those replicas are back, which takes minutes: commits need every secondary. "+
				"One more replica avoids that")
	}
}
