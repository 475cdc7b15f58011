package tsql

// Columns of [UncopiedObjects].
const (
	UncopiedKind = "kind"
	UncopiedName = "name"
)

// UncopiedObjects lists the server objects and settings that applications may need but that the operator does not copy
// to other replicas, because their secrets cannot be read or they may be meant for one server. It returns one result
// set for each kind that the server supports.
func UncopiedObjects() string {
	list := func(kind, from string) string { return "SELECT " + Literal(kind) + " AS kind,\n  name\n" + from }
	listIfExists := func(object, kind, where string) string {
		return sqlIf("OBJECT_ID("+Literal(object)+") IS NOT NULL", list(kind, "FROM "+object+where))
	}

	return namedBatch("UncopiedObjects",
		"SET NOCOUNT ON",
		list("linked server", "FROM sys.servers\nWHERE is_linked = 1"),
		// The credentials of sp_control_dbmasterkey_password have a random name on each server. [Keys] reads them.
		list("credential", "FROM sys.credentials\nWHERE name NOT LIKE N'##DBMKEY%'"),
		list("login from a certificate or key", "FROM sys.server_principals\nWHERE type IN ('C', 'K')"),
		// Applications that use these features fail on a replica where they are off.
		list("sp_configure setting", `FROM sys.configurations
WHERE CONVERT(bigint, value_in_use) = 1
  AND name IN (N'Ad Hoc Distributed Queries', N'clr enabled', N'contained database authentication', N'cross db ownership chaining',
    N'Database Mail XPs', N'external scripts enabled', N'Ole Automation Procedures', N'polybase enabled', N'xp_cmdshell')`),
		listIfExists("msdb.dbo.sysmail_profile", "Database Mail profile", ""),
		listIfExists("sys.server_triggers", "server trigger", "\nWHERE is_disabled = 0 AND is_ms_shipped = 0"),
		listIfExists("sys.server_audits", "server audit", "\nWHERE is_state_enabled = 1"),
	)
}

// InventoryMaxDOP is the column of the last result set of [Inventory].
const InventoryMaxDOP = "max_dop"

// Inventory reads settings that the operator does not copy, so that differences between replicas can be reported. The
// result sets are the users created in master, those in msdb, and the option "max degree of parallelism". It leaves out
// users that stand for a certificate or own one, because by design each replica has such users for the other replicas.
func Inventory() string {
	users := func(database string) string {
		return `SELECT ` + Literal("user in "+database) + ` AS kind,
  p.name
FROM ` + database + `.sys.database_principals AS p
WHERE p.principal_id > 4 AND p.type IN ('S', 'U', 'G', 'E', 'X')
  AND NOT EXISTS (SELECT 1 FROM ` + database + `.sys.certificates AS c WHERE c.principal_id = p.principal_id)
ORDER BY p.name`
	}

	return namedBatch("Inventory", "SET NOCOUNT ON", users("master"), users("msdb"),
		"SELECT CONVERT(nvarchar(20), value_in_use) AS max_dop\nFROM sys.configurations\n"+
			"WHERE name = N'max degree of parallelism'")
}
