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

// report is what the loop has published.
type report struct {
	backup.Summary
	seeds ag.Seeds
	// primary is true if the report was built while the server was the primary.
	primary   bool
	tolerance time.Duration
	databases []databaseReport
	// userDatabaseCount counts the user databases, with or without backups.
	userDatabaseCount int
}

// databaseReport has the values of one database's metrics.
type databaseReport struct {
	name string
	// known is true if the archive was read. A zero time then means that there is no such backup.
	known, hasLogs                 bool
	full, differential, log, until time.Time
	// untilFull is the time until the transaction log is full. It is zero if the log does not grow.
	untilFull time.Duration
	// testable is what a restore test needs to know, if the database is online.
	testable backup.Testable
	online   bool
	// fullHasTDE is false if the store has, or may have, a newest full backup from before TDE.
	fullHasTDE bool
}

// Summary returns the state of the backups from memory, or nil before the loop has run.
func (s *Scheduler) Summary() *backup.Summary {
	published := s.published.Load()
	if published == nil {
		return nil
	}

	summary := published.Summary
	if facts := s.View.Snapshot(); published.primary != (facts.LastRole == ag.RolePrimary) {
		summary.Known = false
	}

	return &summary
}

// publishReport builds the report from the current state, and makes it available to other goroutines.
func (a *archiver) publishReport() {
	a.markDataBackupsUnderway()

	// While the store as a whole works, the first upload that fails is shown as the store's failure.
	situation := a.currentSituation()
	failing := slices.IndexFunc(a.entries, func(e *entry) bool { return e.isFinished() && e.failure.Failing() })
	if failing >= 0 && !situation.Store.Failing() {
		situation.Store = a.entries[failing].failure
	}

	problems := slices.Concat(
		a.generalProblems(situation), a.lossProblems(), a.certificateProblems(), a.rightsProblems(),
	)

	awaitsEncryption := a.awaitsEncryptionProblem(situation)
	if awaitsEncryption.Reason != "" && len(a.active) > 0 {
		problems = slices.Insert(problems, 0, awaitsEncryption)
	}

	problems = a.addProblemsOfTemporarilySkipped(problems)
	next := &report{
		Summary: rules.Summarize(situation, a.active, problems...),
		primary: a.surveyedScope.primary,
		seeds:   a.computeSeeds(situation),
	}

	// It is enough that the archive was opened once, because what was read of it stays true while the store fails.
	knowsArchive := !a.isManaged() || a.archive != nil
	knowsServer := a.currentSurvey != 0 && a.scanned
	next.Known = next.Known && knowsServer && knowsArchive

	if a.isManaged() {
		a.addStoreDetails(next, situation)

		if awaitsEncryption.Reason != "" {
			next.Obstacles = []backup.Problem{awaitsEncryption}
		}
	}

	for _, entry := range a.entries {
		if entry.isFinished() {
			next.SpoolFiles++
			next.SpoolBytes += entry.bytes
		}
	}

	for _, db := range a.active {
		if !db.System {
			next.databases = append(next.databases, a.reportOn(db, situation))
		}
	}

	for _, db := range a.databases {
		if !db.System && !db.restored && !a.Config.Containment().System(db.Name) {
			next.userDatabaseCount++
		}
	}

	a.published.Store(next)
}

// addStoreDetails fills in the fields of a report that only the mode Managed has.
func (a *archiver) addStoreDetails(next *report, situation rules.Situation) {
	next.Store = a.policy.Store.Host()
	next.Place = a.policy.Store.Digest()
	next.Archive = a.policy.Archive
	next.NeedsNewArchive = a.needsNewArchive()
	next.Running = a.dataBackupProgress()
	next.Access = new(a.access)
	next.NeededSizes = a.neededSizes(situation)
	next.Encryption = a.encryptionReport(situation)
	next.tolerance = max(a.slots.Tolerance(), a.policy.Tolerance())

	if !a.hasConflict() {
		next.NextTry = situation.Store.Retry
	}
}

