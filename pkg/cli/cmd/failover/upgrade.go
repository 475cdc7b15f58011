package failover

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
)

// requestTarget returns the replica that the request names, or "" to let the operator choose. While major
// versions are mixed, it always names the expected target, because the operator must not choose another
// one than the plan has described.
func (o *Options) requestTarget() string {
	group := o.Group
	if o.To != "" {
		return o.To
	}

	isUpgraded := func(r v1alpha1.ReplicaStatus) bool { return change.Upgraded(group, r.Name) }
	if !slices.ContainsFunc(group.Status.ReplicaStatuses, isUpgraded) {
		return ""
	}

	return o.expectedTarget(listCandidates(group, ""))
}

// addUpgrade adds to the plan what a target with another build or a newer major version means.
func (o *Options) addUpgrade(plan *change.Plan) {
	group := o.Group
	target := o.requestTarget()

	if !change.Upgraded(group, target) {
		for _, replica := range group.Status.ReplicaStatuses {
			hasOtherBuild := replica.Version != "" &&
				group.Status.Version != "" &&
				replica.Version != group.Status.Version
			mayBeTarget := target == "" || target == replica.Name
			if hasOtherBuild && mayBeTarget && replica.AvailabilityMode != v1alpha1.ConfigurationOnly {
				plan.Add("build", "%s runs SQL Server %s, and the primary %s; --to chooses the target",
					replica.Name, replica.Version, group.Status.Version)
			}
		}

		return
	}

	plan.AddUpgrade(group.Status.Version, change.StatusOf(group, target).Version, group.Status.Backup)

	if group.ManualMajorVersion() {
		// Otherwise the operator is about to take this step itself, and --yes is enough, as in the
		// scripts of earlier releases.
		plan.Raise(change.Copy)
	}

	plan.Add("next", "the operator upgrades the other replicas at once, because they cannot follow a newer primary")

	if group.NeedsEverySecondary() {
		plan.Add("writes",
			"blocked until those replicas are back, which takes minutes: commits need every secondary. "+
				"One more replica avoids that")
	}
}
