package rules

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// The reasons of problems, besides those of the store.
const (
	ReasonLogNotBackedUp = "LogNotBackedUp"
	ReasonNoFullBackup   = "NoFullBackup"
	ReasonLate           = "NotRestorable"
	ReasonOverdue        = "FullBackupOverdue"
	ReasonHole           = backup.ReasonHole
	ReasonForeignLogs    = "ForeignLogBackups"
	ReasonForeignDiffs   = "ForeignDifferentials"
	ReasonSimple         = "SimpleRecovery"
	ReasonNotOnline      = "NotOnline"
	ReasonStretched      = "IntervalStretched"
	ReasonNoSpace        = backup.ReasonNoSpace
	ReasonLogFull        = backup.ReasonLogFull
	ReasonCanceled       = "Canceled"
	ReasonDamagedPages   = backup.ReasonDamagedPages
	ReasonBackupFailed   = backup.ReasonBackupFailed
)

// ReasonCertificateDropped is the problem of a certificate that backups need and the server lacks.
const ReasonCertificateDropped = "CertificateDropped"

// startupGracePeriod is how long the first log backup of a new instance manager may take before the age of the previous
// one counts as a problem.
const startupGracePeriod = time.Minute

// Summarize returns the backup status of a server: the time to which its databases can be restored, and the worst
// problems. extraProblems are those that the caller has found itself. The caller adds the state of the spool and the
// store.
func Summarize(situation Situation, databases []*Database, extraProblems ...backup.Problem) backup.Summary {
	summary := backup.Summary{Mode: situation.Mode, Known: true}

	anyDataUnderway := slices.ContainsFunc(databases, func(d *Database) bool { return d.DataUnderway })
	problems := slices.Clone(extraProblems)

	var restorable []backup.Restorable

	for _, database := range databases {
		problems = append(problems, database.findProblems(situation, anyDataUnderway)...)
		if situation.Mode == backup.ModeManaged && !database.System {
			database.addToSummary(situation, &summary)
			restorable = append(restorable, database.Restorable(situation))
		}
	}

	// These times must hold for all databases.
	if summary.Waiting > 0 || !summary.Known {
		summary.LastFull = time.Time{}
	} else {
		summary.From, summary.Until = backup.NewHeadline(restorable, situation.Now).CommonSpan()
	}

	if situation.Slots.Stretched {
		problems = append(problems, backup.Problem{
			Severity: backup.SeverityNote,
			Reason:   ReasonStretched,
			Message: fmt.Sprintf(
				"log backups are taken every %s, because so many databases would exceed the daily limit",
				humanize.Duration(situation.Slots.Interval),
			),
			Remedy: "raise spec.backup.maxLogBackupsPerDay or logIntervalSeconds, or move databases to another server",
		})
	}

	summary.Problems, summary.MoreProblems = selectWorstProblems(problems)
	if situation.Mode == backup.ModeManaged {
		summary.Obstacles, _ = selectWorstProblems(findObstacles(situation, databases))
	}

	return summary
}

// findObstacles returns what would make a backup of all user databases fail if it were requested now. That is the
// failure of the store, or else at most one problem for each database. A cause counts at once, even if no backup is
// late yet.
func findObstacles(situation Situation, databases []*Database) []backup.Problem {
	if situation.StoreFailure.Failing() {
		return []backup.Problem{situation.StoreFailure.Problem(backup.SeverityFailing)}
	}

	var obstacles []backup.Problem
	for _, database := range databases {
		if obstacle, found := database.findObstacle(situation); found {
			obstacles = append(obstacles, obstacle)
		}
	}

	return obstacles
}

// findObstacle returns what would keep a user database from being backed up now, if anything does.
func (d *Database) findObstacle(situation Situation) (obstacle backup.Problem, found bool) {
	dataBackupFails := d.DataFailure.Failing() && d.DataFailure.Reason != ReasonCanceled

	switch {
	case d.System:
		return obstacle, false
	case d.State != "":
		obstacle.Reason = ReasonNotOnline
		obstacle.Message = d.Name + " is " + d.State
	case d.HasLogs() && d.LogsPaused(situation):
		obstacle = d.conflictProblem(situation)
	case d.HasLogs() && d.LogFailure.Failing():
		obstacle = d.LogFailure.Problem("")
	case d.LastBackupIsFull() && dataBackupFails:
		obstacle = d.DataFailure.Problem("")
	default:
		return obstacle, false
	}

	obstacle.Database = d.Name
	obstacle.Severity = backup.SeverityFailing
	if d.State == StateOffline {
		obstacle.Severity = backup.SeverityNote
	}

	return obstacle, true
}

// addToSummary counts the database in the server's summary.
func (d *Database) addToSummary(situation Situation, summary *backup.Summary) {
	switch {
	case d.State != "" && d.History == nil: // The database is not online, and nothing is known of its backups.
		return
	case d.History == nil: // The archive has not been read yet.
		summary.Known = false
	case d.History.Empty(): // The database waits for its first full backup.
		summary.Waiting++
	default:
		summary.LastFull = earliestOf(summary.LastFull, d.History.Full.Finish)

		// It is too early to tell whether the late backups are a problem.
		expectsLogBackups := d.HasLogs() && d.State != StateOffline && !d.BesideGroup
		if expectsLogBackups && d.isLate(situation) && d.isStartingUp(situation) {
			summary.Known = false
		}
	}

	summary.Databases++
}

// earliestOf returns the earlier of two times. If earliestSoFar is zero, it is not set yet, and the other time is
// returned.
func earliestOf(earliestSoFar, other time.Time) time.Time {
	if earliestSoFar.IsZero() || other.Before(earliestSoFar) {
		return other
	}

	return earliestSoFar
}

// isLate reports whether the backups are late: the newest moment that can be restored is older than the schedule
// tolerates.
func (d *Database) isLate(situation Situation) bool {
	return situation.Now.Sub(d.History.latest()) > situation.Slots.Tolerance()
}

// isStartingUp reports whether this instance manager has only just become responsible for the database.
func (d *Database) isStartingUp(situation Situation) bool {
	return situation.Now.Sub(d.SeenSince) < startupGracePeriod
}

// maxMessageBytes bounds a sentence in bytes, so that a status stays within what every release can read.
const maxMessageBytes = 600

// selectWorstProblems sorts problems by severity. It returns as many as fit into a summary, with shortened messages,
// and the number of the others.
func selectWorstProblems(problems []backup.Problem) (worst []backup.Problem, omitted int) {
	worstFirst := []backup.Severity{
		backup.SeverityMissing, backup.SeverityFailing, backup.SeverityConflict, backup.SeverityNote,
	}
	rank := func(p backup.Problem) int {
		if p.Reason == ReasonSimple { // This note comes after all others.
			return len(worstFirst)
		}

		return slices.Index(worstFirst, p.Severity)
	}
	slices.SortStableFunc(problems, func(a, b backup.Problem) int { return cmp.Compare(rank(a), rank(b)) })

	worst = slices.Clone(problems[:min(len(problems), backup.MaxProblems)])

	// A full log is a note at first, but it stops writes.
	isLogFull := func(p backup.Problem) bool { return p.Reason == ReasonLogFull }
	if i := slices.IndexFunc(problems, isLogFull); i >= len(worst) {
		worst[len(worst)-1] = problems[i]
	}

	for i := range worst {
		worst[i].Message = humanize.Shorten(worst[i].Message, maxMessageBytes)
	}

	return worst, len(problems) - len(worst)
}
