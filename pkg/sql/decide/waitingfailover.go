package decide

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A FAILOVER can wait for the recovery of its databases. A server may keep that statement although its session is
// closed and its replica is taken offline, and begin the promotion later. If another replica has become primary by
// then, the late one deposes it or lacks its commits. So no other replica is promoted while the statement waits (R21).

// abandonedFailoverWaits reports whether the FAILOVER of this grant still waits on a server that is offline.
func (v *view) abandonedFailoverWaits(g ag.Grant) bool {
	if !g.Promoted || g.Run.Same(v.authority.Holder) {
		return false
	}

	r := v.snapshot.Find(g.Run.Replica)
	if !mayBeRun(r, g.Run) || !hasOtherRole(r) {
		return false
	}

	return r.Local.FailoverWaits && r.Local.OperationalState == ag.OperationalOffline
}

// retractOffline removes the record that OFFLINE has ended a promotion whose FAILOVER still waits. The replica is then
// taken offline again when the statement has stopped waiting. It reports whether it has changed the record.
func (v *view) retractOffline(d *draft, op *ag.Operation) bool {
	for i, g := range v.authority.Unfenced {
		if !g.Offline || !v.abandonedFailoverWaits(g) {
			continue
		}

		next := v.authority.Clone()
		next.Unfenced[i].Offline = false

		for j := range next.Abandoned {
			if next.Abandoned[j].Epoch == g.Epoch {
				next.Abandoned[j].Ended = false
			}
		}

		why := "the FAILOVER on " + g.Run.Replica + " still waits"
		next.Operation = v.withStep(op, op.Phase, "%s", why)

		d.addAction(ag.Swap{Next: next, Why: why})
		d.checkAgainSoon("the FAILOVER on %s to stop waiting", g.Run.Replica)

		return true
	}

	return false
}

// blockOnAbandonedFailover tells people why no replica is promoted, and how to end the statement.
func (v *view) blockOnAbandonedFailover(d *draft, replica string) {
	d.addBlock(ag.ReasonPromotionPending, "R21", replica,
		"the promotion of %s was given up, but its FAILOVER still waits and could take effect beside another primary. "+
			"The operator continues when that statement has ended. To end it now: %s",
		replica, advice.On(v.policy.Namespace, "pod", replica).Delete())
	d.checkAgainSoon("the FAILOVER on %s to stop waiting", replica)
}
