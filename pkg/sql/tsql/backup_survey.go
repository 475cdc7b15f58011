package tsql

// BackupSurvey holds the options of [SurveyForBackups].
type BackupSurvey struct {
	// IncludeGroupDatabases includes the databases of the group. IncludeAutoClose includes those with AUTO_CLOSE,
	// which the query opens.
	IncludeGroupDatabases, IncludeAutoClose bool
	// Progress adds a last result set, with a row for each running full or differential backup.
	Progress bool
}

// joinLogStatsWhereReadable joins the log statistics l to each database d that is online, and begins the
// WHERE clause. It leaves out databases with SINGLE_USER, because one that is in use would make the whole
// query fail. SQL Server can call the function before it applies the WHERE clause, so the function gets
// the ID of master in place of an excluded database.
const joinLogStatsWhereReadable = `CROSS APPLY sys.dm_db_log_stats(CASE WHEN d.state = 0 AND d.user_access <> 1 THEN d.database_id ELSE 1 END) AS l
WHERE d.state = 0 AND d.user_access <> 1`

// SurveyForBackups reads the facts from which backups are scheduled. The first three result sets are the databases,
// their files, and their transaction logs. The logs come third, so that a database whose log cannot be read does not
// hide the first two sets. Two optional sets follow: unfinished seedings, and the progress of running backups.
func SurveyForBackups(survey BackupSurvey) string {
	return namedBatch("SurveyForBackups", surveyStatements(survey)...)
}

// SmallerSurveys returns the batches to try in turn on a server that cannot compile [SurveyForBackups]: one with the
// first three result sets, and one with the first two.
func SmallerSurveys(survey BackupSurvey) []string {
	const settings = 2 // These statements have no result set.

	statements := surveyStatements(survey)

	return []string{
		namedBatch("SurveyWithoutProgress", statements[:settings+3]...),
		namedBatch("SurveyWithoutLogs", statements[:settings+2]...),
	}
}

func surveyStatements(survey BackupSurvey) []string {
	// Leave out tempdb and database snapshots. Databases in a group, and those with AUTO_CLOSE, are included
	// only on request.
	databaseFilter := "d.name <> N'tempdb' AND d.source_database_id IS NULL"
	if !survey.IncludeGroupDatabases {
		databaseFilter += " AND d.replica_id IS NULL"
	}

	if !survey.IncludeAutoClose {
		databaseFilter += " AND " + notAutoClose
	}

	seedings := ""
	progress := ""

	if survey.IncludeGroupDatabases {
		seedings = unjoinedSeedings()
	}

	if survey.Progress {
		progress = "SELECT r.database_id, CONVERT(int, r.percent_complete) AS done FROM sys.dm_exec_requests AS r " +
			"WHERE r.command = N'BACKUP DATABASE'"
	}

	// The state 0 is ONLINE. The query for the logs skips the system databases (IDs up to 4) and the recovery model
	// SIMPLE (3).
	return []string{
		"SET NOCOUNT ON", setLockTimeout,
		`SELECT d.database_id, d.name, d.state, d.recovery_model, d.is_read_only, d.is_in_standby, d.is_encrypted,
  d.log_reuse_wait_desc,
  DATEDIFF(second, d.create_date, GETDATE()) AS age_seconds,
  DATEDIFF(minute, GETUTCDATE(), GETDATE()) AS utc_offset,
  CASE WHEN N'a' = N'A' THEN 1 ELSE 0 END AS ignores_case,
  CASE WHEN d.replica_id IS NULL THEN 0 ELSE 1 END AS grouped,
  ` + guidText(recoveryStatusColumn("family_guid", "d.state = 0")) + ` AS family,
  ` + lsnText(recoveryStatusColumn("last_log_backup_lsn", "d.state = 0")) + ` AS next_log
FROM sys.databases AS d
WHERE ` + databaseFilter + `
ORDER BY d.name`, `SELECT m.database_id, m.file_id, m.type, m.size, m.max_size, m.growth,
  ` + guidText("m.differential_base_guid") + ` AS base
FROM sys.master_files AS m`, `SELECT d.database_id, l.log_end_lsn,
  CONVERT(bigint, l.active_log_size_mb * 1024) AS used_kb,
  CONVERT(bigint, l.log_since_last_log_backup_mb * 1024) AS unsaved_kb,
  DATEDIFF(minute, l.log_backup_time, GETDATE()) AS backup_minutes
FROM sys.databases AS d
` + joinLogStatsWhereReadable + ` AND ` + databaseFilter + ` AND d.database_id > 4 AND d.recovery_model <> 3`,
		seedings, progress,
	}
}

