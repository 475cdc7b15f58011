//go:build linux

package backups

import (
	"context"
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
	reasonSurvey = backup.ReasonSurveyFailed
)

// surveyor reads the state of the server's databases at intervals, and fills the inventory with it.
type surveyor struct {
	*loopState

	inventory *inventory
	foreign   *foreignTracker
	queue     *jobQueue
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
	// backupPercent is nil unless the server has reported a running full or differential backup.
	backupPercent *int
}

// surveyIfDue starts a survey, which reads the state of the server's databases in a worker, if one is due. Backups are
// planned from the last survey, so that one is first marked as out of date if the server is down or its role has
// changed.
func (s *surveyor) surveyIfDue() {
	scope := s.currentScope()

	scopeHasChanged := scope != s.inventory.surveyedScope && s.inventory.currentSurveyNumber != 0
	if !s.serverState.serving || scopeHasChanged {
		s.needsReplan = s.needsReplan || s.inventory.currentSurveyNumber != 0
		s.inventory.currentSurveyNumber = 0 // No survey is current.
		s.inventory.requestSurvey()
	}

	// A survey must not delay a promotion either, so it waits whenever a log backup would.
	if !s.mayBeginBackup(chain.Log, databaseOutsideGroup) || !s.isDue(&s.inventory.surveyJob) {
		return
	}

	s.inventory.surveysBegun++
	number := s.inventory.surveysBegun
	began := s.monotonicNow()

	pause := surveyInterval
	if s.policy.Mode == backup.ModeExternal {
		pause = externalSurveyInterval
	}

	query := tsql.BackupSurvey{
		IncludeGroupDatabases: scope.asPrimary,
		IncludeAutoClose:      s.policy.Mode != backup.ModeExternal,
		Progress:              s.queue.runningDataBackup() != nil,
	}
	knownNonCopies := s.inventory.familiesOfNonCopies()

	s.startBackgroundJob(&s.inventory.surveyJob, pause, 2*statementTimeout, func(ctx context.Context) func() {
		result, err := s.readServer(ctx, query, knownNonCopies)

		return func() {
			s.recordProblem(reasonSurvey, backup.SeverityNote, "cannot read which databases need backups", "", err)

			s.inventory.currentSurveyNumber = 0
			if err != nil {
				s.inventory.surveyJob.dueAt = s.monotonicNow() + rules.FirstPause
				return
			}

			s.replaceInventory(result, scope)
			s.inventory.currentSurveyNumber = number
			s.inventory.surveyedScope = scope
			s.inventory.paceSurveys(s.monotonicNow() - began)
		}
	})
}

// replaceInventory replaces the list of the server's databases with what a survey has found, and decides which of them
// get scheduled backups. A database that was already known keeps its backup state.
func (s *surveyor) replaceInventory(result surveyResult, scope surveyScope) {
	previousByName := s.inventory.databasesByName

	previousByID := map[int64]*database{}
	for _, db := range s.inventory.databases {
		previousByID[db.id] = db
	}

	s.inventory.databases = nil
	s.inventory.databasesByName = map[string]*database{}
	s.inventory.scheduledDatabases = nil
	s.inventory.ignoresCase = result.ignoresCase
	s.inventory.volumes = result.volumes
	busyDatabases := s.deps.BusyDatabases()

	for _, found := range result.databases {
		db := previousByName[found.Name]
		if db != nil && found.Family == "" {
			found.Family = db.Family // A database that is not open does not show its family.
		}

		isSameDatabase := db != nil && db.Family == found.Family && db.InGroup == found.InGroup
		// After a change of the primary, what was known about a database of the group is out of date.
		if !isSameDatabase || (found.InGroup && scope != s.inventory.surveyedScope) {
			db = &database{}
			db.Renamed = hadBackupsBefore(previousByID[found.id], found.Family)
		}

		found.SeedingEnds = found.SeedingEnds || s.expectsShortSeeding(db, found, busyDatabases)
		s.updateDatabase(db, found, result.at)
		s.inventory.databases = append(s.inventory.databases, db)
		s.inventory.databasesByName[found.Name] = db

		db.skipReason = s.inventory.whySkipped(db, busyDatabases, result.ignoredDatabases)
		if db.skipReason == "" {
			s.inventory.scheduledDatabases = append(s.inventory.scheduledDatabases, &db.Database)
		}

		if job := s.queue.runningDataBackup(); job != nil && job.db == db && found.backupPercent != nil {
			job.recordProgress(*found.backupPercent, s.monotonicNow())
		}
	}

	s.inventory.updateTemporarilySkipped()
	s.foreign.assignForeignBackups()
	s.noteClock(result)

	if s.isManaged() {
		s.inventory.slots = s.schedule.Slots(result.at, s.inventory.scheduledDatabases)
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
func (s *surveyor) expectsShortSeeding(db *database, found surveyedDatabase, busyNames []string) bool {
	isNewInGroup := found.InGroup && db.LastLog.At.IsZero()
	isSmall := found.DataBytes <= agops.MaxSizeWithoutConsent

	return isNewInGroup && isSmall && s.inventory.containsName(busyNames, found.Name)
}

// updateDatabase updates the state of a database with the facts that a survey has just read from SQL Server.
func (s *surveyor) updateDatabase(db *database, found surveyedDatabase, surveyedAt time.Time) {
	found.SeedingEnds = found.SeedingEnds || s.deps.Seeding.IsJoining(found.Name)
	logWasBackedUp := db.NextLogBackupLSN != found.NextLogBackupLSN

	db.id = found.id
	db.RestoredAt = s.Objects.Get().Restores.LastRecoveredAt(found.Name)
	db.Observe(found.Facts, surveyedAt)

	// A log backup that this server cannot account for may be one of other software, so msdb is read at once.
	if logWasBackedUp && db.MayHaveForeignLogBackup() && db.minSurveyForLogBackup <= s.inventory.surveysBegun {
		s.foreign.readJob.dueAt = 0
	}

	if found.wasCheckedForCopy {
		db.isRestoredCopy = found.isRestoredCopy
		db.wasCheckedForCopy = true
	}
}
