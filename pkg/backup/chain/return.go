package chain

import (
	"slices"
	"time"
)

// historyReturn is a forced failover onto a copy that did not follow the primaries before it. It abandons their whole
// terms, and makes the history live again that the first of them had left.
type historyReturn struct {
	// epoch is the term that it began, and resumed the last earlier term of the same history, or zero if unknown.
	epoch, resumedEpoch int64
	// from and until bound the time of the abandoned terms.
	from, until time.Time
	// firstLog is the log backup that shows which recovery fork the copy had. Without it the return is only suspected.
	firstLog *Set
	// proven is true if the copy is that of the resumed term's primary, so that it has every commit of that term.
	proven bool
}

// abandonsTerm reports whether a term lies between the resumed one and the return.
func (r *historyReturn) abandonsTerm(epoch int64) bool {
	return r.resumedEpoch < epoch && epoch < r.epoch
}

// abandonsMoment reports whether one of the abandoned terms had the primary at a moment.
func (r *historyReturn) abandonsMoment(at time.Time) bool {
	return !at.Before(r.from) && at.Before(r.until)
}

// findReturns returns the returns of an archive, the oldest first.
func (h *history) findReturns(sets []Set) (returns []*historyReturn) {
	for i, epoch := range h.epochs {
		if !h.terms[epoch].forced {
			continue
		}

		showsOrigin := false
		for j := range sets {
			if s := &sets[j]; s.Epoch == epoch && showsForkOrigin(s) {
				showsOrigin = true
				returns = append(returns, h.returnShownBy(s, h.epochs[:i], sets))
			}
		}

		if !showsOrigin {
			returns = append(returns, h.suspectedReturn(epoch, h.epochs[:i]))
		}
	}

	return slices.DeleteFunc(returns, func(r *historyReturn) bool { return r == nil })
}

// returnShownBy returns the return that the first log backup of a forced term shows, or nil.
func (h *history) returnShownBy(firstLog *Set, earlier []int64, sets []Set) *historyReturn {
	ancestors := h.forkLimitsOf(firstLog.LastFork)
	delete(ancestors, firstLog.LastFork)
	isAncestor := func(fork string) bool {
		_, found := ancestors[fork]
		return found
	}

	var resumed int64
	var abandoned []int64
	for _, epoch := range slices.Backward(earlier) {
		forks := h.terms[epoch].forks
		if slices.ContainsFunc(forks, isAncestor) {
			resumed = epoch
			break
		}

		// A document that a later primary has written has the fork of that primary.
		if slices.ContainsFunc(forks, func(fork string) bool { return fork != firstLog.LastFork }) {
			abandoned = slices.Insert(abandoned, 0, epoch)
		}
	}

	if len(abandoned) == 0 || !h.divergesFrom(abandoned[len(abandoned)-1], firstLog, ancestors, sets) {
		return nil
	}

	first := h.terms[abandoned[0]]
	returned := h.terms[firstLog.Epoch]
	noTermBetween := first.previousEpoch == resumed || abandoned[0] == resumed+1

	return &historyReturn{
		epoch:        firstLog.Epoch,
		resumedEpoch: resumed,
		from:         first.since,
		until:        returned.since,
		firstLog:     firstLog,
		proven:       noTermBetween && h.haveSamePrimary(resumed, firstLog.Epoch),
	}
}

// divergesFrom reports whether the copy of a first log backup did not follow a term. The forks alone do not tell: the
// log of a copy that has followed, and was promoted before it learned of a log backup, also begins on an older fork.
func (h *history) divergesFrom(epoch int64, firstLog *Set, ancestors map[string]LSN, sets []Set) bool {
	// The operator names no previous term for a replica that has not caught up with the last primary.
	if previous := h.terms[firstLog.Epoch].previousEpoch; previous != epoch {
		return previous == 0
	}

	// Only the operator records a start above the last log backup, and with it the previous term is proven.
	if firstLog.FirstLSN.Block().Less(firstLog.TermStartLSN.Block()) {
		return false
	}

	for i := range sets {
		s := &sets[i]
		if s.Epoch != epoch || s.Database != firstLog.Database {
			continue
		}

		if h.descendsFromAny(s.LastFork, ancestors) {
			return hasLogBeyond(ancestors, h.forkLimitsOf(s.LastFork))
		}

		// The origin of the term's fork has expired. A copy that had followed would continue this log.
		if s.Kind == Log && s.FirstFork == s.LastFork {
			return true
		}
	}

	return false
}

