package chain

import (
	"slices"
	"sort"
	"time"
)

// resolution is the resolution of all times.
const resolution = time.Millisecond

// goal is where a walk must arrive.
type goal struct {
	database string
	at       time.Time
	// minEpoch is the lowest term whose logs can say what happened until at.
	minEpoch int64
	// toEndOfLog is true if the last log is restored to its end.
	toEndOfLog bool
}

// isHead reports whether a log holds all that the database had committed at the goal's time.
func (g goal) isHead(s *Set) bool { return s.Database == g.database && g.isCoveredBy(s) }

// isCoveredBy is isHead under any name.
func (g goal) isCoveredBy(s *Set) bool {
	return s.Kind == Log && s.Epoch >= g.minEpoch && !s.Reach().Before(g.at)
}

// route is a way to a moment.
type route struct {
	sets []*Set
	// head proves that the sets are complete. It is the last set, or a log that adds nothing to it.
	head *Set
}

// findExactRoute finds the sets that restore a database to a moment, or says why there are none.
func (h *history) findExactRoute(database string, at time.Time) (route, Reason) {
	g := goal{database: database, at: at, minEpoch: h.epochAt(at)}
	why := TooLate
	for _, head := range h.findHeads(g) {
		r, reason := h.findRouteOnLine(h.lineOf(branchOf(head)), g)
		if reason == "" {
			return r, ""
		}

		if why == TooLate {
			why = reason
		}
	}

	for _, s := range h.sets {
		if s.Kind != Log && s.Finish.Equal(at) && s.Database == database && s.Epoch >= g.minEpoch {
			if sets := h.withBase(s); sets != nil {
				return route{sets: sets, head: s}, ""
			}
		}
	}

	return route{}, why
}

// findHeads returns the first head of each branch that can lead to a goal, the best first.
func (h *history) findHeads(g goal) []*Set {
	var heads, outdone []*Set
	var seen []branch
	for _, s := range h.sets {
		if !g.isHead(s) || slices.Contains(seen, branchOf(s)) {
			continue
		}

		seen = append(seen, branchOf(s))

		switch {
		case h.skipsMoment(s, g.at):
		case h.isSupersededByReturn(s, g.minEpoch):
			outdone = append(outdone, s)
		default:
			heads = append(heads, s)
		}
	}

	return append(heads, outdone...)
}

// findNewestRoute finds the newest set of a database that can be restored. It takes one that a return has abandoned only if
// nothing of the live history can be restored.
func (h *history) findNewestRoute(database string) (route, bool) {
	if r, ok := h.findNewestRouteExcept(database, h.isAbandonedByReturn); ok || len(h.returns) == 0 {
		return r, ok
	}

	return h.findNewestRouteExcept(database, func(s *Set) bool { return !h.isAbandonedByReturn(s) })
}

func (h *history) findNewestRouteExcept(database string, skip func(*Set) bool) (route, bool) {
	for _, s := range slices.Backward(h.sets) {
		if s.Database != database || h.isFromDeposedPrimary(s) || h.quietLogs[s] || skip(s) {
			continue
		}

		if s.Kind != Log {
			if sets := h.withBase(s); sets != nil {
				return route{sets: sets, head: s}, true
			}
		} else if r, why := h.findRouteOnLine(h.lineOf(branchOf(s)), goal{
			database:   database,
			at:         s.Reach(),
			minEpoch:   s.Epoch,
			toEndOfLog: true,
		}); why == "" {
			return r, true
		}
	}

	return route{}, false
}

// isFromDeposedPrimary reports whether a set was taken after the next term had begun. It says nothing about the
// database of that time.
func (h *history) isFromDeposedPrimary(s *Set) bool { return s.Epoch < h.epochAt(s.Reach()) }

