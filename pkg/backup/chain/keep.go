package chain

import (
	"math"
	"slices"
	"time"
)

// Kept lists the sets that retention must not delete.
type Kept struct {
	// IDs has the sets to keep.
	IDs map[string]bool
	// KeptWhole has an error for each database that keeps all its sets, because the restore that would prove its older
	// sets unneeded cannot be planned.
	KeptWhole []*Unreachable
}

// Keep chooses the sets that retention must keep, so that every moment since retentionStart stays restorable. The
// existing databases also keep their newest chain of backups, however old it is. A database whose restore cannot be
// planned keeps all its sets, because a backup is deleted only when it is proven to be unneeded (B10).
func Keep(archive Archive, existingDatabases []string, retentionStart time.Time) Kept {
	h := newHistory(archive, nil)
	retentionStart = retentionStart.Truncate(resolution)
	kept := Kept{IDs: map[string]bool{}}

	// Keep every set that finished within the retention period.
	hasOldSets := map[string]bool{}
	hasRecentSets := map[string]bool{}

	var databases []string
	for i := range archive.Sets {
		set := &archive.Sets[i]
		databases = append(databases, set.Database)
		if set.Finish.Before(retentionStart) {
			hasOldSets[set.Database] = true
		} else {
			hasRecentSets[set.Database] = true
			kept.IDs[set.ID] = true
		}
	}

	slices.Sort(databases)

	spans := h.splitTimeByPlan()
	for _, database := range slices.Compact(databases) {
		var failure *Unreachable

		// Keep the routes to the first moment of the retention period and to every later one.
		if hasRecentSets[database] {
			failure = kept.keepRouteTo(h, database, retentionStart)
			for _, span := range spans {
				if span.From.After(retentionStart) {
					found, _ := h.findRoute(database, span.From)
					kept.keepRoute(h, found)
				}
			}
		}

		// Keep the newest chain.
		if hasRecentSets[database] || slices.Contains(existingDatabases, database) {
			latestFailure := kept.keepRouteTo(h, database, time.Time{})
			if failure == nil {
				failure = latestFailure
			}

			kept.keepNewestBase(h, database)
		}

		if failure != nil && hasOldSets[database] {
			kept.keepAllOfDatabase(archive, failure)
		}
	}

	kept.keepBases(h)
	kept.keepOneSetPerTermAndFork(archive)

	return kept
}

// keepRoute keeps the sets that one restore needs, and the set that proves the restore complete. An empty route keeps
// nothing.
func (k *Kept) keepRoute(h *history, needed route) {
	for i, set := range needed.sets {
		k.IDs[set.ID] = true

		// If the server's UTC offset changed between two steps, also keep the log backup that shows when. Without it,
		// a restore could not be allowed to stop inside this log backup.
		zone := h.serverZoneOf(set)
		if i == 0 || set.Kind != Log || zone == nil {
			continue
		}

		previous := needed.sets[i-1]
		offsetChanged := !previous.hasOffsetOfZone(zone) || offsetAt(previous.End, zone) != offsetAt(set.Finish, zone)
		if offsetChanged {
			lastBeforeChange := h.lastSetBeforeNewCommits(h.lineEndingIn(branchOf(needed.head)), previous, set)
			k.IDs[lastBeforeChange.ID] = true
		}
	}

	if needed.head != nil {
		k.IDs[needed.head.ID] = true
	}
}

// keepRouteTo keeps the sets that restore a database to a moment, or returns why no sets do. The zero time means the
// latest moment.
func (k *Kept) keepRouteTo(h *history, database string, at time.Time) *Unreachable {
	isLogOfDatabase := func(set *Set) bool { return set.Database == database && set.Kind == Log }

	found, reason := h.findRoute(database, at)
	if reason != "" && !at.IsZero() && !slices.ContainsFunc(h.sets, isLogOfDatabase) {
		// A database without any log backup, such as model, is restorable only to single moments, in any recovery
		// model. The nearest earlier moment takes the place of the requested one.
		if before := h.explainUnreachable(database, at, reason).Before; !before.IsZero() {
			found, reason = h.findRoute(database, before)
		}
	}

	if reason != "" {
		return h.explainUnreachable(database, at, reason)
	}

	k.keepRoute(h, found)

	return nil
}

// keepAllOfDatabase keeps every set of the database whose restore cannot be planned, and records the failure.
func (k *Kept) keepAllOfDatabase(archive Archive, failure *Unreachable) {
	k.KeptWhole = append(k.KeptWhole, failure)
	for i := range archive.Sets {
		if archive.Sets[i].Database == failure.Database {
			k.IDs[archive.Sets[i].ID] = true
		}
	}
}

// keepNewestBase keeps the newest full backup of a database that is not copy-only, because the next differential is
// based on it.
func (k *Kept) keepNewestBase(h *history, database string) {
	for _, set := range slices.Backward(h.sets) {
		if set.Database == database && set.Kind == Full && !set.CopyOnly {
			k.IDs[set.ID] = true
			return
		}
	}
}

// keepBases keeps the full backup of each differential that is kept.
func (k *Kept) keepBases(h *history) {
	for _, set := range h.sets {
		if base := h.fullsByGUID[set.BaseGUID]; base != nil && set.Kind == Differential && k.IDs[set.ID] {
			k.IDs[base.ID] = true
		}
	}
}

// keepOneSetPerTermAndFork keeps at least one set of each term and recovery fork after the oldest kept term. To connect
// older backups with newer ones, a plan must know every failover in between. The documents of the terms can be lost,
// and then only the manifests of sets show those failovers.
func (k *Kept) keepOneSetPerTermAndFork(archive Archive) {
	type evidence struct {
		branch
		termStartLSN LSN
		origin       forkOrigin
	}
	evidenceOf := func(set *Set) evidence {
		shown := evidence{branch: branchOf(set), termStartLSN: set.TermStartLSN}
		if showsForkOrigin(set) {
			shown.origin = forkOrigin{parent: set.FirstFork, point: set.ForkPointLSN}
		}

		return shown
	}

	oldestKeptEpoch := int64(math.MaxInt64)
	keptEvidence := map[evidence]bool{}
	for i := range archive.Sets {
		if set := &archive.Sets[i]; k.IDs[set.ID] {
			oldestKeptEpoch = min(oldestKeptEpoch, set.Epoch)
			keptEvidence[evidenceOf(set)] = true
		}
	}

	for i := range archive.Sets {
		if set := &archive.Sets[i]; set.Epoch > oldestKeptEpoch && !keptEvidence[evidenceOf(set)] {
			k.IDs[set.ID] = true
			keptEvidence[evidenceOf(set)] = true
		}
	}
}
