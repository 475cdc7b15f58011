package objectsync

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Jobs describes how SQL Server Agent jobs are named and compared. The comparison ignores whether a job is enabled,
// because a job is to run on the primary only.
var Jobs = ObjectKind[ag.Job]{
	Name:        func(job ag.Job) string { return job.Name },
	Differences: jobDifferences,
}

// jobDifferences names the parts in which two jobs differ.
func jobDifferences(a, b ag.Job) []string {
	var parts []string

	addIf := func(differs bool, part string) {
		if differs {
			parts = append(parts, part)
		}
	}

	notificationsDiffer := a.Operator != b.Operator ||
		a.NotifyEmail != b.NotifyEmail ||
		a.NotifyEventLog != b.NotifyEventLog
	executionDiffers := a.StartStep != b.StartStep || a.DeleteLevel != b.DeleteLevel || a.Local != b.Local

	addIf(!slices.Equal(a.Steps, b.Steps), "steps")
	addIf(!slices.Equal(a.Schedules, b.Schedules), "schedules")
	addIf(a.Owner != b.Owner, "owner")
	addIf(a.Category != b.Category, "category")
	addIf(notificationsDiffer, "notifications")
	addIf(a.Description != b.Description || executionDiffers, "options")

	return parts
}

// Messages describes how the user-defined messages of sp_addmessage are named and compared. On a server that lacks one,
// RAISERROR fails with Msg 18054.
var Messages = ObjectKind[ag.UserMessage]{
	Name: func(m ag.UserMessage) string { return fmt.Sprintf("message %d (%s)", m.Number, m.Language) },
	Differences: func(a, b ag.UserMessage) []string {
		if a == b {
			return nil
		}

		return []string{"text or severity"}
	},
}

// atAgentStart is the type of a schedule that starts a job whenever SQL Server Agent starts.
const atAgentStart = 64

// StartsWithAgent reports whether a job runs whenever SQL Server Agent starts.
func StartsWithAgent(job ag.Job) bool {
	isAtAgentStart := func(schedule ag.JobSchedule) bool { return schedule.Enabled && schedule.Type == atAgentStart }
	return job.Local && len(job.Steps) > 0 && slices.ContainsFunc(job.Schedules, isAtAgentStart)
}

// IsCopiedJob reports whether a job of this name is copied between servers. The jobs that each server
// creates for itself are not.
func IsCopiedJob(name string) bool {
	return !strings.HasPrefix(strings.ToLower(name), capturePrefix) &&
		!strings.EqualFold(name, "syspolicy_purge_history")
}

// PlanJobsOnSecondary returns the jobs to disable on a secondary, and its record with the jobs to enable if it becomes
// the primary (Waiting). primaryJobs is nil while the primary does not respond.
func PlanJobsOnSecondary(localJobs []ag.Job, record Record, primaryJobs []ag.Job) (next Record, disable []string) {
	known := identitySet(record.Known)
	primaryByID := indexByIdentity(primaryJobs, Jobs.newRef)

	next = record
	next.Waiting = nil

	for _, job := range localJobs {
		id := Jobs.newRef(job, 0).identity()
		if !known[id] {
			continue // The job belongs to this server, not to the group.
		}

		// The primary's state of the job decides. Without that, a job runs again if it was enabled here.
		runsOnPrimary := job.Enabled || slices.Contains(record.Waiting, job.Name)
		if primaryJob, ok := primaryByID[id]; ok {
			runsOnPrimary = primaryJob.Enabled
		}

		if runsOnPrimary {
			next.Waiting = append(next.Waiting, job.Name)
		}

		if job.Enabled {
			disable = append(disable, job.Name)
		}
	}

	return next, disable
}

// JobsForNextPrimary returns the jobs of a primary as the next primary is to run them. A job that is still waiting to
// be enabled after a promotion counts as enabled, because no person has disabled it.
func JobsForNextPrimary(jobs []ag.Job, record Record) []ag.Job {
	jobs = slices.Clone(jobs)
	for i := range jobs {
		jobs[i].Enabled = jobs[i].Enabled || slices.Contains(record.Waiting, jobs[i].Name)
	}

	return jobs
}

// JobsAsIfPrimary returns the jobs of a secondary, enabled as they would be if it were the primary.
func JobsAsIfPrimary(jobs []ag.Job, record Record) []ag.Job {
	jobs = slices.Clone(jobs)
	for i := range jobs {
		jobs[i].Enabled = slices.Contains(record.Waiting, jobs[i].Name)
	}

	return jobs
}

// Ola Hallengren's DatabaseBackup asks for the preferred replica by itself, unless it is told not to.
var (
	asksForPreferred = regexp.MustCompile(`(?i)fn_hadr_backup_is_preferred_replica|\bDatabaseBackup\b`)
	asksForNone      = regexp.MustCompile(`(?i)@OverrideBackupPreference\s*=\s*N?'Y'`)
)

// JobsUsingBackupPreference returns the names of the enabled jobs that back up only on the replica that
// the group prefers for backups.
func JobsUsingBackupPreference(jobs []ag.Job) []string {
	followsPreference := func(step ag.JobStep) bool {
		return asksForPreferred.MatchString(step.Command) && !asksForNone.MatchString(step.Command)
	}

	var names []string
	for _, job := range jobs {
		if job.Enabled && slices.ContainsFunc(job.Steps, followsPreference) {
			names = append(names, job.Name)
		}
	}

	return names
}
