package tsql

import (
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Statements about databases as a whole: what each server has for itself, and the end of a database.

// Columns of [UserDatabases].
const (
	DatabaseFamily      = "family"
	DatabaseOwner       = "owner_sid"
	DatabaseTrustworthy = "trustworthy"
	DatabaseChaining    = "chaining"
)

// UserDatabases lists the user databases with the settings that a copy does not get from the primary: each server has
// its own owner, TRUSTWORTHY and DB_CHAINING.
func UserDatabases() string {
	return batch("SET NOCOUNT ON", `SELECT d.name,
  CONVERT(nvarchar(36), `+recoveryStatusColumn("family_guid", notAutoClose+" AND "+notRestoringOnPrimary)+`) AS family,
  CASE WHEN d.replica_id IS NULL THEN 0 ELSE 1 END AS grouped,
  d.owner_sid,
  d.is_trustworthy_on AS trustworthy,
  d.is_db_chaining_on AS chaining
FROM sys.databases AS d
WHERE `+userDatabases+`
ORDER BY d.name`)
}

// UnsavedColumn of [UnsavedLogs] is in megabytes.
const UnsavedColumn = "unsaved"

// UnsavedLogs lists the databases whose log is truncated only by a log backup, with what was written
// since the last one.
func UnsavedLogs() string {
	return batch("SET NOCOUNT ON", `SELECT d.name,
  CONVERT(bigint, l.log_since_last_log_backup_mb) AS unsaved
FROM sys.databases AS d
`+applyLogStats+` AND `+userDatabases+` AND d.is_auto_close_on = 0 AND d.log_reuse_wait_desc = N'LOG_BACKUP'
ORDER BY d.name`)
}

// LoginColumn is the column of [LoginName].
const LoginColumn = "login"

// LoginName reads the name of the login with a SID; NULL where there is none.
func LoginName(sid []byte) string {
	return batch("SELECT SUSER_SNAME(" + Binary(sid) + ") AS " + LoginColumn)
}

// SetTrustworthy lets the database's modules use rights outside of it, or not.
func SetTrustworthy(name string, on bool) string {
	return batch("ALTER DATABASE " + Ident(name) + " SET TRUSTWORTHY " + onOff(on))
}

// SetChaining lets ownership chains reach into other databases, or not.
func SetChaining(name string, on bool) string {
	return batch("ALTER DATABASE " + Ident(name) + " SET DB_CHAINING " + onOff(on))
}

func onOff(on bool) string {
	if on {
		return "ON"
	}

	return "OFF"
}

// Columns of [DefaultFolders].
const (
	DataFolder = "data_folder"
	LogFolder  = "log_folder"
)

// DefaultFolders reads where the server puts the files of new databases.
func DefaultFolders() string {
	return batch(`SELECT CONVERT(nvarchar(260), SERVERPROPERTY('InstanceDefaultDataPath')) AS data_folder,
  CONVERT(nvarchar(260), SERVERPROPERTY('InstanceDefaultLogPath')) AS log_folder`)
}

// validFileName are names of databases that can also be names of files.
var validFileName = regexp.MustCompile(`^[A-Za-z0-9_ .-]{1,100}$`)

// NeedsFiles tells whether a name cannot be that of a file, so that the files of the database need names of their own.
func NeedsFiles(name string) bool { return !validFileName.MatchString(name) }

// NewDatabase is what CREATE DATABASE says beside the name.
type NewDatabase struct {
	// Owner is a login that creates it, and so owns it from its first moment; empty is that of the session.
	Owner string
	// Collation; empty is the server's.
	Collation string
	// DataFolder and LogFolder, where the files need names of their own.
	DataFolder, LogFolder string
}

// CreateDatabase creates a database on the group's primary, and nowhere else: 1801 where the name is taken, so that
// a caller that gets no error knows that the database is new. Without a group it is created on a standalone server.
func CreateDatabase(group, name string, n NewDatabase) string {
	create := "CREATE DATABASE " + Ident(name)
	if n.DataFolder != "" {
		sum := sha256.Sum256([]byte(name))
		file := "db_" + hex.EncodeToString(sum[:8])
		create += " ON PRIMARY (NAME = " + Literal(file) + ", FILENAME = " +
			Literal(strings.TrimSuffix(n.DataFolder, "/")+"/"+file+".mdf") + ")" +
			" LOG ON (NAME = " + Literal(file+"_log") + ", FILENAME = " +
			Literal(strings.TrimSuffix(n.LogFolder, "/")+"/"+file+"_log.ldf") + ")"
	}

	if n.Collation != "" {
		create += " COLLATE " + n.Collation
	}

	if n.Owner != "" {
		return onPrimaryOf(group).Wrap("EXECUTE AS LOGIN = "+Literal(n.Owner), create, "REVERT")
	}

	return onPrimaryOf(group).Wrap(create)
}

func onPrimaryOf(group string) Guard {
	if group == "" {
		return Guard{}
	}

	return Guard{Group: group, Roles: []ag.Role{ag.RolePrimary}}
}

// UsersColumn is the column of [DatabaseUsers].
const UsersColumn = "users"

// DatabaseUsers counts the sessions in a database that are not this program's.
func DatabaseUsers(name string) string {
	return batch("SELECT COUNT(*) AS users FROM sys.dm_exec_sessions AS s WHERE s.database_id = DB_ID(" +
		Literal(name) + ")" +
		" AND s.is_user_process = 1 AND (s.program_name IS NULL OR s.program_name NOT LIKE N'kubectl-mssql%')")
}

// DropDatabase drops a database on the group's primary, or on a standalone server; 3702 while it is in use.
func DropDatabase(group, name string) string {
	return onPrimaryOf(group).Wrap(sqlIf("DB_ID("+Literal(name)+") IS NOT NULL", "DROP DATABASE "+Ident(name)))
}

// DropLeftCopy drops, on a secondary, the copy that a deleted database has left there. A database that a person has
// restored from a backup of it has the same family, and may be the last one: it is younger than the deletion, or it
// opens. Without a copy to drop the batch is refused.
func DropLeftCopy(group string, d ag.RecordedDatabase) string {
	return dropLeftCopy(Guard{Group: group, Roles: []ag.Role{ag.RoleSecondary}}, d)
}

// DropLeftCopyOnPrimary is [DropLeftCopy] on a replica that has become the primary since.
func DropLeftCopyOnPrimary(group string, d ag.RecordedDatabase) string {
	return dropLeftCopy(onPrimaryOf(group), d)
}

func dropLeftCopy(g Guard, d ag.RecordedDatabase) string {
	return g.Wrap(
		"DECLARE @left bit = 0",
		sqlIf("EXISTS (SELECT 1 FROM sys.databases AS d"+
			" JOIN sys.database_recovery_status AS f ON f.database_id = d.database_id"+
			" WHERE d.name = "+Literal(d.Name)+" AND d.replica_id IS NULL AND CONVERT(nvarchar(36), f.family_guid) = "+
			Literal(d.Family)+
			" AND DATEADD(minute, DATEDIFF(minute, GETDATE(), GETUTCDATE()), d.create_date) < CONVERT(datetime2, "+
			Time(d.DeletedAt)+"))",
			// 983: it was in a group. 927: it is RESTORING.
			"BEGIN TRY\n  EXEC ("+Literal(Open(d.Name))+
				");\nEND TRY\nBEGIN CATCH\n  IF ERROR_NUMBER() IN (927, 983) SET @left = 1;\nEND CATCH"),
		sqlIf("@left = 0", "SELECT N'"+RefusedGuard+"' AS "+RefusedColumn, "RETURN"),
		"DROP DATABASE "+Ident(d.Name))
}

// HeldColumn of [HeldLogs] is in kilobytes.
const HeldColumn = "held_kb"

// HeldLogs lists the databases whose log cannot be truncated until other replicas have it, with the size of that log.
func HeldLogs() string {
	return batch("SET NOCOUNT ON", `SELECT d.name,
  CONVERT(bigint, l.active_log_size_mb * 1024) AS held_kb
FROM sys.databases AS d
`+applyLogStats+` AND `+userDatabases+` AND d.is_auto_close_on = 0 AND d.log_reuse_wait_desc = N'AVAILABILITY_REPLICA'
ORDER BY d.name`)
}
