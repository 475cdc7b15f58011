package chain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// findLoss returns the span around a moment whose commits forced failovers have abandoned or can have lost, or nil. The
// restore to that moment ends with head.
func (h *history) findLoss(head *Set, at time.Time) *Loss {
	loss := h.findLossOfUnreplicatedLog(head, at)
	if ret := h.returnThatAbandoned(head, at); ret != nil {
		return loss.combinedWith(Loss{From: ret.from, Until: ret.until, Abandoned: true})
	}

	return loss
}

// returnThatAbandoned returns the return that has abandoned what the head's database committed at a moment, or nil. It
// ignores a return that a later one has undone.
func (h *history) returnThatAbandoned(head *Set, at time.Time) *historyReturn {
	for _, ret := range h.returnsInEffect(head) {
		if ret.abandonsMoment(at) {
			return ret
		}
	}

	return nil
}

// isSettledByReturn reports whether a restore through head to a moment need not report a loss for the forced failover
// that began an epoch. That is so if a return has kept or brought back all that the restore has, or has abandoned the
// moment anyway.
func (h *history) isSettledByReturn(forcedEpoch int64, head *Set, at time.Time) bool {
	returnsOfHead := h.returnsOn(head.LastFork)

	// The failover is itself a proven return on the head's line, so it has kept every commit of that line.
	isThisFailover := func(ret *historyReturn) bool { return ret.proven && ret.epoch == forcedEpoch }
	if slices.ContainsFunc(returnsOfHead, isThisFailover) {
		return true
	}

	for _, ret := range h.returnsInEffect(head) {
		headIsLive := h.returnedCopyContains(ret, head) || (ret.proven && slices.Contains(returnsOfHead, ret))
		isOrUndoesFailover := forcedEpoch == ret.epoch || ret.abandonsTerm(forcedEpoch)
		if headIsLive && isOrUndoesFailover {
			return true
		}

		// The moment is abandoned already, so this return and later failovers can take nothing more from it.
		if ret.abandonsMoment(at) && forcedEpoch >= ret.epoch {
			return true
		}
	}

	return false
}

// returnedPastTerm reports whether the head's line came through a proven return that abandoned the term of an epoch.
// The line then has all commits from before that term, including those that the term's primary never received.
func (h *history) returnedPastTerm(head *Set, epoch int64) bool {
	return slices.ContainsFunc(h.returnsOn(head.LastFork), func(ret *historyReturn) bool {
		return ret.proven && ret.abandonsTerm(epoch)
	})
}

// failoverNotes returns the sentences that tell the user how forced failovers affect a restore through
// head to a moment.
func (h *history) failoverNotes(head *Set, at time.Time) []string {
	var notes []string
	if loss := h.findLossOfUnreplicatedLog(head, at); loss != nil {
		notes = append(notes, fmt.Sprintf(
			"a forced failover may have lost commits between %s and %s (%s); this restore %s",
			humanize.Exact(loss.From), humanize.Exact(loss.Until), humanize.Age(loss.Until.Sub(loss.From)),
			h.describeLossResult(loss, head)))
	}

	if ret := h.returnThatAbandoned(head, at); ret != nil {
		return append(notes, ret.formatNote("follows the abandoned branch: it has those up to its moment, "+
			"and lacks what only the live history had committed before "+humanize.Exact(ret.from)))
	}

	// A restore into the term that a return began lacks the abandoned commits.
	for _, ret := range h.returnsOn(head.LastFork) {
		if ret.epoch == head.Epoch && !at.Before(ret.until) {
			return append(notes, ret.formatNote("follows the history that it returned to, which lacks them"))
		}
	}

	return notes
}

// describeLossResult says whether a restore through head has the commits of a loss. The text continues a sentence that
// ends with "this restore".
func (h *history) describeLossResult(loss *Loss, head *Set) string {
	switch {
	case loss.Abandoned:
		return "follows the abandoned branch, which has them"
	case h.isAbandonedByReturn(head):
		return "may lack them, even those that a later forced failover has brought back"
	default:
		return "follows the database that survived, which may lack them"
	}
}

// formatNote describes the return to the user. The result says what the restore does with the abandoned commits.
func (r *historyReturn) formatNote(result string) string {
	returned := "returned"
	if r.firstLog == nil {
		returned = "may have returned"
	}

	return fmt.Sprintf(
		"a forced failover at %s %s to an earlier history, and abandoned the commits since %s (%s); this restore %s",
		humanize.Exact(r.until), returned, humanize.Exact(r.from), humanize.Age(r.until.Sub(r.from)), result)
}
