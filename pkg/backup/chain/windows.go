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

// Windows returns the moments to which a database can be restored, in order of time.
func Windows(a Archive, database string) []Window { return newHistory(a, nil).findWindows(database) }

func (h *history) findWindows(database string) (out []Window) {
	for _, span := range h.splitIntoSpans() {
		r, why := h.findExactRoute(database, span.From)
		if why != "" {
			continue
		}

		loss := h.findLoss(r.head, span.From)
		span.Abandoned = loss != nil && loss.Abandoned
		if n := len(out) - 1; n >= 0 && out[n].Abandoned == span.Abandoned && out[n].Until.Add(resolution).Equal(span.From) {
			out[n].Until = span.Until
		} else {
			out = append(out, span)
		}
	}

	return out
}

// splitIntoSpans divides time so that all moments of a span have the same plan, apart from STOPAT.
func (h *history) splitIntoSpans() (out []Window) {
	var edges []time.Time
	for _, s := range h.sets {
		edges = append(edges, s.Reach(), s.Finish)
	}

	for _, t := range h.terms {
		edges = append(edges, t.since)
		for _, s := range t.starts {
			edges = append(edges, s.lastCommit)
		}
	}

	edges = slices.DeleteFunc(edges, time.Time.IsZero)
	edges = append(edges, h.doubledHourEdges(edges)...)
	slices.SortFunc(edges, time.Time.Compare)

	edges = slices.CompactFunc(edges, time.Time.Equal)
	for i, at := range edges {
		out = append(out, Window{From: at, Until: at})
		if i+1 < len(edges) && edges[i+1].Sub(at) > resolution {
			out = append(out, Window{From: at.Add(resolution), Until: edges[i+1].Add(-resolution)})
		}
	}

	return out
}

// doubledHourEdges returns where the repeated hours of the sets' zones begin and end, between the first and
// the last of times.
func (h *history) doubledHourEdges(times []time.Time) (edges []time.Time) {
	seen := map[string]bool{"": true}
	for _, s := range h.sets {
		if seen[s.Zone] || h.loadZone(s.Zone) == nil {
			continue
		}

		seen[s.Zone] = true
		last := slices.MaxFunc(times, time.Time.Compare).Add(12 * time.Hour)
		for day := slices.MinFunc(times, time.Time.Compare); day.Before(last); day = day.Add(12 * time.Hour) {
			if change, shift := findClockSetBack(h.loadZone(s.Zone), day); shift > 0 {
				edges = append(edges, change.Add(-shift), change.Add(shift))
			}
		}
	}

	return edges
}