// findSimpleRecoveryRoute finds the last backup before a moment, if the database had no log backups then.
func (h *history) findSimpleRecoveryRoute(database string, at time.Time) (route, bool) {
	for _, s := range slices.Backward(h.sets) {
		if s.Database != database || s.Reach().After(at) {
			continue
		}

		if s.Kind == Log || s.RecoveryModel != Simple {
			break
		}

		if sets := h.withBase(s); sets != nil {
			return route{sets: sets, head: s}, true
		}
	}

	return route{}, false
}

// withBase returns what restores a full or differential set, or nil. The GUID proves that a base fits, on
// whichever line.
func (h *history) withBase(s *Set) []*Set {
	if s.Kind == Full {
		return []*Set{s}
	}

	if base := h.fullsByGUID[s.BaseGUID]; base != nil {
		return []*Set{base, s}
	}

	return nil
}

// findRouteOnLine tries the full and differential sets of a line, the newest first.
func (h *history) findRouteOnLine(l *line, g goal) (route, Reason) {
	why := NoFullBackup
	seen := map[*Set]bool{}
	for _, s := range slices.Backward(l.dataBackups) {
		if s.Finish.After(g.at) {
			continue
		}

		sets := h.withBase(s)
		if sets == nil {
			continue
		}

		r, reason := h.rollForward(l, g, sets, seen)
		if reason == "" {
			return r, ""
		}

		if why == NoFullBackup {
			why = reason
		}
	}

	return route{}, why
}

// rollForward adds logs until a head is reached. The logs in seen have led nowhere before.
func (h *history) rollForward(l *line, g goal, sets []*Set, seen map[*Set]bool) (route, Reason) {
	for {
		last := sets[len(sets)-1]
		if g.isHead(last) {
			return route{sets: sets, head: last}, ""
		}

		if head := l.findHeadEndingAt(last.LastLSN, g); head != nil {
			if !g.isHead(head) {
				return route{}, OtherName
			}

			return route{sets: sets, head: head}, ""
		}

		next := l.findNextLog(last.LastLSN, g)
		if next == nil || seen[next] {
			return route{}, MissingLog
		}

		if why := h.whyCannotStop(h.lastSetBefore(l, last, next), next, g); why != "" {
			return route{}, why
		}

		if g.isCoveredBy(next) && !g.isHead(next) {
			return route{}, OtherName
		}

		seen[next] = true
		sets = append(sets, next)
	}
}

// lastSetBefore returns the newest set that shows when the commits begin that a log adds to a set. It need not be a step:
// it can be an empty log, or one that was taken during a full backup.
func (h *history) lastSetBefore(l *line, s, next *Set) *Set {
	for i := l.indexOfFirstLogAbove(s.LastLSN) - 1; i >= 0 && !l.logs[i].LastLSN.Less(next.FirstLSN); i-- {
		if l.logs[i].End.After(s.End) && !h.isFromDeposedPrimary(l.logs[i]) && !h.quietLogs[l.logs[i]] {
			s = l.logs[i]
		}
	}

	return s
}

// indexOfFirstLogAbove returns the index of the first log that ends above a position.
func (l *line) indexOfFirstLogAbove(position LSN) int {
	return sort.Search(len(l.logs), func(i int) bool { return position.Less(l.logs[i].LastLSN) })
}

// findHeadEndingAt returns the first log that covers the goal and ends at a position, which shows that nothing was
// committed since.
func (l *line) findHeadEndingAt(position LSN, g goal) (head *Set) {
	for i := l.indexOfFirstLogAbove(position) - 1; i >= 0 && l.logs[i].LastLSN == position; i-- {
		if g.isCoveredBy(l.logs[i]) {
			head = l.logs[i]
		}
	}

	return head
}

// findNextLog returns the log to restore at a position: the first head, or else the one that leads furthest.
func (l *line) findNextLog(position LSN, g goal) (next *Set) {
	for i := l.indexOfFirstLogAbove(position); i < len(l.logs) && !position.Less(l.lowestFirstLSN[i]); i++ {
		if s := l.logs[i]; !position.Less(s.FirstLSN) {
			next = s
			if g.isHead(s) {
				break
			}
		}
	}

	return next
}
