package tsql

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// RecentRestoreOfMsdb returns a row if msdb was restored within the given time.
func RecentRestoreOfMsdb(within time.Duration) string {
	return namedBatch("RecentRestoreOfMsdb", `SELECT TOP (1) restore_date
FROM msdb.dbo.restorehistory
WHERE destination_database_name = N'msdb' AND DATEDIFF(second, restore_date, GETDATE()) <= `+
		strconv.Itoa(int(within.Seconds())))
}

// ServerJobs reads the jobs of SQL Server Agent and the messages of users, in these result sets:
//
//  1. the jobs
//  2. their steps
//  3. their schedules
//  4. jobs that are running, and for how many seconds
//  5. messages of sp_addmessage
//  6. databases of a group with change data capture, and those for which that is unknown because they are not online
//  7. groups that prefer another replica than the primary for backups
//  8. procedures, functions and tables that people have made in master
//  9. jobs of change data capture with their settings, only if the table msdb.dbo.cdc_jobs exists
func ServerJobs() string {
	return namedBatch("ServerJobs",
		"SET NOCOUNT ON", setLockTimeout,
		`SELECT j.job_id,
  j.name,
  j.enabled,
  j.description,
  j.start_step_id,
  c.name AS category,
  j.owner_sid,
  SUSER_SNAME(j.owner_sid) AS owner_name,
  s.server_id,
  j.notify_level_eventlog,
  j.notify_level_email,
  j.delete_level,
  o.name AS operator_name,
  o.email_address,
  o.enabled AS operator_enabled
FROM msdb.dbo.sysjobs AS j
LEFT JOIN msdb.dbo.sysjobservers AS s ON s.job_id = j.job_id AND s.server_id = 0
LEFT JOIN msdb.dbo.syscategories AS c ON c.category_id = j.category_id
LEFT JOIN msdb.dbo.sysoperators AS o ON o.id = j.notify_email_operator_id
ORDER BY j.name`,
		`SELECT job_id,
  step_name,
  subsystem,
  command,
  database_name,
  database_user_name,
  output_file_name,
  on_success_action,
  on_success_step_id,
  on_fail_action,
  on_fail_step_id,
  retry_attempts,
  retry_interval,
  flags
FROM msdb.dbo.sysjobsteps
ORDER BY job_id, step_id`,
		`SELECT a.job_id,
  s.name,
  s.enabled,
  s.freq_type,
  s.freq_interval,
  s.freq_subday_type,
  s.freq_subday_interval,
  s.freq_relative_interval,
  s.freq_recurrence_factor,
  s.active_start_date,
  s.active_end_date,
  s.active_start_time,
  s.active_end_time
FROM msdb.dbo.sysjobschedules AS a
JOIN msdb.dbo.sysschedules AS s ON s.schedule_id = a.schedule_id
ORDER BY a.job_id, s.name, s.schedule_id`,
		`SELECT j.name,
  DATEDIFF(second, a.start_execution_date, GETDATE()) AS seconds
FROM msdb.dbo.sysjobactivity AS a
JOIN msdb.dbo.sysjobs AS j ON j.job_id = a.job_id
WHERE a.session_id = (SELECT MAX(session_id) FROM msdb.dbo.syssessions) AND a.start_execution_date IS NOT NULL AND a.stop_execution_date IS NULL
ORDER BY j.name`,
		`SELECT m.message_id,
  l.name AS language,
  m.severity,
  m.is_event_logged,
  m.text
FROM sys.messages AS m
JOIN sys.syslanguages AS l ON l.lcid = m.language_id
WHERE m.message_id > 50000
ORDER BY m.message_id, l.langid`,
		`SELECT name,
  state,
  is_published
FROM sys.databases
WHERE replica_id IS NOT NULL AND (is_cdc_enabled = 1 OR state <> 0)`,
		`SELECT name
FROM sys.availability_groups
WHERE automated_backup_preference <> 0`,
		`SELECT TOP (`+intLiteral(MaxInMaster)+`) s.name AS schema_name,
  o.name
FROM master.sys.objects AS o
JOIN master.sys.schemas AS s ON s.schema_id = o.schema_id
WHERE o.is_ms_shipped = 0 AND o.type IN ('P', 'PC', 'FN', 'FS', 'FT', 'IF', 'TF', 'U')
ORDER BY s.name, o.name`,
		sqlIf("OBJECT_ID(N'msdb.dbo.cdc_jobs') IS NOT NULL", `SELECT d.name,
  c.job_type,
  j.enabled,
  c.maxtrans,
  c.maxscans,
  c.continuous,
  c.pollinginterval,
  c.retention,
  c.threshold
FROM msdb.dbo.cdc_jobs AS c
JOIN msdb.dbo.sysjobs AS j ON j.job_id = c.job_id
JOIN sys.databases AS d ON d.database_id = c.database_id
WHERE d.replica_id IS NOT NULL
ORDER BY d.name, c.job_type`),
	)
}

