//go:build linux

package serverrestore

import (
	"cmp"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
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

// planningReport returns the report of a restore that has no plan yet. step says what the server is doing.
func planningReport(step string) backup.RecoveryReport {
	return backup.RecoveryReport{Stage: backup.RecoveryPlanning, Step: step}
}

// buildReport returns the progress of the recovery, from the record and the last answers about the databases.
func (r *Recoverer) buildReport() backup.RecoveryReport {
	rec := r.record.Load()
	if rec == nil {
		return planningReport("")
	}

	lacks := r.listLacks(rec)
	report := backup.RecoveryReport{
		Stage:          rec.Stage,
		Archive:        rec.Plan.Archive,
		Until:          rec.Plan.Until,
		Started:        rec.Started,
		Total:          len(rec.Results),
		Certificates:   rec.Certificates,
		SourceEncrypts: rec.Plan.SourceEncrypts(),
		Lacks:          lacks,
		Notes:          slices.Concat(lacks, rec.Notes, rec.Plan.Notes),
	}
	// Describe each database, and add up the totals.
	failed := 0
	for i, db := range rec.Plan.Databases {
		described := r.describeDatabase(rec, i)

		report.TotalBytes += db.Bytes
		report.Bytes += db.Bytes * int64(described.Percent) / 100
		if described.State == backup.DatabaseRestored {
			report.Restored++
		}

		if described.State == backup.DatabaseFailed {
			failed++
		}

		report.Databases = append(report.Databases, described)
		report.Notes = append(report.Notes, rec.Results[i].Notes...)
		if answer := r.lastAnswers[i]; rec.isFollowing() && answer != nil && answer.Restore != nil {
			report.Notes = append(report.Notes, answer.Restore.Notes...)
		}

		if stall := stallOf(r.lastAnswers[i]); stall != nil && !rec.From.Follow {
			report.Step = "the restore of database " + db.Name + " makes no progress: " + stall.Message
		}
	}

	if rec.From.Follow {
		r.describeStandby(rec, &report)
	}

	// The restore is incomplete if nothing is left to do, but some databases have failed.
	restIsFailed := failed > 0 && report.Restored+failed == report.Total
	if rec.isRestoring() && r.dependentsRestored && restIsFailed {
		report.Stage = backup.RecoveryIncomplete
	}

	// The report is limited in size, so put the databases that need attention first.
	slices.SortStableFunc(report.Databases, func(a, b backup.RecoveredDatabase) int {
		order := slices.Index(shownFirst, a.State) - slices.Index(shownFirst, b.State)
		if order != 0 || !rec.isFollowing() {
			return order
		}

		return a.Until.Compare(b.Until) // the plan of a cutover names the oldest
	})
	report.Databases = limitDatabases(report.Databases)
	report.Notes = withUnprovenLast(withoutRepeats(report.Notes))
	report.Notes = report.Notes[:min(len(report.Notes), maxNotes)]

	return report
}

// listLacks returns what the restore lacks because of unusable objects. A standby also learns that from its polls.
func (r *Recoverer) listLacks(rec *record) []string {
	var lacks []string
	for _, db := range rec.Plan.Databases {
		if lack := r.follower.statuses[db.Name].Lack; lack != "" && rec.isFollowing() {
			lacks = append(lacks, lack)
		}
	}

	return withoutRepeats(append(humanize.First(lacks, maxNotes/2), rec.Plan.Lacks...))
}

// limitDatabases cuts the list to maxDatabases from its end. It spares the databases with the earliest and the latest
// moment, so that the range of moments in a report is true of those that are left out too.
func limitDatabases(all []backup.RecoveredDatabase) []backup.RecoveredDatabase {
	var earliest, latest backup.RecoveredDatabase
	for _, db := range all {
		if !db.Until.IsZero() && (earliest.Until.IsZero() || db.Until.Before(earliest.Until)) {
			earliest = db
		}

		if db.Until.After(latest.Until) {
			latest = db
		}
	}

	for i := len(all) - 1; len(all) > maxDatabases; i-- {
		if name := all[i].Name; name != earliest.Name && name != latest.Name {
			all = slices.Delete(all, i, i+1)
		}
	}

	return slices.Clone(all)
}

// withUnprovenLast moves the notes on commits during a last backup to the end. Each database in SIMPLE recovery has
// one, and they must not push the others out of a report.
func withUnprovenLast(notes []string) []string {
	var others, unproven []string
	for _, note := range notes {
		if chain.IsUnprovenNote(note) {
			unproven = append(unproven, note)
		} else {
			others = append(others, note)
		}
	}

	return append(others, unproven...)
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

// stallOf returns the stall of a restore that keeps failing, or nil. answer is nil for a restore that has not begun.
func stallOf(answer *ag.TaskAnswer) *backup.Stall {
	if answer == nil || answer.Restore == nil {
		return nil
	}

	return answer.Restore.Stall
}

// describeDatabase returns the state of the plan's database i for the report.
func (r *Recoverer) describeDatabase(rec *record, i int) backup.RecoveredDatabase {
	// A standby before its cutover has other states.
	if rec.isFollowing() {
		return r.describeStandbyDatabase(rec, i)
	}

	planned := rec.Plan.Databases[i]
	result := rec.Results[i]

	answer := r.lastAnswers[i]
	// The state stays Failed unless a case below changes it.
	described := backup.RecoveredDatabase{Name: planned.Name, State: backup.DatabaseFailed}
	switch {
	case result.isRestored():
		described.State = backup.DatabaseRestored
		described.Percent = 100
		described.Until = result.Until
	case planned.Failure != "" || !rec.isRestoring():
		described.Message = cmp.Or(planned.Failure, result.Failure, "its restore was canceled")
	case answer == nil:
		described.State = backup.DatabaseWaiting
		described.Until = planned.Until
	case answer.State == ag.TaskRunning:
		described.State = backup.DatabaseRestoring
		described.Percent = answer.Percent
		described.Until = planned.Until
		described.Message = answer.Step
	default:
		described.Message = answer.Error.Error()
	}

	return described
}
