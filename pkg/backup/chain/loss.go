package chain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// findLoss returns what forced failovers mean today for a restore through a head to a moment, or nil.
func (h *history) findLoss(head *Set, at time.Time) *Loss {
	loss := h.findLossOfUnreplicatedLog(head, at)
	if r := h.returnThatAbandoned(head, at); r != nil {
		return loss.combinedWith(Loss{From: r.from, Until: r.until, Abandoned: true})
	}

	return loss
}

// returnThatAbandoned returns the return because of which a moment lies on an abandoned history today, or nil.
func (h *history) returnThatAbandoned(head *Set, at time.Time) *historyReturn {
	for _, r := range h.returnsInEffect(head) {
		if r.abandonsMoment(at) {
			return r
		}
	}

	return nil
}

// isSettledByReturn reports whether the forced failover that began a term needs no loss of its own, because a return has
// kept or brought back all that a restore has, or has abandoned it anyway.
func (h *history) isSettledByReturn(epoch int64, head *Set, at time.Time) bool {
	passed := h.returnsOn(head.LastFork)
	if slices.ContainsFunc(passed, func(r *historyReturn) bool { return r.proven && r.epoch == epoch }) {
		return true
	}

	for _, r := range h.returnsInEffect(head) {
		isLive := h.returnedCopyContains(r, head) || (r.proven && slices.Contains(passed, r))
		if isLive && (epoch == r.epoch || r.abandonsTerm(epoch)) {
			return true
		}

		if r.abandonsMoment(at) && epoch >= r.epoch {
			return true
		}
	}

	return false
}

// returnedPastTerm reports whether a head's line has all commits from before a term, because it returned to them.
func (h *history) returnedPastTerm(head *Set, epoch int64) bool {
	return slices.ContainsFunc(h.returnsOn(head.LastFork), func(r *historyReturn) bool {
		return r.proven && r.abandonsTerm(epoch)
	})
}

// failoverNotes say what forced failovers mean today for a restore through a head to a moment.
func (h *history) failoverNotes(head *Set, at time.Time) (notes []string) {
	if l := h.findLossOfUnreplicatedLog(head, at); l != nil {
		notes = append(notes, fmt.Sprintf(
			"a forced failover may have lost commits between %s and %s (%s); this restore %s",
			humanize.Exact(l.From), humanize.Exact(l.Until), humanize.Age(l.Until.Sub(l.From)), h.describeLossResult(l, head)))
	}

	if r := h.returnThatAbandoned(head, at); r != nil {
		return append(notes, r.formatNote("follows the abandoned branch: it has those up to its moment, "+
			"and lacks what only the live history had committed before "+humanize.Exact(r.from)))
	}

	for _, r := range h.returnsOn(head.LastFork) {
		if r.epoch == head.Epoch && !at.Before(r.until) {
			return append(notes, r.formatNote("follows the history that it returned to, which lacks them"))
		}
	}

	return notes
}

func (h *history) describeLossResult(l *Loss, head *Set) string {
	switch {
	case l.Abandoned:
		return "follows the abandoned branch, which has them"
	case h.isAbandonedByReturn(head):
		return "may lack them, even those that a later forced failover has brought back"
	default:
		return "follows the database that survived, which may lack them"
	}
}

func (r *historyReturn) formatNote(result string) string {
	returned := "returned"
	if r.firstLog == nil {
		returned = "may have returned"
	}

	return fmt.Sprintf(
		"a forced failover at %s %s to an earlier history, and abandoned the commits since %s (%s); this restore %s",
		humanize.Exact(r.until), returned, humanize.Exact(r.from), humanize.Age(r.until.Sub(r.from)), result)
}
