package chain

import (
	"slices"
	"sort"
	"time"
)

// resolution is the smallest difference between two times in this package.
const resolution = time.Millisecond

// goal is the database and the moment that a restore must reach.
type goal struct {
	database string
	at       time.Time
	// minEpoch is the oldest term whose log backups can show what was committed until the moment.
	minEpoch int64
	// toEndOfLog is true if the last log backup is restored to its end, without STOPAT.
	toEndOfLog bool
}

// isReachedBy reports whether a set is a log backup of the goal's database that goes up to the goal's moment or beyond.
func (g goal) isReachedBy(set *Set) bool {
	return set.Database == g.database && g.isReachedUnderAnyNameBy(set)
}

// isReachedUnderAnyNameBy reports whether a set is a log backup that goes up to the goal's moment or beyond, whatever
// name its database had. A backup of a primary that had been replaced by that moment does not count.
func (g goal) isReachedUnderAnyNameBy(set *Set) bool {
	return set.Kind == Log && set.Epoch >= g.minEpoch && !set.RestorableUntil().Before(g.at)
}

// route is a sequence of sets that restores a database to a moment.
type route struct {
	sets []*Set
	// head proves that the sets are complete. It is the last set, or a log backup that adds nothing to the last set.
	head *Set
}

// findExactRoute returns the sets that restore a database to exactly a moment, or the reason why there are none.
func (h *history) findExactRoute(database string, at time.Time) (route, Reason) {
	target := goal{database: database, at: at, minEpoch: h.epochAt(at)}

	// Failovers can split a database's past into several histories, which are called lines. Try each line that has a
	// log backup which covers the moment. If none has, the moment is too late.
	firstReason := TooLate
	for _, lastLog := range h.findHeads(target) {
		found, reason := h.findRouteOnLine(h.lineEndingIn(branchOf(lastLog)), target)
		if reason == "" {
			return found, ""
		}

		if firstReason == TooLate {
			firstReason = reason
		}
	}

	// No log backup leads to the moment, but it can be the finish of a full or differential backup.
	for _, set := range h.sets {
		finishesAtMoment := set.Kind != Log && set.Finish.Equal(at)
		if finishesAtMoment && set.Database == database && set.Epoch >= target.minEpoch {
			if sets := h.withBaseIfDifferential(set); sets != nil {
				return route{sets: sets, head: set}, ""
			}
		}
	}

	return route{}, firstReason
}

// findHeads returns the log backups with which a restore to the target can end, in the order in which to try them. For
// each term and recovery fork, that is the first log backup that covers the target moment. The oldest comes first. A
// backup comes last if a forced failover has abandoned its term and gone back to the primary of the target moment. Such
// a backup can lack that primary's last commits.
func (h *history) findHeads(target goal) []*Set {
	var heads, superseded []*Set
	var seen []branch
	for _, set := range h.sets {
		if !target.isReachedBy(set) || slices.Contains(seen, branchOf(set)) {
			continue
		}

		seen = append(seen, branchOf(set))

		// The set is useless if its history went back to a copy from before the target moment.
		if h.lineSkipsMoment(set, target.at) {
			continue
		}

		if h.isSupersededByReturn(set, target.minEpoch) {
			superseded = append(superseded, set)
		} else {
			heads = append(heads, set)
		}
	}

	return append(heads, superseded...)
}

// findNewestRoute returns the sets that restore a database to the latest possible moment. It prefers the live history.
// Only if none of that can be restored does it use backups of a history that a forced failover has abandoned.
func (h *history) findNewestRoute(database string) (route, bool) {
	if found, ok := h.findNewestRouteExcept(database, h.isAbandonedByReturn); ok || len(h.historyReturns) == 0 {
		return found, ok
	}

	isLive := func(set *Set) bool { return !h.isAbandonedByReturn(set) }

	return h.findNewestRouteExcept(database, isLive)
}

// findNewestRouteExcept returns the sets that restore a database up to its newest restorable backup, and reports
// whether there is one. The restore never ends with a backup for which skip returns true.
func (h *history) findNewestRouteExcept(database string, skip func(*Set) bool) (route, bool) {
	for _, set := range slices.Backward(h.sets) {
		if set.Database != database || !h.isRealBackupOfPrimary(set) || skip(set) {
			continue
		}

		if set.Kind != Log {
			if sets := h.withBaseIfDifferential(set); sets != nil {
				return route{sets: sets, head: set}, true
			}

			continue
		}

		endOfLog := goal{database: database, at: set.RestorableUntil(), minEpoch: set.Epoch, toEndOfLog: true}
		if found, reason := h.findRouteOnLine(h.lineEndingIn(branchOf(set)), endOfLog); reason == "" {
			return found, true
		}
	}

	return route{}, false
}

// isRealBackupOfPrimary reports whether a set was taken while its replica was still the primary. It is false too for
// the imaginary log backups that stand for idle time.
func (h *history) isRealBackupOfPrimary(set *Set) bool {
	return !h.isFromDeposedPrimary(set) && !h.quietLogs[set]
}

// isFromDeposedPrimary reports whether a set was taken after another replica had become the primary. Such a set does
// not show what the database had at that time.
func (h *history) isFromDeposedPrimary(set *Set) bool {
	return set.Epoch < h.epochAt(set.RestorableUntil())
}

