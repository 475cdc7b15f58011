package objectsync

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Jobs of SQL Server Agent. Whether one is enabled does not count: it is to run on the primary only.
var Jobs = Sort[ag.Job]{
	Name: func(j ag.Job) string { return j.Name },
	Differences: func(a, b ag.Job) []string {
		var l []string
		add := func(differs bool, what string) {
			if differs {
				l = append(l, what)
			}
		}
		add(!slices.Equal(a.Steps, b.Steps), "steps")
		add(!slices.Equal(a.Schedules, b.Schedules), "schedules")
		add(a.Owner != b.Owner, "owner")
		add(a.Category != b.Category, "category")
		add(
			a.Operator != b.Operator || a.NotifyEmail != b.NotifyEmail || a.NotifyEventLog != b.NotifyEventLog,
			"notifications",
		)
		add(
			a.Description != b.Description ||
				a.StartStep != b.StartStep ||
				a.DeleteLevel != b.DeleteLevel ||
				a.Local != b.Local,
			"options",
		)

		return l
	},
}

// Messages of sp_addmessage. Without them RAISERROR fails with 18054.
var Messages = Sort[ag.UserMessage]{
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

// StartsWithAgent tells whether a job runs whenever SQL Server Agent starts.
func StartsWithAgent(j ag.Job) bool {
	return j.Local &&
		len(j.Steps) > 0 &&
		slices.ContainsFunc(j.Schedules, func(s ag.JobSchedule) bool { return s.Enabled && s.Type == atAgentStart })
}

// CopiedJob tells whether a job is the same on every server.
func CopiedJob(name string) bool {
	return !strings.HasPrefix(strings.ToLower(name), capturePrefix) &&
		!strings.EqualFold(name, "syspolicy_purge_history")
}

// Rest tells which jobs are to be disabled here because another server is the primary, and remembers which of them run
// there. What the primary has is nil while it does not answer: then those that were enabled here run again.
func Rest(here []ag.Job, r Record, primary []ag.Job) (next Record, disable []string) {
	known := identitySet(r.Known)
	there := indexByIdentity(primary, Jobs.newRef)

	next = r
	next.Waiting = nil
	for _, j := range here {
		id := Jobs.newRef(j, 0).identity()
		if !known[id] {
			continue // it belongs to this server
		}

		p, ok := there[id]
		if (ok && p.Enabled) || (!ok && (j.Enabled || slices.Contains(r.Waiting, j.Name))) {
			next.Waiting = append(next.Waiting, j.Name)
		}

		if j.Enabled {
			disable = append(disable, j.Name)
		}
	}

	return next, disable
}

// Due gives the jobs of a primary as the next one is to run them. One that waits here to be enabled is
// not one that a person has disabled.
func Due(here []ag.Job, r Record) []ag.Job {
	here = slices.Clone(here)
	for i := range here {
		here[i].Enabled = here[i].Enabled || slices.Contains(r.Waiting, here[i].Name)
	}

	return here
}

// Running gives the copies of a secondary as they would be if it were the primary.
func Running(here []ag.Job, r Record) []ag.Job {
	here = slices.Clone(here)
	for i := range here {
		here[i].Enabled = slices.Contains(r.Waiting, here[i].Name)
	}

	return here
}

// Ola Hallengren's DatabaseBackup asks for the preferred replica by itself, unless it is told not to.
var (
	asksForPreferred = regexp.MustCompile(`(?i)fn_hadr_backup_is_preferred_replica|\bDatabaseBackup\b`)
	asksForNone      = regexp.MustCompile(`(?i)@OverrideBackupPreference\s*=\s*N?'Y'`)
)

// AskForBackups names enabled jobs that back up only on the replica that the group prefers for backups.
func AskForBackups(jobs []ag.Job) []string {
	var names []string
	for _, j := range jobs {
		if j.Enabled && slices.ContainsFunc(j.Steps, func(s ag.JobStep) bool {
			return asksForPreferred.MatchString(s.Command) && !asksForNone.MatchString(s.Command)
		}) {
			names = append(names, j.Name)
		}
	}

	return names
}
