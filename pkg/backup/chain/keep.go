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
	// Held has an error for each database that keeps all its sets, because the restore that would prove its older sets
	// unneeded cannot be planned.
	Held []*Unreachable
}

// Keep chooses the sets that are needed for every restore to a moment since from, because a backup is deleted only when
// it is proven to be unneeded (B10). The databases named in existing also keep their newest chain, however old it is.
func Keep(archive Archive, existing []string, from time.Time) Kept {
	h := newHistory(archive, nil)
	from = from.Truncate(resolution)
	kept := Kept{IDs: map[string]bool{}}

	hasOldSets := map[string]bool{}
	hasRecentSets := map[string]bool{}

	var databases []string
	for i := range archive.Sets {
		set := &archive.Sets[i]
		databases = append(databases, set.Database)
		if set.Finish.Before(from) {
			hasOldSets[set.Database] = true
		} else {
			hasRecentSets[set.Database] = true
			kept.IDs[set.ID] = true
		}
	}

	slices.Sort(databases)

	spans := h.splitIntoSpans()
	for _, database := range slices.Compact(databases) {
		var failure *Unreachable

		// Keep the routes to the first moment of the retention period and to every later one.
		if hasRecentSets[database] {
			failure = kept.keepRouteTo(h, database, from)
			for _, span := range spans {
				if span.From.After(from) {
					found, _ := h.findRoute(database, span.From)
					kept.keepRoute(h, found)
				}
			}
		}

		// Keep the newest chain.
		if hasRecentSets[database] || slices.Contains(existing, database) {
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
	kept.keepEvidence(archive)

	return kept
}

// keepRoute keeps the sets and the head of a route, which can be empty. Where the server's UTC offset changes between
// two steps, it also keeps the log backup that shows when, because whyCannotStop needs it to allow a STOPAT.
func (k *Kept) keepRoute(h *history, needed route) {
	for i, set := range needed.sets {
		k.IDs[set.ID] = true

		zone := h.serverZoneOf(set)
		if i == 0 || set.Kind != Log || zone == nil {
			continue
		}

		previous := needed.sets[i-1]
		offsetChanged := !previous.fitsZone(zone) || offsetAt(previous.End, zone) != offsetAt(set.Finish, zone)
		if offsetChanged {
			evidence := h.lastSetBefore(h.lineOf(branchOf(needed.head)), previous, set)
			k.IDs[evidence.ID] = true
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
	k.Held = append(k.Held, failure)
	for i := range archive.Sets {
		if archive.Sets[i].Database == failure.Database {
			k.IDs[archive.Sets[i].ID] = true
		}
	}
}

// keepNewestBase keeps the full backup that the next differential needs.
func (k *Kept) keepNewestBase(h *history, database string) {
	for _, s := range slices.Backward(h.sets) {
		if s.Database == database && s.Kind == Full && !s.CopyOnly {
			k.IDs[s.ID] = true
			return
		}
	}
}

// keepBases keeps the full backup of each differential that is kept.
func (k *Kept) keepBases(h *history) {
	for _, s := range h.sets {
		if base := h.fullsByGUID[s.BaseGUID]; base != nil && s.Kind == Differential && k.IDs[s.ID] {
			k.IDs[base.ID] = true
		}
	}
}

// keepEvidence keeps one set of each term and fork after the oldest kept term. The term documents can be lost. Without
// a document or a manifest of each term in between, the older kept sets are no longer on one line with the newer ones.
func (k *Kept) keepEvidence(archive Archive) {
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