// unjoinedSeedings returns a query for the seedings from this server whose target copy has not joined the group yet (FG
// 3.8). A seeding counts while it runs and for five minutes after it has completed, until the copy receives the
// transaction log. The columns left_bytes and rate are NULL once the transfer has ended.
func unjoinedSeedings() string {
	return `SELECT d.database_id,
  p.database_size_bytes - p.transferred_size_bytes AS left_bytes,
  p.transfer_rate_bytes_per_second AS rate
FROM sys.dm_hadr_automatic_seeding AS s
JOIN sys.databases AS d ON d.group_database_id = s.ag_db_id
JOIN sys.dm_hadr_availability_replica_states AS r ON r.replica_id = s.ag_remote_replica_id AND r.connected_state = 1
LEFT JOIN sys.dm_hadr_physical_seeding_stats AS p ON ` + inServerCollation("p.local_database_name") + ` = d.name
WHERE s.is_source = 1 AND s.performed_seeding = 1
  AND (s.completion_time IS NULL AND s.current_state <> N'FAILED' OR s.current_state = N'COMPLETED' AND s.completion_time > DATEADD(minute, -5, GETDATE()))
  AND NOT EXISTS (SELECT 1 FROM sys.dm_hadr_database_replica_states AS c
    WHERE c.group_database_id = s.ag_db_id AND c.replica_id = r.replica_id AND (c.synchronization_state IN (1, 2) OR c.is_suspended = 1))`
}

// PromotionPoints reads where each database of the group stood when this replica was promoted: its LSN and its recovery
// fork, the branch of its log history. It must run on the primary. It does not read the fork's parent, because
// first_recovery_fork_guid is not documented to be that parent; the first log backup shows it.
func PromotionPoints() string {
	return namedBatch("PromotionPoints", setLockTimeout, `SELECT d.name,
  `+lsnText("s.recovery_lsn")+` AS start_lsn,
  `+lsnText(recoveryStatusColumn("last_log_backup_lsn", "d.state = 0"))+` AS next_log,
  `+guidText(recoveryStatusColumn("family_guid", "d.state = 0"))+` AS family,
  `+guidText(recoveryStatusColumn("recovery_fork_guid", "d.state = 0"))+` AS fork
FROM sys.databases AS d
JOIN sys.dm_hadr_database_replica_states AS s ON s.database_id = d.database_id AND s.is_local = 1
ORDER BY d.name`)
}

// ForeignBackups reads from msdb the backups that other software has taken on this server, which can break the
// operator's chain of backups. A database has one row for the log backups of the last day, and one for the differential
// backups of the last 14 days. Ages are in seconds.
//
// It leaves out the operator's own backups, copy-only backups, which break no chain, and the rows that RESTORE adds.
func ForeignBackups(operatorLogin string) string {
	return namedBatch("ForeignBackups", "SET NOCOUNT ON", setLockTimeout, `SELECT b.database_name AS name,
  `+guidText("b.family_guid")+` AS family,
  b.type, n.backups, b.user_name,
  DATEDIFF(second, n.oldest, GETDATE()) AS oldest,
  DATEDIFF(second, b.backup_finish_date, GETDATE()) AS newest,
  (SELECT MIN(m.physical_device_name) FROM msdb.dbo.backupmediafamily AS m WHERE m.media_set_id = b.media_set_id) AS device
FROM (SELECT MAX(o.backup_set_id) AS id, COUNT(*) AS backups, MIN(o.backup_finish_date) AS oldest
  FROM msdb.dbo.backupset AS o
  WHERE o.backup_finish_date > DATEADD(day, -14, GETDATE())
    AND (o.type = 'I' OR o.type = 'L' AND o.backup_finish_date > DATEADD(day, -1, GETDATE()))
    AND o.is_copy_only = 0 AND o.user_name <> `+Literal(operatorLogin)+`
    AND (o.name IS NULL OR o.name NOT LIKE `+Literal(OwnBackupPrefix+"%")+`)
    AND UPPER(o.server_name) = UPPER(CONVERT(nvarchar(128), SERVERPROPERTY('ServerName')))
    AND NOT EXISTS (SELECT 1 FROM msdb.dbo.backupmediafamily AS m WHERE m.media_set_id = o.media_set_id
      AND m.physical_device_name LIKE `+Literal("%"+JoiningFile+"________T______.___")+`)
  GROUP BY o.database_name, o.family_guid, o.type) AS n
JOIN msdb.dbo.backupset AS b ON b.backup_set_id = n.id
ORDER BY b.backup_set_id DESC`)
}
