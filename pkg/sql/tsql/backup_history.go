package tsql

// JoiningFile is a part of the name of each backup file that the operator writes so that a database can join its group.
const JoiningFile = "-joining-"

// FullBackups reads, for the databases of this server, when the newest full backup of each family finished, in UTC. The
// columns are [DatabaseName], [DatabaseFamily] and [BackupFinish]. It leaves out what msdb records as a full backup and
// no user can rely on:
//   - a backup to the null device, such as that of [BackupToNull];
//   - a backup with a file below one of the ephemeral directories;
//   - the file that the operator leaves on the data volume when a database joins;
//   - the rows that seeding and RESTORE add, which name another server;
//   - outside a group, a backup from an earlier second than the database: msdb has whole seconds.
func FullBackups(ephemeral ...string) string {
	return namedBatch("FullBackups", "SET NOCOUNT ON", newestBackupsQuery("b.type = 'D'", ephemeral))
}

// LastBackups is like [FullBackups], but also counts differential and log backups.
func LastBackups(ephemeral ...string) string {
	return namedBatch("LastBackups", "SET NOCOUNT ON", newestBackupsQuery("b.type IN ('D', 'I', 'L')", ephemeral))
}

// newestBackupsQuery returns the query of [FullBackups] for the backup sets b that meet a condition on their type.
func newestBackupsQuery(hasType string, ephemeral []string) string {
	orInEphemeralDir := ""
	for _, dir := range ephemeral {
		prefix := Literal(dir + "/")
		orInEphemeralDir += "\n      OR CHARINDEX(" + prefix + ", REPLACE(m.physical_device_name, N'//', N'/')) = 1"
	}

	return `SELECT d.name,
  CONVERT(nvarchar(36), b.family_guid) AS family,
  DATEADD(minute, DATEDIFF(minute, GETDATE(), GETUTCDATE()), MAX(b.backup_finish_date)) AS backup_finish_date
FROM sys.databases AS d
JOIN msdb.dbo.backupset AS b ON ` + inServerCollation("b.database_name") + ` = d.name
WHERE ` + isUserDatabase + ` AND ` + hasType + ` AND b.is_damaged = 0
  AND UPPER(b.server_name) = UPPER(CONVERT(nvarchar(128), SERVERPROPERTY('ServerName')))
  AND (d.replica_id IS NOT NULL OR DATEDIFF(second, d.create_date, b.backup_finish_date) >= 0)
  AND NOT EXISTS (SELECT 1 FROM msdb.dbo.backupmediafamily AS m WHERE m.media_set_id = b.media_set_id
    AND (LOWER(m.physical_device_name) IN (N'nul', N'nul:', N'/dev/null') OR m.physical_device_name LIKE ` +
		Literal("%"+JoiningFile+"________T______.bak") + orInEphemeralDir + `))
GROUP BY d.name, b.family_guid
ORDER BY d.name`
}
