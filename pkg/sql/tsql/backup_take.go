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
	// Certificate is the name of the one that encrypts the backup, or "".
	Certificate string
}

func backupName(id string) string { return Literal(OwnBackupPrefix + " " + id) }

// TakeBackup writes a backup to a file, in the place of what the file holds.
func TakeBackup(b Backup) string {
	what := "DATABASE"
	options := []string(nil)

	if b.Log {
		what = "LOG"
	}

	for _, o := range []struct {
		on   bool
		text string
	}{
		{on: b.Differential, text: "DIFFERENTIAL"},
		{on: b.CopyOnly, text: "COPY_ONLY"},
		{on: b.Tail, text: "NO_TRUNCATE, CONTINUE_AFTER_ERROR"},
		{on: true, text: "FORMAT, CHECKSUM"},
		{on: b.Compress, text: "COMPRESSION"},
		{
			on:   b.Certificate != "",
			text: "ENCRYPTION (ALGORITHM = AES_256, SERVER CERTIFICATE = " + Ident(b.Certificate) + ")",
		},
		{on: true, text: "NAME = " + backupName(b.ID)},
	} {
		if o.on {
			options = append(options, o.text)
		}
	}

	return onPrimaryOf(b.Group).Wrap("BACKUP " + what + " " + Ident(b.Database) + " TO DISK = " + Literal(b.File) +
		" WITH " + strings.Join(options, ", "))
}

// DiscardLog truncates a transaction log without keeping it. group is as in [Backup].
func DiscardLog(group, database string) string {
	return onPrimaryOf(group).Wrap(
		"BACKUP LOG " + Ident(database) + " TO DISK = N'NUL' WITH NAME = " + backupName("discarded"),
	)
}

func lsnText(column string) string  { return "CONVERT(varchar(25), " + column + ")" }
func guidText(column string) string { return "CONVERT(nvarchar(36), " + column + ")" }

// BackupRecord reads from msdb what [BackupHeader] reads from the file, under the same column names. There is no row if
// the backup did not finish. The order lets SQL Server stop at the newest rows, because the name has no index.
// It adds [BrokerOn], which is NULL unless the database is online.
func BackupRecord(id string) string {
	return batch(`SELECT TOP (1) b.database_name AS DatabaseName,
  CASE b.type WHEN 'D' THEN 1 WHEN 'L' THEN 2 WHEN 'I' THEN 5 END AS BackupType,
  ` + guidText("b.family_guid") + ` AS FamilyGUID,
  ` + guidText("b.backup_set_uuid") + ` AS BackupSetGUID,
  ` + guidText("b.differential_base_guid") + ` AS DifferentialBaseGUID,
  ` + lsnText("b.first_lsn") + ` AS FirstLSN,
  ` + lsnText("b.last_lsn") + ` AS LastLSN,
  ` + lsnText("b.checkpoint_lsn") + ` AS CheckpointLSN,
  ` + guidText("b.first_recovery_fork_guid") + ` AS FirstRecoveryForkID,
  ` + guidText("b.last_recovery_fork_guid") + ` AS RecoveryForkID,
  ` + lsnText("b.fork_point_lsn") + ` AS ForkPointLSN,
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
WHERE b.name = ` + backupName(id) + `
ORDER BY b.backup_set_id DESC`)
}

// BackupAlgorithm reads how a backup was compressed, in the column algorithm. It needs SQL Server 2022.
func BackupAlgorithm(id string) string {
	return batch("SELECT TOP (1) b.compression_algorithm AS algorithm FROM msdb.dbo.backupset AS b WHERE b.name = " +
		backupName(id) + " ORDER BY b.backup_set_id DESC")
}

// BackupHeader reads the header of a backup file, and fails unless the file is complete.
func BackupHeader(file string) string {
	return batch("RESTORE HEADERONLY FROM DISK = "+Literal(file), "RESTORE VERIFYONLY FROM DISK = "+Literal(file))
}

// EncryptorOf reads the thumbprint of the certificate that protects a database with TDE, in the column thumbprint, and
// [EncryptionState].
func EncryptorOf(database string) string {
	return batch("SELECT k.encryptor_thumbprint AS thumbprint, " +
		"k.encryption_state FROM sys.dm_database_encryption_keys AS k WHERE k.database_id = DB_ID(" +
		Literal(database) + ")")
}

// UsedPages reads how many pages of a database's data files are in use, in the column pages, and how many a
// differential backup would read, in the column modified.
func UsedPages(database string) string {
	return batch(setLockTimeout,
		"SELECT SUM(u.allocated_extent_page_count) AS pages, SUM(u.modified_extent_page_count) AS modified FROM "+
			Ident(database)+".sys.dm_db_file_space_usage AS u")
}

// IsRestoredCopy has a row if a database was restored to look at, and is therefore left alone. It reads a catalog view
// from outside, so no code of the database runs.
func IsRestoredCopy(database string) string {
	return batch(setLockTimeout,
		"SELECT 1 AS marked FROM "+Ident(database)+
			".sys.extended_properties AS p WHERE p.class = 0 AND p.name = N'kubectl-mssql.restored'")
}

// QuietBackups keeps successful backups out of the error log until the server stops.
func QuietBackups() string { return batch("DBCC TRACEON (3226, -1) WITH NO_INFOMSGS") }

// DeleteBackupHistory deletes the oldest hour of the rows of msdb that are older than so many days: one call of the
// procedure is one transaction. If more can be left, there is a row with the end of that hour in [BackupFinish].
func DeleteBackupHistory(days int) string {
	return batch("SET NOCOUNT ON", setLockTimeout,
		"DECLARE @kept datetime = DATEADD(day, -"+strconv.Itoa(days)+", GETDATE()), @until datetime",
		"SELECT @until = DATEADD(hour, 1, MIN(b.backup_finish_date)) FROM msdb.dbo.backupset AS b",
		"SET @until = CASE WHEN @until < @kept THEN @until ELSE @kept END",
		"EXEC msdb.dbo.sp_delete_backuphistory @oldest_date = @until",
		"SELECT @until AS "+BackupFinish+" WHERE @until < @kept")
}
