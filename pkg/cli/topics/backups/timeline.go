package backups

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Holes returns the gaps between the restorable windows of a database, which must be sorted by their start. A time
// that a forced failover abandoned can be restored, so it is in no hole. lastLogEnd is the end of the
// newest log backup.
func Holes(windows []backup.Window, lastLogEnd time.Time) []backup.Window {
	var holes []backup.Window
	var previous backup.Window
	for _, window := range windows {
		if window.Abandoned {
			continue
		}

		followsGap := !previous.Until.IsZero() && hasMomentBetween(previous.Until, window.From)
		// A single moment is a full or differential backup that no log backup extends.
		// The gap before a single moment is a hole only if log backups were taken before it and have resumed since.
		// Otherwise the next log backup covers the gap, or the database has no log backups (SIMPLE recovery).
		logChainBroken := !isSingleMoment(previous) && lastLogEnd.After(previous.Until)

		if followsGap && (!isSingleMoment(window) || logChainBroken) {
			holes = append(holes, backup.Window{From: previous.Until, Until: window.From})
		}

		if window.Until.After(previous.Until) {
			previous = window
		}
	}

	for _, window := range windows {
		if window.Abandoned && !isSingleMoment(window) {
			holes = subtractWindow(holes, window)
		}
	}

	return holes
}

// subtractWindow returns the parts of the holes that lie outside a window.
func subtractWindow(holes []backup.Window, window backup.Window) (rest []backup.Window) {
	for _, hole := range holes {
		overlaps := window.From.Before(hole.Until) && window.Until.After(hole.From)
		if !overlaps {
			rest = append(rest, hole)
			continue
		}

		if hasMomentBetween(hole.From, window.From) {
			rest = append(rest, backup.Window{From: hole.From, Until: window.From})
		}

		if hasMomentBetween(window.Until, hole.Until) {
			rest = append(rest, backup.Window{From: window.Until, Until: hole.Until})
		}
	}

	return rest
}

// hasMomentBetween reports whether a restore can be asked for a time between the end of one window and the start of
// another. Windows include both ends, and restores count in milliseconds.
func hasMomentBetween(end, start time.Time) bool { return start.Sub(end) > time.Millisecond }

func isSingleMoment(w backup.Window) bool { return w.From.Equal(w.Until) }

// WindowText formats a restorable window as "FROM to UNTIL". Both ends are rounded inward to whole seconds, so that
// each printed time can be restored. A window that shrinks to one moment is "TIME only".
func WindowText(w backup.Window, zone *time.Location) string {
	if w.LiveLog {
		return humanize.ExactIn(narrowToSeconds(w).From, zone) + " to now"
	}

	w = narrowToSeconds(w)
	if isSingleMoment(w) {
		return humanize.ExactIn(w.From, zone) + " only"
	}

	return humanize.ExactIn(w.From, zone) + " to " + humanize.ExactIn(w.Until, zone)
}

// withoutMomentsInLiveLog leaves out the backups that are newer than the window which the live log continues.
func withoutMomentsInLiveLog(windows []backup.Window) []backup.Window {
	live := slices.IndexFunc(windows, func(w backup.Window) bool { return w.LiveLog })

	return slices.DeleteFunc(slices.Clone(windows), func(w backup.Window) bool {
		return live >= 0 && isSingleMoment(w) && w.From.After(windows[live].Until) && !w.LiveLog
	})
}

// WindowEnd formats the end of a restorable window, rounded down to a whole second if that is still inside it.
func WindowEnd(w backup.Window, zone *time.Location) string {
	return humanize.ExactIn(narrowToSeconds(w).Until, zone)
}

// narrowToSeconds rounds both ends of a window inward to whole seconds. A window that contains no whole second shrinks
// to its end.
func narrowToSeconds(w backup.Window) backup.Window {
	if from := RoundUp(w.From, time.Second); !from.After(w.Until) {
		return backup.Window{From: from, Until: w.Until.Truncate(time.Second)}
	}

	return backup.Window{From: w.Until, Until: w.Until}
}

// HoleLength formats the length of a hole, which is never "0s".
func HoleLength(hole backup.Window) string {
	if length := hole.Until.Sub(hole.From); length >= time.Second {
		return humanize.Age(length)
	}

	return "under 1s"
}

// WindowLine describes a span of a database's timeline.
type WindowLine struct {
	Text string
	// IsLoss is true for a hole and for abandoned commits.
	IsLoss bool
	at     time.Time
}

// Texts returns the text of each line.
func Texts(lines []WindowLine) (texts []string) {
	for _, line := range lines {
		texts = append(texts, line.Text)
	}

	return texts
}

// WindowLines returns one line for each restorable window, abandoned window and hole of a database, oldest first.
// lastLog is the end of the newest log backup. Times are shown in the time zone of now.
func WindowLines(windows []backup.Window, lastLog, now time.Time) []WindowLine {
	zone := now.Location()
	windows = withoutMomentsInLiveLog(windows)

	var lines []WindowLine
	newest := -1 // index of the restorable window that ends last, in windows and in lines
	for i, window := range windows {
		if window.Abandoned {
			lines = append(lines, WindowLine{
				at:     window.From,
				IsLoss: true,
				Text:   "abandoned   " + WindowText(window, zone) + " (may be lost in a forced failover)",
			})

			continue
		}

		lines = append(lines, WindowLine{at: window.From, Text: "restorable  " + WindowText(window, zone)})
		if newest < 0 || window.Until.After(windows[newest].Until) {
			newest = i
		}
	}

	if newest < 0 && len(lines) == 0 {
		return []WindowLine{{Text: "cannot be restored: the store has no full backup that can be used"}}
	}

	switch {
	case newest < 0:
	case windows[newest].LiveLog:
		end := windows[newest]
		lines = append(lines, WindowLine{
			at: lines[newest].at,
			Text: "            after " + WindowEnd(
				end,
				zone,
			) + ageSuffix(
				end.Until,
				now,
			) + " only while the server runs",
		})
	default:
		lines[newest].Text += ageSuffix(windows[newest].Until, now)
	}

	for _, hole := range Holes(windows, lastLog) {
		lines = append(lines, WindowLine{at: hole.From, IsLoss: true, Text: describeHole(hole, windows, zone)})
	}

	slices.SortStableFunc(lines, func(a, b WindowLine) int { return a.at.Compare(b.at) })

	return lines
}

// describeHole formats the line for a gap between restorable windows. Its ends are rounded as those of the adjacent
// windows, so that they match the lines above and below it.
func describeHole(hole backup.Window, windows []backup.Window, zone *time.Location) string {
	from := hole.From
	until := hole.Until

	for _, window := range windows {
		if window.Until.Equal(hole.From) {
			from = narrowToSeconds(window).Until
		}

		if window.From.Equal(hole.Until) {
			until = narrowToSeconds(window).From
		}
	}

	return fmt.Sprintf("HOLE        %s to %s (%s)",
		humanize.ExactIn(from, zone), humanize.ExactIn(until, zone), HoleLength(hole))
}

// Bar draws a database's timeline between two times as a bar of width characters: █ for a restorable span, | for a
// single restorable moment, ░ for a hole and · for nothing. Holes are drawn last, so that even a short one shows.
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
		// A forced failover has lost this span, so it is not drawn.
		case window.LiveLog:
			paint(backup.Window{From: window.From, Until: until}, "█")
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
