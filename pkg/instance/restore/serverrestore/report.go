//go:build linux

package serverrestore

import (
	"cmp"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The limits of a report.
const (
	maxDatabases = 50
	maxNotes     = 20
)

// shownFirst orders the states in a report.
var shownFirst = []backup.DatabaseState{
	backup.DatabaseFailed, backup.DatabaseRestoring, backup.DatabaseWaiting, backup.DatabaseRestored,
}

// planningReport is the report while nothing is known.
func planningReport(step string) backup.RecoveryReport {
	return backup.RecoveryReport{Stage: backup.RecoveryPlanning, Step: step}
}

// buildReport returns the report of the record.
func (r *Recoverer) buildReport() backup.RecoveryReport {
	rec := r.record.Load()
	if rec == nil {
		return planningReport("")
	}

	report := backup.RecoveryReport{
		Stage:        rec.Stage,
		Archive:      rec.Plan.Archive,
		Until:        rec.Plan.Until,
		Started:      rec.Started,
		Total:        len(rec.Results),
		Certificates: rec.Certificates,
		Notes:        slices.Concat(rec.Notes, rec.Plan.Notes),
	}
	failed := 0
	for i, d := range rec.Plan.Databases {
		one := r.describeDatabase(rec, i)

		report.TotalBytes = report.TotalBytes + d.Bytes
		report.Bytes = report.Bytes + d.Bytes*int64(one.Percent)/100
		if one.State == backup.DatabaseRestored {
			report.Restored++
		}

		if one.State == backup.DatabaseFailed {
			failed++
		}

		report.Databases = append(report.Databases, one)
		report.Notes = append(report.Notes, rec.Results[i].Notes...)
		if p := r.progress[i]; rec.isFollowing() && p != nil && p.Restore != nil {
			report.Notes = append(report.Notes, p.Restore.Notes...)
		}

		if stall := stallOf(r.progress[i]); stall != nil && !rec.From.Follow {
			report.Step = "the restore of database " + d.Name + " makes no progress: " + stall.Message
		}
	}

	if rec.From.Follow {
		r.describeStandby(rec, &report)
	}

	if rec.isRestoring() && r.dependentsRestored && failed > 0 && report.Restored+failed == report.Total {
		report.Stage = backup.RecoveryIncomplete
	}

	slices.SortStableFunc(report.Databases, func(a, b backup.RecoveredDatabase) int {
		if order := slices.Index(shownFirst, a.State) - slices.Index(shownFirst, b.State); order != 0 ||
			!rec.isFollowing() {
			return order
		}

		return a.Until.Compare(b.Until) // the plan of a cutover names the oldest
	})
	report.Databases = slices.Clone(report.Databases[:min(len(report.Databases), maxDatabases)])
	report.Notes = withoutRepeats(report.Notes)
	report.Notes = report.Notes[:min(len(report.Notes), maxNotes)]

	return report
}

// withoutRepeats keeps the first of equal notes. The restore of a database repeats what the plan says about it.
func withoutRepeats(notes []string) (distinct []string) {
	for _, note := range notes {
		if !slices.Contains(distinct, note) {
			distinct = append(distinct, note)
		}
	}

	return distinct
}

// stallOf returns nil unless a restore keeps failing. answer is nil for one that has not begun.
func stallOf(answer *ag.TaskAnswer) *backup.Stall {
	if answer == nil || answer.Restore == nil {
		return nil
	}

	return answer.Restore.Stall
}

func (r *Recoverer) describeDatabase(rec *record, i int) backup.RecoveredDatabase {
	if rec.isFollowing() {
		return r.describeStandbyDatabase(rec, i)
	}

	planned := rec.Plan.Databases[i]
	x := rec.Results[i]

	p := r.progress[i]
	d := backup.RecoveredDatabase{Name: planned.Name, State: backup.DatabaseFailed}
	switch {
	case x.isRestored():
		d.State = backup.DatabaseRestored
		d.Percent = 100
		d.Until = x.Until
	case planned.Failure != "" || !rec.isRestoring():
		d.Message = cmp.Or(planned.Failure, x.Failure, "its restore was canceled")
	case p == nil:
		d.State = backup.DatabaseWaiting
	case p.State == ag.TaskRunning:
		d.State = backup.DatabaseRestoring
		d.Percent = p.Percent
		d.Message = p.Step
	default:
		d.Message = p.Error.Error()
	}

	return d
}
