package tsql

// Columns of [Uncopied].
const (
	UncopiedKind = "kind"
	UncopiedName = "name"
)

// Uncopied reads what applications may need on a server, and nothing copies to another one: secrets cannot be read, and
// settings may belong to one server. It has one result set for each kind that the server knows.
func Uncopied() string {
	of := func(kind, from string) string { return "SELECT " + Literal(kind) + " AS kind,\n  name\n" + from }
	known := func(object, kind, from string) string {
		return sqlIf("OBJECT_ID("+Literal(object)+") IS NOT NULL", of(kind, "FROM "+object+from))
	}

	return batch(
		"SET NOCOUNT ON",
		of("linked server", "FROM sys.servers\nWHERE is_linked = 1"),
		// Those of sp_control_dbmasterkey_password have a random name on each server. [Keys] reads them.
		of("credential", "FROM sys.credentials\nWHERE name NOT LIKE N'##DBMKEY%'"),
		of("login from a certificate or key", "FROM sys.server_principals\nWHERE type IN ('C', 'K')"),
		// What fails where they are off.
		of("sp_configure setting", `FROM sys.configurations
WHERE CONVERT(bigint, value_in_use) = 1
  AND name IN (N'Ad Hoc Distributed Queries', N'clr enabled', N'contained database authentication', N'cross db ownership chaining',
    N'Database Mail XPs', N'external scripts enabled', N'Ole Automation Procedures', N'polybase enabled', N'xp_cmdshell')`),
		known("msdb.dbo.sysmail_profile", "Database Mail profile", ""),
		known("sys.server_triggers", "server trigger", "\nWHERE is_disabled = 0 AND is_ms_shipped = 0"),
		known("sys.server_audits", "server audit", "\nWHERE is_state_enabled = 1"),
	)
}

// InventoryMaxDOP is the column of the last result set of [Inventory].
const InventoryMaxDOP = "max_dop"

// Inventory reads the users that people have made in master and in msdb, with the columns of [Uncopied], and then the
// option "max degree of parallelism". Users that stand for a certificate, or own one, are left out: by design each
// replica has those of the other ones.
func Inventory() string {
	users := func(database string) string {
		return `SELECT ` + Literal("user in "+database) + ` AS kind,
  p.name
FROM ` + database + `.sys.database_principals AS p
WHERE p.principal_id > 4 AND p.type IN ('S', 'U', 'G', 'E', 'X')
  AND NOT EXISTS (SELECT 1 FROM ` + database + `.sys.certificates AS c WHERE c.principal_id = p.principal_id)
ORDER BY p.name`
	}

	return batch("SET NOCOUNT ON", users("master"), users("msdb"),
		"SELECT CONVERT(nvarchar(20), value_in_use) AS max_dop\nFROM sys.configurations\n"+
			"WHERE name = N'max degree of parallelism'")
}
