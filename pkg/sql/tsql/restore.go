package tsql

import (
	"strconv"
	"strings"
)

// A restore gives the first file of its database a name that nothing else has. That name proves which
// database the restore has created: it can be read while the database is RESTORING, and it survives a
// rename. No statement here has REPLACE.

// Move puts a file of a backup in another place.
type Move struct{ Logical, Path string }

// RestoreStep is one RESTORE statement. It leaves the database RESTORING.
type RestoreStep struct {
	Database string
	// FirstFile is the name of the database's first file, without its folder.
	FirstFile string
	// Devices are the stripes of one backup.
	Devices []string
	// Position is the number of the set in devices that can hold several, or 0.
	Position int
	// Creates is true for the full backup, which is refused if the name is taken. Any other step is refused unless the
	// database of that name has FirstFile and is RESTORING.
	Creates bool
	Log     bool
	Moves   []Move
	// StopAt is a local time of the server that wrote the log, or empty.
	StopAt string
}

// Restore applies one backup to a database, and leaves it RESTORING for further backups. The batch never overwrites
// another database: the first step is refused if the name is taken, and a later step unless this restore has created
// the database.
func Restore(step RestoreStep) string {
	kind := "DATABASE"
	options := []string{"NORECOVERY"}
	if step.Log {
		kind = "LOG"
	} else {
		options = append(options, "STATS = 1")
	}

	if step.Position > 0 {
		options = append(options, "FILE = "+strconv.Itoa(step.Position))
	}

	for _, move := range step.Moves {
		options = append(options, "MOVE "+Literal(move.Logical)+" TO "+Literal(move.Path))
	}

	if step.StopAt != "" {
		options = append(options, "STOPAT = "+Literal(step.StopAt))
	}

	// The state 1 is RESTORING.
	allowed := isCreatedByRestore(step.Database, step.FirstFile, "d.state = 1")
	if step.Creates {
		allowed = "DB_ID(" + Literal(step.Database) + ") IS NULL"
	}

	return named("Restore", runOrRefuse(allowed,
		"RESTORE "+kind+" "+Ident(step.Database)+" FROM "+diskList(step.Devices)+" WITH "+strings.Join(options, ", ")))
}

// RecoverRestored ends a restore and opens its database. No backup can be applied afterwards. The batch is refused
// unless the database is RESTORING and has firstFile, the unique file name by which a restore recognizes its own
// database. Without KEEP_CDC, SQL Server drops the tables of change data capture if the database has another name or
// server than its backup.
func RecoverRestored(database, firstFile string, keepChangeDataCapture bool) string {
	statement := "RESTORE DATABASE " + Ident(database) + " WITH RECOVERY"
	if keepChangeDataCapture {
		statement += ", KEEP_CDC"
	}

	return named("RecoverRestored", runOrRefuse(isCreatedByRestore(database, firstFile, "d.state = 1"), statement))
}

// DropUnfinished drops the database of a restore that has not finished. firstFile is the unique file name by which a
// restore recognizes its own database. The batch is refused for a database that is online, because that can have new
// data.
func DropUnfinished(database, firstFile string) string {
	// The states are RESTORING, RECOVERY_PENDING and SUSPECT.
	isUnfinished := isCreatedByRestore(database, firstFile, "d.state IN (1, 3, 4)")

	return named("DropUnfinished", runOrRefuse(isUnfinished, "DROP DATABASE "+Ident(database)))
}

// runOrRefuse returns a batch that runs the statement only if the condition holds. Otherwise the batch returns one row
// with the column [RefusedColumn], by which the caller sees that it was refused.
func runOrRefuse(condition, statement string) string {
	return Guard{}.Wrap(refuseUnless(condition), statement)
}

// isCreatedByRestore returns the T-SQL condition that a database was created by one particular restore, and is in no
// group. Each restore gives the database's first file a unique name (firstFile), which proves the origin.
// stateCondition is a further test of the database's row d in sys.databases.
func isCreatedByRestore(database, firstFile, stateCondition string) string {
	return "EXISTS (SELECT 1" + fromDatabaseWithFirstFile(firstFile) + " AND d.database_id = DB_ID(" +
		Literal(database) +
		") AND d.replica_id IS NULL AND " + stateCondition + ")"
}

// fromDatabaseWithFirstFile returns the FROM and WHERE clauses that find the database d whose first file m has this
// name. They ignore the folder, which the server may spell in its own way. The name must be ASCII.
func fromDatabaseWithFirstFile(name string) string {
	return " FROM sys.databases AS d JOIN sys.master_files AS m ON m.database_id = d.database_id" +
		" WHERE m.file_id = 1 AND RIGHT(m.physical_name, " + strconv.Itoa(len(name)) + ") = " + Literal(name)
}

// diskList returns the files of a backup as RESTORE takes them: "DISK = N'a', DISK = N'b'".
func diskList(files []string) string {
	clauses := make([]string, len(files))
	for i, file := range files {
		clauses[i] = "DISK = " + Literal(file)
	}

	return strings.Join(clauses, ", ")
}

