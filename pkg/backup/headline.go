package backup

import (
	"slices"
	"time"
)

// Headline answers two questions for all databases of a server: how much would be lost if the cluster were gone now,
// and how far back can a restore go?
type Headline struct {
	// Saved is the time until which the store has every commit of each database that can be restored.
	Saved Worst
	// From is the time from which every moment of each database with log backups can be restored. It is zero if there is
	// no such database, or if that is unknown for one of them.
	From Worst
	// Until is the latest such moment, and zero if From is.
	Until time.Time
	// Younger are the databases that did not exist at From, and can be restored since their first backup.
	Younger []Restorable
	// Unsaved are the databases of which all would be lost, Unknown those whose backups are not known, and LeftOut those
	// that get none on purpose.
	Unsaved, Unknown, LeftOut []Restorable
}

// Worst is the worst of a time that each database has.
type Worst struct {
	At time.Time
	// Databases are those that have about this time, and Others is the worst time of the rest. Both are empty if all
	// databases are alike.
	Databases []Restorable
	Others    time.Time
}

// NewHeadline sums up the databases of a server.
func NewHeadline(databases []Restorable, now time.Time) Headline {
	var headline Headline
	var saved, withLogs []Restorable

	for _, database := range databases {
		switch {
		case database.IsLeftOut():
			headline.LeftOut = append(headline.LeftOut, database)
		case database.Limit == LimitUnread:
			headline.Unknown = append(headline.Unknown, database)
		case database.SavedUntil.IsZero():
			headline.Unsaved = append(headline.Unsaved, database)
		case database.Limit == "":
			withLogs = append(withLogs, database)

			fallthrough
		default:
			saved = append(saved, database)
		}
	}

	slices.SortStableFunc(saved, func(a, b Restorable) int { return a.SavedUntil.Compare(b.SavedUntil) })
	headline.Saved = findWorst(saved, func(r Restorable) time.Time { return r.SavedUntil }, now)

	if len(withLogs) > 0 {
		headline.setSpan(withLogs, now)
	}

	return headline
}

// CommonSpan returns From and Until, or zero times if the store may lack a database that should have backups.
func (h Headline) CommonSpan() (from, until time.Time) {
	// The backups of a database that was never online are not known, and it has its own problem.
	if len(h.Unsaved) > 0 || slices.ContainsFunc(h.Unknown, func(r Restorable) bool { return r.State == "" }) {
		return time.Time{}, time.Time{}
	}

	return h.From.At, h.Until
}

// setSpan sets the time that all databases with log backups have in common. There must be one.
func (h *Headline) setSpan(databases []Restorable, now time.Time) {
	slices.SortStableFunc(databases, func(a, b Restorable) int { return b.From.Compare(a.From) })

	oldest := databases[len(databases)-1]
	if oldest.From.IsZero() {
		return
	}

	h.Until = slices.MinFunc(databases, func(a, b Restorable) int { return a.Latest().Compare(b.Latest()) }).Latest()

	// A database that was created after the oldest backup of another has nothing to restore from before.
	isYoung := func(r Restorable) bool { return r.Created.After(oldest.From) && r.From.After(oldest.From) }

	h.From = findWorst(
		slices.DeleteFunc(slices.Clone(databases), isYoung), func(r Restorable) time.Time { return r.From }, now,
	)
	h.Younger = slices.DeleteFunc(databases, func(r Restorable) bool { return !r.From.After(h.From.At) })
}

// findWorst returns the time of the first database, and who shares it. The databases must have the worst first.
func findWorst(databases []Restorable, timeOf func(Restorable) time.Time, now time.Time) Worst {
	if len(databases) == 0 {
		return Worst{}
	}

	worst := Worst{At: timeOf(databases[0])}

	differs := func(r Restorable) bool { return !AreAlike(timeOf(r), worst.At, now) }
	if i := slices.IndexFunc(databases, differs); i > 0 {
		worst.Databases = databases[:i]
		worst.Others = timeOf(databases[i])
	}

	return worst
}

// AreAlike reports whether a screen may treat two past times as one: they differ by at most a minute, or by a tenth of
// their age. Databases are backed up one after the other, so their times are never equal.
func AreAlike(a, b, now time.Time) bool {
	if a.IsZero() || b.IsZero() {
		return a.IsZero() == b.IsZero()
	}

	return a.Sub(b).Abs() <= max(time.Minute, min(now.Sub(a), now.Sub(b))/10)
}
