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

// hasAbandonedHistory reports whether the replica still has the data from before a forced failover to another replica.
// That lasts until the replica has caught up with the new primary.
func (v *view) hasAbandonedHistory(replica *ag.Replica) bool {
	// A Lease record that was recreated without a primary does not show which replica was forced. No history counts as
	// abandoned then.
	return v.authority.LastPrimary != "" && v.mayHoldLostCommits(replica) && !v.wasNewestPrimary(replica)
}

// awaitChoiceOfHistory keeps allowDataLoss from forcing a replica that an earlier forced failover may have left behind.
// Such a replica has the abandoned history: it lacks every commit since that failover. The result is true if a person
// has to choose the replica, and false if the automatic forced failover may proceed.
func (v *view) awaitChoiceOfHistory(d *draft) bool {
	if v.omits(ag.RuleNoReturnToAbandonedHistory) {
		return false
	}

	// After a manual promotion that is not understood, the election has already asked a person to choose.
	if v.mustPersonChoose() {
		return true
	}

	// Sort the replicas that can be forced by the history that they have.
	var current, abandoned, unknown []*ag.Replica

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]

		switch {
		case v.policyOf(replica.Name) == nil || !v.canBeForced(replica):
			continue
		case v.wasNewestPrimary(replica):
			return false // This replica has every commit of the current history, so no choice is needed.
		case v.hasAbandonedHistory(replica):
			abandoned = append(abandoned, replica)
		case v.isUnchecked(replica) || v.mayHoldLostCommits(replica):
			// The Lease record does not show which of the two histories this replica has.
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

// recordEarlyForce handles a person who has forced the target to PRIMARY with T-SQL, while the operation still waits
// for proof that the old primary cannot write (the fence). It records that forced failover in the Lease at once.
// Otherwise, if the target were lost, the old primary could be promoted again as if nothing had happened. It reports
// whether it has changed the Lease record.
func (v *view) recordEarlyForce(d *draft, op *ag.Operation, target *ag.Replica) bool {
	isUnrecordedPrimary := isPrimary(target) && !slices.Contains(v.possiblePrimaries(), target.Name)
	if !isUnrecordedPrimary {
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
// The person who requested the failover may also have forced the target with T-SQL, for example while the API server
// was down. A reachable target would show that in its configuration. An unreachable target is assumed to have been
// forced, so that only a person can return to the data of the old primary.
func (v *view) cancelForced(d *draft, op *ag.Operation, target *ag.Replica, why string) verdict {
	requestedByPerson := op.RequestID != ""
	isUnreachable := target != nil && !isReachable(target)

	mayBeUnrecordedPrimary := requestedByPerson && isUnreachable && !slices.Contains(v.possiblePrimaries(), target.Name)
	if !mayBeUnrecordedPrimary {
		return v.cancelOperation(d, op, why)
	}

	why += "; it may have been forced with T-SQL, so the operator forces it when it is back, " +
		"and promotes no other replica unless you ask"

	return v.cancelWith(d, op, v.withNewHistoryOn(target), ag.ReasonNoSafeCandidate, why)
}

// withNewHistoryOn returns a copy of the Lease record that says that the target was forced to primary. The target
// becomes the newest possible primary. The other replicas become stale, so they count in no election until they catch
// up.
func (v *view) withNewHistoryOn(target *ag.Replica) ag.Authority {
	next := v.authority.Clone()
	next.MaybePrimary = append(next.MaybePrimary, target.Name)
	v.markAllStaleExcept(&next, target)
	v.noteForce(&next, target)

	return next
}

// historyAdvice returns a sentence that names the replicas, and the command that forces a failover to the best of them.
// history is "current" for the data since an earlier forced failover, or "abandoned" for the data that it left behind.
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