// RedoStart is a column of [RestoredDatabase]: the LSN at which the next log must continue, as text. It is NULL until a
// full backup is restored.
const RedoStart = "redo_start"

// Captures is a column of [RestoredDatabase]: whether change data capture is on.
const Captures = "captures"

// RestoredDatabase reads the state of the database that a restore has created, and returns no row if there is none. It
// finds the database by the unique name that the restore gave its first file. It opens no database, and at the end
// removes its lock timeout from the session again.
func RestoredDatabase(firstFile string) string {
	return namedBatch("RestoredDatabase", setLockTimeout, `SELECT d.name, d.state, d.recovery_model,
  CASE WHEN d.replica_id IS NULL THEN 0 ELSE 1 END AS grouped,
  d.is_trustworthy_on AS trustworthy,
  d.is_db_chaining_on AS chaining,
  d.is_cdc_enabled AS captures,
  CONVERT(varchar(25), m.redo_start_lsn) AS redo_start`+fromDatabaseWithFirstFile(firstFile), "SET LOCK_TIMEOUT -1")
}

// Columns of [BackupFiles] and [DatabaseFiles].
const (
	FileLogical = "LogicalName"
	FileID      = "FileId"
	FileType    = "Type"
	FileBytes   = "Size"
	// FileDropped is the LSN at which the file was removed, or else NULL or 0.
	FileDropped = "DropLSN"
)

// BackupFiles lists the files that the database had when a backup was taken.
func BackupFiles(devices []string, position int) string {
	return namedBatch("BackupFiles", "RESTORE FILELISTONLY FROM "+diskList(devices)+withFileClause(position))
}

// DatabaseFiles lists the files that a database has, with [FileID] and [FileLogical].
func DatabaseFiles(database string) string {
	return namedBatch(
		"DatabaseFiles",
		"SELECT m.file_id AS FileId, m.name AS LogicalName FROM sys.master_files AS m WHERE "+
			"m.database_id = DB_ID("+Literal(database)+")",
	)
}

// Columns of [RestoreTarget].
const (
	TargetVersion    = "version"
	TargetEdition    = "edition"
	TargetThumbprint = "thumbprint"
)

// RestoreTarget reads what decides whether a server can restore a backup, in two result sets: its version and edition,
// and the certificates whose private keys it has.
func RestoreTarget() string {
	return namedBatch("RestoreTarget", `SELECT CONVERT(nvarchar(128), SERVERPROPERTY('ProductVersion')) AS version,
  CONVERT(nvarchar(128), SERVERPROPERTY('Edition')) AS edition`,
		"SELECT c.thumbprint FROM master.sys.certificates AS c WHERE c.pvt_key_encryption_type <> 'NA'")
}

// SetRecoverySimple lets a database reuse its transaction log without backups.
func SetRecoverySimple(name string) string {
	return namedBatch("SetRecoverySimple", "ALTER DATABASE "+Ident(name)+" SET RECOVERY SIMPLE")
}

// RestoredMark is the extended property that marks a database as a restored copy for inspection.
const RestoredMark = "kubectl-mssql.restored"

// dropRestoredMark returns the statement that removes the mark of a restored copy from the current database, if it has
// one.
func dropRestoredMark() string {
	return sqlIf(
		"EXISTS (SELECT 1 FROM sys.extended_properties AS p WHERE p.class = 0 AND p.name = "+Literal(RestoredMark)+")",
		"EXEC sys.sp_dropextendedproperty @name = "+Literal(RestoredMark),
	)
}

// MarkRestored marks the current database as a restored copy for inspection, with an extended property that has the
// given value. An earlier mark is replaced.
func MarkRestored(value string) InDatabase {
	return InDatabase{
		namedBatch("MarkRestored", dropRestoredMark(),
			"EXEC sys.sp_addextendedproperty @name = "+Literal(RestoredMark)+", @value = "+Literal(value)),
	}
}

// UnmarkRestored removes [RestoredMark] from the current database, if it has it.
func UnmarkRestored() InDatabase { return InDatabase{namedBatch("UnmarkRestored", dropRestoredMark())} }

const containedAuthentication = "N'contained database authentication'"

// HasContainedAuthentication has a row if the server can have contained databases.
func HasContainedAuthentication() string {
	return namedBatch(
		"HasContainedAuthentication",
		"SELECT c.name FROM sys.configurations AS c WHERE c.name = "+containedAuthentication+
			" AND CONVERT(bigint, c.value_in_use) = 1",
	)
}

// EnableContainedAuthentication lets the server restore contained databases (12824).
func EnableContainedAuthentication() string {
	return namedBatch(
		"EnableContainedAuthentication",
		"EXEC sp_configure "+containedAuthentication+", 1",
		"RECONFIGURE",
	)
}