// findSimpleRecoveryRoute returns the route to the last full or differential backup before a moment, provided that the
// database was in SIMPLE recovery then, and so had no log backups.
func (h *history) findSimpleRecoveryRoute(database string, at time.Time) (route, bool) {
	for _, set := range slices.Backward(h.sets) {
		if set.Database != database || set.RestorableUntil().After(at) {
			continue
		}

		if set.Kind == Log || set.RecoveryModel != Simple {
			break
		}

		if sets := h.withBaseIfDifferential(set); sets != nil {
			return route{sets: sets, head: set}, true
		}
	}

	return route{}, false
}

// withBaseIfDifferential returns a full backup alone, or a differential after its base. It returns nil if the base is
// missing. The base need not be on the same line, because its GUID proves that it fits.
func (h *history) withBaseIfDifferential(dataBackup *Set) []*Set {
	if dataBackup.Kind == Full {
		return []*Set{dataBackup}
	}

	if base := h.fullsByGUID[dataBackup.BaseGUID]; base != nil {
		return []*Set{base, dataBackup}
	}

	return nil
}

// findRouteOnLine returns the sets of one history (a line) that restore a database to the target. It tries each full or
// differential backup as the start, the newest first, and adds log backups to it. If all fail, it returns the reason
// why the newest one did.
func (h *history) findRouteOnLine(line *line, target goal) (route, Reason) {
	firstReason := NoFullBackup
	triedLogs := map[*Set]bool{}
	for _, dataBackup := range slices.Backward(line.dataBackups) {
		if dataBackup.Finish.After(target.at) {
			continue
		}

		sets := h.withBaseIfDifferential(dataBackup)
		if sets == nil {
			continue
		}

		found, reason := h.rollForward(line, target, sets, triedLogs)
		if reason == "" {
			return found, ""
		}

		if firstReason == NoFullBackup {
			firstReason = reason
		}
	}

	return route{}, firstReason
}

// rollForward appends log backups of one history to the given sets until they reach the target, or returns why they
// cannot. The caller shares triedLogs between its attempts. A log backup in that map has led to a failure before, so
// the search stops there.
func (h *history) rollForward(line *line, target goal, sets []*Set, triedLogs map[*Set]bool) (route, Reason) {
	for {
		last := sets[len(sets)-1]
		if target.isReachedBy(last) {
			return route{sets: sets, head: last}, ""
		}

		// No further step is needed if a log backup proves that nothing more was committed until the target.
		if idleProof := line.findProofOfIdleTime(last.LastLSN, target); idleProof != nil {
			if !target.isReachedBy(idleProof) {
				return route{}, OtherName
			}

			return route{sets: sets, head: idleProof}, ""
		}

		next := line.findNextLog(last.LastLSN, target)
		if next == nil || triedLogs[next] {
			return route{}, MissingLog
		}

		previous := h.lastSetBeforeNewCommits(line, last, next)
		if reason := h.whyCannotStop(previous, next, target); reason != "" {
			return route{}, reason
		}

		if target.isReachedUnderAnyNameBy(next) && !target.isReachedBy(next) {
			return route{}, OtherName
		}

		triedLogs[next] = true
		sets = append(sets, next)
	}
}

// lastSetBeforeNewCommits returns the last backup that ended before the new commits of nextLog were made. Its end tells
// the caller from when on those commits can date. Usually that backup is lastRestored, the previous step of the
// restore. It can also be a later log backup that the restore skips because it adds nothing, such as an empty one.
func (h *history) lastSetBeforeNewCommits(line *line, lastRestored, nextLog *Set) *Set {
	latest := lastRestored
	for _, log := range slices.Backward(line.logs[:line.indexOfFirstLogAbove(lastRestored.LastLSN)]) {
		if log.LastLSN.Less(nextLog.FirstLSN) {
			break
		}

		if log.End.After(latest.End) && h.isRealBackupOfPrimary(log) {
			latest = log
		}
	}

	return latest
}

// indexOfFirstLogAbove returns the index of the first log backup that ends above a position, or len(l.logs).
func (l *line) indexOfFirstLogAbove(position LSN) int {
	return sort.Search(len(l.logs), func(i int) bool { return position.Less(l.logs[i].LastLSN) })
}

// findProofOfIdleTime returns the first log backup that ends exactly at an LSN and still covers the target moment, or
// nil. Such a backup proves that nothing was committed between that LSN and the moment. The backup can be of the
// database under another name.
func (l *line) findProofOfIdleTime(position LSN, target goal) *Set {
	var proof *Set
	for i := l.indexOfFirstLogAbove(position) - 1; i >= 0 && l.logs[i].LastLSN == position; i-- {
		if target.isReachedUnderAnyNameBy(l.logs[i]) {
			proof = l.logs[i]
		}
	}

	return proof
}

// findNextLog returns the log backup to restore next on a database whose log ends at position, or nil. Several backups
// can contain that LSN. It takes the first that reaches the target moment, or else the one that goes furthest.
func (l *line) findNextLog(position LSN, target goal) *Set {
	var next *Set
	for i := l.indexOfFirstLogAbove(position); i < len(l.logs); i++ {
		if position.Less(l.lowestFirstLSN[i]) {
			break // All remaining log backups begin above the position.
		}

		log := l.logs[i]
		if position.Less(log.FirstLSN) {
			continue
		}

		next = log
		if target.isReachedBy(log) {
			break
		}
	}

	return next
}
