//go:build linux

package backups

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// surveyInterval is the longest pause between two surveys, and externalSurveyInterval is that pause in
	// the mode External.
	surveyInterval         = 30 * time.Second
	externalSurveyInterval = 5 * time.Minute
	// pausePerSurveyDuration is the least ratio of the pause after a survey to the survey's duration.
	pausePerSurveyDuration = 20
	// joinTimeout is how long a new database outside the group waits for its first backup, because it
	// may be about to join.
	joinTimeout  = time.Minute
	reasonSurvey = "SurveyFailed"
)

// inventory holds what the last survey has found. A survey is one reading of the server's databases.
type inventory struct {
	surveyJob backgroundJob
	// surveysBegun counts the surveys, and so numbers them from 1.
	surveysBegun int
	// currentSurveyNumber is the number of the survey that the other fields are from. It is 0 while they
	// are out of date.
	currentSurveyNumber int
	// surveyedScope is the role in which that survey began.
	surveyedScope surveyScope
	// databases are in the server's order.
	databases       []*database
	databasesByName map[string]*database
	// scheduledDatabases are the databases that get scheduled backups.
	scheduledDatabases []*rules.Database
	ignoresCase        bool
	slots              rules.Slots
	volumes            spool.Volumes
	// temporarilySkipped names the databases that are not active for a short time, because they are being replaced or
	// are about to join the group.
	temporarilySkipped []string
}

// surveyScope is the server's role and epoch, which decide which databases a survey covers.
type surveyScope struct {
	asPrimary bool
	epoch     int64
}

// currentScope returns the server's role and epoch, which decide which databases a survey covers.
func (s *Scheduler) currentScope() surveyScope {
	return surveyScope{asPrimary: s.serverState.isPrimary, epoch: s.serverState.primaryTerm.Epoch}
}

// database is a database of this server. When a database is renamed, joins the group or is recreated, it
// gets a new value.
type database struct {
	rules.Database
	id int64
	// skipReason says why the database gets no scheduled backups, or is empty.
	skipReason string
	// isRestoredCopy is true for a copy that was restored for inspection. wasCheckedForCopy is true once
	// that has been checked.
	isRestoredCopy, wasCheckedForCopy bool
	// minSurveyForLogBackup and minSurveyForDataBackup are the numbers of the first surveys that show the effect of the
	// last log backup and the last data backup. The next backup of that kind waits for that survey.
	minSurveyForLogBackup, minSurveyForDataBackup int
	// neededSizes has the sizes in the [spaceBudget] of the last data backup.
	neededSizes map[string]int64
	archiveReading
}

// surveyResult is the result of a survey.
type surveyResult struct {
	at               time.Time
	databases        []surveyedDatabase
	ignoresCase      bool
	volumes          spool.Volumes
	ignoredDatabases []string
	// utcOffset is how far the server's clock is ahead of UTC.
	utcOffset time.Duration
}

type surveyedDatabase struct {
	rules.Facts
	id                                int64
	isRestoredCopy, wasCheckedForCopy bool
	backupPercent                     int
}

// surveyIfDue starts a survey, which reads the state of the server's databases in a worker, if one is due. Backups are
// planned from the last survey, so that one is first marked as out of date if the server is down or its role has
// changed.
func (a *archiver) surveyIfDue() {
	scope := a.currentScope()

	scopeHasChanged := scope != a.surveyedScope && a.currentSurveyNumber != 0
	if !a.serverState.serving || scopeHasChanged {
		a.needsReplan = a.needsReplan || a.currentSurveyNumber != 0
		a.currentSurveyNumber = 0 // No survey is current.
		a.surveyJob.dueAt = 0
	}

	// A survey must not delay a promotion either, so it waits whenever a log backup would.
	if !a.mayBeginBackup(chain.Log, databaseOutsideGroup) || !a.isDue(&a.surveyJob) {
		return
	}

	a.surveysBegun++
	number := a.surveysBegun
	began := a.monotonicNow()

	pause := surveyInterval
	if a.policy.Mode == backup.ModeExternal {
		pause = externalSurveyInterval
	}

	query := tsql.BackupSurvey{
		IncludeGroupDatabases: scope.asPrimary,
		IncludeAutoClose:      a.policy.Mode != backup.ModeExternal,
		Progress:              a.runningDataBackup() != nil,
	}
	knownNonCopies := a.familiesOfNonCopies()

	a.startBackgroundJob(&a.surveyJob, pause, 2*statementTimeout, func(ctx context.Context) func() {
		result, err := a.readServer(ctx, query, knownNonCopies)

		return func() {
			a.recordProblem(reasonSurvey, backup.SeverityNote, "cannot read which databases need backups", "", err)

			a.currentSurveyNumber = 0
			if err != nil {
				a.surveyJob.dueAt = a.monotonicNow() + rules.FirstPause
				return
			}

			a.replaceInventory(result, scope)
			a.currentSurveyNumber = number
			a.surveyedScope = scope
			a.paceSurveys(a.monotonicNow() - began)
		}
	})
}

