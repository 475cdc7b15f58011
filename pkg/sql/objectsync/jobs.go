package objectsync

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Jobs describes how SQL Server Agent jobs are named and compared. The comparison ignores whether a job is
// enabled, because a job is to run on the primary only.
var Jobs = ObjectKind[ag.Job]{
	Name:        func(job ag.Job) string { return job.Name },
	Differences: jobDifferences,
	IsEnabled:   func(job ag.Job) bool { return job.Enabled },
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
	IsEnabled: func(ag.UserMessage) bool { return true },
}

// scheduleTypeAtAgentStart is the type of a schedule that starts a job whenever SQL Server Agent starts.
const scheduleTypeAtAgentStart = 64

// StartsWithAgent reports whether a job runs whenever SQL Server Agent starts. Besides such a schedule, it needs
// a step and a target server (Local), without which no job runs.
func StartsWithAgent(job ag.Job) bool {
	isAtAgentStart := func(schedule ag.JobSchedule) bool {
		return schedule.Enabled && schedule.Type == scheduleTypeAtAgentStart
	}

	return job.Local && len(job.Steps) > 0 && slices.ContainsFunc(job.Schedules, isAtAgentStart)
}

// IsCopiedJob reports whether a SQL Server Agent job of this name is copied between replicas. Jobs that each
// server creates for itself are not: those of change data capture, and SQL Server's own syspolicy_purge_history.
func IsCopiedJob(name string) bool {
	return !strings.HasPrefix(strings.ToLower(name), capturePrefix) &&
		!strings.EqualFold(name, "syspolicy_purge_history")
}

// PlanJobsOnSecondary makes sure that the group's SQL Server Agent jobs run only on the primary. It returns the
// jobs that this secondary must disable. It also returns the secondary's record, whose list JobsToEnable names the jobs
// to enable after a promotion. primaryJobs is nil while the primary does not respond.
func PlanJobsOnSecondary(
	localJobs []ag.Job,
	record Record,
	primaryJobs []ag.Job,
) (nextRecord Record, jobsToDisable []string) {
	isGroupJob := identitySet(withoutRefs(record.Known, record.Own))
	primaryByID := indexByIdentity(primaryJobs, Jobs.newRef)

	nextRecord = record
	nextRecord.JobsToEnable = nil

	for _, job := range localJobs {
		id := Jobs.newRef(job, 0).identity()
		if !isGroupJob[id] {
			continue // The job belongs to this server, not to the group.
		}

		// A job is to run after a promotion if it is enabled on the primary. If the primary's job is unknown, it is to
		// run if it is enabled here, or was before the operator disabled it.
		runsOnPrimary := job.Enabled || slices.Contains(record.JobsToEnable, job.Name)
		if primaryJob, ok := primaryByID[id]; ok {
			runsOnPrimary = primaryJob.Enabled
		}

		if runsOnPrimary {
			nextRecord.JobsToEnable = append(nextRecord.JobsToEnable, job.Name)
		}

		if job.Enabled {
			jobsToDisable = append(jobsToDisable, job.Name)
		}
	}

	return nextRecord, jobsToDisable
}

// JobsForNextPrimary returns a copy of the primary's jobs, to be sent to the secondaries. Just after a promotion, some
// jobs are still disabled and wait to be enabled (record.Waiting). The copy shows them as enabled, so that the
// secondaries do not conclude that a person has disabled them.
func JobsForNextPrimary(jobs []ag.Job, record Record) []ag.Job {
	jobs = slices.Clone(jobs)
	for i := range jobs {
		jobs[i].Enabled = jobs[i].Enabled || slices.Contains(record.JobsToEnable, jobs[i].Name)
	}

	return jobs
}

// JobsAsIfPrimary returns a copy of the group's jobs on a secondary, in which exactly those are enabled that would run
// after a promotion (record.Waiting). The real jobs do not show that, because a secondary keeps them disabled.
//
// It leaves out the server's other jobs. A primary would recover them as disabled ones, so that they run nowhere.
func JobsAsIfPrimary(jobs []ag.Job, record Record) []ag.Job {
	isGroupJob := identitySet(withoutRefs(record.Known, record.Own))

	jobs = slices.DeleteFunc(slices.Clone(jobs), func(job ag.Job) bool { return !isGroupJob[jobIdentity(job)] })
	for i := range jobs {
		jobs[i].Enabled = slices.Contains(record.JobsToEnable, jobs[i].Name)
	}

	return jobs
}

// Ola Hallengren's DatabaseBackup asks for the preferred replica by itself, unless it is told not to.
var (
	checksBackupPreference    = regexp.MustCompile(`(?i)fn_hadr_backup_is_preferred_replica|\bDatabaseBackup\b`)
	overridesBackupPreference = regexp.MustCompile(`(?i)@OverrideBackupPreference\s*=\s*N?'Y'`)
)

// JobsUsingBackupPreference returns the names of the enabled jobs that back up only on the replica that
// the group prefers for backups.
func JobsUsingBackupPreference(jobs []ag.Job) []string {
	followsPreference := func(step ag.JobStep) bool {
		return checksBackupPreference.MatchString(step.Command) && !overridesBackupPreference.MatchString(step.Command)
	}

	var names []string
	for _, job := range jobs {
		if job.Enabled && slices.ContainsFunc(job.Steps, followsPreference) {
			names = append(names, job.Name)
		}
	}

	return names
}
