package tsql

// Backlog reads the work that the databases have in progress, in two result sets (FG 3.11). The first has a row for
// each database of a group with open transactions that have written. Its column undo_lsn is a sum, which falls while
// any of them is rolled back. The second has the progress of each recovery or rollback, in millionths.
func Backlog() string {
	return namedBatch("Backlog",
		"SET NOCOUNT ON",
		`SELECT d.name,
  MAX(DATEDIFF(second, t.database_transaction_begin_time, GETDATE())) AS oldest_seconds,
  SUM(t.database_transaction_log_bytes_used) AS log_bytes,
  CONVERT(nvarchar(40), SUM(t.database_transaction_next_undo_lsn)) AS undo_lsn
FROM sys.dm_tran_database_transactions AS t
JOIN sys.databases AS d ON d.database_id = t.database_id
WHERE d.replica_id IS NOT NULL AND t.database_transaction_log_bytes_used > 0
GROUP BY d.name
ORDER BY d.name`,
		`SELECT d.name,
  MIN(CONVERT(int, r.percent_complete * 10000)) AS millionths,
  MAX(CASE WHEN r.command LIKE N'%ROLLBACK%' THEN 1 ELSE 0 END) AS rolls_back
FROM sys.dm_exec_requests AS r
JOIN sys.databases AS d ON d.database_id = r.database_id
WHERE r.percent_complete > 0 AND (r.command IN (N'DB STARTUP', N'RECOVERY') OR r.command LIKE N'%ROLLBACK%')
GROUP BY d.name`,
	)
}

// BacklogSets is the number of result sets of [Backlog].
const BacklogSets = 2

// UndoProgress reads how much transaction log each copy of a database has to undo, and how much of that
// is left (FG 3.11).
func UndoProgress() string {
	return namedBatch("UndoProgress", `SELECT instance_name AS name,
  MAX(CASE WHEN counter_name = N'Total Log requiring undo' THEN cntr_value ELSE 0 END) AS total_kb,
  MAX(CASE WHEN counter_name = N'Log remaining for undo' THEN cntr_value ELSE 0 END) AS left_kb
FROM sys.dm_os_performance_counters
WHERE counter_name IN (N'Total Log requiring undo', N'Log remaining for undo')
GROUP BY instance_name`)
}
