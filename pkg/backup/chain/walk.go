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

// isHead reports whether a set is a log backup that holds all that the database had committed at the goal's moment.
func (g goal) isHead(set *Set) bool { return set.Database == g.database && g.isCoveredBy(set) }

// isCoveredBy reports whether a set is a log backup that reaches the goal's moment, whatever its database's name.
func (g goal) isCoveredBy(set *Set) bool {
	return set.Kind == Log && set.Epoch >= g.minEpoch && !set.Reach().Before(g.at)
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

	firstReason := TooLate
	for _, head := range h.findHeads(target) {
		found, reason := h.findRouteOnLine(h.lineOf(branchOf(head)), target)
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
			if sets := h.withBase(set); sets != nil {
				return route{sets: sets, head: set}, ""
			}
		}
	}

	return route{}, firstReason
}

// findHeads returns, for each branch that can lead to a goal, the first log backup that reaches the goal's moment.
// The oldest comes first, except that heads which can lack commits that a return has brought back come last.
func (h *history) findHeads(target goal) []*Set {
	var heads, superseded []*Set
	var seen []branch
	for _, set := range h.sets {
		if !target.isHead(set) || slices.Contains(seen, branchOf(set)) {
			continue
		}

		seen = append(seen, branchOf(set))

		if h.skipsMoment(set, target.at) {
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

// findNewestRoute returns the route to the newest set of a database that can be restored. It takes a set that a return
// has abandoned only if nothing of the live history can be restored.
func (h *history) findNewestRoute(database string) (route, bool) {
	if found, ok := h.findNewestRouteExcept(database, h.isAbandonedByReturn); ok || len(h.returns) == 0 {
		return found, ok
	}

	isLive := func(set *Set) bool { return !h.isAbandonedByReturn(set) }

	return h.findNewestRouteExcept(database, isLive)
}

// findNewestRouteExcept returns the route to the newest restorable set of a database for which skip returns false.
func (h *history) findNewestRouteExcept(database string, skip func(*Set) bool) (route, bool) {
	for _, set := range slices.Backward(h.sets) {
		if set.Database != database || !h.isRealBackupOfPrimary(set) || skip(set) {
			continue
		}

		if set.Kind != Log {
			if sets := h.withBase(set); sets != nil {
				return route{sets: sets, head: set}, true
			}

			continue
		}

		endOfLog := goal{database: database, at: set.Reach(), minEpoch: set.Epoch, toEndOfLog: true}
		if found, reason := h.findRouteOnLine(h.lineOf(branchOf(set)), endOfLog); reason == "" {
			return found, true
		}
	}

	return route{}, false
}

// isRealBackupOfPrimary reports whether a set was taken before the next term began, and is no [Set.QuietLog].
func (h *history) isRealBackupOfPrimary(set *Set) bool {
	return !h.isFromDeposedPrimary(set) && !h.quietLogs[set]
}

// isFromDeposedPrimary reports whether a set was taken after another replica had become the primary. Such a set does
// not show what the database had at that time.
func (h *history) isFromDeposedPrimary(set *Set) bool { return set.Epoch < h.epochAt(set.Reach()) }

// findSimpleRecoveryRoute returns the route to the last full or differential backup before a moment, provided that the
// database was in SIMPLE recovery then, and so had no log backups.
func (h *history) findSimpleRecoveryRoute(database string, at time.Time) (route, bool) {
	for _, set := range slices.Backward(h.sets) {
		if set.Database != database || set.Reach().After(at) {
			continue
		}

		if set.Kind == Log || set.RecoveryModel != Simple {
			break
		}

		if sets := h.withBase(set); sets != nil {
			return route{sets: sets, head: set}, true
		}
	}

	return route{}, false
}

// withBase returns a full backup alone, or a differential after its base. It returns nil if the base is missing. The
// base need not be on the same line, because its GUID proves that it fits.
func (h *history) withBase(dataBackup *Set) []*Set {
	if dataBackup.Kind == Full {
		return []*Set{dataBackup}
	}

	if base := h.fullsByGUID[dataBackup.BaseGUID]; base != nil {
		return []*Set{base, dataBackup}
	}

	return nil
}

// findRouteOnLine returns the route that starts with the newest full or differential backup of a line from which log
// backups lead to the goal. If there is none, it returns the reason why the newest one fails.
func (h *history) findRouteOnLine(line *line, target goal) (route, Reason) {
	firstReason := NoFullBackup
	triedLogs := map[*Set]bool{}
	for _, dataBackup := range slices.Backward(line.dataBackups) {
		if dataBackup.Finish.After(target.at) {
			continue
		}

		sets := h.withBase(dataBackup)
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

// rollForward appends log backups of a line to sets until they reach the goal, or returns the reason why they cannot.
// It adds each one to triedLogs, and stops at one that is there already, because an earlier call has failed with it.
func (h *history) rollForward(line *line, target goal, sets []*Set, triedLogs map[*Set]bool) (route, Reason) {
	for {
		last := sets[len(sets)-1]
		if target.isHead(last) {
			return route{sets: sets, head: last}, ""
		}

		if head := line.findHeadEndingAt(last.LastLSN, target); head != nil {
			if !target.isHead(head) {
				return route{}, OtherName
			}

			return route{sets: sets, head: head}, ""
		}

		next := line.findNextLog(last.LastLSN, target)
		if next == nil || triedLogs[next] {
			return route{}, MissingLog
		}

		previous := h.lastSetBefore(line, last, next)
		if reason := h.whyCannotStop(previous, next, target); reason != "" {
			return route{}, reason
		}

		if target.isCoveredBy(next) && !target.isHead(next) {
			return route{}, OtherName
		}

		triedLogs[next] = true
		sets = append(sets, next)
	}
}

// lastSetBefore returns the set whose end is the latest known time before the commits that nextLog adds to restored.
// That is restored itself, or a later log backup that adds nothing to it and so is no step of the restore: an empty
// one, or one that was taken during a full backup.
func (h *history) lastSetBefore(line *line, restored, nextLog *Set) *Set {
	latest := restored
	for _, log := range slices.Backward(line.logs[:line.indexOfFirstLogAbove(restored.LastLSN)]) {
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

// findHeadEndingAt returns the first log backup that ends exactly at a position and reaches the goal's moment, or nil.
// Such a backup proves that nothing was committed between the position and the moment. It can have another name.
func (l *line) findHeadEndingAt(position LSN, target goal) *Set {
	var head *Set
	for i := l.indexOfFirstLogAbove(position) - 1; i >= 0 && l.logs[i].LastLSN == position; i-- {
		if target.isCoveredBy(l.logs[i]) {
			head = l.logs[i]
		}
	}

	return head
}

// findNextLog returns the log backup to restore on a database that stands at a position, or nil. Of those that span the
// position, it takes the first that reaches the goal, or else the one that ends at the highest LSN.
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
		if target.isHead(log) {
			break
		}
	}

	return next
}
