//go:build linux

package backups

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// reporter collects the state and the problems of the other parts, and publishes them as a report.
type reporter struct {
	*loopState

	outbox       *outbox
	inventory    *inventory
	store        *storeConnection
	certificates *certificateTracker
	reader       *archiveReader
	queue        *jobQueue
	keeper       *keeper
	maintenance  *maintenance
}

// report is what the loop has published.
type report struct {
	backup.Summary
	seeds ag.Seeds
	// builtAsPrimary is true if the report was built while the server was the primary.
	builtAsPrimary bool
	tolerance      time.Duration
	databases      []databaseReport
	// restorable has all user databases, also those without backups.
	restorable []backup.Restorable
	// lastBackups is nil unless the databases and the archive are known.
	lastBackups *backup.LastBackups
	// userDatabaseCount counts the user databases, with or without backups.
	userDatabaseCount int
	// neededCertificates has the thumbprints that the backups in the archive need.
	neededCertificates []string
}

// databaseReport has the values of one database's metrics.
type databaseReport struct {
	name string
	// backupsAreKnown is true if the archive was read. A zero time then means that there is no such backup.
	backupsAreKnown, hasLogs                              bool
	lastFullAt, lastDifferentialAt, lastLogAt, savedUntil time.Time
	// timeUntilLogFull is the time until the transaction log is full. It is zero if the log does not grow.
	timeUntilLogFull time.Duration
	// testable is what a restore test needs to know, if the database is online.
	testable backup.Testable
	online   bool
	// fullHasTDE is false if the store has, or may have, a newest full backup from before TDE.
	fullHasTDE bool
	// isLogDamaged is true if the last log backup has failed because of damage.
	isLogDamaged bool
}

// HasDamagedLog reports, from memory, whether the last log backup of a database has failed because of damage.
func (s *Scheduler) HasDamagedLog(database string) bool {
	return slices.ContainsFunc(cmp.Or(s.publishedReport.Load(), &report{}).databases, func(db databaseReport) bool {
		return db.name == database && db.isLogDamaged
	})
}

// Summary returns the state of the backups for the status, from memory. It is nil before the loop has run.
func (s *Scheduler) Summary() *backup.Summary {
	published := s.publishedReport.Load()
	if published == nil {
		return nil
	}

	summary := published.Summary
	summary.Known = summary.Known && !s.isOfOtherRole(published)

	return &summary
}

// isOfOtherRole reports whether a report is from before a change of role, and so covers the wrong databases.
func (s *Scheduler) isOfOtherRole(published *report) bool {
	return published.builtAsPrimary != (s.View.Snapshot().LastRole == ag.RolePrimary)
}

// publishReport builds the report on the backups, with their problems and the state of each database, and publishes it.
// The status and the metrics are served from that report, so they never wait for the loop.
func (r *reporter) publishReport() {
	r.queue.markDataBackupsUnderway()

	// While the store as a whole works, the first upload that fails is shown as the store's failure.
	situation := r.queue.currentSituation()
	firstFailedUpload := slices.IndexFunc(r.outbox.backups, func(e *spooledBackup) bool {
		return e.isFinished() && e.failure.Failing()
	})
	if firstFailedUpload >= 0 && !situation.StoreFailure.Failing() {
		situation.StoreFailure = r.outbox.backups[firstFailedUpload].failure
	}

	problems := slices.Concat(
		r.generalProblems(
			situation,
		),
		r.reader.lossProblems(),
		r.certificates.certificateProblems(),
		r.store.rightsProblems(),
		r.keeper.keepProblems(),
		r.queue.stallProblems(situation),
		r.outbox.unreadableBackupProblems(situation.Now),
	)

	awaitsEncryption := r.inventory.awaitsEncryptionProblem(situation)
	if awaitsEncryption.Reason != "" && len(r.inventory.scheduledDatabases) > 0 {
		problems = slices.Insert(problems, 0, awaitsEncryption)
	}

	problems = r.addProblemsOfTemporarilySkipped(problems)
	newReport := &report{
		Summary:        rules.Summarize(situation, r.inventory.scheduledDatabases, problems...),
		builtAsPrimary: r.inventory.surveyedScope.asPrimary,
		seeds:          r.inventory.computeSeeds(situation),
	}

	// It is enough that the archive was opened once, because what was read of it stays true while the store fails.
	knowsArchive := !r.isManaged() || r.store.archive != nil
	knowsServer := r.inventory.currentSurveyNumber != 0 && r.outbox.wasScanned
	newReport.Known = newReport.Known && knowsServer && knowsArchive

	if r.isManaged() {
		r.addStoreDetails(newReport, situation)

		if knowsServer && knowsArchive {
			newReport.lastBackups = r.assessLastBackups(situation)
		}

		if awaitsEncryption.Reason != "" {
			newReport.Obstacles = []backup.Problem{awaitsEncryption}
		}
	}

	r.addSpoolAndDatabases(newReport, situation)
	r.publishedReport.Store(newReport)
}

