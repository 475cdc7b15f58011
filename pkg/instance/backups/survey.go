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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// surveyInterval is the longest pause between two surveys, and externalSurveyInterval is that pause in
	// the mode External.
	surveyInterval         = 30 * time.Second
	externalSurveyInterval = 5 * time.Minute
	// surveyShare is the least ratio of the pause after a survey to the survey's duration.
	surveyShare = 20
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
	// currentSurvey is the number of the survey that the other fields are from. It is 0 while they are out of date.
	currentSurvey int
	// surveyedScope is the role in which that survey began.
	surveyedScope surveyScope
	// databases are in the server's order.
	databases []*database
	byName    map[string]*database
	// active are the databases that get scheduled backups.
	active      []*rules.Database
	ignoresCase bool
	slots       rules.Slots
	space       spool.Volumes
	// temporarilySkipped names the databases that are not active for a short time, because they are being replaced or
	// are about to join the group.
	temporarilySkipped []string
}

// surveyScope is the server's role and epoch, which decide which databases a survey covers.
type surveyScope struct {
	primary bool
	epoch   int64
}

func (s *Scheduler) currentScope() surveyScope {
	return surveyScope{primary: s.serverState.primary, epoch: s.serverState.primaryTerm.Epoch}
}

// database is a database of this server. When a database is renamed, joins the group or is recreated, it
// gets a new value.
type database struct {
	rules.Database
	id int64
	// skipReason says why the database gets no scheduled backups, or is empty.
	skipReason string
	// restored is true for a copy that was restored for inspection. examined is true once that has been checked.
	restored, examined bool
	// nextLogFromSurvey and nextDataFromSurvey are the numbers of the first surveys that show the effect of the last
	// log backup and the last data backup. The next backup of that kind waits for that survey.
	nextLogFromSurvey, nextDataFromSurvey int
	// neededSizes has the sizes in the [spaceBudget] of the last data backup.
	neededSizes map[string]int64
	archiveReading
}

// surveyResult is the result of a survey.
type surveyResult struct {
	at          time.Time
	databases   []surveyedDatabase
	ignoresCase bool
	space       spool.Volumes
	ignored     []string
	// utcOffset is how far the server's clock is ahead of UTC.
	utcOffset time.Duration
}

type surveyedDatabase struct {
	rules.Facts
	id                 int64
	restored, examined bool
	percent            int
}

// surveyIfDue starts a survey when one is due. It first marks the inventory as out of date if the server is down, or if
// its role has changed.
func (a *archiver) surveyIfDue() {
	scope := a.currentScope()

	scopeHasChanged := scope != a.surveyedScope && a.currentSurvey != 0
	if !a.serverState.serving || scopeHasChanged {
		a.needsReplan = a.needsReplan || a.currentSurvey != 0
		a.currentSurvey = 0
		a.surveyJob.next = 0
	}

	// A survey must not delay a promotion either, so it waits whenever a log backup would.
	if !a.mayBegin(chain.Log, false) || !a.isDue(&a.surveyJob) {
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
		Grouped:  scope.primary,
		Closed:   a.policy.Mode != backup.ModeExternal,
		Progress: a.dataJob() != nil,
	}
	ordinary := a.ordinaryDatabases()

	a.startBackgroundJob(&a.surveyJob, pause, 2*statementTimeout, func(ctx context.Context) func() {
		result, err := a.readServer(ctx, query, ordinary)

		return func() {
			a.recordProblem(reasonSurvey, backup.SeverityNote, "cannot read which databases need backups", "", err)

			a.currentSurvey = 0
			if err != nil {
				a.surveyJob.next = a.monotonicNow() + rules.FirstPause
				return
			}

			a.replaceInventory(result, scope)
			a.currentSurvey = number
			a.surveyedScope = scope
			a.paceSurveys(a.monotonicNow() - began)
		}
	})
}

// paceSurveys sets the time of the next survey. It lengthens the pause after a slow survey, but never beyond the next
// scheduled time for log backups.
func (a *archiver) paceSurveys(took time.Duration) {
	if a.surveyJob.next == 0 { // Another survey was requested during this one.
		return
	}

	a.surveyJob.next = max(a.surveyJob.next, a.monotonicNow()+surveyShare*took)
	if a.isManaged() && !a.slots.Next.IsZero() {
		a.surveyJob.next = min(a.surveyJob.next, a.monotonicNow()+a.slots.Next.Sub(a.now()))
	}
}