// paceSurveys sets when the server's databases are surveyed next. A slow survey gets a longer pause, so that surveys
// put little load on the server. The pause always ends by the time that the next log backups are due.
func (a *archiver) paceSurveys(surveyDuration time.Duration) {
	if a.surveyJob.dueAt == 0 { // Another survey was requested during this one.
		return
	}

	a.surveyJob.dueAt = max(a.surveyJob.dueAt, a.monotonicNow()+pausePerSurveyDuration*surveyDuration)
	if a.isManaged() && !a.slots.Next.IsZero() {
		a.surveyJob.dueAt = min(a.surveyJob.dueAt, a.monotonicNow()+a.slots.Next.Sub(a.now()))
	}
}

// familiesOfNonCopies maps the names of the databases that are known not to be restored copies to their families. The
// next survey need not check those again.
func (a *archiver) familiesOfNonCopies() map[string]string {
	families := map[string]string{}
	for _, db := range a.databases {
		if db.wasCheckedForCopy && !db.isRestoredCopy {
			families[db.Name] = db.Family
		}
	}

	return families
}

// replaceInventory replaces the list of the server's databases with what a survey has found, and decides which of them
// get scheduled backups. A database that was already known keeps its backup state.
func (a *archiver) replaceInventory(result surveyResult, scope surveyScope) {
	previousByName := a.databasesByName

	previousByID := map[int64]*database{}
	for _, db := range a.databases {
		previousByID[db.id] = db
	}

	a.databases = nil
	a.databasesByName = map[string]*database{}
	a.scheduledDatabases = nil
	a.ignoresCase = result.ignoresCase
	a.volumes = result.volumes
	busyDatabases := a.deps.BusyDatabases()

	for _, found := range result.databases {
		db := previousByName[found.Name]
		if db != nil && found.Family == "" {
			found.Family = db.Family // A database that is not open does not show its family.
		}

		isSameDatabase := db != nil && db.Family == found.Family && db.InGroup == found.InGroup
		// After a change of the primary, what was known about a database of the group is out of date.
		if !isSameDatabase || (found.InGroup && scope != a.surveyedScope) {
			db = &database{}
			db.Renamed = hadBackupsBefore(previousByID[found.id], found.Family)
		}

		found.SeedingEnds = found.SeedingEnds || a.expectsShortSeeding(db, found, busyDatabases)
		a.updateDatabase(db, found, result.at)
		a.databases = append(a.databases, db)
		a.databasesByName[found.Name] = db

		db.skipReason = a.whySkipped(db, busyDatabases, result.ignoredDatabases)
		if db.skipReason == "" {
			a.scheduledDatabases = append(a.scheduledDatabases, &db.Database)
		}

		if job := a.runningDataBackup(); job != nil && job.db == db && job.percent != found.backupPercent {
			job.percent = found.backupPercent
			job.advancedAt = a.monotonicNow()
		}
	}

	a.updateTemporarilySkipped()
	a.assignForeignBackups()
	a.noteClock(result)

	if a.isManaged() {
		a.slots = a.schedule.Slots(result.at, a.scheduledDatabases)
	}
}

// hadBackupsBefore reports whether a database that looks new already has backups, as after a rename. previous is the
// database that had the same database_id in the last survey, or nil. It is the same database only if the family
// matches.
func hadBackupsBefore(previous *database, family string) bool {
	if previous == nil || previous.Family != family || previous.History == nil {
		return false
	}

	return previous.Renamed || !previous.History.Empty()
}