// addSpoolAndDatabases adds to a report the number and size of the backups that wait in the spool, the state of each
// user database that gets scheduled backups, and the number of all user databases.
func (r *reporter) addSpoolAndDatabases(newReport *report, situation rules.Situation) {
	for _, entry := range r.outbox.backups {
		if entry.isFinished() {
			newReport.SpoolFiles++
			newReport.SpoolBytes += entry.bytes
		}
	}

	for _, db := range r.inventory.scheduledDatabases {
		if !db.System {
			newReport.databases = append(newReport.databases, r.reportOn(db, situation))
		}
	}

	for _, db := range r.inventory.databases {
		if !db.System && !db.isRestoredCopy && !r.Config.Containment().IsSystemDatabase(db.Name) {
			newReport.userDatabaseCount++
		}

		if !db.System && r.isManaged() {
			newReport.restorable = append(newReport.restorable, r.inventory.restorableOf(db, situation))
		}
	}
}

// addStoreDetails adds to a report what concerns the backup store: where it is, what is being uploaded, its permissions
// and the encryption. Only a server whose backups the operator manages has those.
func (r *reporter) addStoreDetails(newReport *report, situation rules.Situation) {
	newReport.Store = r.policy.Store.Host()
	newReport.Place = r.policy.Store.Digest()
	newReport.Archive = r.policy.Archive
	newReport.NeedsNewArchive = r.store.needsNewArchive()
	newReport.Running = r.queue.dataBackupProgress()
	newReport.Access = new(r.store.access)
	newReport.NeededSizes = r.inventory.neededSizes(situation)
	newReport.neededCertificates = r.inventory.neededCertificates()
	newReport.Encryption = r.certificates.encryptionReport(situation)
	newReport.tolerance = max(r.inventory.slots.Tolerance(), r.policy.Tolerance())

	if check := r.maintenance.predecessors; r.ownsArchive() && check.askedWith.archive == r.store.archive {
		newReport.Predecessors = check.found
	}

	if !r.store.hasConflict() {
		newReport.NextTry = situation.StoreFailure.Retry
	}
}

// addProblemsOfTemporarilySkipped carries problems over from the last report, for the databases that get no backups for
// a short time, as during a replacement. A problem is not solved merely because its database is not being checked.
func (r *reporter) addProblemsOfTemporarilySkipped(problems []backup.Problem) []backup.Problem {
	for _, previous := range cmp.Or(r.publishedReport.Load(), &report{}).Problems {
		isSame := func(other backup.Problem) bool {
			return other.Database == previous.Database && other.Reason == previous.Reason
		}
		if r.inventory.containsName(r.inventory.temporarilySkipped, previous.Database) &&
			!slices.ContainsFunc(problems, isSame) {
			problems = append(problems, previous)
		}
	}

	return problems
}

