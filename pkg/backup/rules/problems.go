package rules

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// StateOffline is the state of a database that a person has closed.
const StateOffline = "OFFLINE"

// findProblems lists what is wrong with a database. working is true while any data backup is underway.
func (d *Database) findProblems(s Situation, working bool) []backup.Problem {
	var out []backup.Problem

	candidates := []backup.Problem{d.missingBackupsProblem(s), d.conflictProblem(s)}
	if s.Mode == backup.ModeManaged {
		candidates = []backup.Problem{d.logProblem(s), d.dataProblem(s, working), d.conflictProblem(s), d.limitationProblem(s)}
	} else if d.LogFailure.Failing() {
		candidates = append(candidates, d.LogFailure.Problem(backup.SeverityNote))
	}

	for _, p := range candidates {
		if p.Reason != "" {
			p.Database = d.Name
			out = append(out, p)
		}
	}

	return out
}

// Problem describes a failure.
func (f Failure) Problem(severity backup.Severity) backup.Problem {
	return backup.Problem{Severity: severity, Reason: f.Reason, Message: f.Message, Remedy: f.Remedy, Since: f.Since}
}

func (d *Database) withLogUsage(s Situation, p backup.Problem) backup.Problem {
	p.LogPercent = d.Log.Percent(s.Free)
	if lasts, grows := d.UntilFull(s.Free); grows {
		p.LogFullAt = d.SeenAt.Add(lasts).Truncate(time.Minute)
	}

	return p
}

func (d *Database) missingBackupsProblem(s Situation) backup.Problem {
	if !d.isLogUnattended(s) {
		return backup.Problem{}
	}

	return d.withLogUsage(s, backup.Problem{
		Severity: backup.SeverityMissing,
		Reason:   ReasonLogNotBackedUp,
		Since:    d.Growth.Moved.Add(day),
		Message: "the transaction log of " + d.Name +
			" grows and has not been backed up for more than a day; writes fail when it is full",
		Remedy: "set spec.backup.store, or schedule log backups with other software, " +
			"or set spec.backup.mode to DiscardLog",
	})
}

// logProblem is about changes that are not in the store.
func (d *Database) logProblem(s Situation) backup.Problem {
	h := d.History
	if !d.HasLogs() || d.State == StateOffline || h == nil || h.Empty() || d.LogsPaused(s) {
		return backup.Problem{}
	}

	cause := d.whyNoLogs(s)
	switch {
	case d.isLate(s) && !d.isStartingUp(s):
		cause.Severity = backup.SeverityFailing
		cause.Since = h.Until
		cause.Message = fmt.Sprintf("%s cannot be restored to any time after %s: %s",
			d.Name, humanize.RFC3339(h.Until), cause.Message)

		return d.withLogUsage(s, cause)
	case h.Hole != nil:
		return backup.Problem{
			Severity: backup.SeverityNote,
			Reason:   ReasonHole,
			Since:    d.HoleSince,
			Message: fmt.Sprintf(
				"the backups of %s have a hole after %s: %s; the next full or differential backup closes it",
				d.Name, humanize.RFC3339(h.Until), h.Hole.Reason.Cause(),
			),
		}
	case d.LogFailure.Failing():
		return d.LogFailure.Problem(backup.SeverityNote)
	}

	return backup.Problem{}
}

func (d *Database) whyNoLogs(s Situation) backup.Problem {
	blocked := d.History.Hole != nil || d.NextLog.IsZero()
	switch {
	case d.State != "":
		return backup.Problem{
			Reason:  ReasonNotOnline,
			Message: "it is " + d.State,
			Remedy:  "read the error log: " + s.Commands.Logs(),
		}
	case s.Store.Failing():
		return s.Store.Problem("")
	case d.LogFailure.Failing():
		return d.LogFailure.Problem("")
	case blocked && d.DataFailure.Failing():
		return d.DataFailure.Problem("")
	case blocked && !d.NextLog.IsZero():
		return backup.Problem{
			Reason:  ReasonHole,
			Message: d.History.Hole.Reason.Cause(),
			Remedy:  "take a full backup: " + s.Commands.BackUp(),
		}
	case blocked:
		return backup.Problem{
			Reason: ReasonHole,
			Message: "its log chain is broken, as after SIMPLE recovery; the next full or differential backup " +
				"starts a new one",
		}
	}

	return backup.Problem{
		Reason:  ReasonLate,
		Message: "its log backups are late",
		Remedy:  "read the instance manager's log: " + s.Commands.Logs(),
	}
}

