package decide

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A forced failover starts a new history of the databases. The other replicas keep the abandoned one until they follow
// the new primary. Promoting one of them drops every commit since that failover and brings back commits that a person
// has accepted to lose, so allowDataLoss never chooses between the two histories.

// abandonedHistoryCost warns a person who is about to promote a replica with the abandoned history.
const abandonedHistoryCost = "a forced failover has left it behind: all commits since then are lost, " +
	"and those that were given up return"

// hasAbandonedHistory reports whether a forced failover has left this replica behind, and it has not caught up since.
// A Lease that was recreated without a primary does not tell which replica that was.
func (v *view) hasAbandonedHistory(replica *ag.Replica) bool {
	return v.authority.LastPrimary != "" && v.mayHoldLostCommits(replica) && !v.wasNewestPrimary(replica)
}

// awaitChoiceOfHistory blocks the automatic forced failover if it could choose an abandoned history.
// It reports whether a person has to choose.
func (v *view) awaitChoiceOfHistory(d *draft) bool {
	if v.omits(ag.RuleNoReturnToAbandonedHistory) {
		return false
	}

	// After a manual promotion that is not understood, the election has already asked a person to choose.
	if !v.whyPersonMustChoose(nil).isZero() {
		return true
	}

	// Sort the replicas that can be forced by the history that they have.
	var current, abandoned, unknown []*ag.Replica

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]

		switch {
		case v.policyOf(replica.Name) == nil || !v.whyCannotForce(replica).isZero():
			continue
		case v.wasNewestPrimary(replica):
			return false // It has every commit of the current history, so nothing is chosen.
		case v.hasAbandonedHistory(replica):
			abandoned = append(abandoned, replica)
		case v.isUnchecked(replica) || v.mayHoldLostCommits(replica):
			unknown = append(unknown, replica)
		default:
			current = append(current, replica)
		}
	}

	switch {
	case len(unknown) > 0:
		best := v.withLeastLoss(unknown).Name
		d.addBlock(ag.ReasonAbandonedHistory, "", best,
			"allowDataLoss forces no replica, because the record of earlier forced failovers was lost, "+
				"and one may have left %s behind. To continue with its history%s", best, v.forceAdvice(best))
	case len(abandoned) > 0:
		d.addBlock(ag.ReasonAbandonedHistory, "", v.withLeastLoss(abandoned).Name,
			"allowDataLoss forces no replica, because an earlier forced failover has left two histories. %s. %s",
			v.historyAdvice("current", current), v.historyAdvice("abandoned", abandoned))
	default:
		return false
	}

	// The first block is the reason that people see, and the election's block does not tell why the policy waits.
	d.moveBlockToFront(ag.ReasonAbandonedHistory)

	return true
}

// recordEarlyForce records the new history if a person has forced the target with T-SQL while the operation still waits
// for the fence. If the target is lost afterwards, the old primary must not be promoted again as if nothing had
// happened. It reports whether it has changed the Lease record.
func (v *view) recordEarlyForce(d *draft, op *ag.Operation, target *ag.Replica) bool {
	if !isPrimary(target) || slices.Contains(v.possiblePrimaries(), target.Name) {
		return false
	}

	why := target.Name + " was forced manually before the fence"

	next := v.withNewHistoryOn(target)
	next.Operation = v.withStep(op, op.Phase, "%s", why)

	d.addAction(ag.Swap{Next: next, Why: why})
	d.checkAgainSoon("the fence")

	return true
}

// cancelForced ends a forced failover whose target cannot be promoted.
//
// The person who has requested it may also have forced the target with T-SQL, for example while the API server was
// down. A target that responds shows that in its configuration. One that does not respond counts as forced, so that
// only a person can return to the old history.
func (v *view) cancelForced(d *draft, op *ag.Operation, target *ag.Replica, why string) bool {
	requestedByPerson := op.RequestID != ""
	isUnreachable := target != nil && !isReachable(target)

	if !requestedByPerson || !isUnreachable || slices.Contains(v.possiblePrimaries(), target.Name) {
		return v.cancelOperation(d, op, why)
	}

	why += "; it may have been forced with T-SQL, so the operator forces it when it is back, " +
		"and promotes no other replica unless you ask"

	return v.cancelWith(d, op, v.withNewHistoryOn(target), ag.ReasonNoSafeCandidate, why)
}

// withNewHistoryOn returns a copy of the Lease record in which this replica was forced to primary.
func (v *view) withNewHistoryOn(target *ag.Replica) ag.Authority {
	next := v.authority.Clone()
	next.MaybePrimary = append(next.MaybePrimary, target.Name)
	v.markAllStaleExcept(&next, target)
	v.noteForce(&next, target)

	return next
}

// historyAdvice names the replicas that have a history, and the command that continues with it.
func (v *view) historyAdvice(history string, replicas []*ag.Replica) string {
	if len(replicas) == 0 {
		return fmt.Sprintf("No replica with the %s history can be promoted now", history)
	}

	names := make([]string, len(replicas))
	for i, replica := range replicas {
		names[i] = replica.Name
	}

	return fmt.Sprintf("The %s history is on %s; to continue with it%s",
		history, strings.Join(names, " and "), v.forceAdvice(v.withLeastLoss(replicas).Name))
}

// withLeastLoss returns the replica that loses least if it is forced. The list must not be empty.
func (v *view) withLeastLoss(replicas []*ag.Replica) *ag.Replica {
	best := replicas[0]

	for _, replica := range replicas[1:] {
		if v.losesLess(replica, best) {
			best = replica
		}
	}

	return best
}
