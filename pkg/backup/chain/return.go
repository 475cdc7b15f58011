package chain

import (
	"slices"
	"time"
)

// historyReturn is a return: a forced failover onto a copy that did not follow the primaries before it. For example,
// after a forced failover from A to B, another one goes back to A, which never received the log of B. The return
// abandons the whole term of B, and resumes the history of A, whose last commits are live again.
type historyReturn struct {
	// epoch identifies the term that the return began. If that term ended before its first log backup, it can be the
	// term of that backup.
	epoch int64
	// resumedEpoch identifies the last earlier term of the same history. It is zero if that term is unknown.
	resumedEpoch int64
	// abandonedFrom and abandonedUntil bound the time of the abandoned terms.
	abandonedFrom, abandonedUntil time.Time
	// firstLog is the first log backup after the return, which shows the recovery fork that the copy had. If it is nil,
	// the return is only suspected.
	firstLog *Set
	// hasAllResumedCommits is true if the copy is that of the resumed term's primary, so that it has
	// every commit of that term.
	hasAllResumedCommits bool
}

// abandonsTerm reports whether this return to an earlier history discards the commits of an epoch. It discards all
// terms after the one that it resumes, up to its own.
func (r *historyReturn) abandonsTerm(epoch int64) bool {
	return r.resumedEpoch < epoch && epoch < r.epoch
}

// abandonsMoment reports whether this return to an earlier history discards what was committed at a moment.
func (r *historyReturn) abandonsMoment(at time.Time) bool {
	return !at.Before(r.abandonedFrom) && at.Before(r.abandonedUntil)
}

// findReturns finds the forced failovers that went back to an earlier history, the oldest first. For example, a forced
// failover from A to B is followed by one back to A, which never received the log of B. The first log backup after the
// failover shows this. Without that backup, a return can only be suspected.
func (h *history) findReturns(sets []Set) []*historyReturn {
	firstLogs := map[int64][]*Set{}
	for i := range sets {
		if set := &sets[i]; showsForkOrigin(set) {
			firstLogs[set.Epoch] = append(firstLogs[set.Epoch], set)
		}
	}

	var returns []*historyReturn
	for i, epoch := range h.epochs {
		earlierEpochs := h.epochs[:i]
		for _, firstLog := range firstLogs[epoch] {
			returns = append(returns, h.findReturnShownBy(firstLog, earlierEpochs, sets))
		}

		if h.terms[epoch].forced && len(firstLogs[epoch]) == 0 {
			returns = append(returns, h.findSuspectedReturn(epoch, earlierEpochs))
		}
	}

	// An ordinary failover has left a nil.
	return slices.DeleteFunc(returns, func(found *historyReturn) bool { return found == nil })
}

// findReturnShownBy checks whether a forced failover went back to an earlier history, and returns nil if it did not.
// The evidence is firstLog, the first log backup after the failover. After such a return, the new recovery fork
// descends from the fork of an older term, and not from that of the last term.
func (h *history) findReturnShownBy(firstLog *Set, earlierEpochs []int64, sets []Set) *historyReturn {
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

	// A log backup that crosses several forks shows only the first and the last. So the copy can have gone through the
	// newest of these terms, and have returned before them.
	var returnEpoch int64
	for _, epoch := range slices.Backward(abandonedEpochs) {
		next := h.firstEpochAfter(epoch, firstLog.Epoch)
		if h.divergesFrom(epoch, h.terms[next], firstLog, ancestors, sets) {
			returnEpoch = next
			break
		}
	}

	if returnEpoch == 0 {
		return nil
	}

	// The promoted copy has all commits of the resumed term if it was that term's primary, and no term is missing. A
	// return that was not forced can also come from an old volume.
	firstAbandoned := h.terms[abandonedEpochs[0]]
	noUnknownTermBetween := firstAbandoned.previousEpoch == resumedEpoch || abandonedEpochs[0] == resumedEpoch+1
	isOwnCopy := h.haveSamePrimary(resumedEpoch, returnEpoch) && h.haveSamePrimary(resumedEpoch, firstLog.Epoch)

	return &historyReturn{
		epoch:                firstLog.Epoch,
		resumedEpoch:         resumedEpoch,
		abandonedFrom:        firstAbandoned.since,
		abandonedUntil:       h.terms[returnEpoch].since,
		firstLog:             firstLog,
		hasAllResumedCommits: noUnknownTermBetween && isOwnCopy && h.terms[returnEpoch].forced,
	}
}