// hasLogBeyond reports whether a line goes further on one of its forks than another line does.
func hasLogBeyond(forks, others map[string]LSN) bool {
	for fork, end := range forks {
		if others[fork].Block().Less(end.Block()) {
			return true
		}
	}

	return false
}

// suspectedReturn recognizes a return whose first log backup is not in the archive, or returns nil. The primary that
// the last forced failover replaced is forced back, and nothing proves that it has followed in between.
func (h *history) suspectedReturn(epoch int64, earlier []int64) *historyReturn {
	returned := h.terms[epoch]
	if returned.previousEpoch != 0 {
		return nil
	}

	for _, between := range slices.Backward(earlier) {
		t := h.terms[between]
		if h.haveSamePrimary(between, epoch) {
			return nil
		}

		if t.forced && h.haveSamePrimary(t.previousEpoch, epoch) {
			return &historyReturn{epoch: epoch, resumedEpoch: t.previousEpoch, from: t.since, until: returned.since}
		}
	}

	return nil
}

func (h *history) haveSamePrimary(epoch, other int64) bool {
	a := h.terms[epoch]
	b := h.terms[other]

	return a != nil && b != nil && a.replica != "" && a.replica == b.replica
}

// returnsOn returns the returns through which the line of a fork has come.
func (h *history) returnsOn(fork string) (returns []*historyReturn) {
	for _, r := range h.returns {
		if r.firstLog == nil {
			continue
		}

		if _, passed := h.forkLimitsOf(fork)[r.firstLog.LastFork]; passed {
			returns = append(returns, r)
		}
	}

	return returns
}

// returnsInEffect returns the returns that have decided the fate of a set's database, and that no later one has
// undone, the newest first.
func (h *history) returnsInEffect(s *Set) (returns []*historyReturn) {
	for _, r := range slices.Backward(h.returns) {
		undone := slices.ContainsFunc(returns, func(later *historyReturn) bool { return later.abandonsTerm(r.epoch) })
		if !undone && h.returnAppliesTo(r, s) {
			returns = append(returns, r)
		}
	}

	return returns
}

// returnAppliesTo reports whether a return is that of a set's database. A family also has the copies that were restored.
func (h *history) returnAppliesTo(r *historyReturn, s *Set) bool {
	if r.firstLog == nil || r.firstLog.Database == s.Database {
		return true
	}

	replicaWasBehind := h.terms[r.epoch].previousEpoch == 0

	return replicaWasBehind && h.descendsFromAny(s.LastFork, h.forkLimitsOf(r.firstLog.LastFork))
}

// provenReturn returns the proven return with which a term began on a line, or nil.
func (h *history) provenReturn(epoch int64, forks map[string]LSN) *historyReturn {
	for _, r := range h.returns {
		if r.epoch != epoch || !r.proven {
			continue
		}

		if _, passed := forks[r.firstLog.LastFork]; passed {
			return r
		}
	}

	return nil
}

// skipsMoment reports whether a set's line has come through a return that abandoned the primary of a moment. Its log
// then says nothing about what that primary had.
func (h *history) skipsMoment(s *Set, at time.Time) bool {
	return slices.ContainsFunc(h.returnsOn(s.LastFork), func(r *historyReturn) bool { return r.abandonsMoment(at) })
}

// isSupersededByReturn reports whether the first log backup of a return has all commits of a term, and a set only those that
// reached the next primary.
func (h *history) isSupersededByReturn(s *Set, epoch int64) bool {
	return slices.ContainsFunc(h.returns, func(r *historyReturn) bool {
		return r.proven && r.resumedEpoch == epoch && r.abandonsTerm(s.Epoch)
	})
}

// isAbandonedByReturn reports whether a set is known to be of a term that is abandoned today.
func (h *history) isAbandonedByReturn(s *Set) bool {
	return slices.ContainsFunc(h.returnsInEffect(s), func(r *historyReturn) bool {
		return r.firstLog != nil && r.abandonsTerm(s.Epoch)
	})
}

// returnedCopyContains reports whether the copy of a return had all of an earlier set. Its first log backup begins where the last
// one that it knew of had ended.
func (h *history) returnedCopyContains(r *historyReturn, s *Set) bool {
	if r.firstLog == nil || s.Epoch > r.resumedEpoch {
		return false
	}

	end, onLine := h.forkLimitsOf(r.firstLog.LastFork)[s.LastFork]
	if !r.proven {
		end = minLSN(end, r.firstLog.FirstLSN)
	}

	return onLine && !end.Less(s.LastLSN)
}
