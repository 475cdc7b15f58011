package decide

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// AwaitsSlowViews reports whether a pass should wait for the replicas that have reported their role, but not yet the
// state of their databases, because their system views are slow. Without the wait they count as unreachable. A pass
// waits only if its next step needs them, so that they do not delay a failover.
func AwaitsSlowViews(in Input) bool {
	if !in.Snapshot.Partial() {
		return false
	}

	v := newView(in)
	isSlow := func(r *ag.Replica) bool { return r != nil && r.Local.RoleOnly() }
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
		return true
	case op == nil && v.confirmedPrimary() != nil:
		return len(Decide(in).Actions) == 0 // The wait delays nothing if there is nothing to do.
	case op == nil || op.Phase == ag.PhaseFencing:
		return v.holdElection(electionOptions{onlyLastPrimary: !v.policy.AutoFailover}).winner == ""
	case op.Phase == ag.PhaseDemoting:
		return isSlow(v.snapshot.Find(op.Target))
	}

	// In the later phases, the other replicas are needed only to elect a replacement for the target.
	return v.confirmedPrimary() == nil && (holderIsDead || v.promotionIsOutOfTime(op))
}
