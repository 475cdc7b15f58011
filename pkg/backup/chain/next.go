package chain

import (
	"slices"
	"time"
)

// Position is how far a database in the state RESTORING has been restored, as on a standby.
type Position struct {
	// Last is the newest set that it contains, and Base the SetGUID of the full backup that it was created from.
	Last Set    `json:"last"`
	Base string `json:"base,omitempty"`
}

// Continuation is the plan that brings a database from a [Position] to the latest moment that it can reach without a
// full backup.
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

// Next returns the steps that bring a partly restored database up to date. The archive needs only the sets from the
// position on, the bases of their differentials, and the terms after that of the position. Next avoids the sets whose
// IDs are in refused.
func Next(archive Archive, from Position, refused []string) Continuation {
	h := newHistory(archive, refused)
	last := &from.Last

	var newerLogs, newerSets []*Set
	// dataBeyondLogs is true if there is a full or differential backup to which log backups cannot lead.
	dataBeyondLogs := false
	for _, set := range h.sets {
		if set.Database != last.Database || !h.isRealBackupOfPrimary(set) || !isNewerThan(set, last) {
			continue
		}

		newerSets = append(newerSets, set)
		if set.Kind == Log {
			newerLogs = append(newerLogs, set)
		} else if !dataBeyondLogs {
			dataBeyondLogs = set.RecoveryModel == Simple || !h.isOnLine(h.lineOf(branchOf(set)), last)
		}
	}

	// Log backups alone come first. While they continue, the next one brings all that a full or differential backup
	// has, and is much smaller.
	next := h.continueToNewest(from, newerLogs, MissingLog)

	var unusableLogReach time.Time
	for i := range archive.Sets {
		set := &archive.Sets[i]
		isUnusableLog := set.Kind == Log && isUnusable(set, refused) && set.Database == last.Database
		if isUnusableLog && !h.isFromDeposedPrimary(set) && isNewerThan(set, &next.Head) {
			unusableLogReach = laterOf(unusableLogReach, set.Reach())
		}
	}

	hasLogBackups := last.Kind == Log || len(newerLogs) > 0
	logsFallShort := dataBeyondLogs || !next.Newer.IsZero() || !unusableLogReach.IsZero()

	switch {
	case !hasLogBackups:
		next = h.continueToNewest(from, newerSets, NoLogs)
	case logsFallShort:
		next = h.continueToNewest(from, newerSets, MissingLog)
	}

	if next.Newer.IsZero() && unusableLogReach.After(next.Head.Reach()) {
		next.Newer = unusableLogReach
		next.Reason = MissingLog
	}

	return next
}

// isNewerThan reports whether a set brings a database further than last does. Within a branch, LSNs decide, because a
// clock can go back. At the same LSN, a log backup counts as newer than a full or differential one.
func isNewerThan(set, last *Set) bool {
	switch {
	case branchOf(set) != branchOf(last):
		return compareByAge(set, last) > 0
	case set.LastLSN != last.LastLSN:
		return last.LastLSN.Less(set.LastLSN)
	}

	return (set.Kind == Log && last.Kind != Log) || compareByAge(set, last) > 0
}

// continueToNewest returns the steps from a position to the last of the candidates that can be reached. If the very
// last one cannot, the result has the reason: BrokenLine if the position is not on its line, and otherwise gapReason.
func (h *history) continueToNewest(from Position, candidates []*Set, gapReason Reason) Continuation {
	result := Continuation{Head: from.Last}
	for _, head := range slices.Backward(candidates) {
		line := h.lineOf(branchOf(head))

		reason := BrokenLine
		if h.isOnLine(line, &from.Last) {
			if steps, end := h.stepsTo(line, from, head); end != nil {
				result.Steps = steps
				result.Head = *end

				break
			}

			reason = gapReason
		}

		if result.Newer.IsZero() {
			result.Newer = head.Reach()
			result.Reason = reason
		}
	}

	return result
}

// stepsTo returns the steps from a position to a head, and the newest set that the database contains after them. It
// takes log backups, and a differential where one is missing. Both results are nil if the head cannot be reached.
func (h *history) stepsTo(line *line, from Position, head *Set) (steps []Step, end *Set) {
	end = &from.Last
	for end.LastLSN.Less(head.LastLSN) {
		next := line.findNextLog(end.LastLSN, goal{})
		if next == nil {
			next = h.findBridgingDifferential(line, end.LastLSN, from.Base)
		}

		if next == nil {
			return nil, nil
		}

		steps = append(steps, Step{Set: *next})
		end = next
	}

	// The head can be an empty log backup, which is no step, but shows a later time.
	if end.LastLSN == head.LastLSN {
		end = head
	}

	return steps, end
}

// findBridgingDifferential returns the newest differential that can be restored on a database that stands
// at a position, or nil. Its base must be the full backup from which the database was created, or one
// that the restored log has passed.
func (h *history) findBridgingDifferential(line *line, position LSN, createdFromGUID string) *Set {
	for _, set := range slices.Backward(line.dataBackups) {
		if set.Kind != Differential || !position.Less(set.LastLSN) {
			continue
		}

		base := h.fullsByGUID[set.BaseGUID]
		hasPassedBase := base != nil && h.isOnLine(line, base) && !position.Less(base.LastLSN)
		if set.BaseGUID == createdFromGUID || hasPassedBase {
			return set
		}
	}

	return nil
}
