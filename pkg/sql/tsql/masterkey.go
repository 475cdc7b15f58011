package tsql

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// KeyModified is a column of [DatabaseMasterKey].
const KeyModified = "modified"

// MsgKeyTrigger is the error of [CreateDatabaseMasterKey] in a database with a trigger for that statement.
const MsgKeyTrigger = 50581

const isMasterKey = "k.name = N'##MS_DatabaseMasterKey##'"

// DatabaseMasterKey reads when the master key of a database was last modified, or NULL if it has none. The row also has
// the database's family, and whether it is in a group. The query runs no code of the database. The source is
// Microsoft's page for sys.symmetric_keys.
func DatabaseMasterKey(database string) string {
	return namedBatch(
		"DatabaseMasterKey",
		setLockTimeout,
		"SELECT "+guidText(recoveryStatusColumn("family_guid", notRestoring))+` AS family,
  CONVERT(bit, CASE WHEN d.group_database_id IS NULL THEN 0 ELSE 1 END) AS `+DatabaseGrouped+`,
  (SELECT CONVERT(nvarchar(30), k.modify_date, 126) FROM `+Ident(database)+".sys.symmetric_keys AS k WHERE "+
			isMasterKey+
			`) AS modified
FROM sys.databases AS d
WHERE d.database_id = DB_ID(`+Literal(database)+")",
	)
}

// CreateDatabaseMasterKey creates the master key of the current database, unless it has one (Microsoft, CREATE MASTER
// KEY). It fails with [MsgKeyTrigger] if the statement would fire a trigger, because a trigger runs in this session and
// may be able to read the password from the batch.
func CreateDatabaseMasterKey(password ag.Password) InDatabase {
	const triggered = `EXISTS (SELECT 1 FROM sys.triggers AS t JOIN sys.trigger_events AS e ON e.object_id = t.object_id
  WHERE t.parent_class = 0 AND t.is_disabled = 0 AND e.type_desc = N'CREATE_MASTER_KEY')`

	return InDatabase{
		namedBatch(
			"CreateDatabaseMasterKey",
			setLockTimeout,
			sqlIf("NOT EXISTS (SELECT 1 FROM sys.symmetric_keys AS k WHERE "+isMasterKey+")",
				sqlIf(triggered,
					fmt.Sprintf("THROW %d, N'The database has a trigger for CREATE_MASTER_KEY.', 1", MsgKeyTrigger)),
				"CREATE MASTER KEY ENCRYPTION BY PASSWORD = "+Literal(string(password))),
		),
	}
}

// ProveMasterKeyPassword fails unless the password opens the master key of a database (Microsoft, OPEN MASTER KEY). The
// statement fires no trigger, so it needs no least-privilege session. That matters because a new primary cannot open
// such a session until the database has its owner again.
func ProveMasterKeyPassword(database string, password ag.Password) Secret {
	return secretBatch("ProveMasterKeyPassword", setLockTimeout, "USE "+Ident(database),
		"OPEN MASTER KEY DECRYPTION BY PASSWORD = "+Literal(string(password)), "CLOSE MASTER KEY")
}

// StoreMasterKeyPassword lets this server open the master key of a database. It does not check the password, and fails
// for one that is stored already (Microsoft, sp_control_dbmasterkey_password).
func StoreMasterKeyPassword(database string, password ag.Password) Secret {
	return secretBatch("StoreMasterKeyPassword", setLockTimeout,
		"EXEC sys.sp_control_dbmasterkey_password @db_name = "+Literal(database)+", @password = "+
			Literal(string(password))+", @action = N'add'")
}
