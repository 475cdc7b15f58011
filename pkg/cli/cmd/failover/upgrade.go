package failover

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
)

// requestTarget returns the replica to name in the failover request, or "" to let the operator choose. Without --to, it
// names one only during a major upgrade. The versions of the replicas then differ, so the operator must promote exactly
// the replica that the plan has described.
func (o *Options) requestTarget() string {
	group := o.Group
	if o.To != "" {
		return o.To
	}

	isUpgraded := func(r v1alpha1.ReplicaStatus) bool { return change.Upgraded(group, r.Name) }
	if !slices.ContainsFunc(group.Status.ReplicaStatuses, isUpgraded) {
		return ""
	}

	return o.expectedTarget(o.listCandidates())
}

// addVersionEffects tells in the plan what follows if the new primary runs another version of SQL Server. Another build
// only gets a note. A newer major version upgrades the databases, and then the other replicas.
func (o *Options) addVersionEffects(plan *change.Plan) {
	group := o.Group
	target := o.requestTarget()

	if !change.Upgraded(group, target) {
		// The major version stays. Name each possible target that runs another build.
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

	plan.AddUpgrade(group.Status.Version, cluster.StatusOf(group, target).Version, group.Status.Backup)

	if group.ManualMajorVersion() {
		// The upgrade is the user's decision, so it needs a typed confirmation. With Automatic the operator is
		// about to take this step itself, and --yes is enough.
		plan.Raise(change.Copy)
	}

	plan.Add("next", "the operator upgrades the other replicas at once, because they cannot follow a newer primary")

	if group.NeedsEverySecondary() {
		plan.Add("writes",
			"blocked until those replicas are back, which takes minutes: commits need every secondary. "+
				"One more replica avoids that")
	}
}
