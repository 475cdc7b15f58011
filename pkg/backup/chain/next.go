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
	// Lack can say which commits the database lacks because of Newer, and which object in the store is to blame.
	Lack string
}

// NoLogs is the reason of a [Continuation] that cannot reach a full or differential backup of a database
// without log backups.
const NoLogs Reason = "NoLogs"

// Next returns the steps that bring a partly restored database, as on a standby, up to date. It prefers log backups,
// and uses a differential only where they are not enough. It avoids the sets in refusedIDs. The archive needs only the
// sets and terms from the position on, and the bases of the differentials among them.
func Next(archive Archive, position Position, refusedIDs []string) Continuation {
	h := newHistory(archive, refusedIDs)
	lastRestored := &position.Last

	// Collect the sets that are newer than the position.
	var newerLogs, newerSets []*Set
	// needsDataBackup is true if there is a full or differential backup to which log backups cannot lead.
	needsDataBackup := false
	for _, set := range h.sets {
		if set.Database != lastRestored.Database || !h.isRealBackupOfPrimary(set) || !isNewerThan(set, lastRestored) {
			continue
		}

		newerSets = append(newerSets, set)
		if set.Kind == Log {
			newerLogs = append(newerLogs, set)
		} else if !needsDataBackup {
			needsDataBackup = set.RecoveryModel == Simple ||
				!h.belongsToLine(h.lineEndingIn(branchOf(set)), lastRestored)
		}
	}

	// Log backups alone come first. While they continue, the next one brings all that a full or differential backup
	// has, and is much smaller.
	result := h.continueToNewest(position, newerLogs, MissingLog)

	// Find out whether a damaged or refused log backup goes further than that result.
	var unusableLogReach time.Time
	for i := range archive.Sets {
		set := &archive.Sets[i]
		isUnusableLog := set.Kind == Log && isUnusable(set, refusedIDs) && set.Database == lastRestored.Database
		if isUnusableLog && !h.isFromDeposedPrimary(set) && isNewerThan(set, &result.Head) {
			unusableLogReach = laterOf(unusableLogReach, set.RestorableUntil())
		}
	}

	// If log backups are not enough, plan again with sets of all kinds.
	hasLogBackups := lastRestored.Kind == Log || len(newerLogs) > 0
	logsFallShort := needsDataBackup || !result.Newer.IsZero() || !unusableLogReach.IsZero()

	switch {
	case !hasLogBackups:
		result = h.continueToNewest(position, newerSets, NoLogs)
	case logsFallShort:
		result = h.continueToNewest(position, newerSets, MissingLog)
	}

	// Tell the caller about commits that only an unusable log backup has.
	if result.Newer.IsZero() && unusableLogReach.After(result.Head.RestorableUntil()) {
		result.Newer = unusableLogReach
		result.Reason = MissingLog
	}

	return result
}

// isNewerThan reports whether restoring a set brings a database further than restoring the other set. Within one term
// and recovery fork, the LSNs decide, because a clock can go back. At the same LSN, a log backup counts as newer than a
// full or differential one.
func isNewerThan(set, other *Set) bool {
	switch {
	case branchOf(set) != branchOf(other):
		return compareByAge(set, other) > 0
	case set.LastLSN != other.LastLSN:
		return other.LastLSN.Less(set.LastLSN)
	}

	return (set.Kind == Log && other.Kind != Log) || compareByAge(set, other) > 0
}

// continueToNewest returns the steps that bring a partly restored database to the newest candidate that it can reach.
// The candidates are sorted oldest first. If the newest one cannot be reached, the result says why: BrokenLine if it
// belongs to another history of the database, and otherwise gapReason.
func (h *history) continueToNewest(position Position, candidates []*Set, gapReason Reason) Continuation {
	result := Continuation{Head: position.Last}
	for _, candidate := range slices.Backward(candidates) {
		line := h.lineEndingIn(branchOf(candidate))

		reason := BrokenLine
		if h.belongsToLine(line, &position.Last) {
			if steps, end := h.stepsTo(line, position, candidate); end != nil {
				result.Steps = steps
				result.Head = *end

				break
			}

			reason = gapReason
		}

		if result.Newer.IsZero() {
			result.Newer = candidate.RestorableUntil()
			result.Reason = reason
		}
	}

	return result
}

// stepsTo returns the steps that bring a partly restored database to the target set, and the newest set that the
// database then contains. It takes log backups, and bridges a missing one with a differential. Both results are nil if
// the target cannot be reached.
func (h *history) stepsTo(line *line, position Position, target *Set) (steps []Step, end *Set) {
	var noGoal goal // Without a goal, findNextLog takes the log backup that goes furthest.

	end = &position.Last
	for end.LastLSN.Less(target.LastLSN) {
		next := line.findNextLog(end.LastLSN, noGoal)
		if next == nil {
			next = h.findBridgingDifferential(line, end.LastLSN, position.Base)
		}

		if next == nil {
			return nil, nil
		}

		steps = append(steps, Step{Set: *next})
		end = next
	}

	// The target can be an empty log backup, which is no step, but shows a later time.
	if end.LastLSN == target.LastLSN {
		end = target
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
		hasPassedBase := base != nil && h.belongsToLine(line, base) && !position.Less(base.LastLSN)
		if set.BaseGUID == createdFromGUID || hasPassedBase {
			return set
		}
	}

	return nil
}
