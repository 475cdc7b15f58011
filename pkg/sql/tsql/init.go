package tsql

import "fmt"

// InitLoginPrefix begins the name of the temporary login that runs the init scripts of a database. Like all logins of
// the operator, it is neither copied to other replicas nor backed up.
const InitLoginPrefix = "kubectl_mssql_init_"

// initProperty is the extended property in which a database records its init scripts.
const initProperty = "kubectl-mssql.init"

// CreateInitLogin creates the temporary login under which a database's init scripts run. It may create databases, until
// [RevokeCreateDatabase] takes that right away.
func CreateInitLogin(login, password string) Secret {
	return secretBatch(
		"CreateInitLogin",
		"CREATE LOGIN "+Ident(login)+" WITH PASSWORD = "+Literal(password)+", CHECK_POLICY = OFF",
		"GRANT CREATE ANY DATABASE TO "+Ident(login),
	)
}

// RevokeCreateDatabase takes the right to create databases away from the temporary login of init scripts. That was the
// only right on the server that it was granted.
func RevokeCreateDatabase(login string) string {
	return namedBatch("RevokeCreateDatabase", "REVOKE CREATE ANY DATABASE FROM "+Ident(login))
}

// InitLogins lists the temporary logins under which init scripts run. They are recognized by the prefix of their names.
func InitLogins() string {
	return namedBatch("InitLogins", setLockTimeout, fmt.Sprintf(
		"SELECT p.name AS %s FROM sys.server_principals AS p WHERE LEFT(p.name, %d) = %s",
		LoginColumn, len(InitLoginPrefix), Literal(InitLoginPrefix),
	))
}

// Columns of [InitDatabases], [InitRecord] and [InitSession].
const (
	InitOwner        = "owner_name"
	InitCreated      = "created"
	InitValue        = "record"
	InitTransactions = "transactions"
)

// InitDatabases reads the name, state, owner and creation time of a user database, and whether it is in a group. If
// name is empty, it reads all user databases.
func InitDatabases(name string) string {
	nameFilter := ""
	if name != "" {
		nameFilter = " AND d.database_id = DB_ID(" + Literal(name) + ")"
	}

	return namedBatch("InitDatabases", setLockTimeout, `SELECT d.name,
  d.state,
  SUSER_SNAME(d.owner_sid) AS owner_name,
  SUSER_SNAME(0x01) AS sa,
  d.create_date AS created,
  CASE WHEN d.replica_id IS NULL THEN 0 ELSE 1 END AS grouped
FROM sys.databases AS d
WHERE d.database_id > 4`+nameFilter)
}

// InitRecord reads the record that a database keeps of its init scripts, and returns no row if there is none. It runs
// no code of the database.
func InitRecord(database string) string {
	return namedBatch(
		"InitRecord",
		setLockTimeout,
		"SELECT CONVERT(nvarchar(4000), p.value) AS record FROM "+Ident(database)+
			".sys.extended_properties AS p WHERE p.class = 0 AND p.name = "+Literal(initProperty),
	)
}

// AnyUserObject returns a row if a user has created an object in the database. It runs no code of the database.
func AnyUserObject(database string) string {
	return namedBatch("AnyUserObject", setLockTimeout,
		"SELECT TOP (1) o.name FROM "+Ident(database)+".sys.objects AS o WHERE o.is_ms_shipped = 0")
}

// SetInitRecord writes the record of the init scripts in the current database. It updates an existing record in place,
// so that the record is never missing.
func SetInitRecord(record string) InDatabase {
	arguments := " @name = " + Literal(initProperty) + ", @value = " + Literal(record)
	exists := "EXISTS (SELECT 1 FROM sys.extended_properties AS p WHERE p.class = 0 AND p.name = " +
		Literal(initProperty) + ")"

	return InDatabase{
		namedBatch("SetInitRecord",
			setLockTimeout,
			sqlIf(exists, "EXEC sys.sp_updateextendedproperty"+arguments),
			sqlIf("NOT "+exists, "EXEC sys.sp_addextendedproperty"+arguments),
		),
	}
}

// InitSession checks the state in which an init script has left its session. It returns the number of open
// transactions. If the script has left SET NOEXEC ON, it returns no row.
func InitSession() string { return namedBatch("InitSession", "SELECT @@TRANCOUNT AS transactions") }

// EnabledTriggers lists the names of the enabled DDL triggers of a database. It runs no code of the database.
func EnabledTriggers(database string) string {
	return namedBatch("EnabledTriggers", setLockTimeout,
		"SELECT t.name AS trigger_name FROM "+Ident(database)+
			".sys.triggers AS t WHERE t.parent_class = 0 AND t.is_disabled = 0")
}

// GiveDatabase returns the batches that make a login the owner of a database, without firing the database's DDL
// triggers. They put the database into single-user mode, so that no other session can enable a trigger again, disable
// all DDL triggers, and change the owner.
//
// The caller must send them in one session, and stop at the first error. It must send [SetMultiUser] afterwards, even
// after an error.
func GiveDatabase(database, login string) []string {
	return []string{
		Open(database),
		namedBatch("GiveDatabase", setDatabaseOption(database, "SINGLE_USER"+withRollbackImmediate)),
		namedBatch("GiveDatabase", "DISABLE TRIGGER ALL ON DATABASE"),
		OwnDatabase(database, login),
	}
}

// EnableTrigger enables a DDL trigger of the current database, if it exists.
func EnableTrigger(name string) InDatabase {
	return InDatabase{
		namedBatch("EnableTrigger", setLockTimeout,
			sqlIf("EXISTS (SELECT 1 FROM sys.triggers AS t WHERE t.parent_class = 0 AND t.name = "+Literal(name)+")",
				"ENABLE TRIGGER "+Ident(name)+" ON DATABASE")),
	}
}

// SetMultiUser lets all users connect to a database again, after it was in single-user mode.
func SetMultiUser(database string) string {
	return namedBatch("SetMultiUser", setDatabaseOption(database, "MULTI_USER"+withRollbackImmediate))
}
