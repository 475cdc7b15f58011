package rules

import (
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// StateOffline is the state of a database that a person has closed.
const StateOffline = "OFFLINE"

// findProblems lists what is wrong with the backups of a database. anyDataUnderway is true while a data backup of any
// database is in progress.
func (d *Database) findProblems(situation Situation, anyDataUnderway bool) []backup.Problem {
	// A candidate without a reason means that there is no such problem.
	candidates := []backup.Problem{d.missingBackupsProblem(situation), d.conflictProblem(situation)}
	if situation.Mode == backup.ModeManaged {
		candidates = []backup.Problem{
			d.logProblem(situation),
			d.dataProblem(situation, anyDataUnderway),
			d.conflictProblem(situation),
			d.limitationProblem(situation),
		}
	} else if d.LogFailure.Failing() {
		candidates = append(candidates, d.LogFailure.Problem(backup.SeverityNote))
	}

	var problems []backup.Problem
	for _, problem := range candidates {
		if problem.Reason != "" {
			problem.Database = d.Name
			problems = append(problems, problem)
		}
	}

	return problems
}

// Problem returns the failure as a problem for the status, with the given severity.
func (f Failure) Problem(severity backup.Severity) backup.Problem {
	return backup.Problem{
		Severity: severity,
		Reason:   f.Reason,
		Message:  f.Message,
		Remedy:   f.Remedy,
		Steps:    f.Steps,
		Since:    f.Since,
	}
}

// withLogUsage adds to a problem how full the transaction log is, and when it will be full.
func (d *Database) withLogUsage(situation Situation, problem backup.Problem) backup.Problem {
	problem.LogPercent = d.Log.Percent(situation.LogVolumeFree)
	if untilFull, grows := d.TimeUntilLogFull(situation.LogVolumeFree); grows {
		problem.LogFullAt = d.SeenAt.Add(untilFull).Truncate(time.Minute)
	}

	return problem
}

// missingBackupsProblem returns the problem of a log that grows while no software backs it up, or a zero problem.
func (d *Database) missingBackupsProblem(situation Situation) backup.Problem {
	if !d.isLogUnattended(situation) {
		return backup.Problem{}
	}

	return d.withLogUsage(situation, backup.Problem{
		Severity: backup.SeverityMissing,
		Reason:   ReasonLogNotBackedUp,
		Since:    d.Growth.LastBackupAt.Add(day),
		Message: "the transaction log of " + d.Name +
			" grows and has not been backed up for more than a day; writes fail when it is full",
	}.WithSteps(advice.Do("Set spec.backup.store, or schedule log backups with other software, "+
		"or set spec.backup.mode to DiscardLog", "")))
}

// logProblem returns the problem of changes that are not in the store, or a zero problem. It is a failure once the log
// backups are late, and a note until then.
func (d *Database) logProblem(situation Situation) backup.Problem {
	history := d.History

	expectsLogBackups := d.HasLogs() && d.State != StateOffline
	hasFullBackup := history != nil && !history.Empty()
	if !expectsLogBackups || !hasFullBackup || d.LogsPaused(situation) {
		return backup.Problem{}
	}

	switch {
	case d.isLate(situation) && !d.isStartingUp(situation):
		problem := d.lateLogBackupsCause(situation)
		problem.Severity = backup.SeverityFailing
		problem.Since = history.latest()
		problem.Message = fmt.Sprintf("%s cannot be restored to any time after %s: %s",
			d.Name, humanize.RFC3339(history.latest()), problem.Message)

		return d.withLogUsage(situation, problem)
	case history.Hole != nil:
		return backup.Problem{
			Severity: backup.SeverityNote,
			Reason:   ReasonHole,
			Since:    d.HoleSince,
			Message: fmt.Sprintf(
				"the backups of %s have a hole after %s: %s; the next full or differential backup closes it",
				d.Name, humanize.RFC3339(history.latest()), history.Hole.Reason.Cause(),
			),
		}
	case d.LogFailure.Failing():
		return d.LogFailure.Problem(backup.SeverityNote)
	}

	return backup.Problem{}
}

// lateLogBackupsCause returns the most likely cause of late log backups, as a problem without a severity.
func (d *Database) lateLogBackupsCause(situation Situation) backup.Problem {
	hasHole := d.History.Hole != nil
	lacksLogChain := d.NextLogBackupLSN.IsZero()

	switch {
	case d.State != "":
		return backup.Problem{
			Reason:  ReasonNotOnline,
			Message: "it is " + d.State,
		}.WithSteps(advice.Look("Read the error log", situation.Commands.Logs()))
	case situation.StoreFailure.Failing():
		return situation.StoreFailure.Problem("")
	case d.LogFailure.Failing():
		return d.LogFailure.Problem("")
	case (hasHole || lacksLogChain) && d.DataFailure.Failing(): // Only a data backup would repair the chain.
		return d.DataFailure.Problem("")
	case lacksLogChain:
		return backup.Problem{
			Reason: ReasonHole,
			Message: "its log chain is broken, as after SIMPLE recovery; the next full or differential backup " +
				"starts a new one",
		}
	case hasHole:
		return backup.Problem{
			Reason:  ReasonHole,
			Message: d.History.Hole.Reason.Cause(),
		}.WithSteps(advice.Do("Take a full backup", situation.Commands.BackUp()))
	}

	return backup.Problem{
		Reason:  ReasonLate,
		Message: "its log backups are late",
	}.WithSteps(advice.Look("Read the instance manager's log", situation.Commands.Logs()))
}

// dataProblem returns the problem of the full and differential backups, or one without a reason. A full backup that is
// missing or overdue is a failure, and so are damaged pages. Any other failed attempt is only a note.
func (d *Database) dataProblem(situation Situation, anyDataUnderway bool) backup.Problem {
	history := d.History

	// While backups wait for a certificate, one problem says so for all databases.
	if history == nil || d.State == StateOffline || situation.WaitsForEncryption {
		return backup.Problem{}
	}

	if d.DataFailure.Reason == ReasonDamagedPages {
		return d.DataFailure.Problem(backup.SeverityFailing)
	}

	cause := d.DataFailure
	if !cause.Failing() {
		cause = situation.StoreFailure
	}

	waitedTooLong := situation.Now.Sub(d.SeenSince) > situation.Slots.Tolerance()
	waitsForItsTurn := anyDataUnderway && !cause.Failing()
	problem := backup.Problem{Severity: backup.SeverityFailing}

	switch {
	case d.System: // The operator never restores these, so a missing backup is no failure.
	case history.Empty() && waitedTooLong && !waitsForItsTurn:
		problem.Reason = ReasonNoFullBackup
		problem.Message = d.Name + " has no full backup in the store and cannot be restored"
		problem.Since = d.SeenSince
	case !history.Empty() && history.Full.Start.Before(situation.Slots.Overdue):
		problem.Reason = ReasonOverdue
		problem.Message = fmt.Sprintf("the full backup of %s is overdue; the newest is from %s",
			d.Name, humanize.RFC3339(history.Full.Finish))
	}

	switch {
	case problem.Reason == "" && d.DataFailure.Failing():
		return d.DataFailure.Problem(backup.SeverityNote)
	case problem.Reason != "" && cause.Failing():
		problem.Reason = cause.Reason
		problem.Message += ": " + cause.Message
		problem.Remedy = cause.Remedy
		problem.Steps = cause.Steps
	}

	return problem
}

// conflictProblem returns the problem of other software whose backups interfere with the operator's (B7), or one
// without a reason. For a regular job, the message names only the folder, because the file changes with each run.
func (d *Database) conflictProblem(situation Situation) backup.Problem {
	problem := backup.Problem{Severity: backup.SeverityConflict}
	action := "Stop that job, or make its backups COPY_ONLY"

	logs := d.Foreign.Logs
	tookLogToday := logs.Count > 0 && situation.Now.Sub(logs.Newest) < day
	isAfterOwnFirstFull := d.History != nil && !d.History.Empty() && logs.Newest.After(d.History.From)

	switch {
	case situation.Mode == backup.ModeExternal: // Other software is meant to take the backups.
	case d.LogsPaused(situation):
		problem.Reason = ReasonForeignLogs
		problem.Message = fmt.Sprintf("other software takes log backups of %s (%s), so the operator takes none",
			d.Name, logs.describeSource(folderOf(logs.File)))
		action = "Stop that job, or set spec.backup.mode to External"
	case situation.Mode != backup.ModeManaged: // The other conflicts concern only backups to a store.
	case d.hasForeignDifferentials(situation):
		differentials := d.Foreign.Differentials
		problem.Reason = ReasonForeignDiffs
		problem.Message = fmt.Sprintf("other software took differential backups of %s within 14 days (%s), "+
			"so the operator takes copy-only full backups and no differentials",
			d.Name, differentials.describeSource(folderOf(differentials.File)))
		action = "Stop that job, or add the database to spec.backup.excludedDatabases"
	case tookLogToday && isAfterOwnFirstFull:
		problem.Reason = ReasonForeignLogs
		problem.Message = fmt.Sprintf("a log backup of %s by other software (%s) is not in the store and left a hole",
			d.Name, logs.describeSource(logs.File))
	}

	return problem.WithSteps(advice.Do(action, ""))
}

// describeSource says who took the backups and on which replica, and names their destination.
func (s Series) describeSource(destination string) string {
	if s.Login == "" {
		return "on " + s.Replica
	}

	return fmt.Sprintf("login %s on %s, to %s", s.Login, s.Replica, destination)
}

// folderOf returns a Linux or Windows path without its last part. A path without a folder stays as it is.
func folderOf(path string) string {
	if i := strings.LastIndexAny(path, `/\`); i > 0 {
		return path[:i]
	}

	return path
}

// limitationProblem says that a database is not backed up because of its state, or has no log backups because of SIMPLE
// recovery. Otherwise it returns a problem without a reason.
func (d *Database) limitationProblem(situation Situation) backup.Problem {
	problem := backup.Problem{Severity: backup.SeverityNote}

	switch {
	case d.State != "" && (d.History == nil || d.State == StateOffline):
		problem.Reason = ReasonNotOnline
		problem.Message = d.Name + " is " + d.State + " on " + situation.Replica + " and is not backed up there"

		// OFFLINE is a user's choice. Any other state is a failure if it lasts.
		if d.State != StateOffline && situation.Now.Sub(d.SeenSince) > situation.Slots.Tolerance() {
			problem.Severity = backup.SeverityFailing
			problem = problem.WithSteps(advice.Look("Read the error log", situation.Commands.Logs()))
		}
	case d.Simple && !d.System:
		problem.Reason = ReasonSimple
		problem.Message = d.Name + " can be restored only to its full and differential backups (SIMPLE recovery)"
	}

	return problem
}
