package chain

import (
	"slices"
	"time"
)

// historyReturn is a return: a forced failover onto a copy that did not follow the primaries before it. For example,
// after a forced failover from A to B, another one goes back to A, which never received the log of B. The return
// abandons the whole term of B, and resumes the history of A, whose last commits are live again.
type historyReturn struct {
	// epoch identifies the term that the return began.
	epoch int64
	// resumedEpoch identifies the last earlier term of the same history. It is zero if that term is unknown.
	resumedEpoch int64
	// from and until bound the time of the abandoned terms.
	from, until time.Time
	// firstLog is the first log backup after the return, which shows the recovery fork that the copy had. If it is nil,
	// the return is only suspected.
	firstLog *Set
	// proven is true if the copy is that of the resumed term's primary, so that it has every commit of that term.
	proven bool
}

// abandonsTerm reports whether the term of an epoch lies between the resumed term and the return.
func (r *historyReturn) abandonsTerm(epoch int64) bool {
	return r.resumedEpoch < epoch && epoch < r.epoch
}

// abandonsMoment reports whether a moment lies in one of the abandoned terms.
func (r *historyReturn) abandonsMoment(at time.Time) bool {
	return !at.Before(r.from) && at.Before(r.until)
}

// findReturns returns the forced failovers that went back to an earlier history, the oldest first.
func (h *history) findReturns(sets []Set) []*historyReturn {
	var returns []*historyReturn
	for i, epoch := range h.epochs {
		if !h.terms[epoch].forced {
			continue
		}

		earlierEpochs := h.epochs[:i]
		hasFirstLog := false
		for j := range sets {
			if set := &sets[j]; set.Epoch == epoch && showsForkOrigin(set) {
				hasFirstLog = true
				returns = append(returns, h.returnShownBy(set, earlierEpochs, sets))
			}
		}

		if !hasFirstLog {
			returns = append(returns, h.suspectedReturn(epoch, earlierEpochs))
		}
	}

	// An ordinary forced failover has left a nil.
	return slices.DeleteFunc(returns, func(ret *historyReturn) bool { return ret == nil })
}

// returnShownBy returns the return that the first log backup after a forced failover shows, or nil if the failover was
// no return. After a return, the new fork descends from the fork of an older term, and not from that of the last term.
func (h *history) returnShownBy(firstLog *Set, earlierEpochs []int64, sets []Set) *historyReturn {
	ancestors := h.forkLimitsOf(firstLog.LastFork)
	delete(ancestors, firstLog.LastFork)

	isAncestor := func(fork string) bool {
		_, found := ancestors[fork]
		return found
	}
	isOtherThanNewFork := func(fork string) bool { return fork != firstLog.LastFork }

	// Go back to the last term that was on an ancestor of the new fork. The terms after it are abandoned.
	var resumedEpoch int64
	var abandonedEpochs []int64
	for _, epoch := range slices.Backward(earlierEpochs) {
		forks := h.terms[epoch].forks
		if slices.ContainsFunc(forks, isAncestor) {
			resumedEpoch = epoch
			break
		}

		// The new fork proves nothing about an earlier term. If a later primary has written the term's document, the
		// document has the fork of that primary.
		if slices.ContainsFunc(forks, isOtherThanNewFork) {
			abandonedEpochs = slices.Insert(abandonedEpochs, 0, epoch)
		}
	}

	if len(abandonedEpochs) == 0 {
		return nil
	}

	lastAbandonedEpoch := abandonedEpochs[len(abandonedEpochs)-1]
	if !h.divergesFrom(lastAbandonedEpoch, firstLog, ancestors, sets) {
		return nil
	}

	firstAbandoned := h.terms[abandonedEpochs[0]]
	noUnknownTermBetween := firstAbandoned.previousEpoch == resumedEpoch || abandonedEpochs[0] == resumedEpoch+1

	return &historyReturn{
		epoch:        firstLog.Epoch,
		resumedEpoch: resumedEpoch,
		from:         firstAbandoned.since,
		until:        h.terms[firstLog.Epoch].since,
		firstLog:     firstLog,
		proven:       noUnknownTermBetween && h.haveSamePrimary(resumedEpoch, firstLog.Epoch),
	}
}

// divergesFrom reports whether the copy that wrote firstLog had not followed the primary of an epoch. The ancestors are
// those of the fork of firstLog. They alone do not tell: the log of a copy that has followed, and was promoted before
// it learned of a log backup, also begins on an older fork.
func (h *history) divergesFrom(epoch int64, firstLog *Set, ancestors map[string]LSN, sets []Set) bool {
	// The operator names no previous term for a replica that has not caught up with the last primary.
	if previous := h.terms[firstLog.Epoch].previousEpoch; previous != epoch {
		return previous == 0
	}

	// Only the operator records a start above the last log backup, so such a start proves that the previous term is
	// right.
	if firstLog.FirstLSN.Block().Less(firstLog.TermStartLSN.Block()) {
		return false
	}

	for i := range sets {
		set := &sets[i]
		if set.Epoch != epoch || set.Database != firstLog.Database {
			continue
		}

		// The two histories share a fork. The copy has diverged if it has log that the primary of the epoch lacked.
		if h.descendsFromAny(set.LastFork, ancestors) {
			return hasLogBeyond(ancestors, h.forkLimitsOf(set.LastFork))
		}

		// The backup that shows the origin of the term's fork has expired. A copy that had followed would continue this
		// log backup.
		if set.Kind == Log && set.FirstFork == set.LastFork {
			return true
		}
	}

	return false
}

