package tsql

// PortableLogins reads the logins of a server of version 2008 or newer, in four result sets, and changes nothing.
//
//  1. the logins; hashes are NULL without CONTROL SERVER
//  2. their role memberships
//  3. permissions on the server and its principals
//  4. names of the databases, with the server's version and collation
func PortableLogins() string {
	return namedBatch("PortableLogins", "SET NOCOUNT ON", setLockTimeout,
		`SELECT p.principal_id, p.name, p.sid, p.type, p.is_disabled, p.default_database_name, p.default_language_name,
  l.is_policy_checked, l.is_expiration_checked, l.password_hash
FROM sys.server_principals AS p
LEFT JOIN sys.sql_logins AS l ON l.principal_id = p.principal_id
ORDER BY p.name`,
		`SELECT m.member_principal_id, r.name
FROM sys.server_role_members AS m
JOIN sys.server_principals AS r ON r.principal_id = m.role_principal_id`,
		`SELECT p.grantee_principal_id, p.state_desc, p.permission_name, o.name AS on_name
FROM sys.server_permissions AS p
LEFT JOIN sys.server_principals AS o ON p.class = 101 AND o.principal_id = p.major_id
WHERE p.class IN (100, 101)`,
		`SELECT d.name,
  CONVERT(nvarchar(128), SERVERPROPERTY('ProductVersion')) AS version,
  CONVERT(nvarchar(128), SERVERPROPERTY('Collation')) AS collation
FROM sys.databases AS d`)
}

// PortableLoginsSets is the number of result sets of [PortableLogins].
const PortableLoginsSets = 4
