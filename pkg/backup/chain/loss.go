package chain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// findLoss returns the span of time around a moment whose commits forced failovers can have lost, or nil. Commits are
// lost if they never reached the next primary, or if a later failover went back to an earlier history. The restore to
// the moment ends with lastSet.
func (h *history) findLoss(lastSet *Set, at time.Time) *Loss {
	loss := h.findLossOfUnreplicatedLog(lastSet, at)
	if forcedReturn := h.findReturnThatAbandoned(lastSet, at); forcedReturn != nil {
		return loss.combinedWith(Loss{
			From:      forcedReturn.abandonedFrom,
			Until:     forcedReturn.abandonedUntil,
			Abandoned: true,
		})
	}

	return loss
}

// findReturnThatAbandoned finds the forced failover that discarded what a set's database committed at a moment, by
// going back to an earlier history. The result is nil if there is none, or if a later failover has undone it.
func (h *history) findReturnThatAbandoned(set *Set, at time.Time) *historyReturn {
	for _, candidate := range h.returnsInEffect(set) {
		if candidate.abandonsMoment(at) {
			return candidate
		}
	}

	return nil
}

// isSettledByReturn reports whether a restore need not warn of commits that the forced failover of forcedEpoch can have
// lost. The restore leads to the given moment, and ends with lastSet. A return, which is a forced failover back to an
// earlier history, can make the warning pointless in the three ways below.
func (h *history) isSettledByReturn(forcedEpoch int64, lastSet *Set, at time.Time) bool {
	returnsOfLastSet := h.returnsLeadingToFork(lastSet.LastFork)

	// The failover is itself a return to the restored history, and has kept every commit of that history.
	isThisFailover := func(forcedReturn *historyReturn) bool {
		return forcedReturn.hasAllResumedCommits && forcedReturn.epoch == forcedEpoch
	}
	if slices.ContainsFunc(returnsOfLastSet, isThisFailover) {
		return true
	}

	for _, forcedReturn := range h.returnsInEffect(lastSet) {
		// A return has brought back all that the restore has.
		lastSetIsLive := h.returnedCopyContains(forcedReturn, lastSet) ||
			(forcedReturn.hasAllResumedCommits && slices.Contains(returnsOfLastSet, forcedReturn))
		isOrUndoesFailover := forcedEpoch == forcedReturn.epoch || forcedReturn.abandonsTerm(forcedEpoch)
		if lastSetIsLive && isOrUndoesFailover {
			return true
		}

		// The moment is abandoned already, so this return and later failovers can take nothing more from it.
		if forcedReturn.abandonsMoment(at) && forcedEpoch >= forcedReturn.epoch {
			return true
		}
	}

	return false
}

// hasReturnedPastTerm reports whether a set's history came through a forced failover that abandoned an epoch, by going
// back to the primary before it. That history has all commits from before the epoch, even those that the epoch's
// primary never received.
func (h *history) hasReturnedPastTerm(set *Set, epoch int64) bool {
	return slices.ContainsFunc(h.returnsLeadingToFork(set.LastFork), func(ret *historyReturn) bool {
		return ret.hasAllResumedCommits && ret.abandonsTerm(epoch)
	})
}

// failoverNotes returns the sentences that tell the user how forced failovers affect a restore to a moment. The restore
// ends with lastSet.
func (h *history) failoverNotes(lastSet *Set, at time.Time) []string {
	var notes []string
	if loss := h.findLossOfUnreplicatedLog(lastSet, at); loss != nil {
		notes = append(notes, fmt.Sprintf(
			"a forced failover may have lost commits between %s and %s (%s); this restore %s",
			humanize.Exact(loss.From), humanize.Exact(loss.Until), humanize.Age(loss.Until.Sub(loss.From)),
			h.describeLossResult(loss, lastSet)))
	}

	// A return is a forced failover back to an earlier history, such as from B back to A, which never received the log
	// of B. It abandons the commits of the terms in between.
	if forcedReturn := h.findReturnThatAbandoned(lastSet, at); forcedReturn != nil {
		return append(notes, forcedReturn.formatNote("follows the abandoned branch: it has those up to its moment, "+
			"and lacks what only the live history had committed before "+humanize.Exact(forcedReturn.abandonedFrom)))
	}

	// A restore into the term that a return began lacks the abandoned commits.
	for _, forcedReturn := range h.returnsLeadingToFork(lastSet.LastFork) {
		if forcedReturn.epoch == lastSet.Epoch && !at.Before(forcedReturn.abandonedUntil) {
			return append(notes, forcedReturn.formatNote("follows the history that it returned to, which lacks them"))
		}
	}

	return notes
}

// describeLossResult says whether a restore that ends with lastSet has the commits that a forced failover can have
// lost. The text continues a sentence that ends with "this restore".
func (h *history) describeLossResult(loss *Loss, lastSet *Set) string {
	switch {
	case loss.Abandoned:
		return "follows the abandoned branch, which has them"
	case h.isAbandonedByReturn(lastSet):
		return "may lack them, even those that a later forced failover has brought back"
	default:
		return "follows the database that survived, which may lack them"
	}
}

// formatNote tells the user that a forced failover went back to an earlier history, and which commits it abandoned. The
// sentence ends with effectOnRestore, which says whether the restore has those commits.
func (r *historyReturn) formatNote(effectOnRestore string) string {
	returned := "returned"
	if r.firstLog == nil {
		returned = "may have returned"
	}

	return fmt.Sprintf(
		"a forced failover at %s %s to an earlier history, and abandoned the commits since %s (%s); this restore %s",
		humanize.Exact(r.abandonedUntil), returned, humanize.Exact(r.abandonedFrom),
		humanize.Age(r.abandonedUntil.Sub(r.abandonedFrom)), effectOnRestore)
}
