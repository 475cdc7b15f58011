package tsql

import (
	"strconv"
	"strings"
)

// OwnBackupPrefix begins the name of each backup set that the operator takes.
const OwnBackupPrefix = "kubectl-mssql"

// Backup is one BACKUP statement of the instance manager.
type Backup struct {
	// Group is set for a database of the group. The statement is then refused unless the server is its primary, because
	// a secondary would carry out a log backup too.
	Group    string
	Database string
	File     string
	// ID names the set in msdb.
	ID string

	Log, Differential bool
	CopyOnly          bool
	Compress          bool
	// Tail backs up the log of a damaged database.
	Tail bool
	// Certificate is the name of the certificate that encrypts the backup, or "".
	Certificate string
}

// quotedBackupName returns the name under which msdb lists one of the operator's backups, as a T-SQL literal.
func quotedBackupName(id string) string { return Literal(OwnBackupPrefix + " " + id) }

// TakeBackup writes a full, differential or log backup to a file, and overwrites what the file holds. For a database of
// a group, the batch is refused unless the server is the primary.
func TakeBackup(backup Backup) string {
	kind := "DATABASE"
	var options []string

	if backup.Log {
		kind = "LOG"
	}

	for _, option := range []struct {
		on   bool
		text string
	}{
		{on: backup.Differential, text: "DIFFERENTIAL"},
		{on: backup.CopyOnly, text: "COPY_ONLY"},
		{on: backup.Tail, text: "NO_TRUNCATE, CONTINUE_AFTER_ERROR"},
		{on: true, text: "FORMAT, CHECKSUM"},
		{on: backup.Compress, text: "COMPRESSION"},
		{
			on:   backup.Certificate != "",
			text: "ENCRYPTION (ALGORITHM = AES_256, SERVER CERTIFICATE = " + Ident(backup.Certificate) + ")",
		},
		{on: true, text: "NAME = " + quotedBackupName(backup.ID)},
	} {
		if option.on {
			options = append(options, option.text)
		}
	}

	return named(
		"TakeBackup",
		guardIsPrimary(backup.Group).Wrap("BACKUP "+kind+" "+Ident(backup.Database)+" TO DISK = "+
			Literal(backup.File)+
			" WITH "+strings.Join(options, ", ")),
	)
}

// DiscardLog truncates a transaction log by backing it up to the null device. If group is not empty, the batch is
// refused unless the server is the primary of that group.
func DiscardLog(group, database string) string {
	return named("DiscardLog", guardIsPrimary(group).Wrap(
		"BACKUP LOG "+Ident(database)+" TO DISK = N'NUL' WITH NAME = "+quotedBackupName("discarded"),
	))
}

// lsnText returns an expression that converts an LSN column to text.
func lsnText(column string) string { return "CONVERT(varchar(25), " + column + ")" }

// guidText returns an expression that converts a uniqueidentifier column to text.
func guidText(column string) string { return "CONVERT(nvarchar(36), " + column + ")" }

// BackupRecord reads from msdb the description of one of the operator's backups. There is no row if the backup did not
// finish. The columns have the names that RESTORE HEADERONLY uses, so that the same code can read both. One more
// column, broker, says whether Service Broker is on; it is NULL unless the database is online.
//
// The name has no index, so the ORDER BY lets SQL Server stop at the newest rows.
func BackupRecord(id string) string {
	return namedBatch("BackupRecord", `SELECT TOP (1) b.database_name AS DatabaseName,
  CASE b.type WHEN 'D' THEN 1 WHEN 'L' THEN 2 WHEN 'I' THEN 5 END AS BackupType,
  `+guidText("b.family_guid")+` AS FamilyGUID,
  `+guidText("b.backup_set_uuid")+` AS BackupSetGUID,
  `+guidText("b.differential_base_guid")+` AS DifferentialBaseGUID,
  `+lsnText("b.first_lsn")+` AS FirstLSN,
  `+lsnText("b.last_lsn")+` AS LastLSN,
  `+lsnText("b.checkpoint_lsn")+` AS CheckpointLSN,
  `+guidText("b.first_recovery_fork_guid")+` AS FirstRecoveryForkID,
  `+guidText("b.last_recovery_fork_guid")+` AS RecoveryForkID,
  `+lsnText("b.fork_point_lsn")+` AS ForkPointLSN,
  b.backup_start_date AS BackupStartDate,
  b.backup_finish_date AS BackupFinishDate,
  b.is_copy_only AS IsCopyOnly,
  b.has_bulk_logged_data AS HasBulkLoggedData,
  b.is_damaged AS IsDamaged,
  b.encryptor_thumbprint AS EncryptorThumbprint,
  (SELECT d.is_broker_enabled FROM sys.databases AS d WHERE d.database_id = DB_ID(b.database_name) AND d.state = 0) AS broker,
  b.recovery_model AS RecoveryModel,
  b.software_major_version AS SoftwareVersionMajor,
  b.software_minor_version AS SoftwareVersionMinor,
  b.software_build_version AS SoftwareVersionBuild,
  b.database_version AS DatabaseVersion,
  CONVERT(bigint, b.backup_size) AS BackupSize,
  CONVERT(bigint, b.compressed_backup_size) AS CompressedBackupSize
FROM msdb.dbo.backupset AS b
WHERE b.name = `+quotedBackupName(id)+`
ORDER BY b.backup_set_id DESC`)
}

