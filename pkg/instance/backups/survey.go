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
	// surveyInterval is the longest pause between two surveys, and externalSurveyInterval that pause in
	// the mode External.
	surveyInterval         = 30 * time.Second
	externalSurveyInterval = 5 * time.Minute
	// surveyShare keeps surveys of many databases to one part in so many of the time.
	surveyShare = 20
	// joinTimeout is how long a new database outside the group waits for its first backup, because it
	// may be about to join.
	joinTimeout  = time.Minute
	reasonSurvey = "SurveyFailed"
)

// inventory is what the last survey has found.
type inventory struct {
	surveyJob backgroundJob
	// surveysBegun counts those that were begun. seen is the number of the one that the rest is from, or 0 if
	// that has failed.
	surveysBegun, currentSurvey int
	// surveyedScope is the standing in which it began.
	surveyedScope surveyScope
	// databases are in the server's order. active are those that get scheduled backups.
	databases   []*database
	byName      map[string]*database
	active      []*rules.Database
	ignoresCase bool
	slots       rules.Slots
	space       spool.Volumes
	// temporarilySkipped names the databases that are not active for a short time: they are being replaced, or are
	// about to join the group.
	temporarilySkipped []string
}

// surveyScope decides which databases a survey covers.
type surveyScope struct {
	primary bool
	epoch   int64
}

func (s *Scheduler) currentScope() surveyScope {
	return surveyScope{primary: s.serverState.primary, epoch: s.serverState.primaryTerm.Epoch}
}

// database is a database of this server. One that is renamed, joins the group or is created again is another one.
type database struct {
	rules.Database
	id int64
	// skipReason is why it gets no scheduled backups, or "".
	skipReason string
	// restored is true for a copy that was restored to look at, and examined once that is known.
	restored, examined bool
	// nextLogFromSurvey and nextDataFromSurvey are the first surveys that show the effect of its last
	// backup of each kind.
	nextLogFromSurvey, nextDataFromSurvey int
	// neededSizes are those in the [budget] of its last data backup.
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

func (a *archiver) surveyIfDue() {
	as := a.currentScope()
	if !a.serverState.serving || (as != a.surveyedScope && a.currentSurvey != 0) {
		a.needsReplan = a.needsReplan || a.currentSurvey != 0
		a.currentSurvey = 0
		a.surveyJob.next = 0
	}

	if !a.mayBegin(chain.Log, false) || !a.isDue(&a.surveyJob) { // also a survey must not delay a promotion
		return
	}

	a.surveysBegun++
	number, began, pause := a.surveysBegun, a.monotonicNow(), surveyInterval
	if a.policy.Mode == backup.ModeExternal {
		pause = externalSurveyInterval
	}

	ask := tsql.BackupSurvey{
		Grouped:  as.primary,
		Closed:   a.policy.Mode != backup.ModeExternal,
		Progress: a.dataJob() != nil,
	}
	ordinary := a.ordinaryDatabases()
	a.startBackgroundJob(&a.surveyJob, pause, 2*statementTimeout, func(ctx context.Context) func() {
		found, err := a.readServer(ctx, ask, ordinary)

		return func() {
			a.recordProblem(reasonSurvey, backup.SeverityNote, "cannot read which databases need backups", "", err)

			a.currentSurvey = 0
			if err != nil {
				a.surveyJob.next = a.monotonicNow() + rules.FirstPause
				return
			}

			a.replaceInventory(found, as)
			a.currentSurvey = number
			a.surveyedScope = as
			a.paceSurveys(a.monotonicNow() - began)
		}
	})
}

// paceSurveys moves the next survey to the next slot for log backups if that comes first.
func (a *archiver) paceSurveys(took time.Duration) {
	if a.surveyJob.next == 0 { // it was asked for meanwhile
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

// replaceInventory replaces the inventory.
func (a *archiver) replaceInventory(found surveyResult, as surveyScope) {
	before := a.byName
	byID := map[int64]*database{}
	for _, db := range a.databases {
		byID[db.id] = db
	}

	a.databases = nil
	a.byName = map[string]*database{}
	a.active = nil
	a.ignoresCase = found.ignoresCase

	a.space = found.space
	busy := a.deps.Busy()
	for _, f := range found.databases {
		db := before[f.Name]
		if db != nil && f.Family == "" {
			f.Family = db.Family // a database that is not open does not show it
		}

		if db == nil || db.Family != f.Family || db.Grouped != f.Grouped || (f.Grouped && as != a.surveyedScope) {
			old := byID[f.id]
			db = &database{}
			db.Renamed = old != nil &&
				old.Family == f.Family &&
				old.History != nil &&
				(old.Renamed || !old.History.Empty())
		}

		f.SeedingEnds = f.SeedingEnds || (a.Joining != nil && a.Joining(f.Name))

		moved := db.NextLog != f.NextLog
		db.id, db.Restored = f.id, a.Objects.Get().Restores.Recovered(f.Name)
		if db.Observe(f.Facts, found.at); moved && db.Surprised() && db.nextLogFromSurvey <= a.surveysBegun {
			a.foreignJob.next = 0
		}

		if f.examined {
			db.restored = f.restored
			db.examined = true
		}

		a.databases = append(a.databases, db)

		a.byName[f.Name] = db
		db.skipReason = a.whySkipped(db, busy, found.ignored)
		if db.skipReason == "" {
			a.active = append(a.active, &db.Database)
		}

		if j := a.dataJob(); j != nil && j.db == db {
			j.percent = f.percent
		}
	}

	a.updateTemporarilySkipped()
	a.assignForeignBackups()
	a.noteClock(found)

	if a.isManaged() {
		a.slots = a.schedule.Slots(found.at, a.active)
	}
}

func (a *archiver) updateTemporarilySkipped() {
	a.temporarilySkipped = nil
	for _, n := range a.Objects.Get().Replacements {
		if db := a.byName[n.Task.Source.Database]; n.Ended.IsZero() && (db == nil || db.skipReason != "") {
			a.temporarilySkipped = append(a.temporarilySkipped, n.Task.Source.Database)
		}
	}

	for _, db := range a.databases {
		if db.skipReason == skippedAsNew || db.skipReason == skippedAsBusy {
			a.temporarilySkipped = append(a.temporarilySkipped, db.Name)
		}
	}
}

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
	case db.restored, a.Objects.Get().Apart().Has(db.Name):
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

// These keep a database outside the group from its first backup only.
const (
	skippedAsNew  = "it is new and may join the group"
	skippedAsBusy = "a task is working on it"
)

// containsName reports whether a list has a name, compared as the server does.
func (a *archiver) containsName(list []string, name string) bool {
	return slices.ContainsFunc(list, func(n string) bool {
		return n == name || (a.ignoresCase && strings.EqualFold(n, name))
	})
}
