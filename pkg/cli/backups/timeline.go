package backups

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Holes returns the spans between the windows of a database that cannot be restored. Abandoned windows fill none. A
// database that has only single moments, as with SIMPLE recovery, has no holes. Nor is the time from lastLog, the end
// of its newest log backup, to a full or differential backup a hole: the next log backup covers it.
func Holes(windows []backup.Window, lastLog time.Time) []backup.Window {
	var holes []backup.Window
	var latest backup.Window
	for _, window := range windows {
		if window.Abandoned {
			continue
		}

		followsGap := !latest.Until.IsZero() && window.From.After(latest.Until)
		// The gap before a single moment is a hole only if log backups were taken before it and have resumed since.
		logChainBroken := !isSingleMoment(latest) && lastLog.After(latest.Until)

		if followsGap && (!isSingleMoment(window) || logChainBroken) {
			holes = append(holes, backup.Window{From: latest.Until, Until: window.From})
		}

		if window.Until.After(latest.Until) {
			latest = window
		}
	}

	return holes
}

func isSingleMoment(w backup.Window) bool { return w.From.Equal(w.Until) }

// WindowText formats a window in a zone so that both printed times can be restored: "2026-12-17T01:04:00Z to
// 2026-12-17T14:02:31Z".
// A window without two whole seconds is one time.
func WindowText(w backup.Window, zone *time.Location) string {
	w = narrowToSeconds(w)
	if isSingleMoment(w) {
		return humanize.ExactIn(w.From, zone) + " only"
	}

	return humanize.ExactIn(w.From, zone) + " to " + humanize.ExactIn(w.Until, zone)
}

// WindowEnd formats the last time of [WindowText].
func WindowEnd(w backup.Window, zone *time.Location) string {
	return humanize.ExactIn(narrowToSeconds(w).Until, zone)
}

// narrowToSeconds narrows a window to whole seconds, or to its end if it has none.
func narrowToSeconds(w backup.Window) backup.Window {
	if from := RoundUp(w.From, time.Second); !from.After(w.Until) {
		return backup.Window{From: from, Until: w.Until.Truncate(time.Second)}
	}

	return backup.Window{From: w.Until, Until: w.Until}
}

// HoleLength formats the length of a hole, which is never "0s".
func HoleLength(h backup.Window) string {
	if d := h.Until.Sub(h.From); d >= time.Second {
		return humanize.Age(d)
	}

	return "under 1s"
}

// WindowLines describes the windows of a database and the holes between them, oldest first, in the zone of now.
func WindowLines(windows []backup.Window, lastLog, now time.Time) []string {
	type line struct {
		at   time.Time
		text string
	}
	zone := now.Location()

	var lines []line
	newest := -1
	for i, window := range windows {
		if window.Abandoned {
			lines = append(lines, line{
				at:   window.From,
				text: "abandoned   " + WindowText(window, zone) + " (lost in a forced failover)",
			})

			continue
		}

		lines = append(lines, line{at: window.From, text: "restorable  " + WindowText(window, zone)})
		if newest < 0 || window.Until.After(windows[newest].Until) {
			newest = i
		}
	}

	if newest < 0 && len(lines) == 0 {
		return []string{"cannot be restored: the store has no full backup that can be used"}
	}

	if newest >= 0 {
		lines[newest].text += " (" + humanize.Age(now.Sub(windows[newest].Until)) + " ago)"
	}

	for _, hole := range Holes(windows, lastLog) {
		from := hole.From
		until := hole.Until
		// The ends of a hole are printed as in the lines above and below it.
		for _, window := range windows {
			if window.Until.Equal(hole.From) {
				from = narrowToSeconds(window).Until
			}

			if window.From.Equal(hole.Until) {
				until = narrowToSeconds(window).From
			}
		}

		text := fmt.Sprintf("HOLE        %s to %s (%s)",
			humanize.ExactIn(from, zone), humanize.ExactIn(until, zone), HoleLength(hole))
		lines = append(lines, line{at: hole.From, text: text})
	}

	slices.SortStableFunc(lines, func(a, b line) int { return a.at.Compare(b.at) })

	texts := make([]string, len(lines))
	for i, l := range lines {
		texts[i] = l.text
	}

	return texts
}

// IsLoss reports whether one of the [WindowLines] is about a hole or about abandoned commits.
func IsLoss(line string) bool {
	return strings.HasPrefix(line, "HOLE") || strings.HasPrefix(line, "abandoned")
}

// Bar draws the windows of a database between two times, with one character for each of width equal spans. A hole shows
// however short it is.
func Bar(windows []backup.Window, lastLog, from, until time.Time, width int) string {
	cells := slices.Repeat([]string{"·"}, width)
	span := float64(max(until.Sub(from), 1))
	cellAt := func(t time.Time) int { return min(max(int(float64(t.Sub(from))/span*float64(width)), 0), width-1) }

	paint := func(window backup.Window, sign string) {
		for i := cellAt(window.From); i <= cellAt(window.Until); i++ {
			cells[i] = sign
		}
	}
	for _, window := range windows {
		switch {
		case window.Abandoned:
		case isSingleMoment(window):
			paint(window, "|")
		default:
			paint(window, "█")
		}
	}

	for _, hole := range Holes(windows, lastLog) {
		paint(hole, "░")
	}

	return strings.Join(cells, "")
}
