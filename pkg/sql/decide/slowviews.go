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

	op := v.auth.Operation
	slow := func(r *ag.Replica) bool { return r != nil && r.Local.RoleOnly() }
	switch {
	case !in.Memory.Initialized, v.lost() != "", slow(v.holder()) && v.dead(v.auth.Holder) == "":
		return true
	case op == nil && in.Request != nil && in.Request.ID != in.Memory.HandledRequest:
		return true
	case op == nil && v.primary() != nil:
		return len(Decide(in).Actions) == 0
	case op == nil || op.Phase == ag.PhaseFencing:
		return v.elect(question{again: !v.pol.AutoFailover}).winner == ""
	case op.Phase == ag.PhaseDemoting:
		return slow(v.snap.Find(op.Target))
	}

	return v.primary() == nil && (v.dead(v.auth.Holder) != "" || v.outOfTime(op))
}