// ServerJobsSets is the number of result sets of [ServerJobs] on every server.
const ServerJobsSets = 8

// MaxInMaster is the maximum number of objects in master that [ServerJobs] lists.
const MaxInMaster = 1000

// namedArgument returns one argument of a procedure call, with a leading space.
func namedArgument(name, value string) string { return " @" + name + " = " + value }

func intLiteral(n int64) string { return strconv.FormatInt(n, 10) }

func bitLiteral(b bool) string {
	if b {
		return "1"
	}

	return "0"
}

// execInMsdb returns the call of a procedure in msdb. pairs alternates between the names of arguments and their values,
// which must be quoted already.
func execInMsdb(procedure string, pairs ...string) string {
	text := "EXEC msdb.dbo." + procedure
	for i := 0; i < len(pairs); i += 2 {
		if i > 0 {
			text += ","
		}

		text += namedArgument(pairs[i], pairs[i+1])
	}

	return text
}

// literalOrNull quotes text like [Literal], but returns NULL for an empty text.
func literalOrNull(text string) string {
	if text == "" {
		return "NULL"
	}

	return Literal(text)
}

// inTransaction runs the statements in one transaction, and rolls it back if one fails. It needs TRY … CATCH, because
// an error in a procedure does not end the batch.
func inTransaction(statements ...string) string {
	transaction := batch(slices.Concat([]string{"BEGIN TRANSACTION"}, statements, []string{"COMMIT TRANSACTION"})...)

	return "BEGIN TRY\n" + indentBatch(transaction) +
		"\nEND TRY\nBEGIN CATCH\n  IF @@TRANCOUNT > 0 ROLLBACK TRANSACTION;\n  THROW;\nEND CATCH"
}

// WriteJob creates a SQL Server Agent job, or updates it if the server has it already, in one transaction. owner is the
// login that owns the job, and existing is the job as the server has it now, or nil. A new job is disabled. An existing
// job keeps its history, and stays enabled or disabled.
func WriteJob(job ag.Job, owner string, existing *ag.Job) Secret {
	quotedJob := Literal(job.Name)
	statements := ensureCategoryAndOperator(job)

	if existing == nil {
		statements = append(statements, execInMsdb("sp_add_job", "job_name", quotedJob, "enabled", "0"))
	} else {
		// The step ID 0 deletes all steps.
		statements = append(statements, execInMsdb("sp_delete_jobstep", "job_name", quotedJob, "step_id", "0"))
		if len(existing.Schedules) > 0 {
			statements = append(statements, detachSchedules(quotedJob))
		}
	}

	statements = append(statements, addJobSteps(job)...)
	statements = append(statements, updateJobOptions(job, owner, existing))

	// The users of the steps come after the owner, because a change of the owner can clear them.
	for i, step := range job.Steps {
		if step.DatabaseUser != "" {
			statements = append(statements, setStepUser(quotedJob, i+1, step.DatabaseUser))
		}
	}

	statements = append(statements, addJobSchedules(job)...)

	// A job runs only if it has a target server. Local means that this server is its target.
	if job.Local && (existing == nil || !existing.Local) {
		statements = append(statements,
			execInMsdb("sp_add_jobserver", "job_name", quotedJob, "server_name", "N'(LOCAL)'"))
	}

	return secretBatch("WriteJob", inTransaction(statements...))
}

