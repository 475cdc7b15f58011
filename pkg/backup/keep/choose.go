package keep

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/cron"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Situation is what holds for all databases of a server.
type Situation struct {
	Now    time.Time
	Zone   *time.Location
	Policy backup.Keep
	// LastSlot is the newest moment at which the schedule has asked for full backups, and OverdueSlot the newest one
	// that is a day old. They are zero if there is none.
	LastSlot, OverdueSlot time.Time
}

// Database is one that the server backs up.
type Database struct {
	Name, Family, Server string
	// System is true for a database that the operator never restores.
	System bool
	// Offline is true if a person has closed it.
	Offline bool
	// BackupIsNear is true if a backup of it is due or on its way to the store, and has not failed.
	BackupIsNear bool
	// Fulls are its full backups in the store, the oldest first.
	Fulls []Full
}

// Full is a full backup.
type Full struct {
	// Manifest is the key of its manifest.
	Manifest string
	// End is the last moment whose commits are all inside. It decides to which period the backup belongs.
	End time.Time
}

// Choice says what to keep of one period.
type Choice struct {
	// Fulls has the first full backup in the period of each database that has one.
	Fulls []Full
	// IsReady is true if they get their name now. Until then, retention must spare them.
	IsReady bool
	// LeftOut has the user databases that have no full backup in the period, and that are no longer waited for.
	LeftOut []Database
}

// RecentPeriods returns the current period of a kind and those before it, the newest first. The last one is the first
// whose backup has expired.
func (s Situation) RecentPeriods(kind Kind) []Period {
	current := periodAt(kind, s.Now, s.Zone)

	periods := make([]Period, kind.countIn(s.Policy)+2)
	for age := range periods {
		periods[age] = current.plus(-age)
	}

	return periods
}

// KeepUntil returns when the backup of a period expires: once as many further periods have ended as the policy says.
// So each is kept for at least that long, wherever in its period it was taken.
func (s Situation) KeepUntil(period Period) time.Time {
	return period.plus(period.Kind.countIn(s.Policy) + 1).startIn(s.Zone)
}

// Extends reports whether the policy still keeps the backup of a period, and for longer than the date that it has.
func (s Situation) Extends(period Period, keepUntil time.Time) bool {
	// Another time zone moves a date by less than this, and a higher count by more.
	const leastExtension = 48 * time.Hour

	wanted := s.KeepUntil(period)

	return wanted.After(s.Now) && wanted.Sub(keepUntil) > leastExtension
}

// HasEnded reports whether a period is over.
func (s Situation) HasEnded(period Period) bool { return s.compare(s.Now, period) > 0 }

// compare returns -1 for a moment before a period, 0 for one in it, and +1 for one after it.
func (s Situation) compare(moment time.Time, period Period) int {
	return periodAt(period.Kind, moment, s.Zone).firstDay.Compare(period.firstDay)
}

// Choose decides what to keep of a period. The databases are those that no name of the period has yet. hasName is true
// if the period has a name already, so that they are latecomers.
func (s Situation) Choose(period Period, hasName bool, databases []Database) Choice {
	var choice Choice

	if !s.KeepUntil(period).After(s.Now) {
		return choice
	}

	hasUserData := false
	isWaiting := false

	for _, database := range databases {
		first := slices.IndexFunc(database.Fulls, func(full Full) bool { return s.compare(full.End, period) == 0 })

		switch {
		case database.System && hasName:
		case first >= 0:
			choice.Fulls = append(choice.Fulls, database.Fulls[first])
			hasUserData = hasUserData || !database.System
		case s.isAwaited(database, period):
			isWaiting = true
		case !database.System && !s.isNewerThan(database, period):
			choice.LeftOut = append(choice.LeftOut, database)
		}
	}

	choice.IsReady = hasUserData && !isWaiting && (!hasName || s.isTurnOfLatecomers(period, choice.Fulls))

	// No name is ever given to system databases alone.
	if !hasUserData && !isWaiting {
		choice.Fulls = nil
	}

	// A database can only be left out of a backup that exists.
	if !hasName && !choice.IsReady {
		choice.LeftOut = nil
	}

	return choice
}

// isAwaited reports whether the other databases wait for one that has no full backup in a period. They wait for a
// backup that is near, and otherwise until a day after the period's first slot.
func (s Situation) isAwaited(database Database, period Period) bool {
	if s.HasEnded(period) {
		// A backup that began in the period can still be on its way, unless a later one has arrived.
		isLater := func(full Full) bool { return s.compare(full.End, period) > 0 }
		return database.BackupIsNear && !slices.ContainsFunc(database.Fulls, isLater)
	}

	isOverdue := s.compare(s.OverdueSlot, period) >= 0

	return database.BackupIsNear || (!isOverdue && !database.Offline)
}

// isNewerThan reports whether all backups of a database are from after a period, as when it was created later.
func (s Situation) isNewerThan(database Database, period Period) bool {
	return len(database.Fulls) > 0 && s.compare(database.Fulls[0].End, period) > 0
}

// isTurnOfLatecomers reports whether backups that came after a period's first name get one now. They wait for the next
// slot, so that they share a name, and so that a database that lives for an hour is not kept for years.
func (s Situation) isTurnOfLatecomers(period Period, fulls []Full) bool {
	precedesSlot := func(full Full) bool { return full.End.Before(s.LastSlot) }

	return s.HasEnded(period) || slices.ContainsFunc(fulls, precedesSlot)
}

// UnscheduledKinds returns the kinds of the policy of which some coming period has no slot for full backups.
func (s Situation) UnscheduledKinds(fullSchedule cron.Schedule) []Kind {
	// This many weeks have each season, and this many months have a February of each length.
	const periodsToExamine = 60

	return slices.DeleteFunc(KindsOf(s.Policy), func(kind Kind) bool {
		current := periodAt(kind, s.Now, s.Zone)

		for ahead := range periodsToExamine {
			period := current.plus(ahead)

			firstSlot := cron.Next(fullSchedule, s.Zone, period.startIn(s.Zone).Add(-time.Second))
			if s.compare(firstSlot, period) != 0 {
				return false
			}
		}

		return true
	})
}

// UnscheduledRemedy is the next step after [DescribeUnscheduled].
const UnscheduledRemedy = "schedule a full backup in each period"

// DescribeUnscheduled returns the warning for a result of [Situation.UnscheduledKinds] that is not empty.
func DescribeUnscheduled(kinds []Kind) string {
	var names []string
	for _, kind := range kinds {
		names = append(names, string(kind))
	}

	return "spec.backup.fullSchedule takes too few full backups for spec.backup.keep." + humanize.Names(names) +
		", and a period without one has no backup to keep"
}
