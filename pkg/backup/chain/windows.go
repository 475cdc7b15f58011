package chain

import (
	"slices"
	"time"
)

// Window is a span of time, with both ends, in which [Plan] reaches every moment. The finish of a backup that no
// log backup continues is among them, because that is how a user asks for this backup. See [Restore.UnprovenAfter].
type Window struct {
	From, Until time.Time
	// Abandoned is true where the plan follows a branch that a forced failover has left.
	Abandoned bool
}

// Windows returns the spans of time to which a database can be restored, the oldest first.
func Windows(archive Archive, database string) []Window {
	return newHistory(archive, nil).findWindows(database)
}

// findWindows returns the spans of time to which a database can be restored. All moments of a span from splitTimeByPlan
// have the same plan, so it tries only the first moment of each. Adjacent restorable spans are joined.
func (h *history) findWindows(database string) []Window {
	var windows []Window
	for _, span := range h.splitTimeByPlan() {
		found, reason := h.findExactRoute(database, span.From)
		if reason != "" {
			continue
		}

		// A restore on an abandoned branch can also lack commits, and its loss then names only those.
		loss := h.findLoss(found.head, span.From)
		span.Abandoned = loss != nil && (loss.Abandoned || h.findReturnThatAbandoned(found.head, span.From) != nil)

		if len(windows) > 0 {
			last := &windows[len(windows)-1]
			if last.Abandoned == span.Abandoned && last.Until.Add(resolution).Equal(span.From) {
				last.Until = span.Until
				continue
			}
		}

		windows = append(windows, span)
	}

	return windows
}

// splitTimeByPlan divides time into spans within which a restore uses the same backups, so that a caller need only try
// one moment of each. The choice can change at the end of a backup, at a failover, and where the clock goes back. Each
// such edge is a span of its own, and so is the time between two edges.
func (h *history) splitTimeByPlan() []Window {
	var edges []time.Time
	for _, set := range h.sets {
		edges = append(edges, set.RestorableUntil(), set.Finish)
	}

	for _, term := range h.terms {
		edges = append(edges, term.since)
		for _, start := range term.starts {
			edges = append(edges, start.lastCommit)
		}
	}

	edges = slices.DeleteFunc(edges, time.Time.IsZero)
	edges = append(edges, h.doubledHourEdges(edges)...)
	slices.SortFunc(edges, time.Time.Compare)
	edges = slices.CompactFunc(edges, time.Time.Equal)

	var spans []Window
	for i, edge := range edges {
		spans = append(spans, Window{From: edge, Until: edge})
		if i+1 < len(edges) && edges[i+1].Sub(edge) > resolution {
			spans = append(spans, Window{From: edge.Add(resolution), Until: edges[i+1].Add(-resolution)})
		}
	}

	return spans
}

// doubledHourEdges returns the start and the end of each period whose local times occur twice, as at the end of
// daylight saving time. A restore may be unable to stop in such a period. The search covers the time zones of all sets,
// from the earliest to the latest of the given times.
func (h *history) doubledHourEdges(times []time.Time) []time.Time {
	var edges []time.Time
	seenZones := map[string]bool{"": true} // The empty name means UTC, whose clock never goes back.
	for _, set := range h.sets {
		if seenZones[set.Zone] || h.loadZone(set.Zone) == nil {
			continue
		}

		seenZones[set.Zone] = true

		first := slices.MinFunc(times, time.Time.Compare)
		end := slices.MaxFunc(times, time.Time.Compare).Add(halfDay)
		for at := first; at.Before(end); at = at.Add(halfDay) {
			if change, shift := findClockSetBack(h.loadZone(set.Zone), at); shift > 0 {
				edges = append(edges, change.Add(-shift), change.Add(shift))
			}
		}
	}

	return edges
}