// ensureCategoryAndOperator returns the statements that create a job's category and its SQL Server Agent operator (the
// recipient of notifications) if they are missing, and that update the settings of that operator.
func ensureCategoryAndOperator(job ag.Job) []string {
	var statements []string

	if job.Category != "" {
		category := Literal(job.Category)
		isMissing := "NOT EXISTS (SELECT * FROM msdb.dbo.syscategories WHERE category_class = 1 AND name = " +
			category + ")"
		add := execInMsdb("sp_add_category", "class", "N'JOB'", "type", "N'LOCAL'", "name", category)
		statements = append(statements, sqlIf(isMissing, add))
	}

	if job.Operator.Name != "" {
		operator := Literal(job.Operator.Name)
		isMissing := "NOT EXISTS (SELECT * FROM msdb.dbo.sysoperators WHERE name = " + operator + ")"
		add := execInMsdb("sp_add_operator", "name", operator)
		update := execInMsdb("sp_update_operator",
			"name", operator,
			"enabled", bitLiteral(job.Operator.Enabled),
			"email_address", Literal(job.Operator.Email))
		statements = append(statements, sqlIf(isMissing, add), update)
	}

	return statements
}

// addJobSteps returns the statements that add all steps of a job, without their database users.
func addJobSteps(job ag.Job) []string {
	statements := make([]string, len(job.Steps))
	for i, step := range job.Steps {
		statements[i] = execInMsdb("sp_add_jobstep",
			"job_name", Literal(job.Name),
			"step_id", strconv.Itoa(i+1),
			"step_name", Literal(step.Name),
			"subsystem", Literal(step.Subsystem),
			"command", Literal(step.Command),
			"database_name", literalOrNull(step.Database),
			"output_file_name", literalOrNull(step.Output),
			"on_success_action", intLiteral(step.OnSuccess),
			"on_success_step_id", intLiteral(step.OnSuccessStep),
			"on_fail_action", intLiteral(step.OnFail),
			"on_fail_step_id", intLiteral(step.OnFailStep),
			"retry_attempts", intLiteral(step.Retries),
			"retry_interval", intLiteral(step.RetryInterval),
			"flags", intLiteral(step.Flags))
	}

	return statements
}

// updateJobOptions returns the statement that sets the owner and the options of a job. existing is the job as the
// server has it now, or nil for a new job.
func updateJobOptions(job ag.Job, owner string, existing *ag.Job) string {
	options := []string{
		"job_name", Literal(job.Name),
		"description", Literal(job.Description),
		"owner_login_name", Literal(owner),
		"notify_level_eventlog", intLiteral(job.NotifyEventLog),
		"notify_level_email", intLiteral(job.NotifyEmail),
		"delete_level", intLiteral(job.DeleteLevel),
	}
	if job.Category != "" {
		options = append(options, "category_name", Literal(job.Category))
	}

	// An empty name removes the recipient of notifications that the old job had.
	hadOperator := existing != nil && existing.Operator.Name != ""
	if job.Operator.Name != "" || hadOperator {
		options = append(options, "notify_email_operator_name", Literal(job.Operator.Name))
	}

	if job.StartStep > 0 && len(job.Steps) > 0 {
		options = append(options, "start_step_id", intLiteral(job.StartStep))
	}

	return execInMsdb("sp_update_job", options...)
}