// firstEpochAfter follows the predecessors of an epoch back, and returns the earliest one that is later than bound. It
// returns the epoch itself if there is none.
func (h *history) firstEpochAfter(bound, epoch int64) int64 {
	for {
		previous := h.terms[epoch].previousEpoch
		if previous <= bound || previous >= epoch || h.terms[previous] == nil {
			return epoch
		}

		epoch = previous
	}
}

// divergesFrom reports whether the copy that began the promoted term had never followed the primary of an earlier
// epoch. The copy's first log backup is firstLog, and its recovery fork descends from ancestorForks. The forks alone do
// not tell: a copy that did follow can also begin on an older fork, if it was promoted before it learned of a log
// backup.
func (h *history) divergesFrom(
	epoch int64,
	promoted *term,
	firstLog *Set,
	ancestorForks map[string]LSN,
	sets []Set,
) bool {
	switch {
	case promoted.previousEpoch == 0 && promoted.forced:
		// The operator names no previous term for a replica that has not caught up with the last primary.
		return true
	case promoted.previousEpoch == 0:
		// A lost Lease can have hidden a forced failover before this term. Only the backups show that.
	case promoted.previousEpoch != epoch || !promoted.forced:
		return false
	case firstLog.FirstLSN.Block().Less(firstLog.TermStartLSN.Block()):
		// Only the operator records a term start above the end of the last log backup. Such a start therefore proves
		// that the copy did follow the term that it names as the previous one.
		return false
	}

	// Otherwise, compare with the backups that the primary of the epoch took.
	for i := range sets {
		set := &sets[i]
		if set.Epoch != epoch || set.Database != firstLog.Database {
			continue
		}

		// The two histories share a fork. The copy has diverged if it has log that the primary of the epoch lacked.
		if h.descendsFromAny(set.LastFork, ancestorForks) {
			return hasLogBeyond(ancestorForks, h.forkLimitsOf(set.LastFork))
		}

		// The backup that shows the origin of the term's fork has expired. A copy that had followed would continue this
		// log backup.
		if set.Kind == Log && set.FirstFork == set.LastFork {
			return true
		}
	}

	return false
}

// hasLogBeyond reports whether one history of a database has log that another one lacks. Each map gives, by recovery
// fork, the highest LSN that the history has on that fork.
func hasLogBeyond(limits, otherLimits map[string]LSN) bool {
	for fork, limit := range limits {
		if otherLimits[fork].Block().Less(limit.Block()) {
			return true
		}
	}

	return false
}

