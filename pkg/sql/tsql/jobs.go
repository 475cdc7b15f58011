package tsql

import (
	"fmt"
	"strconv"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ServerJobs reads the jobs of SQL Server Agent and the messages of users, in these result sets:
//
//  1. the jobs
//  2. their steps
//  3. their schedules
//  4. jobs that are running, and for how many seconds
//  5. messages of sp_addmessage
//  6. databases of a group with change data capture, and those that do not tell yet
//  7. groups that prefer another replica than the primary for backups
//  8. procedures, functions and tables that people have made in master
//  9. jobs of change data capture with their settings, only where their table is there
func ServerJobs() string {
	return batch(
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

// MaxInMaster is how many objects in master it names.
const MaxInMaster = 1000

// namedArgument of a procedure.
func namedArgument(name, value string) string { return " @" + name + " = " + value }

func intLiteral(n int64) string { return strconv.FormatInt(n, 10) }

func bitLiteral(b bool) string {
	if b {
		return "1"
	}

	return "0"
}

// execInMsdb writes EXEC of a procedure of msdb; pairs are names and values.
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

// literalOrNull is NULL for an empty text.
func literalOrNull(text string) string {
	if text == "" {
		return "NULL"
	}

	return Literal(text)
}

// inTransaction undoes all when one of the procedures fails: their errors end no batch by themselves.
func inTransaction(statements ...string) string {
	return "BEGIN TRY\n" +
		indentBatch(batch(append(append([]string{"BEGIN TRANSACTION"}, statements...), "COMMIT TRANSACTION")...)) +
		"\nEND TRY\nBEGIN CATCH\n  IF @@TRANCOUNT > 0 ROLLBACK TRANSACTION;\n  THROW;\nEND CATCH"
}

// WriteJob creates a disabled job that belongs to the login owner, or makes the old one like it: the old one keeps its
// history, and stays enabled or disabled.
func WriteJob(j ag.Job, owner string, old *ag.Job) Secret {
	name := Literal(j.Name)
	var l []string
	if j.Category != "" {
		l = append(l, sqlIf("NOT EXISTS (SELECT * FROM msdb.dbo.syscategories WHERE category_class = 1 AND name = "+
			Literal(j.Category)+")",
			execInMsdb("sp_add_category", "class", "N'JOB'", "type", "N'LOCAL'", "name", Literal(j.Category))))
	}

	if o := j.Operator; o.Name != "" {
		l = append(l, sqlIf("NOT EXISTS (SELECT * FROM msdb.dbo.sysoperators WHERE name = "+Literal(o.Name)+")",
			execInMsdb("sp_add_operator", "name", Literal(o.Name))),
			execInMsdb(
				"sp_update_operator",
				"name",
				Literal(o.Name),
				"enabled",
				bitLiteral(o.Enabled),
				"email_address",
				Literal(o.Email),
			))
	}

	if old == nil {
		l = append(l, execInMsdb("sp_add_job", "job_name", name, "enabled", "0"))
	} else {
		l = append(l, execInMsdb("sp_delete_jobstep", "job_name", name, "step_id", "0"))
		if len(old.Schedules) > 0 {
			l = append(l, detachSchedules(name))
		}
	}

	for i, s := range j.Steps {
		l = append(l,
			execInMsdb("sp_add_jobstep", "job_name", name, "step_id", strconv.Itoa(i+1), "step_name", Literal(s.Name),
				"subsystem", Literal(s.Subsystem), "command", Literal(s.Command), "database_name", literalOrNull(s.Database),
				"output_file_name", literalOrNull(s.Output), "on_success_action", intLiteral(s.OnSuccess), "on_success_step_id",
				intLiteral(s.OnSuccessStep),
				"on_fail_action", intLiteral(s.OnFail), "on_fail_step_id", intLiteral(s.OnFailStep), "retry_attempts",
				intLiteral(s.Retries),
				"retry_interval", intLiteral(s.RetryInterval), "flags", intLiteral(s.Flags)))
	}

	options := []string{
		"job_name",
		name,
		"description",
		Literal(j.Description),
		"owner_login_name",
		Literal(owner),
		"notify_level_eventlog",
		intLiteral(j.NotifyEventLog),
		"notify_level_email", intLiteral(j.NotifyEmail), "delete_level", intLiteral(j.DeleteLevel),
	}
	if j.Category != "" {
		options = append(options, "category_name", Literal(j.Category))
	}

	if j.Operator.Name != "" || (old != nil && old.Operator.Name != "") {
		options = append(options, "notify_email_operator_name", Literal(j.Operator.Name))
	}

	if j.StartStep > 0 && len(j.Steps) > 0 {
		options = append(options, "start_step_id", intLiteral(j.StartStep))
	}

	l = append(l, execInMsdb("sp_update_job", options...))
	for i, s := range j.Steps {
		if s.DatabaseUser != "" {
			l = append(l, setStepUser(name, i+1, s.DatabaseUser))
		}
	}

	for _, s := range j.Schedules {
		l = append(l, execInMsdb("sp_add_jobschedule", "job_name", name, "name", Literal(s.Name), "enabled", bitLiteral(s.Enabled),
			"freq_type", intLiteral(s.Type), "freq_interval", intLiteral(s.Interval), "freq_subday_type", intLiteral(s.SubdayType),
			"freq_subday_interval", intLiteral(s.Subday),
			"freq_relative_interval", intLiteral(s.Relative), "freq_recurrence_factor", intLiteral(s.Recurrence),
			"active_start_date", intLiteral(s.StartDate),
			"active_end_date", intLiteral(s.EndDate), "active_start_time", intLiteral(s.StartTime), "active_end_time",
			intLiteral(s.EndTime)))
	}

	if j.Local && (old == nil || !old.Local) {
		l = append(l, execInMsdb("sp_add_jobserver", "job_name", name, "server_name", "N'(LOCAL)'"))
	}

	return secretBatch(inTransaction(l...))
}

// setStepUser says as which user of its database a step runs. The procedures look for the user in the database, which is
// closed on a secondary, and forget him when the job gets an owner who is no member of sysadmin.
func setStepUser(job string, step int, user string) string {
	return "UPDATE msdb.dbo.sysjobsteps SET database_user_name = " + Literal(user) + " WHERE step_id = " +
		strconv.Itoa(step) +
		" AND job_id = (SELECT job_id FROM msdb.dbo.sysjobs WHERE name = " + job + ")"
}

// detachSchedules takes all schedules off a job; those that no other job has are dropped.
func detachSchedules(job string) string {
	return `DECLARE @schedule int
WHILE EXISTS (SELECT * FROM msdb.dbo.sysjobschedules AS a JOIN msdb.dbo.sysjobs AS j ON j.job_id = a.job_id WHERE j.name = ` + job + `)
BEGIN
  SELECT @schedule = MAX(a.schedule_id) FROM msdb.dbo.sysjobschedules AS a JOIN msdb.dbo.sysjobs AS j ON j.job_id = a.job_id WHERE j.name = ` + job + `;
  ` + execInMsdb("sp_detach_schedule", "job_name", job, "schedule_id", "@schedule", "delete_unused_schedule", "1") + `;
END`
}

// EnableJob enables or disables a job.
func EnableJob(name string, enabled bool) string {
	return batch(execInMsdb("sp_update_job", "job_name", Literal(name), "enabled", bitLiteral(enabled)))
}

// DropJob drops a job.
func DropJob(name string) string {
	return batch(execInMsdb("sp_delete_job", "job_name", Literal(name)))
}

// AddMessage creates a message, or replaces it.
func AddMessage(m ag.UserMessage) string {
	return batch(fmt.Sprintf("EXEC sys.sp_addmessage @msgnum = %d, @severity = %d, @msgtext = %s, @lang = %s, "+
		"@with_log = %s, @replace = 'replace'",
		m.Number, m.Severity, Literal(m.Text), Literal(m.Language),
		map[bool]string{true: "'TRUE'", false: "'FALSE'"}[m.Logged]))
}

// DropMessage drops a message in one language; without us_english no other one can stay.
func DropMessage(m ag.UserMessage) string {
	return batch(fmt.Sprintf("EXEC sys.sp_dropmessage @msgnum = %d, @lang = %s", m.Number, Literal(m.Language)))
}

// StartJob starts a job: 22022 when it is running, or when the agent is off.
func StartJob(name string) string {
	return batch(execInMsdb("sp_start_job", "job_name", Literal(name)))
}

// PreferPrimaryForBackups lets backup jobs run that ask for the preferred replica, and are enabled on the primary only.
func PreferPrimaryForBackups(group string) string {
	return "ALTER AVAILABILITY GROUP " + Ident(group) + " SET (AUTOMATED_BACKUP_PREFERENCE = PRIMARY)"
}