// addProblemsOfTemporarilySkipped adds the problems that the last report had for databases that are skipped for a short
// time. A problem is not solved merely because its database is not being checked.
func (a *archiver) addProblemsOfTemporarilySkipped(problems []backup.Problem) []backup.Problem {
	for _, previous := range cmp.Or(a.published.Load(), &report{}).Problems {
		isSame := func(other backup.Problem) bool {
			return other.Database == previous.Database && other.Reason == previous.Reason
		}
		if a.containsName(a.temporarilySkipped, previous.Database) && !slices.ContainsFunc(problems, isSame) {
			problems = append(problems, previous)
		}
	}

	return problems
}

// reportOn returns the part of the report about one database.
func (a *archiver) reportOn(db *rules.Database, situation rules.Situation) databaseReport {
	result := databaseReport{
		name:    db.Name,
		hasLogs: db.HasLogs(),
		online:  db.State == "",
		testable: backup.Testable{
			Name:      db.Name,
			Bytes:     db.DataBytes + db.Log.Size,
			Encrypted: db.Encrypted || situation.Encrypts || len(a.byName[db.Name].tailThumbprints()) > 0,
			ReadOnly:  db.ReadOnly,
			Logged:    db.HasLogs() && !db.NextLog.IsZero() && !db.LogsPaused(situation),
		},
	}

	history := db.History
	if history != nil {
		hasNoBackups := history.Empty() && !db.DataUnderway
		result.fullHasTDE = history.Full.TDE || hasNoBackups
	}

	if remaining, grows := db.TimeUntilLogFull(situation.Free); grows {
		result.untilFull = max(remaining, time.Second)
	}

	if !a.isManaged() || db.State == rules.StateOffline {
		return result
	}

	switch {
	case history == nil:
		// A store that cannot be read counts as one without backups, because an alert must not depend on reading it.
		result.known = situation.Store.Failing()
	case history.Empty():
		result.known = true
	default:
		result.known = true
		result.full = history.Full.Finish
		result.differential = history.Differential.Finish
		result.log = history.Log.Finish
		result.until = history.Until
	}

	return result
}

// generalProblems returns the problems that concern no single database. A failure of the store or of the survey begins
// as a note, and counts as failing once it has lasted longer than the policy tolerates.
func (a *archiver) generalProblems(situation rules.Situation) (problems []backup.Problem) {
	if situation.Store.Failing() && !a.hasConflict() {
		// The age of the backlog in the spool covers the part of the failure from before this run.
		severity := backup.SeverityNote
		if situation.Now.Sub(situation.Store.Since) > a.policy.Tolerance() || a.logBacklog() > a.policy.Tolerance() {
			severity = backup.SeverityFailing
		}

		problems = append(problems, situation.Store.Problem(severity))
	}

	if problem, ok := a.conflict.asProblem(situation.Now, a.hasConflict()); ok {
		problems = append(problems, problem)
	}

	for _, reason := range slices.Sorted(maps.Keys(a.problemsByReason)) {
		problem := a.problemsByReason[reason]
		if reason == reasonSurvey && a.isManaged() && situation.Now.Sub(problem.Since) > a.policy.Tolerance() {
			problem.Severity = backup.SeverityFailing
		}

		problems = append(problems, problem)
	}

	return problems
}

// dataBackupProgress returns the progress of the running full or differential backup or of its upload, or nil.
func (a *archiver) dataBackupProgress() *backup.Progress {
	if job := a.dataJob(); job != nil {
		return &backup.Progress{Database: job.facts.Name, Step: kindLabel(job.Kind) + " backup", Percent: job.percent}
	}

	if entry := a.dataEntry(); entry != nil && entry.busy {
		return &backup.Progress{
			Database: entry.set.Database,
			Step:     "upload of the " + kindLabel(entry.set.Kind) + " backup",
			Percent:  entry.percent,
		}
	}

	return nil
}
