//go:build linux

package serverobjects

import (
	"context"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// longRunningSeconds is the run time in seconds from which a job is reported as running. Shorter runs are too
// frequent to report.
const longRunningSeconds = 60

// serverJobs holds the SQL Server Agent jobs and user-defined messages of one server.
type serverJobs struct {
	// jobs holds the jobs that are copied between replicas. enabled has an entry for every job, by name.
	jobs     []ag.Job
	enabled  map[string]bool
	messages []ag.UserMessage
	// running names the running jobs, and longRunning the copied jobs that have run for at least
	// longRunningSeconds.
	running, longRunning []string
	// idleBackupJobs lists the jobs that back up only on the preferred backup replica, if that replica is
	// not the primary.
	idleBackupJobs []string
	// capturedDatabases names the group's databases that use change data capture. It omits published databases,
	// which get no capture job.
	capturedDatabases []string
	// captureJobs holds the change data capture jobs of this server.
	captureJobs []ag.CaptureJob
	// masterObjects lists the user-created objects in the master database, as schema.name.
	masterObjects []string
	// notOnline names the group's databases that are not online yet.
	notOnline []string
}

// readJobs reads the server's jobs with their steps, schedules and activity, its messages, and what change data capture
// needs. The result sets are those of tsql.ServerJobs, in order.
func readJobs(ctx context.Context, conn mssql.Conn) (serverJobs, error) {
	results, err := conn.Query(ctx, tsql.ServerJobs())
	if err != nil {
		return serverJobs{}, fmt.Errorf("read the jobs: %w", err)
	}

	if n := len(results); n != tsql.ServerJobsSets && n != tsql.ServerJobsSets+1 {
		return serverJobs{}, fmt.Errorf("read the jobs: the server answered %d result sets where %d were asked for",
			len(results), tsql.ServerJobsSets)
	}

	server := serverJobs{enabled: map[string]bool{}}
	jobIndexByID := map[string]int{}
	for _, row := range results[0].All() {
		name := row.Text("name")
		server.enabled[name] = row.Bool("enabled")
		if !objectsync.IsCopiedJob(name) {
			continue
		}

		jobIndexByID[row.Text("job_id")] = len(server.jobs)
		server.jobs = append(server.jobs, ag.Job{
			Name:           name,
			Enabled:        row.Bool("enabled"),
			Description:    row.Text("description"),
			Category:       row.Text("category"),
			Owner:          strings.ToUpper(hex.EncodeToString(row.Bytes("owner_sid"))),
			OwnerName:      row.Text("owner_name"),
			StartStep:      row.Int("start_step_id"),
			Local:          !row.Null("server_id"),
			NotifyEventLog: row.Int("notify_level_eventlog"),
			NotifyEmail:    row.Int("notify_level_email"),
			DeleteLevel:    row.Int("delete_level"),
			Operator: ag.JobOperator{
				Name:    row.Text("operator_name"),
				Email:   row.Text("email_address"),
				Enabled: row.Bool("operator_enabled"),
			},
		})
	}

	for _, row := range results[1].All() {
		if i, ok := jobIndexByID[row.Text("job_id")]; ok {
			server.jobs[i].Steps = append(server.jobs[i].Steps, parseJobStep(row))
		}
	}

	for _, row := range results[2].All() {
		if i, ok := jobIndexByID[row.Text("job_id")]; ok {
			server.jobs[i].Schedules = append(server.jobs[i].Schedules, parseJobSchedule(row))
		}
	}

	// These are the jobs that are running now.
	for _, row := range results[3].All() {
		server.running = append(server.running, row.Text("name"))
		if row.Int("seconds") >= longRunningSeconds && objectsync.IsCopiedJob(row.Text("name")) {
			server.longRunning = append(server.longRunning, row.Text("name"))
		}
	}

	for _, row := range results[4].All() {
		server.messages = append(server.messages, ag.UserMessage{
			Number:   row.Int("message_id"),
			Language: row.Text("language"),
			Severity: row.Int("severity"),
			Logged:   row.Bool("is_event_logged"),
			Text:     row.Text("text"),
		})
	}

	// A row here means that the group prefers another replica than the primary for backups.
	if len(results[6].Rows) > 0 {
		server.idleBackupJobs = objectsync.JobsUsingBackupPreference(server.jobs)
	}

	// These are the databases that use change data capture, or may use it but are not online (state 0).
	for _, row := range results[5].All() {
		switch {
		case row.Int("state") != 0:
			server.notOnline = append(server.notOnline, row.Text("name"))
		case !row.Bool("is_published"): // A published database gets no capture job.
			server.capturedDatabases = append(server.capturedDatabases, row.Text("name"))
		}
	}

	for _, row := range results[7].All() {
		server.masterObjects = append(server.masterObjects, row.Text("schema_name")+"."+row.Text("name"))
	}

	// The last result set exists only if the server has the table of change data capture jobs.
	for _, captureResult := range results[tsql.ServerJobsSets:] {
		for _, row := range captureResult.All() {
			server.captureJobs = append(server.captureJobs, ag.CaptureJob{
				Database:        row.Text("name"),
				Kind:            row.Text("job_type"),
				Disabled:        !row.Bool("enabled"),
				MaxTrans:        row.Int("maxtrans"),
				MaxScans:        row.Int("maxscans"),
				Continuous:      row.Bool("continuous"),
				PollingInterval: row.Int("pollinginterval"),
				Retention:       row.Int("retention"),
				Threshold:       row.Int("threshold"),
			})
		}
	}

	return server, nil
}

func parseJobStep(row mssql.Row) ag.JobStep {
	return ag.JobStep{
		Name:          row.Text("step_name"),
		Subsystem:     row.Text("subsystem"),
		Command:       row.Text("command"),
		Database:      row.Text("database_name"),
		DatabaseUser:  row.Text("database_user_name"),
		Output:        row.Text("output_file_name"),
		OnSuccess:     row.Int("on_success_action"),
		OnSuccessStep: row.Int("on_success_step_id"),
		OnFail:        row.Int("on_fail_action"),
		OnFailStep:    row.Int("on_fail_step_id"),
		Retries:       row.Int("retry_attempts"),
		RetryInterval: row.Int("retry_interval"),
		Flags:         row.Int("flags"),
	}
}

func parseJobSchedule(row mssql.Row) ag.JobSchedule {
	return ag.JobSchedule{
		Name:       row.Text("name"),
		Enabled:    row.Bool("enabled"),
		Type:       row.Int("freq_type"),
		Interval:   row.Int("freq_interval"),
		SubdayType: row.Int("freq_subday_type"),
		Subday:     row.Int("freq_subday_interval"),
		Relative:   row.Int("freq_relative_interval"),
		Recurrence: row.Int("freq_recurrence_factor"),
		StartDate:  row.Int("active_start_date"),
		EndDate:    row.Int("active_end_date"),
		StartTime:  row.Int("active_start_time"),
		EndTime:    row.Int("active_end_time"),
	}
}