// expectsShortSeeding reports whether a task has just added a small database to the group. Its seeding can begin and
// end before the next survey shows it, and a log backup in that time can keep the copies from joining (Msg 1412).
func (a *archiver) expectsShortSeeding(db *database, found surveyedDatabase, busyNames []string) bool {
	isNewInGroup := found.InGroup && db.LastLog.At.IsZero()
	isSmall := found.DataBytes <= agops.MaxSizeWithoutConsent

	return isNewInGroup && isSmall && a.containsName(busyNames, found.Name)
}

// updateDatabase updates the state of a database with the facts that a survey has just read from SQL Server.
func (a *archiver) updateDatabase(db *database, found surveyedDatabase, surveyedAt time.Time) {
	found.SeedingEnds = found.SeedingEnds || a.deps.Seeding.IsJoining(found.Name)
	logWasBackedUp := db.NextLogBackupLSN != found.NextLogBackupLSN

	db.id = found.id
	db.RestoredAt = a.Objects.Get().Restores.LastRecoveredAt(found.Name)
	db.Observe(found.Facts, surveyedAt)

	// A log backup that this server cannot account for may be one of other software, so msdb is read at once.
	if logWasBackedUp && db.MayHaveForeignLogBackup() && db.minSurveyForLogBackup <= a.surveysBegun {
		a.foreignJob.dueAt = 0
	}

	if found.wasCheckedForCopy {
		db.isRestoredCopy = found.isRestoredCopy
		db.wasCheckedForCopy = true
	}
}

// updateTemporarilySkipped lists the databases that get no backups only for a short time: those that are being
// replaced, are new, or are used by a task. Their problems stay in the status in the meantime.
func (a *archiver) updateTemporarilySkipped() {
	a.temporarilySkipped = nil

	for _, replacement := range a.Objects.Get().Replacements {
		name := replacement.Task.Source.Database
		db := a.databasesByName[name]

		isInactive := db == nil || db.skipReason != ""
		if replacement.Ended.IsZero() && isInactive {
			a.temporarilySkipped = append(a.temporarilySkipped, name)
		}
	}

	for _, db := range a.databases {
		if db.skipReason == skippedAsNew || db.skipReason == skippedAsBusy {
			a.temporarilySkipped = append(a.temporarilySkipped, db.Name)
		}
	}
}

// whySkipped returns the reason why a database gets no scheduled backups, or "" if it gets them. busyNames are the
// databases on which tasks are working. neverJoiningNames are those that the spec keeps out of the group.
func (a *archiver) whySkipped(db *database, busyNames, neverJoiningNames []string) string {
	switch {
	case db.System && (!a.isManaged() || !a.ownsArchive()):
		return "it is a system database"
	case a.containsName(a.policy.Excluded, db.Name):
		return "it is in spec.backup.excludedDatabases"
	case db.State == stateRestoring, db.State == stateStandby:
		return "it is " + db.State
	case db.InGroup || db.System || !a.isManaged():
		return ""
	// The remaining cases concern user databases outside the group.
	case db.isRestoredCopy, a.Objects.Get().UnmanagedDatabases().Has(db.Name):
		return "it is a restored copy, or is left over from the group"
	case db.History != nil && !db.History.Empty():
		return "" // The reasons below only delay a first backup.
	case a.containsName(busyNames, db.Name):
		return skippedAsBusy
	case a.serverState.isPrimary &&
		!a.containsName(neverJoiningNames, db.Name) &&
		db.SeenAt.Sub(db.SeenSince) < joinTimeout:
		return skippedAsNew
	}

	return ""
}

// These reasons only delay the first backup of a database outside the group.
const (
	skippedAsNew  = "it is new and may join the group"
	skippedAsBusy = "a task is working on it"
)

// containsName reports whether a list has a database name. It ignores case if the server does.
func (a *archiver) containsName(list []string, name string) bool {
	return slices.ContainsFunc(list, func(n string) bool {
		return n == name || (a.ignoresCase && strings.EqualFold(n, name))
	})
}