// BackupAlgorithm reads how a backup was compressed, in the column algorithm. It needs SQL Server 2022.
func BackupAlgorithm(id string) string {
	return namedBatch(
		"BackupAlgorithm",
		"SELECT TOP (1) b.compression_algorithm AS algorithm FROM msdb.dbo.backupset AS b WHERE b.name = "+
			quotedBackupName(id)+" ORDER BY b.backup_set_id DESC",
	)
}

// BackupHeader reads the header of a backup file, and fails unless the file is complete.
func BackupHeader(file string) string {
	return namedBatch(
		"BackupHeader",
		"RESTORE HEADERONLY FROM DISK = "+Literal(file),
		"RESTORE VERIFYONLY FROM DISK = "+Literal(file),
	)
}

// EncryptorOf reads the thumbprint of the certificate that encrypts a database (TDE), and the state of the encryption.
// There is no row for a database without an encryption key.
func EncryptorOf(database string) string {
	return namedBatch("EncryptorOf", "SELECT k.encryptor_thumbprint AS thumbprint, "+
		"k.encryption_state FROM sys.dm_database_encryption_keys AS k WHERE k.database_id = DB_ID("+
		Literal(database)+")")
}

// UsedPages reads how many pages of a database's data files are in use, in the column pages, and how many a
// differential backup would read, in the column modified.
func UsedPages(database string) string {
	return namedBatch("UsedPages", setLockTimeout,
		"SELECT SUM(u.allocated_extent_page_count) AS pages, SUM(u.modified_extent_page_count) AS modified FROM "+
			Ident(database)+".sys.dm_db_file_space_usage AS u")
}

// IsRestoredCopy returns a row if a database was restored as a copy for inspection, which the operator does not manage.
// It reads a catalog view from outside the database, so no code of the database runs.
func IsRestoredCopy(database string) string {
	return namedBatch("IsRestoredCopy", setLockTimeout,
		"SELECT 1 AS marked FROM "+Ident(database)+
			".sys.extended_properties AS p WHERE p.class = 0 AND p.name = N'kubectl-mssql.restored'")
}

// QuietBackups keeps successful backups out of the error log until the server stops.
func QuietBackups() string {
	return namedBatch("QuietBackups", "DBCC TRACEON (3226, -1) WITH NO_INFOMSGS")
}

// DeleteBackupHistory deletes backup history from msdb that is older than the given number of days. It deletes only the
// oldest hour, because one call of the procedure is one transaction. If more may be left, it returns a row with the end
// of that hour in [BackupFinish].
func DeleteBackupHistory(days int) string {
	return namedBatch("DeleteBackupHistory", "SET NOCOUNT ON", setLockTimeout,
		"DECLARE @kept datetime = DATEADD(day, -"+strconv.Itoa(days)+", GETDATE()), @until datetime",
		"SELECT @until = DATEADD(hour, 1, MIN(b.backup_finish_date)) FROM msdb.dbo.backupset AS b",
		"SET @until = CASE WHEN @until < @kept THEN @until ELSE @kept END",
		"EXEC msdb.dbo.sp_delete_backuphistory @oldest_date = @until",
		"SELECT @until AS "+BackupFinish+" WHERE @until < @kept")
}
