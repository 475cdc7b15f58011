package decide

import (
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
