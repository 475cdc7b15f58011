package tsql

import "strconv"

// withFileClause returns the clause that selects one backup in a file that holds several. Positions count from 1. The
// position 0 means that none is selected, and gives "".
func withFileClause(position int) string {
	if position == 0 {
		return ""
	}

	return " WITH FILE = " + strconv.Itoa(position)
}

// MediaLabel reads the label of a backup file, which says which stripe it is and how many stripes there are.
func MediaLabel(file string) string {
	return namedBatch("MediaLabel", "RESTORE LABELONLY FROM DISK = "+Literal(file))
}

// MediaHeaders reads the header of the backup set at a position in a file, or the headers of all sets for position 0.
func MediaHeaders(file string, position int) string {
	return namedBatch("MediaHeaders", "RESTORE HEADERONLY FROM DISK = "+Literal(file)+withFileClause(position))
}

// VerifyBackup fails unless a backup is complete and readable. It also checks the checksums, if the backup has any.
// devices are the files over which the backup is striped, and position is its number in them, or 0 to select none.
func VerifyBackup(devices []string, position int) string {
	return namedBatch("VerifyBackup", "RESTORE VERIFYONLY FROM "+diskList(devices)+withFileClause(position))
}

// Columns of [ImportTarget] and [ImportedDatabase].
const (
	HasFullText       = "fulltext"
	AllowsContained   = "contained"
	Compatibility     = "compatibility"
	NewestLevel       = "newest_level"
	OwnCollation      = "own_collation"
	CollationOfServer = "server_collation"
	FilestreamGroups  = "filestream_groups"
	FullTextCatalogs  = "fulltext_catalogs"
	WindowsPrincipals = "windows_principals"
)

const fullTextInstalled = "CONVERT(int, SERVERPROPERTY('IsFullTextInstalled')) AS fulltext"

// ImportTarget reads, in one row, whether this server has the features that an imported database may need: full-text
// search and contained databases.
func ImportTarget() string {
	return namedBatch("ImportTarget", "SELECT "+fullTextInstalled+`,
  (SELECT COUNT(*) FROM sys.configurations AS c WHERE c.name = `+containedAuthentication+
		` AND CONVERT(bigint, c.value_in_use) = 1) AS contained`)
}

// ImportedDatabase reads, in one row, the settings and objects that a database has brought from another server. It
// reads only the catalog, so that no code of the database runs.
func ImportedDatabase(name string) string {
	database := Ident(name)

	return namedBatch(
		"ImportedDatabase",
		"SET NOCOUNT ON",
		setLockTimeout,
		`SELECT CONVERT(int, d.compatibility_level) AS compatibility,
  10 * CONVERT(int, SERVERPROPERTY('ProductMajorVersion')) AS newest_level,
  d.collation_name AS own_collation,
  CONVERT(nvarchar(128), SERVERPROPERTY('Collation')) AS server_collation,
  `+fullTextInstalled+`,
  (SELECT COUNT(*) FROM `+database+`.sys.filegroups AS g WHERE g.type = 'FD') AS filestream_groups,
  (SELECT COUNT(*) FROM `+database+`.sys.fulltext_catalogs) AS fulltext_catalogs,
  (SELECT COUNT(*) FROM `+database+
			`.sys.database_principals AS p WHERE p.principal_id > 4 AND p.type IN ('U', 'G')) AS windows_principals
FROM sys.databases AS d
WHERE d.database_id = DB_ID(`+Literal(name)+`)`,
	)
}

// OpenImported takes an imported database out of single-user or restricted mode and, if writable is true, out of
// read-only mode. It ends sessions in the database only if it changes a mode.
func OpenImported(name string, writable bool) string {
	setIf := func(condition, option string) string {
		return sqlIf("EXISTS (SELECT 1 FROM sys.databases AS d WHERE d.database_id = DB_ID("+Literal(name)+") AND "+
			condition+")", setDatabaseOption(name, option+withRollbackImmediate))
	}
	statements := []string{setIf("d.user_access <> 0", "MULTI_USER")}
	if writable {
		statements = append(statements, setIf("d.is_read_only = 1", "READ_WRITE"))
	}

	return namedBatch("OpenImported", statements...)
}

// SetCompatibilityManually is what a person runs to change the compatibility level of a database.
func SetCompatibilityManually(name string, level int64) string {
	return setDatabaseOption(name, "COMPATIBILITY_LEVEL = "+strconv.FormatInt(level, 10))
}

// CloseSourceManually is what a person runs on the source of an import. It ends all sessions in the database, and takes
// a last log backup after which nothing can commit. The file goes to the default folder for backups.
func CloseSourceManually(database, backupName, file string) string {
	return "USE [master]; " + setDatabaseOption(database, "SINGLE_USER"+withRollbackImmediate) + "; BACKUP LOG " +
		Ident(database) +
		" TO DISK = " + Literal(file) +
		" WITH NORECOVERY, CHECKSUM, NAME = " + Literal(backupName) + ";"
}

// OpenSourceManually undoes [CloseSourceManually], also where its backup has failed.
func OpenSourceManually(database string) string {
	return "USE [master]; IF DATABASEPROPERTYEX(" + Literal(database) + ", 'Status') = 'RESTORING' RESTORE DATABASE " +
		Ident(database) + " WITH RECOVERY; " +
		setDatabaseOption(database, "MULTI_USER"+withRollbackImmediate) + ";"
}