// hasLogBeyond reports whether a line goes further on one of its forks than another line does. Both are given by their
// fork limits.
func hasLogBeyond(limits, otherLimits map[string]LSN) bool {
	for fork, limit := range limits {
		if otherLimits[fork].Block().Less(limit.Block()) {
			return true
		}
	}

	return false
}

// suspectedReturn returns the return that probably began a forced term whose first log backup is not in the archive, or
// nil. A return is suspected if the new primary is a replica that an earlier forced failover had replaced, and nothing
// proves that this replica has followed another primary since.
func (h *history) suspectedReturn(epoch int64, earlierEpochs []int64) *historyReturn {
	forcedTerm := h.terms[epoch]
	if forcedTerm.previousEpoch != 0 { // The replica had caught up with the last primary.
		return nil
	}

	for _, earlierEpoch := range slices.Backward(earlierEpochs) {
		if h.haveSamePrimary(earlierEpoch, epoch) {
			return nil // No forced failover is known to have ended the replica's last term.
		}

		earlier := h.terms[earlierEpoch]
		if earlier.forced && h.haveSamePrimary(earlier.previousEpoch, epoch) {
			return &historyReturn{
				epoch:        epoch,
				resumedEpoch: earlier.previousEpoch,
				from:         earlier.since,
				until:        forcedTerm.since,
			}
		}
	}

	return nil
}

// haveSamePrimary reports whether the same replica is known to have been the primary in two epochs.
func (h *history) haveSamePrimary(epoch, otherEpoch int64) bool {
	a := h.terms[epoch]
	b := h.terms[otherEpoch]
	if a == nil || b == nil {
		return false
	}

	return a.replica != "" && a.replica == b.replica
}

// returnsOn lists the returns that began a fork or one of its ancestors.
func (h *history) returnsOn(fork string) []*historyReturn {
	var returns []*historyReturn
	for _, ret := range h.returns {
		if ret.firstLog == nil {
			continue
		}

		if _, isOnLine := h.forkLimitsOf(fork)[ret.firstLog.LastFork]; isOnLine {
			returns = append(returns, ret)
		}
	}

	return returns
}

// returnsInEffect lists the returns of a set's database that no later return has undone, the newest first.
func (h *history) returnsInEffect(set *Set) []*historyReturn {
	var inEffect []*historyReturn
	for _, ret := range slices.Backward(h.returns) {
		undone := slices.ContainsFunc(inEffect, func(later *historyReturn) bool {
			return later.abandonsTerm(ret.epoch)
		})
		if !undone && h.returnAppliesTo(ret, set) {
			inEffect = append(inEffect, ret)
		}
	}

	return inEffect
}

// returnAppliesTo reports whether a return affects the database of a set. It need not, because the sets of a family
// include those of restored copies, which are other databases.
func (h *history) returnAppliesTo(ret *historyReturn, set *Set) bool {
	if ret.firstLog == nil || ret.firstLog.Database == set.Database {
		return true
	}

	replicaWasBehind := h.terms[ret.epoch].previousEpoch == 0

	return replicaWasBehind && h.descendsFromAny(set.LastFork, h.forkLimitsOf(ret.firstLog.LastFork))
}

// provenReturn returns the proven return that began the term of an epoch on the line with the given forks, or nil.
func (h *history) provenReturn(epoch int64, forkLimits map[string]LSN) *historyReturn {
	for _, ret := range h.returns {
		if ret.epoch != epoch || !ret.proven {
			continue
		}

		if _, isOnLine := forkLimits[ret.firstLog.LastFork]; isOnLine {
			return ret
		}
	}

	return nil
}

// skipsMoment reports whether a set's line came through a return that abandoned the term in which a moment lies. The
// log of that line says nothing about what the primary had at the moment.
func (h *history) skipsMoment(set *Set, at time.Time) bool {
	return slices.ContainsFunc(h.returnsOn(set.LastFork), func(ret *historyReturn) bool {
		return ret.abandonsMoment(at)
	})
}

// isSupersededByReturn reports whether a proven return has resumed the term of an epoch and abandoned
// that of a set. The first log backup of the return then has all commits of the epoch, and the set only
// those that reached the next primary.
func (h *history) isSupersededByReturn(set *Set, epoch int64) bool {
	return slices.ContainsFunc(h.returns, func(ret *historyReturn) bool {
		return ret.proven && ret.resumedEpoch == epoch && ret.abandonsTerm(set.Epoch)
	})
}

// isAbandonedByReturn reports whether a set is of a term that is abandoned today. A suspected return does not count.
func (h *history) isAbandonedByReturn(set *Set) bool {
	return slices.ContainsFunc(h.returnsInEffect(set), func(ret *historyReturn) bool {
		return ret.firstLog != nil && ret.abandonsTerm(set.Epoch)
	})
}

// returnedCopyContains reports whether the copy that a return promoted had all the log of an earlier set.
func (h *history) returnedCopyContains(ret *historyReturn, set *Set) bool {
	if ret.firstLog == nil || set.Epoch > ret.resumedEpoch {
		return false
	}

	limit, isOnLine := h.forkLimitsOf(ret.firstLog.LastFork)[set.LastFork]
	if !ret.proven {
		// The copy's first log backup begins at the end of the last log backup that the copy knew of.
		limit = minLSN(limit, ret.firstLog.FirstLSN)
	}

	return isOnLine && !limit.Less(set.LastLSN)
}