// ordinaryDatabases returns the families of the databases that are known not to be restored copies, by name.
func (a *archiver) ordinaryDatabases() map[string]string {
	families := map[string]string{}
	for _, db := range a.databases {
		if db.examined && !db.restored {
			families[db.Name] = db.Family
		}
	}

	return families
}

// replaceInventory rebuilds the inventory from the result of a survey. A database that is still the same
// keeps its state.
func (a *archiver) replaceInventory(result surveyResult, scope surveyScope) {
	previousByName := a.byName

	previousByID := map[int64]*database{}
	for _, db := range a.databases {
		previousByID[db.id] = db
	}

	a.databases = nil
	a.byName = map[string]*database{}
	a.active = nil
	a.ignoresCase = result.ignoresCase
	a.space = result.space
	busy := a.deps.Busy()

	for _, found := range result.databases {
		db := previousByName[found.Name]
		if db != nil && found.Family == "" {
			found.Family = db.Family // A database that is not open does not show its family.
		}

		isSameDatabase := db != nil && db.Family == found.Family && db.Grouped == found.Grouped
		// After a change of the primary, what was known about a database of the group is out of date.
		if !isSameDatabase || (found.Grouped && scope != a.surveyedScope) {
			db = &database{}
			db.Renamed = hadBackupsBefore(previousByID[found.id], found.Family)
		}

		a.updateDatabase(db, found, result.at)
		a.databases = append(a.databases, db)
		a.byName[found.Name] = db

		db.skipReason = a.whySkipped(db, busy, result.ignored)
		if db.skipReason == "" {
			a.active = append(a.active, &db.Database)
		}

		if job := a.dataJob(); job != nil && job.db == db {
			job.percent = found.percent
		}
	}

	a.updateTemporarilySkipped()
	a.assignForeignBackups()
	a.noteClock(result)

	if a.isManaged() {
		a.slots = a.schedule.Slots(result.at, a.active)
	}
}

// hadBackupsBefore reports whether a database that is new to the inventory has backups under an earlier identity.
// previous is the database that had the same ID in the last survey, or nil.
func hadBackupsBefore(previous *database, family string) bool {
	if previous == nil || previous.Family != family || previous.History == nil {
		return false
	}

	return previous.Renamed || !previous.History.Empty()
}

// updateDatabase copies what a survey has found into a database.
func (a *archiver) updateDatabase(db *database, found surveyedDatabase, surveyedAt time.Time) {
	found.SeedingEnds = found.SeedingEnds || a.deps.Seeding.IsJoining(found.Name)
	logWasBackedUp := db.NextLog != found.NextLog

	db.id = found.id
	db.Restored = a.Objects.Get().Restores.LastRecoveredAt(found.Name)
	db.Observe(found.Facts, surveyedAt)

	// A log backup that this server cannot account for may be one of other software, so msdb is read at once.
	if logWasBackedUp && db.MayHaveForeignLogBackup() && db.nextLogFromSurvey <= a.surveysBegun {
		a.foreignJob.next = 0
	}

	if found.examined {
		db.restored = found.restored
		db.examined = true
	}
}

// updateTemporarilySkipped lists the databases that get no backups while they are replaced, are new, or
// are used by a task.
func (a *archiver) updateTemporarilySkipped() {
	a.temporarilySkipped = nil

	for _, replacement := range a.Objects.Get().Replacements {
		name := replacement.Task.Source.Database
		db := a.byName[name]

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

// whySkipped returns the reason why a database gets no scheduled backups, or "". busy names the databases on which
// tasks are working, and ignored those that never join the group.
func (a *archiver) whySkipped(db *database, busy, ignored []string) string {
	switch {
	case db.System && (!a.isManaged() || !a.ownsArchive()):
		return "it is a system database"
	case a.containsName(a.policy.Excluded, db.Name):
		return "it is in spec.backup.excludedDatabases"
	case db.State == stateRestoring, db.State == stateStandby:
		return "it is " + db.State
	case db.Grouped || db.System || !a.isManaged():
		return ""
	case db.restored, a.Objects.Get().Unmanaged().Has(db.Name):
		return "it is a restored copy, or is left over from the group"
	case db.History != nil && !db.History.Empty():
		return ""
	case a.containsName(busy, db.Name):
		return skippedAsBusy
	case a.serverState.primary && !a.containsName(ignored, db.Name) && db.SeenAt.Sub(db.SeenSince) < joinTimeout:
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
