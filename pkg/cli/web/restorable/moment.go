package restorable

import (
	_ "embed" // for the template
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

//go:embed moment.html
var answerText string

var answerPage = web.MustParse(answerText, nil)

// advice is the answer to a chosen moment. It has a command only if the moment can be restored.
type advice struct {
	Level, Says, Command string
	// At is the moment that the advice is about, or nil if the text is no time.
	At *moment
	// Before and After are the nearest moments in a window, if the chosen one is in none.
	Before, After *moment
}

// moment has the forms of a time for people and for the script.
type moment struct {
	Text   string
	Millis int64
}

func newMoment(t time.Time, zone *time.Location) *moment {
	if t.IsZero() {
		return nil
	}

	return &moment{Text: humanize.ExactIn(t, zone), Millis: t.UnixMilli()}
}

// surroundings describes a moment by the windows of all databases that have had a name.
type surroundings struct {
	// containing has the moment. before and after are the nearest windows that are not abandoned.
	containing, before, after, hole *backup.Window
}

// findSurroundings returns the restorable time range (window) or the hole that contains a moment, and the nearest
// windows before and after it.
func findSurroundings(timelines []backup.DatabaseTimeline, at time.Time) (around surroundings) {
	for _, timeline := range timelines {
		for _, window := range timeline.WindowsOfName() {
			switch {
			case window.Contains(at), window.LiveLog && at.After(window.Until):
				around.containing = &window
			case window.Abandoned:
				// A window that a forced failover has abandoned is not offered as the nearest one.
			case window.Until.Before(at) && (around.before == nil || window.Until.After(around.before.Until)):
				around.before = &window
			case window.From.After(at) && (around.after == nil || window.From.Before(around.after.From)):
				around.after = &window
			}
		}

		for _, hole := range backups.Holes(timeline.WindowsOfName(), timeline.LastLog) {
			if at.After(hole.From) && at.Before(hole.Until) {
				around.hole = &hole
			}
		}
	}

	return around
}

// windowStart returns the first whole second of a window, or its exact start if it has none. It returns zero for nil.
func windowStart(w *backup.Window) time.Time {
	if w == nil {
		return time.Time{}
	}

	if t := backups.RoundUp(w.From, time.Second); !t.After(w.Until) {
		return t
	}

	return w.From
}

// windowEnd returns the last whole second of a window, or its exact end if it has none. It returns zero for nil.
func windowEnd(w *backup.Window) time.Time {
	if w == nil {
		return time.Time{}
	}

	if t := w.Until.Truncate(time.Second); !t.Before(w.From) {
		return t
	}

	return w.Until
}

// question is what a user has typed or clicked.
type question struct {
	database, moment string
	now              time.Time
}

// adviseOnMoment says how a database is restored to a moment, or why it cannot be. An empty moment means the latest.
func adviseOnMoment(timeline backup.Timeline, live []backup.Restorable, target web.Target, asked question) advice {
	database, now := asked.database, asked.now

	ofDatabase := slices.DeleteFunc(slices.Clone(timeline.Databases), func(d backup.DatabaseTimeline) bool {
		return d.Name != database || len(d.WindowsOfName()) == 0
	})
	if len(ofDatabase) == 0 {
		return advice{
			Level: "error",
			Says:  fmt.Sprintf("The store has no backup of a database %s that can be restored.", database),
		}
	}

	typed, err := backups.ParseTime("The time", asked.moment, now.Truncate(time.Second))
	if err != nil {
		result := advice{Level: "error", Says: err.Error() + "."}
		if exitErr, ok := errors.AsType[*exit.Error](err); ok {
			result.Says += " Hint: " + exitErr.Hint
		}

		return result
	}

	at := typed.At
	zone := now.Location()

	// A restore tries to back up a live database first, unless it is closed or excluded.
	ofName := slices.DeleteFunc(slices.Clone(live), func(db backup.Restorable) bool { return db.Database != database })
	mayBackUpFirst := slices.ContainsFunc(ofName, func(db backup.Restorable) bool {
		return !db.IsLeftOut() && db.State != rules.StateOffline
	})

	if at.IsZero() && mayBackUpFirst {
		return adviseOnLatest(ofName, target, asked)
	}

	// The latest moment is then the end of the newest window.
	if at.IsZero() {
		around := findSurroundings(ofDatabase, now)
		at = now.Truncate(time.Second)
		if around.containing == nil && around.before != nil {
			at = windowEnd(around.before)
		}
	}

	result, at := judgeMoment(ofDatabase, at, now, mayBackUpFirst)

	result.At = newMoment(at, zone)
	if result.Level != "error" {
		result.Command = backups.RestoreCommand(target.Self, target.Name, database, at.In(zone))
	}

	return result
}

// adviseOnLatest returns the command that restores the latest moment of a live database. It promises the latest commit
// only if the live log is known to have it.
func adviseOnLatest(live []backup.Restorable, target web.Target, asked question) advice {
	result := advice{
		Level: "warning",
		Says: "The command tries to back up the live database first. " +
			"If it cannot, it lacks the commits since the newest backup, and its plan says so.",
		Command: target.Self.Command("restore", target.Name, "--database", asked.database, "--at", "latest"),
		At:      newMoment(asked.now.Truncate(time.Second), asked.now.Location()),
	}
	if slices.ContainsFunc(live, func(db backup.Restorable) bool { return db.LiveLog }) {
		result.Level = "ok"
		result.Says = "The command backs up the live log first, and restores the latest commit."
	}

	return result
}

// judgeMoment says whether a database can be restored to a moment, and if not, why. It also returns the moment that a
// restore would reach. That is earlier than the chosen one if the preceding backup has no log backups after it.
func judgeMoment(timelines []backup.DatabaseTimeline, at, now time.Time, mayBackUpFirst bool) (advice, time.Time) {
	zone := now.Location()

	around := findSurroundings(timelines, at)
	result := advice{
		Level:  "error",
		Before: newMoment(windowEnd(around.before), zone),
		After:  newMoment(windowStart(around.after), zone),
	}
	switch {
	case at.After(now):
		result.Says = "This moment is in the future."
	case around.containing != nil && around.containing.Abandoned:
		result.Level = "warning"
		result.Says = "This moment is on a branch that a forced failover has abandoned. " +
			"The restored database has commits that the live one has lost."
	case around.containing != nil:
		result = advice{Level: "ok", Says: "This moment can be restored."}
	case slices.ContainsFunc(timelines, func(d backup.DatabaseTimeline) bool { return at.Before(d.ListedFrom) }):
		result.Level = "warning"
		result.Says = "The backups of this moment are not listed here. The command checks them before it restores."
	case around.hole != nil:
		result.Says = fmt.Sprintf(
			"This moment is in a hole and cannot be restored: no usable log backup covers the time from %s to %s.",
			humanize.Stamp(around.hole.From, zone),
			humanize.Stamp(backups.RoundUp(around.hole.Until, time.Second), zone),
		)
	case around.before == nil:
		result.Says = "This moment cannot be restored: it is before the oldest backup of this database."
	case around.before.From.Equal(around.before.Until):
		at = around.before.Until
		result.Level = "warning"
		result.Before = nil
		result.Says = "No log backup covers this moment. The command restores the last backup before it, " +
			"and lacks the commits in between."
	case around.after == nil && mayBackUpFirst:
		result.Level = "warning"
		result.Says = "This moment is after the newest backup, and the live log is not known to continue that. " +
			"The command tries a log backup first."
	default:
		result.Says = "This moment cannot be restored: no backup in the store covers it."
	}

	return result, at
}
