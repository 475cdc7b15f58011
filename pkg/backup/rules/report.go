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
	ReasonHole           = "Hole"
	ReasonForeignLogs    = "ForeignLogBackups"
	ReasonForeignDiffs   = "ForeignDifferentials"
	ReasonSimple         = "SimpleRecovery"
	ReasonNotOnline      = "NotOnline"
	ReasonStretched      = "IntervalStretched"
	ReasonNoSpace        = "NoSpace"
	ReasonLogFull        = "LogFull"
	ReasonCanceled       = "Canceled"
	ReasonDamagedPages   = "DamagedPages"
	ReasonBackupFailed   = "BackupFailed"
)

// ReasonCertificateDropped is the problem of a certificate that backups need and the server lacks.
const ReasonCertificateDropped = "CertificateDropped"

// startupGracePeriod is how long the first log backup under a new instance manager may take before the age of the
// last one counts.
const startupGracePeriod = time.Minute

// Summarize describes the databases, with the problems in more. The caller adds what it knows about spool and store.
func Summarize(s Situation, databases []*Database, more ...backup.Problem) backup.Summary {
	out := backup.Summary{Mode: s.Mode, Known: true}

	working := slices.ContainsFunc(databases, func(d *Database) bool { return d.DataUnderway })
	problems := slices.Clone(more)
	for _, d := range databases {
		problems = append(problems, d.findProblems(s, working)...)
		if s.Mode == backup.ModeManaged && !d.System {
			d.addToSummary(s, &out)
		}
	}

	if out.Waiting > 0 || !out.Known {
		out.From = time.Time{}
		out.Until = time.Time{}
		out.LastFull = time.Time{}
	}

	if s.Slots.Stretched {
		problems = append(problems, backup.Problem{
			Severity: backup.SeverityNote,
			Reason:   ReasonStretched,
			Message: fmt.Sprintf(
				"log backups are taken every %s, because so many databases would exceed the daily limit",
				humanize.Duration(s.Slots.Interval),
			),
			Remedy: "raise spec.backup.maxLogBackupsPerDay or logIntervalSeconds, or move databases to another server",
		})
	}

	out.Problems, out.MoreProblems = selectWorstProblems(problems)
	if s.Mode == backup.ModeManaged {
		out.Obstacles, _ = selectWorstProblems(findObstacles(s, databases))
	}

	return out
}

// findObstacles names each cause at once, while a problem waits until backups are late.
func findObstacles(s Situation, databases []*Database) (all []backup.Problem) {
	if s.Store.Failing() {
		return []backup.Problem{s.Store.Problem(backup.SeverityFailing)}
	}

	for _, d := range databases {
		var p backup.Problem
		switch {
		case d.System:
			continue
		case d.State != "":
			p.Reason = ReasonNotOnline
			p.Message = d.Name + " is " + d.State
		case d.HasLogs() && d.LogsPaused(s):
			p = d.conflictProblem(s)
		case d.HasLogs() && d.LogFailure.Failing():
			p = d.LogFailure.Problem("")
		case (!d.HasLogs() || d.NextLog.IsZero()) && d.DataFailure.Failing() && d.DataFailure.Reason != ReasonCanceled:
			p = d.DataFailure.Problem("")
		default:
			continue
		}

		p.Database = d.Name
		p.Severity = backup.SeverityFailing
		if d.State == StateOffline {
			p.Severity = backup.SeverityNote
		}

		all = append(all, p)
	}

	return all
}

func (d *Database) addToSummary(s Situation, out *backup.Summary) {
	h := d.History
	switch {
	case d.State != "" && h == nil:
		return
	case h == nil:
		out.Known = false
	case h.Empty():
		out.Waiting++
	default:
		out.LastFull = earliestOf(out.LastFull, h.Full.Finish)
		if d.HasLogs() && d.State != StateOffline && !d.BesideGroup {
			from, until := d.restorableSpan(s.Slots.Tolerance())
			out.From, out.Until = laterOf(out.From, from), earliestOf(out.Until, until)
			out.Known = out.Known && !(d.isLate(s) && d.isStartingUp(s))
		}
	}

	out.Databases++
}

func earliestOf(a, b time.Time) time.Time {
	if a.IsZero() || b.Before(a) {
		return b
	}

	return a
}

func (d *Database) isLate(s Situation) bool       { return s.Now.Sub(d.History.Until) > s.Slots.Tolerance() }
func (d *Database) isStartingUp(s Situation) bool { return s.Now.Sub(d.SeenSince) < startupGracePeriod }

// maxMessageBytes bounds a sentence in bytes, so that a status stays within what every release can read.
const maxMessageBytes = 600

func selectWorstProblems(problems []backup.Problem) (first []backup.Problem, more int) {
	order := []backup.Severity{
		backup.SeverityMissing, backup.SeverityFailing, backup.SeverityConflict, backup.SeverityNote,
	}
	rank := func(p backup.Problem) int {
		if p.Reason == ReasonSimple {
			return len(order)
		}

		return slices.Index(order, p.Severity)
	}
	slices.SortStableFunc(problems, func(a, b backup.Problem) int { return cmp.Compare(rank(a), rank(b)) })

	first = slices.Clone(problems[:min(len(problems), backup.MaxProblems)])
	for i := range first {
		first[i].Message = humanize.Shorten(first[i].Message, maxMessageBytes)
	}

	return first, len(problems) - len(first)
}
