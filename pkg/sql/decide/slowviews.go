package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// AwaitsSlowViews reports whether the caller should wait for slow replicas before it calls [Decide]. A slow replica has
// reported its role, but not yet the state of its databases. Without the wait it counts as unreachable. But waiting can
// delay a failover, so the result is true only if the next step needs such a replica.
func AwaitsSlowViews(in Input) bool {
	if !in.Snapshot.IsPartial() {
		return false // No replica is slow.
	}

	v := newView(in)
	isSlow := func(replica *ag.Replica) bool { return replica != nil && replica.Local.RoleOnly() }
	holderIsDead := v.proofOfDeath(v.authority.Holder) != ""

	// Creating the group or recreating the Lease needs every replica.
	if !in.Memory.Initialized || v.whyRecordIsLost() != "" {
		return true
	}

	// A holder that is only slow must not be mistaken for an unreachable one.
	if isSlow(v.leaseHolder()) && !holderIsDead {
		return true
	}

	op := v.authority.Operation
	hasNewRequest := in.Request != nil && in.Request.ID != in.Memory.HandledRequest

	switch {
	case op == nil && hasNewRequest:
		return true // A person's request is judged with all replicas.
	case op == nil && v.confirmedPrimary() != nil:
		return len(Decide(in).Actions) == 0 // The wait delays nothing if there is nothing to do.
	case op == nil || op.Phase == ag.PhaseFencing:
		// A new primary is needed. Waiting helps only if the replicas that have responded cannot elect one. With
		// automatic failover off, only the last primary can be elected.
		return v.holdElection(electionOptions{onlyLastPrimary: !v.policy.AutoFailover}).winner == ""
	case op.Phase == ag.PhaseDemoting:
		// A switchover needs the log positions of its target.
		return isSlow(v.snapshot.Find(op.Target))
	}

	// In the later phases, the other replicas are needed only to elect a replacement for the target.
	return v.confirmedPrimary() == nil && (holderIsDead || v.promotionIsOutOfTime(op))
}

// DeadPrimary returns the replica of the only run that could write, if the snapshot proves its death, or "". No commit
// is acknowledged after such a snapshot. Log positions that are read after it are thus good for both elections of the
// failover (R10), however long the reading takes.
func DeadPrimary(in Input) string {
	// A node proves nothing until it is read again past the cache, which happens only after the slow readings (R8).
	in.Snapshot.Nodes = nil
	v := newView(in)

	// With clusterType NONE, a primary that restarts is PRIMARY again.
	if !v.policy.IsClusterTypeExternal || v.whyRecordIsLost() != "" || len(v.namesReportingPrimary()) > 0 {
		return ""
	}

	if run := v.onlyPossibleWriter(); v.proofOfDeath(run) != "" {
		return run.Replica
	}

	return ""
}

// onlyPossibleWriter returns the one run that may have been writing before a failover, or while its nominee awaits the
// promotion. The result is empty if there may be several, and during any other role change.
func (v *view) onlyPossibleWriter() ag.Run {
	op := v.authority.Operation
	formerHolders := v.authority.UnfencedGrants

	if op == nil && len(formerHolders) == 0 {
		return v.authority.Holder
	}

	awaitsPromotion := op != nil && op.Kind == ag.OperationFailover && op.Phase == ag.PhaseFencing
	if awaitsPromotion && len(formerHolders) == 1 && !formerHolders[0].MayBePromoted {
		return formerHolders[0].Run
	}

	return ag.Run{}
}

// LabelForSlowPrimary returns the action that sends clients to a newly promoted primary whose views are slow, if that
// is due. The label needs only the role and the states of the databases, which such a server reports at once. The end
// of the operation still waits for the full reading.
func LabelForSlowPrimary(in Input) (label ag.SetRoleLabel, isDue bool) {
	v := newView(in)
	op := v.authority.Operation

	wasPromoted := op != nil && (op.Phase == ag.PhasePromoting || op.Phase == ag.PhasePublishing)
	if !wasPromoted || !v.ownsOperation(op) || v.policy.Paused || v.whyRecordIsLost() != "" {
		return ag.SetRoleLabel{}, false
	}

	target := v.leaseHolder()
	if !isCertainlyInRun(target, v.authority.Holder) || !target.Local.RoleOnly() {
		return ag.SetRoleLabel{}, false
	}

	isOnlyWriter := slices.Equal(v.namesReportingPrimary(), []string{target.Name}) &&
		len(v.authority.UnfencedGrants) == 0
	isDue = isOnlyWriter && target.Local.SlowViews.CanServe && target.Pod.RoleLabel != ag.RolePrimary

	return ag.SetRoleLabel{Replica: target.Name, Role: ag.RolePrimary}, isDue
}

// namesReportingPrimary returns the replicas that report the role PRIMARY, including those that report only their role.
func (v *view) namesReportingPrimary() []string {
	var names []string

	for _, replica := range v.snapshot.Replicas {
		isSlowPrimary := replica.Local.RoleOnly() && replica.Local.SlowViews.Role == ag.RolePrimary
		if isSlowPrimary || replica.Local.Role == ag.RolePrimary {
			names = append(names, replica.Name)
		}
	}

	return names
}
