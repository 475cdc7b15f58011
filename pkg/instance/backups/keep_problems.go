//go:build linux

package backups

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/keep"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	reasonBackupNotKept        = "BackupNotKept"
	reasonKeptBackupLost       = "KeptBackupLost"
	reasonKeptBackupsUnchecked = "KeptBackupsUnchecked"
)

// uncheckedTolerance lets several searches for lost backups fail, so that a short outage raises no alarm.
const uncheckedTolerance = 10 * time.Minute

// keepProblems returns the problems of the weekly, monthly and yearly backups.
func (k *keeper) keepProblems() []backup.Problem {
	if !k.isManaged() {
		return nil
	}

	if !k.ownsArchive() {
		return k.problemsOfUnkeptDatabases()
	}

	// Backups stay when spec.backup.keep is removed, so their loss is still a problem.
	problems := append(k.problemsOfLostBackups(), k.problemsOfLostSearch()...)
	if !k.keepsBackups() {
		return problems
	}

	// A primary that was deposed has not failed: the next one gives the name.
	if k.namingErr != nil && !errors.Is(k.namingErr, errNoAuthority) {
		problems = append(problems, backup.Problem{
			Severity: backup.SeverityNote,
			Reason:   reasonBackupNotKept,
			Message:  "no backup is deleted until those of spec.backup.keep have their names: " + k.namingErr.Error(),
			Remedy:   cmp.Or(store.RemedyOf(k.namingErr), "wait for the next attempt, within an hour"),
		})
	}

	if k.hasInvalidSchedule() {
		problems = append(problems, backup.Problem{
			Severity: backup.SeverityNote,
			Reason:   reasonBackupNotKept,
			Message:  "no backup is kept or deleted while the schedule of backups is invalid",
			Remedy:   "correct spec.backup",
		})
	}

	if len(k.unscheduledKinds) > 0 {
		problems = append(problems, backup.Problem{
			Severity: backup.SeverityNote,
			Reason:   reasonBackupNotKept,
			Message:  keep.DescribeUnscheduled(k.unscheduledKinds),
			Remedy:   keep.UnscheduledRemedy,
		})
	}

	for _, gap := range k.gaps {
		if db := k.inventory.databasesByName[gap.Database.Name]; db != nil && db.skipReason == "" {
			problems = append(problems, k.problemOfGap(gap))
		}
	}

	return problems
}

// problemOfGap returns the problem of a database that the backup of a period lacks. It is a failure for as long as a
// full backup can still close the gap, unless a person has closed the database.
func (k *keeper) problemOfGap(gap archive.Gap) backup.Problem {
	problem := backup.Problem{
		Severity: backup.SeverityNote,
		Reason:   reasonBackupNotKept,
		Database: gap.Database.Name,
		Message: fmt.Sprintf("backup %s lacks %s, which has no full backup from that period",
			gap.Period.Name(), gap.Database.Name),
	}
	if k.keepSituation().HasEnded(gap.Period) {
		return problem
	}

	problem = problem.WithSteps(advice.Do("Remove the cause, and take a full backup",
		advice.For(k.Config.Namespace, k.Config.Name).BackUp()))
	if !gap.Database.Offline {
		problem.Severity = backup.SeverityFailing
	}

	return problem
}

func (k *keeper) problemsOfLostBackups() []backup.Problem {
	var problems []backup.Problem

	for _, lost := range k.lostKeptBackups {
		problems = append(problems, backup.Problem{
			Severity: backup.SeverityFailing,
			Reason:   reasonKeptBackupLost,
			Message:  "backup " + lost.Name + " cannot be restored whole: " + lost.Why,
			Remedy:   "put back what is missing from an earlier object version or a copy of the bucket, or release the backup",
			Steps: []advice.Step{advice.Look("If the file is gone for good, release the backup. To see the backups",
				advice.For(k.Config.Namespace, k.Config.Name).ListBackups())},
		})
	}

	return problems
}

// problemsOfLostSearch returns a note while it is not known whether kept backups are lost. With spec.backup.keep, it
// counts as failing once the search has failed for too long.
func (k *keeper) problemsOfLostSearch() []backup.Problem {
	note := backup.Problem{Severity: backup.SeverityNote, Reason: reasonKeptBackupsUnchecked}

	switch {
	case k.lostSearchErr != nil:
		note.Message = "cannot check whether the kept backups are complete: " + k.lostSearchErr.Error()
		note.Remedy = cmp.Or(store.RemedyOf(k.lostSearchErr), "remove the cause; the check is repeated within an hour")
		note.Since = k.uncheckedSince

		if k.keepsBackups() && k.uncheckedUntil.Sub(k.uncheckedSince) > uncheckedTolerance {
			note.Severity = backup.SeverityFailing
		}
	case k.lostKeptJob.isRunning && k.keepsBackups():
		note.Message = "the kept backups are not checked yet"
	default:
		return nil
	}

	return []backup.Problem{note}
}

// problemsOfUnkeptDatabases returns a note for each database that a secondary backs up, because only the primary's
// databases are kept.
func (k *keeper) problemsOfUnkeptDatabases() []backup.Problem {
	if !k.keepsBackups() || k.serverState.role != ag.RoleSecondary {
		return nil
	}

	var problems []backup.Problem

	for _, db := range k.inventory.databases {
		if db.skipReason != "" || db.needsPrimary() {
			continue
		}

		problems = append(problems, backup.Problem{
			Severity: backup.SeverityNote,
			Reason:   reasonBackupNotKept,
			Database: db.Name,
			Message: "spec.backup.keep leaves out " + db.Name + ", which only the secondary " + k.Identity.Pod +
				" has",
			Remedy: "move it into the group, if its backups must outlast the retention",
		})
	}

	return problems
}