// addJobSchedules returns the statements that add all schedules of a job.
func addJobSchedules(job ag.Job) []string {
	statements := make([]string, len(job.Schedules))
	for i, schedule := range job.Schedules {
		statements[i] = execInMsdb("sp_add_jobschedule",
			"job_name", Literal(job.Name),
			"name", Literal(schedule.Name),
			"enabled", bitLiteral(schedule.Enabled),
			"freq_type", intLiteral(schedule.Type),
			"freq_interval", intLiteral(schedule.Interval),
			"freq_subday_type", intLiteral(schedule.SubdayType),
			"freq_subday_interval", intLiteral(schedule.Subday),
			"freq_relative_interval", intLiteral(schedule.Relative),
			"freq_recurrence_factor", intLiteral(schedule.Recurrence),
			"active_start_date", intLiteral(schedule.StartDate),
			"active_end_date", intLiteral(schedule.EndDate),
			"active_start_time", intLiteral(schedule.StartTime),
			"active_end_time", intLiteral(schedule.EndTime))
	}

	return statements
}

// setStepUser returns the statement that sets the database user as which a job step runs. It updates the table
// directly, for two reasons: the procedures look for the user in the database, which cannot be opened on a secondary,
// and they clear the user when the job gets an owner that is not a member of sysadmin.
func setStepUser(quotedJob string, step int, user string) string {
	return "UPDATE msdb.dbo.sysjobsteps SET database_user_name = " + Literal(user) + " WHERE step_id = " +
		strconv.Itoa(step) +
		" AND job_id = (SELECT job_id FROM msdb.dbo.sysjobs WHERE name = " + quotedJob + ")"
}

// detachSchedules returns the statements that remove all schedules from a job, and drop those that no other job uses.
func detachSchedules(quotedJob string) string {
	detach := execInMsdb("sp_detach_schedule",
		"job_name", quotedJob, "schedule_id", "@schedule", "delete_unused_schedule", "1")

	return `DECLARE @schedule int
WHILE EXISTS (SELECT * FROM msdb.dbo.sysjobschedules AS a JOIN msdb.dbo.sysjobs AS j ON j.job_id = a.job_id WHERE j.name = ` + quotedJob + `)
BEGIN
  SELECT @schedule = MAX(a.schedule_id) FROM msdb.dbo.sysjobschedules AS a JOIN msdb.dbo.sysjobs AS j ON j.job_id = a.job_id WHERE j.name = ` + quotedJob + `;
  ` + detach + `;
END`
}

// EnableJob enables or disables a job.
func EnableJob(name string, enabled bool) string {
	return namedBatch(
		"EnableJob",
		execInMsdb("sp_update_job", "job_name", Literal(name), "enabled", bitLiteral(enabled)),
	)
}

// DropJob drops a job.
func DropJob(name string) string {
	return namedBatch("DropJob", execInMsdb("sp_delete_job", "job_name", Literal(name)))
}

// AddMessage creates a user-defined error message, or replaces it.
func AddMessage(message ag.UserMessage) string {
	withLog := "'FALSE'"
	if message.Logged {
		withLog = "'TRUE'"
	}

	return namedBatch(
		"AddMessage",
		fmt.Sprintf("EXEC sys.sp_addmessage @msgnum = %d, @severity = %d, @msgtext = %s, @lang = %s, "+
			"@with_log = %s, @replace = 'replace'",
			message.Number, message.Severity, Literal(message.Text), Literal(message.Language), withLog),
	)
}

// DropMessage drops a message in one language. The us_english version must be dropped last, because the others cannot
// exist without it.
func DropMessage(message ag.UserMessage) string {
	return namedBatch("DropMessage", fmt.Sprintf("EXEC sys.sp_dropmessage @msgnum = %d, @lang = %s",
		message.Number, Literal(message.Language)))
}

// StartJob starts a job. It fails with error 22022 if the job is running or SQL Server Agent is off.
func StartJob(name string) string {
	return namedBatch("StartJob", execInMsdb("sp_start_job", "job_name", Literal(name)))
}

// PreferPrimaryForBackups makes the primary the preferred replica for backups. Jobs are enabled only on the primary, so
// a backup job that checks for the preferred replica would otherwise do nothing.
func PreferPrimaryForBackups(group string) string {
	return "ALTER AVAILABILITY GROUP " + Ident(group) + " SET (AUTOMATED_BACKUP_PREFERENCE = PRIMARY)"
}
