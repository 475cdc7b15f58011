package decide

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// ruleLabels sets the role labels of the pods, by which the Services find them. The old primary loses its label before
// the new primary gets it, so that the write Service never routes to two pods.
func ruleLabels(v *view, d *draft) {
	primaryName := v.primaryToLabel()
	primary := v.snapshot.Find(primaryName)
	lacksLabel := primary != nil && primary.Pod.Exists && primary.Pod.RoleLabel != ag.RolePrimary

	// Only tests take this branch, to show what the wrong order causes.
	if v.omits(ag.RuleRemoveOldLabelFirst) && lacksLabel {
		d.setLabel(primaryName, ag.RolePrimary)
	}

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if replica.Pod.Exists && replica.Name != primaryName {
			v.labelNonPrimary(d, replica)
		}
	}

	if lacksLabel {
		d.setLabel(primaryName, ag.RolePrimary)
	}

	// After a manual failover there is no operation that asks for the next pass while the databases come ONLINE.
	if confirmed := v.confirmedPrimary(); confirmed != nil && primaryName == "" {
		changedRecently := timeBetween(v.previousMemory.LastRoleChangeAt, v.now) < recoverySlackSeconds*second
		if v.authority.Operation == nil && changedRecently {
			d.checkAgainSoon("the databases of %s to come ONLINE", confirmed.Name)
		}
	}
}

// primaryToLabel returns the replica that may have the primary's label, or "". It must be PRIMARY, hold the Lease and
// be able to serve clients.
func (v *view) primaryToLabel() string {
	primary := v.confirmedPrimary()
	if primary == nil {
		return ""
	}

	// In these phases the holder is being taken offline, or an earlier primary may still write.
	if op := v.authority.Operation; op != nil && (op.Phase == ag.PhaseDemoting || op.Phase == ag.PhaseFencing) {
		return ""
	}

	// A primary that has the label keeps it while a database is down, because clients of the other databases need it.
	hasLabel := primary.Pod.RoleLabel == ag.RolePrimary
	if !v.isServing(primary) && !hasLabel && !v.omits(ag.RuleLabelOnlyWhenOnline) {
		return ""
	}

	return primary.Name
}

// labelNonPrimary corrects the role label of a replica that is not to be labeled as the primary. An unreachable replica
// keeps its label, except that it loses the primary's label as soon as it has lost the Lease.
func (v *view) labelNonPrimary(d *draft, replica *ag.Replica) {
	mayBeHolder := mayBeRun(replica, v.authority.Holder)
	isBeingRemoved := v.policy.IsBeingRemoved(replica.Name) && !mayBeHolder

	// The first matching case wins. RoleUnknown takes the pod out of the Services that select by role.
	want := replica.Pod.RoleLabel

	switch {
	case isBeingRemoved, v.previousMemory.MayHaveOldVolume(replica.Name):
		want = ag.RoleUnknown // A replica that leaves the group, or returns on an old volume, gets no readers.
	case isReachable(replica) && replica.Local.Role == ag.RoleSecondary && !mayBeHolder:
		want = ag.RoleSecondary
	case isReachable(replica):
		want = ag.RoleUnknown
	case replica.Pod.RoleLabel == ag.RolePrimary && !mayBeHolder:
		want = ag.RoleUnknown
	}

	if want != replica.Pod.RoleLabel {
		d.setLabel(replica.Name, want)
	}
}