// reportOn returns the values of one database that the metrics and the restore test need, such as its size and the
// times of its newest backups.
func (r *reporter) reportOn(db *rules.Database, situation rules.Situation) databaseReport {
	result := databaseReport{
		name:         db.Name,
		hasLogs:      db.HasLogs(),
		online:       db.State == "",
		isLogDamaged: db.LogFailure.Reason == rules.ReasonDamagedPages,
		testable: backup.Testable{
			Name:  db.Name,
			Bytes: db.DataBytes + db.Log.Size,
			Encrypted: db.Encrypted || situation.Encrypts ||
				len(r.inventory.databasesByName[db.Name].tailThumbprints()) > 0,
			ReadOnly: db.ReadOnly,
			Logged:   db.HasLogs() && !db.NextLogBackupLSN.IsZero() && !db.LogsPaused(situation),
		},
	}

	history := db.History
	if history != nil {
		// If there is no backup yet, none can be from before TDE.
		hasNoBackups := history.Empty() && !db.DataUnderway
		result.fullHasTDE = history.Full.TDE || hasNoBackups
	}

	if remaining, grows := db.TimeUntilLogFull(situation.LogVolumeFree); grows {
		result.timeUntilLogFull = max(remaining, time.Second)
	}

	if !r.isManaged() || db.State == rules.StateOffline {
		return result
	}

	switch {
	case history == nil:
		// A store that cannot be read counts as one without backups, because an alert must not depend on reading it.
		result.backupsAreKnown = situation.StoreFailure.Failing()
	case history.Empty():
		result.backupsAreKnown = true
	default:
		restorable := db.Restorable(situation)
		result.backupsAreKnown = restorable.Limit != backup.LimitUnread || situation.StoreFailure.Failing()
		result.lastFullAt = history.Full.Finish
		result.lastDifferentialAt = history.Differential.Finish
		result.lastLogAt = history.Log.Finish
		result.savedUntil = restorable.SavedUntil
	}

	return result
}

// generalProblems returns the problems that concern no single database. A failure of the store, of the survey (the
// reading of the server's databases) or of the start of a term begins as a note. It counts as failing once it has
// lasted longer than the policy tolerates.
func (r *reporter) generalProblems(situation rules.Situation) (problems []backup.Problem) {
	if situation.StoreFailure.Failing() && !r.store.hasConflict() {
		// The age of the backlog in the spool covers the part of the failure from before this run.
		severity := backup.SeverityNote
		if situation.Now.Sub(situation.StoreFailure.Since) > r.policy.Tolerance() ||
			r.outbox.logBacklog() > r.policy.Tolerance() {
			severity = backup.SeverityFailing
		}

		problems = append(problems, situation.StoreFailure.Problem(severity))
	}

	if problem, ok := r.conflict.asProblem(situation.Now, r.store.hasConflict()); ok {
		problems = append(problems, problem)
	}

	for _, reason := range slices.Sorted(maps.Keys(r.problemsByReason)) {
		problem := r.problemsByReason[reason]
		if r.isLeftToPrimary(problem, situation.Now) {
			continue
		}

		preventsBackups := reason == reasonSurvey || reason == reasonTermUnknown
		if preventsBackups && r.isManaged() && situation.Now.Sub(problem.Since) > r.policy.Tolerance() {
			problem.Severity = backup.SeverityFailing
		}

		problems = append(problems, problem)
	}

	return problems
}

// isLeftToPrimary reports whether a problem is one that only the primary can end. A replica that no longer does that
// work would otherwise report it until its pod is replaced.
func (r *reporter) isLeftToPrimary(problem backup.Problem, now time.Time) bool {
	if r.ownsArchive() {
		return false
	}

	switch problem.Reason {
	case reasonRetentionFailed, reasonRetentionHeld, reasonPredecessorsUnread, reasonTermUnknown:
		return true
	case reasonObjectsLost:
		// A secondary can notice a loss first. The primary's retention finds it within a day.
		return now.Sub(problem.Since) > oneDay
	}

	return slices.ContainsFunc(r.deps.Hooks, func(hook Hook) bool { return hook.Reason == problem.Reason })
}
