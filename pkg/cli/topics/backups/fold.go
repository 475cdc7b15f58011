package backups

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

// maxUnfoldedRows is how many databases a screen shows one by one.
const maxUnfoldedRows = 10

// Fold groups the rows of a long list that are alike, in the order of their first. A short list keeps a group for each.
func Fold[Row any](rows []Row, areAlike func(first, other Row) bool) (groups [][]Row) {
	for _, row := range rows {
		i := -1
		if len(rows) > maxUnfoldedRows {
			i = slices.IndexFunc(groups, func(group []Row) bool { return areAlike(group[0], row) })
		}

		if i < 0 {
			groups = append(groups, []Row{row})
		} else {
			groups[i] = append(groups[i], row)
		}
	}

	return groups
}

// AreAlike reports whether one time line can stand for two databases.
func AreAlike(a, b Shown, now time.Time) bool {
	areAlike := func(x, y backup.Window) bool {
		// A live log leads to now, wherever the store ends.
		endsAlike := x.LiveLog || backup.AreAlike(x.Until, y.Until, now)
		isSameKind := x.LiveLog == y.LiveLog && x.Abandoned == y.Abandoned && x.BesideGroup == y.BesideGroup

		// Without log backups, any later time gives the last backup. Otherwise the windows need a time in common.
		overlap := a.LastLog.IsZero() || (!x.From.After(y.Until) && !y.From.After(x.Until))

		return isSameKind && overlap && endsAlike && backup.AreAlike(x.From, y.From, now)
	}

	isPlain := func(s Shown) bool {
		return len(s.Gaps) == 0 && !s.HasOnlyNamed && s.ListedFrom.IsZero() == a.ListedFrom.IsZero()
	}
	hasSameLogs := a.LastLog.IsZero() == b.LastLog.IsZero() &&
		backup.AreAlike(a.Live.SavedUntil, b.Live.SavedUntil, now)

	hasSameState := a.Replica == b.Replica && DescribeLimit(a.Live) == DescribeLimit(b.Live)

	return isPlain(a) && isPlain(b) && hasSameLogs && hasSameState &&
		slices.EqualFunc(a.Windows, b.Windows, areAlike)
}

// Merge returns the time line that holds for all of some databases that are alike. It has the name of the first.
func Merge(alike []Shown) Shown {
	merged := alike[0]
	merged.Windows = slices.Clone(merged.Windows)

	earlier := func(a, b time.Time) time.Time { return slices.MinFunc([]time.Time{a, b}, time.Time.Compare) }
	later := func(a, b time.Time) time.Time { return slices.MaxFunc([]time.Time{a, b}, time.Time.Compare) }

	for _, other := range alike[1:] {
		merged.Bytes += other.Bytes
		merged.RawBytes += other.RawBytes
		merged.LastFull = earlier(merged.LastFull, other.LastFull)
		merged.LastLog = earlier(merged.LastLog, other.LastLog)
		merged.Live.SavedUntil = earlier(merged.Live.SavedUntil, other.Live.SavedUntil)

		for i, window := range other.Windows {
			common := &merged.Windows[i]
			common.From = later(common.From, window.From)
			common.Until = earlier(common.Until, window.Until)

			common.Until = later(common.From, common.Until)
		}
	}

	return merged
}

// NamesOf names the first of some databases, and counts the others.
func NamesOf(databases []Shown) string {
	var named []backup.Restorable
	for _, database := range databases {
		named = append(named, backup.Restorable{Database: database.Name})
	}

	return Names(named)
}
