package chain

import (
	"slices"
	"time"
)

// Position is where a database stands that is RESTORING.
type Position struct {
	// Last is the newest set that it contains, and Base the SetGUID of the full backup that it was created from.
	Last Set    `json:"last"`
	Base string `json:"base,omitempty"`
}

// Continuation is the way from a [Position] to the latest moment that can be reached without a full backup.
type Continuation struct {
	// Steps are logs and differentials. There are none if nothing is new.
	Steps []Step
	// Head is the newest set that the database contains afterward. It can be a log that adds nothing, and
	// is therefore no step.
	Head Set
	// Newer is the reach of the newest set to which no way leads, or zero. Reason is then MissingLog, or BrokenLine if
	// the database has commits that are not known to be on that set's line, or NoLogs.
	Newer  time.Time
	Reason Reason
}

// NoLogs is the reason of a [Continuation] that cannot reach a full or differential backup of a database
// without log backups.
const NoLogs Reason = "NoLogs"

// Next continues a database. The archive needs only the sets from the position on, the bases of their differentials,
// and the terms after the position's. Next avoids the sets whose IDs are in refused.
func Next(a Archive, from Position, refused []string) Continuation {
	h := newHistory(a, refused)
	last := &from.Last
	var logs, all []*Set
	var lost time.Time // the reach of the newest log that cannot be used

	logged := last.Kind == Log
	apart := false
	for _, s := range h.sets {
		if s.Database != last.Database || h.isFromDeposedPrimary(s) || h.quietLogs[s] || !isNewerThan(s, last) {
			continue
		}

		all = append(all, s)
		if s.Kind == Log {
			logs = append(logs, s)
			logged = true
		} else {
			apart = apart || s.RecoveryModel == Simple || !h.isOnLine(h.lineOf(branchOf(s)), last)
		}
	}

	// While the logs continue, the next one brings all that a full or differential backup has, and is much smaller.
	c := h.continueToNewest(from, logs, MissingLog)
	for i := range a.Sets {
		if s := &a.Sets[i]; s.Kind == Log &&
			(s.Damaged || slices.Contains(refused, s.ID)) &&
			s.Database == last.Database &&
			!h.isFromDeposedPrimary(s) &&
			isNewerThan(s, &c.Head) {
			lost = laterOf(lost, s.Reach())
		}
	}

	switch {
	case !logged:
		c = h.continueToNewest(from, all, NoLogs)
	case apart || !c.Newer.IsZero() || !lost.IsZero():
		c = h.continueToNewest(from, all, MissingLog)
	}

	if c.Newer.IsZero() && lost.After(c.Head.Reach()) {
		c.Newer = lost
		c.Reason = MissingLog
	}

	return c
}

// isNewerThan reports whether a set says more than another one. Within a branch, LSNs decide, because a clock can go back.
func isNewerThan(s, last *Set) bool {
	switch {
	case branchOf(s) != branchOf(last):
		return compareByAge(s, last) > 0
	case s.LastLSN != last.LastLSN:
		return last.LastLSN.Less(s.LastLSN)
	}

	return (s.Kind == Log && last.Kind != Log) || compareByAge(s, last) > 0
}

// continueToNewest goes to the last of the heads that can be reached. gap is the reason for one on the position's
// line that cannot.
func (h *history) continueToNewest(from Position, heads []*Set, gap Reason) Continuation {
	c := Continuation{Head: from.Last}
	for _, head := range slices.Backward(heads) {
		l := h.lineOf(branchOf(head))
		why := BrokenLine
		if h.isOnLine(l, &from.Last) {
			if steps, end := h.stepsTo(l, from, head); end != nil {
				c.Steps, c.Head = steps, *end
				break
			}

			why = gap
		}

		if c.Newer.IsZero() {
			c.Newer = head.Reach()
			c.Reason = why
		}
	}

	return c
}

// stepsTo returns the steps to a head and the newest set that they cover, or nil.
func (h *history) stepsTo(l *line, from Position, head *Set) (steps []Step, end *Set) {
	end = &from.Last
	for end.LastLSN.Less(head.LastLSN) {
		next := l.findNextLog(end.LastLSN, goal{})
		if next == nil {
			next = h.findBridgingDifferential(l, end.LastLSN, from.Base)
		}

		if next == nil {
			return nil, nil
		}

		steps = append(steps, Step{Set: *next})
		end = next
	}

	if end.LastLSN == head.LastLSN {
		end = head
	}

	return steps, end
}

// findBridgingDifferential returns the newest differential above a position whose base the database was created from, or
// has passed with its logs.
func (h *history) findBridgingDifferential(l *line, position LSN, base string) *Set {
	for _, s := range slices.Backward(l.dataBackups) {
		if s.Kind != Differential || !position.Less(s.LastLSN) {
			continue
		}

		if full := h.fullsByGUID[s.BaseGUID]; s.BaseGUID == base ||
			(full != nil && h.isOnLine(l, full) && !position.Less(full.LastLSN)) {
			return s
		}
	}

	return nil
}