// dataProblem is about full and differential backups.
func (d *Database) dataProblem(s Situation, working bool) backup.Problem {
	h := d.History
	p := backup.Problem{Severity: backup.SeverityFailing}

	cause := d.DataFailure
	if !cause.Failing() {
		cause = s.Store
	}

	switch {
	case h == nil, d.State == StateOffline, s.Held: // one problem says that for all databases
		return backup.Problem{}
	case d.DataFailure.Reason == ReasonDamagedPages:
		return d.DataFailure.Problem(backup.SeverityFailing)
	case d.System:
	case h.Empty() && s.Now.Sub(d.SeenSince) > s.Slots.Tolerance() && (cause.Failing() || !working):
		p.Reason = ReasonNoFullBackup
		p.Message = d.Name + " has no full backup in the store and cannot be restored"
		p.Since = d.SeenSince
	case !h.Empty() && h.Full.Start.Before(s.Slots.Overdue):
		p.Reason, p.Message = ReasonOverdue, fmt.Sprintf("the full backup of %s is overdue; the newest is from %s",
			d.Name, humanize.RFC3339(h.Full.Finish))
	}

	switch {
	case p.Reason == "" && d.DataFailure.Failing():
		return d.DataFailure.Problem(backup.SeverityNote)
	case p.Reason != "" && cause.Failing():
		p.Reason = cause.Reason
		p.Message = p.Message + ": " + cause.Message
		p.Remedy = cause.Remedy
	}

	return p
}

// conflictProblem is B7. The sentence names the newest file only for a single backup: that of a job changes with
// each of its runs.
func (d *Database) conflictProblem(s Situation) backup.Problem {
	p := backup.Problem{Severity: backup.SeverityConflict, Remedy: "stop that job, or make its backups COPY_ONLY"}

	logs := d.Foreign.Logs
	diffs := d.Foreign.Differentials
	switch h := d.History; {
	case s.Mode == backup.ModeExternal:
	case d.LogsPaused(s):
		p.Reason, p.Message = ReasonForeignLogs, fmt.Sprintf(
			"other software takes log backups of %s (%s), so the operator takes none", d.Name, logs.describeSource(true),
		)
		p.Remedy = "stop that job, or set spec.backup.mode to External"
	case s.Mode != backup.ModeManaged:
	case d.hasForeignDifferentials(s):
		p.Reason = ReasonForeignDiffs
		p.Message = fmt.Sprintf("other software took differential backups of %s within 14 days (%s), "+
			"so the operator takes copy-only full backups and no differentials",
			d.Name, diffs.describeSource(true))
		p.Remedy = "stop that job, or add the database to spec.backup.excludedDatabases"
	case logs.Count > 0 && s.Now.Sub(logs.Newest) < day && h != nil && !h.Empty() && logs.Newest.After(h.From):
		p.Reason, p.Message = ReasonForeignLogs, fmt.Sprintf(
			"a log backup of %s by other software (%s) is not in the store and left a hole", d.Name, logs.describeSource(false),
		)
	}

	return p
}

func (s Series) describeSource(folder bool) string {
	if s.Login == "" {
		return "on " + s.Replica
	}

	file := s.File
	for i := len(file) - 1; folder && i > 0; i-- {
		if file[i] == '/' || file[i] == '\\' {
			file = file[:i]
			break
		}
	}

	return fmt.Sprintf("login %s on %s, to %s", s.Login, s.Replica, file)
}

// limitationProblem says what the backups of a database cannot do.
func (d *Database) limitationProblem(s Situation) backup.Problem {
	p := backup.Problem{Severity: backup.SeverityNote}
	switch {
	case d.State != "" && (d.History == nil || d.State == StateOffline):
		p.Reason = ReasonNotOnline
		p.Message = d.Name + " is " + d.State + " and is not backed up"
		if d.State != StateOffline && s.Now.Sub(d.SeenSince) > s.Slots.Tolerance() {
			p.Severity, p.Remedy = backup.SeverityFailing, "read the error log: "+s.Commands.Logs()
		}
	case d.Simple && !d.System:
		p.Reason = ReasonSimple
		p.Message = d.Name + " can be restored only to its full and differential backups (SIMPLE recovery)"
	}

	return p
}
