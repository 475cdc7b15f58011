package tsql

import (
	"strconv"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The statements with which a database joins a group, in their order. All look up its name with
// DB_ID: the server's collation decides whether two names are one.

// Columns of [DatabaseFacts].
const (
	DatabaseName      = "name"
	DatabaseState     = "state"
	DatabaseModel     = "recovery_model"
	DatabaseAutoClose = "auto_close"
	DatabaseGrouped   = "grouped"
	DatabaseLogChain  = "log_chain"
	DatabasePages     = "pages"
	DatabaseOfSA      = "of_sa"
	DatabaseSA        = "sa"
	BackupFolder      = "backup_folder"
	DatabaseAge       = "age_minutes"
	DatabaseCollation = "collation"
)

// DatabaseFacts reads what joining needs to know of one database; no row where there is none.
// sa may have another name: it is the login with the SID 1.
func DatabaseFacts(name string) string {
	return batch(`SELECT d.name,
  d.state,
  d.recovery_model,
  d.is_auto_close_on AS auto_close,
  CASE WHEN d.replica_id IS NULL THEN 0 ELSE 1 END AS grouped,
  CASE WHEN ` + recoveryStatusColumn("last_log_backup_lsn", notRestoringOnPrimary) + ` IS NULL THEN 0 ELSE 1 END AS log_chain,
  ` + dataPages + ` AS pages,
  CONVERT(nvarchar(36), ` + recoveryStatusColumn("family_guid", notRestoringOnPrimary) + `) AS family,
  CASE WHEN d.owner_sid = 0x01 THEN 1 ELSE 0 END AS of_sa,
  SUSER_SNAME(0x01) AS sa,
  CONVERT(nvarchar(260), SERVERPROPERTY('InstanceDefaultBackupPath')) AS backup_folder,
  DATEDIFF(minute, d.create_date, GETDATE()) AS age_minutes,
  d.collation_name AS collation
FROM sys.databases AS d
WHERE d.database_id > 4 AND d.database_id = DB_ID(` + Literal(name) + `)`)
}

// SpelledName reads how the server spells a user database; no row where there is none. The server's collation may take
// a name that the CRD accepts for that of a system database.
func SpelledName(name string) string {
	return batch("SELECT d.name FROM sys.databases AS d WHERE d.database_id > 4 AND d.database_id = DB_ID(" +
		Literal(name) + ")")
}

// OwnDatabase gives a database to a login: a group's copies belong to sa everywhere, or module
// signing, EXECUTE AS OWNER and Service Broker fail after a failover (33009, 15517).
func OwnDatabase(name, login string) string {
	return batch("ALTER AUTHORIZATION ON DATABASE::" + Ident(name) + " TO " + Ident(login))
}

// SetRecoveryFull sets the full recovery model, without which a group takes no database (1465).
func SetRecoveryFull(name string) string {
	return batch("ALTER DATABASE " + Ident(name) + " SET RECOVERY FULL")
}

// SetAutoCloseOff switches off what a group refuses (1469).
func SetAutoCloseOff(name string) string {
	return batch("ALTER DATABASE " + Ident(name) + " SET AUTO_CLOSE OFF")
}

// firstBackupName names the backup of a new database in msdb, and so proves who made it.
const firstBackupName = "kubectl-mssql: new database"

// BackupToNull begins the log chain of a database that the caller has just created. Over one
// with a history it would become the base of later differentials, which could not be restored.
func BackupToNull(name string) string {
	return batch("BACKUP DATABASE " + Ident(name) + " TO DISK = N'NUL' WITH NAME = " + Literal(firstBackupName))
}

// BackupDifferential begins a log chain that rests on a full backup of another program, and
// leaves that one the base of later differentials; 3035 where there is none.
func BackupDifferential(name, file string) string {
	return batch("BACKUP DATABASE " + Ident(name) + " TO DISK = " + Literal(file) + " WITH DIFFERENTIAL, CHECKSUM")
}

// BackupFull is the first full backup of a database that has none.
func BackupFull(name, file string) string {
	return batch("BACKUP DATABASE " + Ident(name) + " TO DISK = " + Literal(file) + " WITH CHECKSUM, COMPRESSION")
}

// BackupLog takes the minimally logged changes for which ADD DATABASE is refused (1475).
func BackupLog(name, file string) string {
	return batch("BACKUP LOG " + Ident(name) + " TO DISK = " + Literal(file) + " WITH CHECKSUM")
}

// AddDatabase is ADD DATABASE on the primary; nothing when the group has it.
func AddDatabase(group, name string) string {
	return sqlIf("NOT EXISTS ("+groupDatabaseQuery(group, name)+")", alterGroup(group, "ADD DATABASE "+Ident(name))) + ";"
}

// AddDatabaseManually is what a person runs to let a database join.
func AddDatabaseManually(group, name string) string {
	return alterGroup(group, "ADD DATABASE "+Ident(name))
}

// RemoveDatabase is REMOVE DATABASE on the primary: online there. Elsewhere a copy stays that should be
// RESTORING (FG 4.10); real servers were seen to call it ONLINE and to answer 983.
func RemoveDatabase(group, name string) string {
	return sqlIf("EXISTS ("+groupDatabaseQuery(group, name)+")", alterGroup(group, "REMOVE DATABASE "+Ident(name))) + ";"
}

// Columns of [FirstCopy].
const (
	CopySecondaries  = "secondaries"
	CopySynchronized = "synchronized"
	CopyCopied       = "copied_bytes"
	CopyQueue        = "queue_kb"
	CopyTotal        = "total_bytes"
)

// FirstCopy counts, on the primary, the synchronous secondaries and those that could be promoted with the database: its
// copy there is SYNCHRONIZED, and so is that of every database of which another secondary has one. It also tells how
// far the furthest seeding is, and the shortest send queue of a copy that catches up.
func FirstCopy(group, name string) string {
	seeding := func(what string) string {
		return "(SELECT MAX(p." + what + ") FROM sys.dm_hadr_physical_seeding_stats AS p WHERE " +
			inServerCollation("p.local_database_name") + " = d.name)"
	}

	return batch(`SELECT (SELECT COUNT(*) FROM sys.availability_groups AS g
    JOIN sys.availability_replicas AS r ON r.group_id = g.group_id
    JOIN sys.dm_hadr_availability_replica_states AS rs ON rs.replica_id = r.replica_id
    WHERE g.name = ` + Literal(group) + ` AND rs.is_local = 0 AND r.availability_mode = 1) AS secondaries,
  (SELECT COUNT(*) FROM sys.dm_hadr_database_replica_states AS s
    WHERE s.group_database_id = d.group_database_id AND s.is_local = 0 AND s.synchronization_state = 2
      AND NOT EXISTS (SELECT 1 FROM sys.dm_hadr_database_replica_states AS o
        WHERE o.group_id = s.group_id AND o.is_local = 0 AND o.synchronization_state = 2
          AND NOT EXISTS (SELECT 1 FROM sys.dm_hadr_database_replica_states AS own
            WHERE own.replica_id = s.replica_id AND own.group_database_id = o.group_database_id AND own.synchronization_state = 2))) AS synchronized,
  ` + seeding("transferred_size_bytes") + ` AS copied_bytes,
  ` + seeding("database_size_bytes") + ` AS total_bytes,
  (SELECT MIN(s.log_send_queue_size) FROM sys.dm_hadr_database_replica_states AS s
    JOIN sys.availability_replicas AS r ON r.replica_id = s.replica_id
    WHERE s.group_database_id = d.group_database_id AND s.is_local = 0 AND s.synchronization_state = 1 AND r.availability_mode = 1) AS queue_kb,
  CASE WHEN d.replica_id IS NULL THEN 0 ELSE 1 END AS grouped
FROM sys.databases AS d
WHERE d.database_id = DB_ID(` + Literal(name) + `)`)
}

// JoinCopy makes a RESTORING copy on a secondary the group's: nothing is lost by it. 1408 to
// 1412 and 1478 when log is missing between it and the primary.
func JoinCopy(group, name string) string {
	return Guard{Group: group, Roles: []ag.Role{ag.RoleSecondary}}.Wrap(
		"ALTER DATABASE " + Ident(name) + " SET HADR AVAILABILITY GROUP = " + Ident(group),
	)
}

// maxAutomaticReseeds is how often a copy is begun again by itself.
const maxAutomaticReseeds = 3

// DropSeededCopy drops a copy on a secondary that did not come to belong to the group, when a seeding
// that has failed made it:
// then it has nothing that the primary lacks, and no person has restored it or taken it out. After some
// of them it does nothing.
func DropSeededCopy(group, name string) string {
	const seedings = " FROM sys.dm_hadr_automatic_seeding AS s WHERE s.ag_db_id = a.group_database_id AND " +
		"s.is_source = 0 AND s.performed_seeding = 1"

	return Guard{Group: group, Roles: []ag.Role{ag.RoleSecondary}}.Wrap(sqlIf("EXISTS (SELECT 1 FROM sys.databases AS d"+
		" JOIN sys.availability_databases_cluster AS a ON "+inServerCollation("a.database_name")+" = d.name"+
		" JOIN sys.availability_groups AS g ON g.group_id = a.group_id"+
		" WHERE d.database_id = DB_ID("+Literal(name)+") AND d.replica_id IS NULL AND d.state = 1 AND g.name = "+
		Literal(group)+
		" AND EXISTS (SELECT 1"+seedings+" AND s.current_state <> N'COMPLETED' AND d.create_date >= s.start_time AND "+
		"(s.completion_time IS NULL OR d.create_date <= s.completion_time))"+
		" AND (SELECT COUNT(*)"+seedings+") <= "+strconv.Itoa(maxAutomaticReseeds)+")",
		"DROP DATABASE "+Ident(name)))
}

// DropOwnCopy drops a database on a secondary that is in no group, that [BackupToNull] has
// marked on this very server, and that holds no object of a user; else it does nothing.
func DropOwnCopy(group, name string) string {
	return Guard{
		Group: group,
		Roles: []ag.Role{ag.RoleSecondary},
	}.Wrap(sqlIf(isOwnAndEmpty(name), "DROP DATABASE "+Ident(name)))
}

func isOwnAndEmpty(name string) string {
	return "EXISTS (SELECT 1 FROM sys.databases AS d" +
		" JOIN sys.database_recovery_status AS f ON f.database_id = d.database_id" +
		" JOIN msdb.dbo.backupset AS b ON b.family_guid = f.family_guid" +
		" WHERE d.database_id = DB_ID(" + Literal(name) + ") AND d.replica_id IS NULL AND b.name = " +
		Literal(firstBackupName) + ")" +
		" AND NOT EXISTS (SELECT 1 FROM " + Ident(name) + ".sys.objects AS o WHERE o.is_ms_shipped = 0)"
}

// EmptyColumn is the column of [OwnAndEmpty].
const EmptyColumn = "own_and_empty"

// OwnAndEmpty tells of a database that is online whether [DropOwnCopy] drops it.
func OwnAndEmpty(name string) string {
	return batch("SELECT CASE WHEN " + isOwnAndEmpty(name) + " THEN 1 ELSE 0 END AS " + EmptyColumn)
}

// Columns of [LastLogBackup].
const (
	BackupUser   = "user_name"
	BackupFinish = "backup_finish_date"
)

// LastLogBackup reads who took the newest log backup of a database on this server, and when by its clock.
func LastLogBackup(name string) string {
	return batch("SELECT TOP (1) b.user_name, b.backup_finish_date FROM msdb.dbo.backupset AS b" +
		" WHERE b.database_name = " + Literal(name) + " AND b.type = 'L' ORDER BY b.backup_finish_date DESC")
}

func groupDatabaseQuery(group, name string) string {
	return "SELECT 1 FROM sys.availability_databases_cluster AS d JOIN sys.availability_groups AS g ON " +
		"g.group_id = d.group_id" +
		" WHERE g.name = " + Literal(group) + " AND d.database_name = " + Literal(name)
}
