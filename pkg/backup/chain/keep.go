package chain

import (
	"math"
	"slices"
	"time"
)

// Kept is what retention must leave.
type Kept struct {
	// IDs has the sets to keep.
	IDs map[string]bool
	// Held has an error for each database that keeps all its sets, because the restore that proves the
	// others unneeded fails.
	Held []*Unreachable
}

// Keep chooses the sets that are needed for every restore to a moment since from (B10). The databases named in existing
// also keep their newest chain, however old it is.
func Keep(a Archive, existing []string, from time.Time) Kept {
	h := newHistory(a, nil)
	from = from.Truncate(resolution)
	k := Kept{IDs: map[string]bool{}}
	older := map[string]bool{}

	newer := map[string]bool{}
	var names []string
	for i := range a.Sets {
		s := &a.Sets[i]
		names = append(names, s.Database)
		if s.Finish.Before(from) {
			older[s.Database] = true
		} else {
			newer[s.Database], k.IDs[s.ID] = true, true
		}
	}

	slices.Sort(names)

	spans := h.splitIntoSpans()
	for _, name := range slices.Compact(names) {
		var held *Unreachable
		if newer[name] {
			held = k.keepRouteTo(h, name, from)
			for _, span := range spans {
				if span.From.After(from) {
					r, _ := h.findRoute(name, span.From)
					k.keepRoute(h, r)
				}
			}
		}

		if newer[name] || slices.Contains(existing, name) {
			if failed := k.keepRouteTo(h, name, time.Time{}); held == nil {
				held = failed
			}

			k.keepNewestBase(h, name)
		}

		if held != nil && older[name] {
			k.keepAllOfDatabase(a, held)
		}
	}

	k.keepBases(h)
	k.keepEvidence(a)

	return k
}

// keepRoute keeps a route, and the logs that show a change of the clock between two of its steps.
func (k *Kept) keepRoute(h *history, r route) {
	for i, s := range r.sets {
		k.IDs[s.ID] = true
		if zone := h.serverZoneOf(s); i > 0 && s.Kind == Log && zone != nil {
			previous := r.sets[i-1]
			if !previous.fitsZone(zone) || offsetAt(previous.End, zone) != offsetAt(s.Finish, zone) {
				k.IDs[h.lastSetBefore(h.lineOf(branchOf(r.head)), previous, s).ID] = true
			}
		}
	}

	if r.head != nil {
		k.IDs[r.head.ID] = true
	}
}

func (k *Kept) keepRouteTo(h *history, database string, at time.Time) *Unreachable {
	r, why := h.findRoute(database, at)
	if why != "" &&
		!at.IsZero() &&
		!slices.ContainsFunc(h.sets, func(s *Set) bool { return s.Database == database && s.Kind == Log }) {
		// A database without any log backup, such as model, is restorable at single moments in any recovery model.
		if before := h.explainUnreachable(database, at, why).Before; !before.IsZero() {
			r, why = h.findRoute(database, before)
		}
	}

	if why != "" {
		return h.explainUnreachable(database, at, why)
	}

	k.keepRoute(h, r)

	return nil
}

func (k *Kept) keepAllOfDatabase(a Archive, why *Unreachable) {
	k.Held = append(k.Held, why)
	for i := range a.Sets {
		if a.Sets[i].Database == why.Database {
			k.IDs[a.Sets[i].ID] = true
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

func (k *Kept) keepBases(h *history) {
	for _, s := range h.sets {
		if base := h.fullsByGUID[s.BaseGUID]; base != nil && s.Kind == Differential && k.IDs[s.ID] {
			k.IDs[base.ID] = true
		}
	}
}

// keepEvidence keeps one set for each term and fork between the kept sets. Its term document can be lost, and without
// either the kept sets lose their line.
func (k *Kept) keepEvidence(a Archive) {
	type evidence struct {
		branch
		start LSN
		birth forkOrigin
	}
	of := func(s *Set) evidence {
		e := evidence{branch: branchOf(s), start: s.TermStartLSN}
		if showsForkOrigin(s) {
			e.birth = forkOrigin{parent: s.FirstFork, point: s.ForkPointLSN}
		}

		return e
	}

	oldest := int64(math.MaxInt64)
	shown := map[evidence]bool{}
	for i := range a.Sets {
		if s := &a.Sets[i]; k.IDs[s.ID] {
			oldest = min(oldest, s.Epoch)
			shown[of(s)] = true
		}
	}

	for i := range a.Sets {
		if s := &a.Sets[i]; s.Epoch > oldest && !shown[of(s)] {
			k.IDs[s.ID], shown[of(s)] = true, true
		}
	}
}
