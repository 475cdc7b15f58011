//go:build linux

package backups

import (
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
)

// inventory holds what the last survey has found, and when the next one is due. A survey is one reading of the server's
// databases.
type inventory struct {
	*loopState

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
	// hasUnrepairedLoss is true from the loss of a backup until the archive's small objects are checked, which may be
	// lost too.
	hasUnrepairedLoss bool
}

// surveyScope is the server's role and epoch, which decide which databases a survey covers.
type surveyScope struct {
	asPrimary bool
	epoch     int64
}

// currentScope returns the server's role and epoch, which decide which databases a survey covers.
func (e *environment) currentScope() surveyScope {
	return surveyScope{asPrimary: e.serverState.isPrimary, epoch: e.serverState.primaryTerm.Epoch}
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
	// hungBackups counts the data backups that were canceled for a lack of progress.
	hungBackups int
	// neededSizes has the sizes in the [spaceBudget] of the last data backup.
	neededSizes map[string]int64
	// unnamedTDE has the thumbprints of the certificates that were seen to protect the database, and that no backup has
	// named since.
	unnamedTDE []string
	archiveReading
}

// requestSurvey makes the next survey due at once.
func (inv *inventory) requestSurvey() { inv.surveyJob.dueAt = 0 }

// requestSurveyWithin makes the next survey due after a pause, unless it is due sooner.
func (inv *inventory) requestSurveyWithin(pause time.Duration) {
	inv.surveyJob.dueAt = min(inv.surveyJob.dueAt, inv.monotonicNow()+pause)
}

// hasAllDatabases reports whether the last survey covers the databases of the group, or the server has no group.
func (inv *inventory) hasAllDatabases() bool {
	return inv.Config.Group == "" || inv.surveyedScope.asPrimary
}

// paceSurveys sets when the server's databases are surveyed next. A slow survey gets a longer pause, so that surveys
// put little load on the server. The pause always ends by the time that the next log backups are due.
func (inv *inventory) paceSurveys(surveyDuration time.Duration) {
	if inv.surveyJob.dueAt == 0 { // Another survey was requested during this one.
		return
	}

	inv.surveyJob.dueAt = max(inv.surveyJob.dueAt, inv.monotonicNow()+pausePerSurveyDuration*surveyDuration)
	if inv.isManaged() && !inv.slots.Next.IsZero() {
		inv.surveyJob.dueAt = min(inv.surveyJob.dueAt, inv.monotonicNow()+inv.slots.Next.Sub(inv.now()))
	}
}

// familiesOfNonCopies maps the names of the databases that are known not to be restored copies to their families. The
// next survey need not check those again.
func (inv *inventory) familiesOfNonCopies() map[string]string {
	families := map[string]string{}
	for _, db := range inv.databases {
		if db.wasCheckedForCopy && !db.isRestoredCopy {
			families[db.Name] = db.Family
		}
	}

	return families
}

// updateTemporarilySkipped lists the databases that get no backups only for a short time: those that are being
// replaced, are new, or are used by a task. Their problems stay in the status in the meantime.
func (inv *inventory) updateTemporarilySkipped() {
	inv.temporarilySkipped = nil

	for _, replacement := range inv.Objects.Get().Replacements {
		name := replacement.Task.Source.Database
		db := inv.databasesByName[name]

		isInactive := db == nil || db.skipReason != ""
		if replacement.Ended.IsZero() && isInactive {
			inv.temporarilySkipped = append(inv.temporarilySkipped, name)
		}
	}

	for _, db := range inv.databases {
		if db.skipReason == skippedAsNew || db.skipReason == skippedAsBusy {
			inv.temporarilySkipped = append(inv.temporarilySkipped, db.Name)
		}
	}
}

// whySkipped returns the reason why a database gets no scheduled backups, or "" if it gets them. busyNames are the
// databases on which tasks are working. neverJoiningNames are those that the spec keeps out of the group.
func (inv *inventory) whySkipped(db *database, busyNames, neverJoiningNames []string) string {
	switch {
	case db.System && (!inv.isManaged() || !inv.ownsArchive()):
		return skippedAsSystem
	case inv.containsName(inv.policy.Excluded, db.Name):
		return skippedAsExcluded
	case db.State == stateRestoring, db.State == stateStandby:
		return "it is " + db.State
	case db.InGroup || db.System || !inv.isManaged():
		return ""
	// The remaining cases concern user databases outside the group.
	case db.isRestoredCopy, inv.Objects.Get().UnmanagedDatabases().Has(db.Name):
		return "it is a restored copy, or is left over from the group"
	case db.History != nil && !db.History.Empty():
		return "" // The reasons below only delay a first backup.
	case inv.containsName(busyNames, db.Name):
		return skippedAsBusy
	case inv.serverState.isPrimary &&
		!inv.containsName(neverJoiningNames, db.Name) &&
		db.SeenAt.Sub(db.SeenSince) < joinTimeout:
		return skippedAsNew
	}

	return ""
}

const (
	skippedAsSystem   = "it is a system database"
	skippedAsExcluded = "it is in spec.backup.excludedDatabases"
)

// These reasons only delay the first backup of a database outside the group.
const (
	skippedAsNew  = "it is new and may join the group"
	skippedAsBusy = "a task is working on it"
)

// whyInUse returns the work that keeps a database from getting a backup until it has ended, or "".
func (inv *inventory) whyInUse(name string) string {
	db := inv.databasesByName[name]

	switch {
	case db != nil && db.skipReason == skippedAsBusy:
		return skippedAsBusy
	case db != nil && db.isScheduledOrNew(), inv.containsName(inv.policy.Excluded, name):
		return ""
	case inv.hasAllDatabases() && slices.Contains(inv.temporarilySkipped, name):
		return "it is being replaced"
	}

	return ""
}

// containsName reports whether a list has a database name. It ignores case if the server does.
func (inv *inventory) containsName(list []string, name string) bool {
	return slices.ContainsFunc(list, func(n string) bool {
		return n == name || (inv.ignoresCase && strings.EqualFold(n, name))
	})
}

// databaseOf returns the database of this server that a backup was taken of, or nil if the server does not have it.
func (inv *inventory) databaseOf(set chain.Set) *database {
	if db := inv.databasesByName[set.Database]; db != nil &&
		db.Family == set.Family &&
		inv.serverNameInArchive(db) == set.Server {
		return db
	}

	return nil
}

// isScheduledOrNew reports whether the database gets scheduled backups, or is skipped only because it is new.
func (db *database) isScheduledOrNew() bool {
	return db.skipReason == "" || db.skipReason == skippedAsNew
}

// neededCertificates returns the sorted thumbprints of the certificates that the backups of all databases need.
func (inv *inventory) neededCertificates() []string {
	var needed []string
	for _, db := range inv.databases {
		needed = append(needed, db.neededCertificates()...)
	}

	slices.Sort(needed)

	return slices.Compact(needed)
}

// neededCertificates returns the thumbprints of the certificates that any backup of the database in the archive needs.
func (db *database) neededCertificates() []string {
	if db.tail == nil || db.skipReason != "" {
		return nil
	}

	return db.certificateUses.Thumbprints()
}
