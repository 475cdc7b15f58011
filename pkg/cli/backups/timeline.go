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
	var last backup.Window
	for _, w := range windows {
		if w.Abandoned {
			continue
		}

		if !last.Until.IsZero() &&
			w.From.After(last.Until) &&
			(!isSingleMoment(w) || (!isSingleMoment(last) && lastLog.After(last.Until))) {
			holes = append(holes, backup.Window{From: last.Until, Until: w.From})
		}

		if w.Until.After(last.Until) {
			last = w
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
	for i, w := range windows {
		if w.Abandoned {
			lines = append(lines, line{
				at:   w.From,
				text: "abandoned   " + WindowText(w, zone) + " (lost in a forced failover)",
			})

			continue
		}

		lines = append(lines, line{at: w.From, text: "restorable  " + WindowText(w, zone)})
		if newest < 0 || w.Until.After(windows[newest].Until) {
			newest = i
		}
	}

	if newest < 0 && len(lines) == 0 {
		return []string{"cannot be restored: the store has no full backup that can be used"}
	}

	if newest >= 0 {
		lines[newest].text += " (" + humanize.Age(now.Sub(windows[newest].Until)) + " ago)"
	}

	for _, h := range Holes(windows, lastLog) {
		from := h.From
		until := h.Until
		for _, w := range windows { // as the lines above and below it
			if w.Until.Equal(h.From) {
				from = narrowToSeconds(w).Until
			}

			if w.From.Equal(h.Until) {
				until = narrowToSeconds(w).From
			}
		}

		text := fmt.Sprintf("HOLE        %s to %s (%s)",
			humanize.ExactIn(from, zone), humanize.ExactIn(until, zone), HoleLength(h))
		lines = append(lines, line{at: h.From, text: text})
	}

	slices.SortStableFunc(lines, func(a, b line) int { return a.at.Compare(b.at) })

	out := make([]string, len(lines))
	for i, l := range lines {
		out[i] = l.text
	}

	return out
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
	cell := func(t time.Time) int { return min(max(int(float64(t.Sub(from))/span*float64(width)), 0), width-1) }

	paint := func(w backup.Window, sign string) {
		for i := cell(w.From); i <= cell(w.Until); i++ {
			cells[i] = sign
		}
	}
	for _, w := range windows {
		switch {
		case w.Abandoned:
		case isSingleMoment(w):
			paint(w, "|")
		default:
			paint(w, "█")
		}
	}

	for _, h := range Holes(windows, lastLog) {
		paint(h, "░")
	}

	return strings.Join(cells, "")
}
