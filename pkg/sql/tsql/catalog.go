package tsql

// DatabaseCatalog lists the user databases in any state, with [DatabaseName], [DatabaseState], [DatabaseModel] and
// [DatabaseGrouped]. [DatabasePages] is the size of the data and log files. It reads only what master knows, so it
// neither opens a database nor waits for its recovery.
func DatabaseCatalog() string {
	return namedBatch("DatabaseCatalog", "SET NOCOUNT ON", `SELECT d.name, d.state, d.recovery_model,
  CASE WHEN d.replica_id IS NULL THEN 0 ELSE 1 END AS grouped,
  SUM(CONVERT(bigint, m.size)) AS pages
FROM sys.databases AS d
LEFT JOIN sys.master_files AS m ON m.database_id = d.database_id AND m.type IN (0, 1)
WHERE `+isUserDatabase+`
GROUP BY d.name, d.state, d.recovery_model, d.replica_id
ORDER BY d.name`)
}
