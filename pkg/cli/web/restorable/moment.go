package restorable

import (
	_ "embed" // for the template
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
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

func findSurroundings(all []backup.DatabaseTimeline, at time.Time) (s surroundings) {
	for _, d := range all {
		for _, w := range d.WindowsOfName() {
			switch {
			case !at.Before(w.From) && !at.After(w.Until):
				s.containing = &w
			case w.Abandoned:
			case w.Until.Before(at) && (s.before == nil || w.Until.After(s.before.Until)):
				s.before = &w
			case w.From.After(at) && (s.after == nil || w.From.Before(s.after.From)):
				s.after = &w
			}
		}

		for _, h := range backups.Holes(d.WindowsOfName(), d.LastLog) {
			if at.After(h.From) && at.Before(h.Until) {
				s.hole = &h
			}
		}
	}

	return s
}

// windowStart and last return the ends of a window, in whole seconds if it has any. They return zero for nil.
func windowStart(w *backup.Window) time.Time {
	if w == nil {
		return time.Time{}
	}

	if t := backups.RoundUp(w.From, time.Second); !t.After(w.Until) {
		return t
	}

	return w.From
}

func windowEnd(w *backup.Window) time.Time {
	if w == nil {
		return time.Time{}
	}

	if t := w.Until.Truncate(time.Second); !t.Before(w.From) {
		return t
	}

	return w.Until
}

// adviseOnMoment says how a database is restored to the moment that a user has typed or clicked, or why it cannot be. An empty
// text means the newest moment in the store.
func adviseOnMoment(t backup.Timeline, target web.Target, database, text string, now time.Time) advice {
	all := slices.DeleteFunc(slices.Clone(t.Databases), func(d backup.DatabaseTimeline) bool {
		return d.Name != database || len(d.WindowsOfName()) == 0
	})
	if len(all) == 0 {
		return advice{
			Level: "error",
			Says:  fmt.Sprintf("The store has no backup of a database %s that can be restored.", database),
		}
	}

	typed, err := backups.ParseTime("The time", text, now.Truncate(time.Second))
	if err != nil {
		a := advice{Level: "error", Says: err.Error() + "."}
		if coded, ok := errors.AsType[*exit.Error](err); ok {
			a.Says += " Hint: " + coded.Hint
		}

		return a
	}

	at := typed.At
	zone := now.Location()
	if at.IsZero() {
		s := findSurroundings(all, now)
		at = now.Truncate(time.Second)
		if s.containing == nil && s.before != nil {
			at = windowEnd(s.before)
		}
	}

	s := findSurroundings(all, at)
	a := advice{Level: "error", Before: newMoment(windowEnd(s.before), zone), After: newMoment(windowStart(s.after), zone)}
	switch {
	case at.After(now):
		a.Says = "This moment is in the future."
	case s.containing != nil && s.containing.Abandoned:
		a.Level = "warning"
		a.Says = "This moment is on a branch that a forced failover has abandoned. " +
			"The restored database has commits that the live one has lost."
	case s.containing != nil:
		a = advice{Level: "ok", Says: "This moment can be restored."}
	case slices.ContainsFunc(all, func(d backup.DatabaseTimeline) bool { return at.Before(d.ListedFrom) }):
		a.Level = "warning"
		a.Says = "The backups of this moment are not listed here. The command checks them before it restores."
	case s.hole != nil:
		a.Says = fmt.Sprintf(
			"This moment is in a hole and cannot be restored: no usable log backup covers the time from %s to %s.",
			humanize.Stamp(s.hole.From, zone), humanize.Stamp(backups.RoundUp(s.hole.Until, time.Second), zone),
		)
	case s.before == nil:
		a.Says = "This moment cannot be restored: it is before the oldest backup of this database."
	case s.before.From.Equal(s.before.Until):
		at = s.before.Until
		a.Level = "warning"
		a.Before = nil
		a.Says = "No log backup covers this moment. The command restores the last backup before it, " +
			"and lacks the commits in between."
	case s.after == nil:
		a.Level = "warning"
		a.Says = "This moment is after the newest backup. The command takes a log backup first, " +
			"which needs the live database and a working store."
	default:
		a.Says = "This moment cannot be restored: no backup in the store covers it."
	}

	a.At = newMoment(at, zone)
	if a.Level != "error" {
		a.Command = backups.RestoreCommand(target.Self, target.Name, database, at.In(zone))
	}

	return a
}
