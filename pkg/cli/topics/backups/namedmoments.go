package backups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// maxRoundLength is how far apart two full backups can end and still count as one round of the schedule.
const maxRoundLength = 6 * time.Hour

// Shown is what a time line shows of a database.
type Shown struct {
	backup.DatabaseTimeline
	// HasOnlyNamed is true if all windows were left out, because they are those of named backups.
	HasOnlyNamed bool
	// Gaps lie between a named backup that is left out and the oldest log backups, if the retention may reach back
	// that far. Nothing tells whether their log backups have expired or are lost.
	Gaps []backup.Window
}

// WithoutNamedMoments returns the windows of one database of a listing, without the single moments of named backups
// from before the retention. Those are listed by name. On a time line they would stretch the axis over years, and the
// time after them, whose log backups have expired as planned, would count as a hole.
func WithoutNamedMoments(listing backup.Listing, database backup.DatabaseTimeline, retention Retention) Shown {
	namedMoments := findNamedMoments(listing, database)

	database.Windows = withoutMomentsInLiveLog(database.Windows)
	shown := Shown{DatabaseTimeline: database}
	shown.Windows = nil

	var hasShownBackup, hasShownSpan bool
	for i, window := range database.Windows {
		if window.Abandoned {
			shown.Windows = append(shown.Windows, window)
			continue
		}

		next := slices.IndexFunc(database.Windows[i+1:], func(later backup.Window) bool { return !later.Abandoned })

		var holesAfter []backup.Window
		if next >= 0 {
			holesAfter = Holes(database.Windows[i:i+next+2], database.LastLog)
		}

		isNamed := isSingleMoment(window) && !window.LiveLog && slices.ContainsFunc(namedMoments, window.From.Equal)
		reachesRetention := endsAfter(append([]backup.Window{window}, holesAfter...), retention.Start)
		// Retention deletes the oldest first, so a backup that follows an ordinary one may well be within it.
		mayBeRetained := hasShownSpan || (hasShownBackup && retention.MayStartEarlier)
		// Without the newest backup, the one before it would pass for the newest.
		isNewestShown := hasShownBackup && next < 0
		mustStay := reachesRetention || mayBeRetained || isNewestShown

		if !isNamed || mustStay {
			shown.Windows = append(shown.Windows, window)
			hasShownBackup = true
			hasShownSpan = hasShownSpan || !isSingleMoment(window)
		} else if retention.MayStartEarlier {
			shown.Gaps = append(shown.Gaps, holesAfter...)
		}
	}

	shown.HasOnlyNamed = len(shown.Windows) == 0 && len(database.Windows) > 0

	return shown
}

func endsAfter(windows []backup.Window, moment time.Time) bool {
	return slices.ContainsFunc(windows, func(window backup.Window) bool { return window.Until.After(moment) })
}

// findNamedMoments returns the starts of the windows that have a named backup of a database's name. They can belong to
// any database that has had that name. A listing dates a named backup only by the last of its databases, so its window
// is the newest one up to that time, provided that the listing has it.
func findNamedMoments(listing backup.Listing, database backup.DatabaseTimeline) []time.Time {
	var windowsOfName []backup.Window
	var listedFrom time.Time
	for _, other := range listing.Databases {
		if other.Name != database.Name {
			continue
		}

		windowsOfName = append(windowsOfName, other.WindowsOfName()...)
		if other.ListedFrom.After(listedFrom) {
			listedFrom = other.ListedFrom
		}
	}

	var moments []time.Time
	for _, named := range listing.Named {
		if !slices.Contains(named.Databases, database.Name) {
			continue
		}

		moment := newestStartUpTo(windowsOfName, named.Taken)
		mayLackWindow := named.Problem != "" || moment.Before(listedFrom)

		if !mayLackWindow || isOwnMoment(named, moment) {
			moments = append(moments, moment)
		}
	}

	return moments
}

// newestStartUpTo returns the latest start of a window that is not after a limit, or zero if there is none.
func newestStartUpTo(windows []backup.Window, limit time.Time) time.Time {
	var newest time.Time
	for _, window := range windows {
		if window.From.After(newest) && !window.From.After(limit) {
			newest = window.From
		}
	}

	return newest
}

// isOwnMoment reports whether the time alone shows that a moment is part of a named backup. A weekly, monthly or yearly
// one consists of a round of scheduled backups. Any other can closely follow an ordinary backup.
func isOwnMoment(named backup.Named, moment time.Time) bool {
	if backup.PeriodOfName(named.Name) != "" {
		return named.Taken.Sub(moment) < maxRoundLength
	}

	return moment.Equal(named.Taken)
}

// Lines returns a line for each gap, window and hole, oldest first.
func (s Shown) Lines(now time.Time) (lines []string) {
	if s.HasOnlyNamed {
		return []string{"restorable only from named backups"}
	}

	for _, gap := range s.Gaps {
		lines = append(lines, fmt.Sprintf("no logs     %s to %s (expired or lost)",
			humanize.Stamp(gap.From, now.Location()), humanize.Stamp(gap.Until, now.Location())))
	}

	return append(lines, Texts(WindowLines(s.Windows, s.LastLog, now))...)
}