// findSuspectedReturn guesses whether the forced failover of an epoch went back to an earlier history, when no log
// backup shows it. It suspects so if an earlier forced failover had replaced the new primary, and nothing proves that
// this replica has followed another primary since. Otherwise it returns nil.
func (h *history) findSuspectedReturn(epoch int64, earlierEpochs []int64) *historyReturn {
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
				epoch:          epoch,
				resumedEpoch:   earlier.previousEpoch,
				abandonedFrom:  earlier.since,
				abandonedUntil: forcedTerm.since,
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

// returnsLeadingToFork lists the returns to an earlier history that a recovery fork has come through: those that
// created the fork or one of its ancestors.
func (h *history) returnsLeadingToFork(fork string) []*historyReturn {
	var returns []*historyReturn
	for _, forcedReturn := range h.historyReturns {
		if forcedReturn.firstLog == nil { // The return is only suspected, so its fork is unknown.
			continue
		}

		if _, isAncestor := h.forkLimitsOf(fork)[forcedReturn.firstLog.LastFork]; isAncestor {
			returns = append(returns, forcedReturn)
		}
	}

	return returns
}

// returnsInEffect lists the forced failovers that took a set's database back to an earlier history, the newest first.
// It leaves out each one whose own term a later such failover has abandoned.
func (h *history) returnsInEffect(set *Set) []*historyReturn {
	var inEffect []*historyReturn
	for _, candidate := range slices.Backward(h.historyReturns) {
		undone := slices.ContainsFunc(inEffect, func(later *historyReturn) bool {
			return later.abandonsTerm(candidate.epoch)
		})
		if !undone && h.returnAppliesTo(candidate, set) {
			inEffect = append(inEffect, candidate)
		}
	}

	return inEffect
}

// returnAppliesTo reports whether a return to an earlier history affects the database of a set. It may not, because the
// history also has the sets of restored copies, which are other databases of the same family.
func (h *history) returnAppliesTo(forcedReturn *historyReturn, set *Set) bool {
	if forcedReturn.firstLog == nil || forcedReturn.firstLog.Database == set.Database {
		return true
	}

	// Under another name, the set counts only if its recovery fork is related to that of the return.
	replicaWasBehind := h.terms[forcedReturn.epoch].previousEpoch == 0

	return replicaWasBehind && h.descendsFromAny(set.LastFork, h.forkLimitsOf(forcedReturn.firstLog.LastFork))
}

// findProvenReturn finds the forced failover of an epoch that went back to an earlier history, and is proven to have
// all commits of that history. Its recovery fork must be one of the keys of forkLimits. The result is nil if there is
// none.
func (h *history) findProvenReturn(epoch int64, forkLimits map[string]LSN) *historyReturn {
	for _, candidate := range h.historyReturns {
		if candidate.epoch != epoch || !candidate.hasAllResumedCommits {
			continue
		}

		if _, isOnGivenFork := forkLimits[candidate.firstLog.LastFork]; isOnGivenFork {
			return candidate
		}
	}

	return nil
}

// lineSkipsMoment reports whether a set's history leaves out a moment, because a forced failover went back to a copy
// from before that moment. The log of that history cannot show what the primary had committed then.
func (h *history) lineSkipsMoment(set *Set, at time.Time) bool {
	return slices.ContainsFunc(h.returnsLeadingToFork(set.LastFork), func(ret *historyReturn) bool {
		return ret.abandonsMoment(at)
	})
}

// isSupersededByReturn reports whether a set is a poor source for the commits of an epoch. That is so if a forced
// failover has abandoned the set's term, and has gone back to the primary of that epoch. The log backup after that
// failover has all commits of the epoch, while the set has only those that reached the next primary.
func (h *history) isSupersededByReturn(set *Set, epoch int64) bool {
	return slices.ContainsFunc(h.historyReturns, func(ret *historyReturn) bool {
		return ret.hasAllResumedCommits && ret.resumedEpoch == epoch && ret.abandonsTerm(set.Epoch)
	})
}

// isAbandonedByReturn reports whether a set's term was abandoned by a forced failover back to an earlier history, and
// still is. Such a failover counts only if a log backup shows it.
func (h *history) isAbandonedByReturn(set *Set) bool {
	return slices.ContainsFunc(h.returnsInEffect(set), func(ret *historyReturn) bool {
		return ret.firstLog != nil && ret.abandonsTerm(set.Epoch)
	})
}

// returnedCopyContains reports whether the copy that a return to an earlier history promoted is known to have had all
// the log of an older set. If so, the commits of that set are part of the live database again.
func (h *history) returnedCopyContains(forcedReturn *historyReturn, set *Set) bool {
	if forcedReturn.firstLog == nil || set.Epoch > forcedReturn.resumedEpoch {
		return false
	}

	limit, sharesFork := h.forkLimitsOf(forcedReturn.firstLog.LastFork)[set.LastFork]
	if !forcedReturn.hasAllResumedCommits {
		// The copy's first log backup begins at the end of the last log backup that the copy knew of.
		limit = minLSN(limit, forcedReturn.firstLog.FirstLSN)
	}

	return sharesFork && !limit.Less(set.LastLSN)
}
