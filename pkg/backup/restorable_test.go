package backup_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

var present = time.Date(2026, 12, 17, 12, 0, 0, 0, time.UTC)

func minutesAgo(minutes int) time.Time { return present.Add(-time.Duration(minutes) * time.Minute) }

func drawDatabase(t *rapid.T) backup.Restorable {
	limits := []backup.Limit{
		"",
		"",
		"",
		backup.LimitNoLogBackups,
		backup.LimitNoFullBackup,
		backup.LimitExcluded,
		backup.LimitUnread,
	}
	database := backup.Restorable{Limit: rapid.SampledFrom(limits).Draw(t, "limit")}

	if database.Limit == "" || database.Limit == backup.LimitNoLogBackups {
		saved := rapid.IntRange(0, 60).Draw(t, "saved")
		database.SavedUntil, database.Until = minutesAgo(saved), minutesAgo(saved)
		database.From = minutesAgo(rapid.IntRange(saved, 600).Draw(t, "from"))

		if rapid.Bool().Draw(t, "young") {
			database.Created = database.From.Add(-time.Minute)
		}
	}

	return database
}

func TestHeadline_HoldsForEachDatabaseOrNamesIt(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		databases := rapid.SliceOfN(rapid.Custom(drawDatabase), 1, 6).Draw(t, "databases")
		for i := range databases {
			databases[i].Database = fmt.Sprint("db", i)
		}

		headline := backup.NewHeadline(databases, present)

		for _, database := range databases {
			if database.SavedUntil.IsZero() {
				if !slices.Contains(slices.Concat(headline.Unsaved, headline.Unknown, headline.LeftOut), database) {
					t.Fatalf("%s is left out silently: %+v", database.Database, headline)
				}

				continue
			}

			saved := headline.Saved
			isAmongOthers := len(saved.Databases) > 0 && !slices.Contains(saved.Databases, database)

			if database.SavedUntil.Before(saved.At) || (isAmongOthers && database.SavedUntil.Before(saved.Others)) {
				t.Fatalf("the loss of %s is larger: %+v", database.Database, headline)
			}

			beginsLater := database.Limit == "" && database.From.After(headline.From.At)
			if beginsLater != slices.Contains(headline.Younger, database) ||
				(beginsLater && database.Created.IsZero()) {
				t.Fatalf("%s does not reach as far back: %+v", database.Database, headline)
			}
		}
	})
}

func TestFindUncovered_ReturnsTheFirstAndTheLastMomentThatLacks(t *testing.T) {
	t.Parallel()

	const ms = time.Millisecond

	between := func(from, until int) backup.Window {
		return backup.Window{From: present.Add(time.Duration(from) * ms), Until: present.Add(time.Duration(until) * ms)}
	}
	windows := []backup.Window{between(0, 10), between(11, 20), between(30, 30), between(40, 50)}

	for wanted, want := range map[backup.Window]backup.Window{
		between(5, 20):  {},
		between(5, 45):  between(21, 39),
		between(-5, 5):  between(-5, -1),
		between(45, 60): between(51, 60),
		between(9, 8):   {},
	} {
		if got, found := backup.FindUncovered(
			windows,
			wanted,
		); found != (want != backup.Window{}) ||
			(found && got != want) {
			t.Errorf("%v: got %v, %t", wanted, got, found)
		}
	}
}
