package decide

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// AwaitsSlowViews tells whether a pass is to wait for the replicas that have said their role, but not yet the state of
// their databases. Without the wait they count as silent, so a failover that does not need them is not delayed.
func AwaitsSlowViews(in Input) bool {
	if !in.Snapshot.Partial() {
		return false
	}

	v := newView(in)

	op := v.authority.Operation
	slow := func(r *ag.Replica) bool { return r != nil && r.Local.RoleOnly() }
	switch {
	case !in.Memory.Initialized, v.whyRecordIsLost() != "", slow(v.leaseHolder()) &&
		v.proofOfDeath(v.authority.Holder) == "":
		return true
	case op == nil && in.Request != nil && in.Request.ID != in.Memory.HandledRequest:
		return true
	case op == nil && v.confirmedPrimary() != nil:
		return len(Decide(in).Actions) == 0
	case op == nil || op.Phase == ag.PhaseFencing:
		return v.holdElection(electionOptions{onlyLastPrimary: !v.policy.AutoFailover}).winner == ""
	case op.Phase == ag.PhaseDemoting:
		return slow(v.snapshot.Find(op.Target))
	}

	return v.confirmedPrimary() == nil && (v.proofOfDeath(v.authority.Holder) != "" || v.promotionIsOutOfTime(op))
}
