package tsql

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Statements about the login of one application, and its users in databases.

// LoginPowerful is a column of [FindLogin]: the login is in a server role, owns one, or has a permission on the server
// beyond CONNECT SQL.
const LoginPowerful = "is_powerful"

// Columns of [FindLogin] that say whether the login is locked out. A login lacks CONNECT SQL if that is denied to it.
// A SQL login without a server role also lacks it unless it is granted to the login or to public.
const (
	LoginDisabled     = "is_disabled"
	LoginLacksConnect = "lacks_connect"
)

// FindLogin reads one login or server role, and returns no row if there is none. Only a member of sysadmin sees the
// password hash.
func FindLogin(name string) string {
	return namedBatch("FindLogin", `SELECT p.name,
  p.sid,
  p.type,
  l.password_hash,
  p.is_disabled,
  CASE WHEN EXISTS (SELECT 1 FROM sys.server_permissions AS g WHERE g.grantee_principal_id = p.principal_id AND g.state = 'D' AND g.permission_name = N'CONNECT SQL')
    OR p.type = 'S'
    AND NOT EXISTS (SELECT 1 FROM sys.server_role_members AS m WHERE m.member_principal_id = p.principal_id)
    AND NOT EXISTS (SELECT 1 FROM sys.server_permissions AS g JOIN sys.server_principals AS e ON e.principal_id = g.grantee_principal_id
      WHERE (e.principal_id = p.principal_id OR e.name = N'public') AND g.state <> 'D' AND g.permission_name IN (N'CONNECT SQL', N'CONTROL SERVER'))
    THEN 1 ELSE 0 END AS lacks_connect,
  CASE WHEN EXISTS (SELECT 1 FROM sys.server_role_members AS m WHERE m.member_principal_id = p.principal_id)
    OR EXISTS (SELECT 1 FROM sys.server_principals AS r WHERE r.owning_principal_id = p.principal_id)
    OR EXISTS (SELECT 1 FROM sys.server_permissions AS g WHERE g.grantee_principal_id = p.principal_id AND g.state <> 'D' AND g.permission_name <> N'CONNECT SQL')
    THEN 1 ELSE 0 END AS is_powerful
FROM sys.server_principals AS p
LEFT JOIN sys.sql_logins AS l ON l.principal_id = p.principal_id
WHERE p.name = `+Literal(name))
}

// CreateApplicationLogin creates a login whose password does not expire, because no service may stop after 90 days. If
// sid is not empty, the login gets that SID (in hexadecimal digits), so that the users which databases already have for
// it work.
func CreateApplicationLogin(name, password, sid string) Secret {
	with := "PASSWORD = " + Literal(password)
	if sid != "" {
		with += ", SID = 0x" + strings.ToUpper(hexOrEmpty(sid))
	}

	return secretBatch(
		"CreateApplicationLogin",
		"CREATE LOGIN "+Ident(name)+" WITH "+with+", CHECK_POLICY = ON, CHECK_EXPIRATION = OFF",
	)
}

// Columns of [ReadDatabaseAccess].
const (
	DatabaseOnline  = "online"
	DatabaseTrusted = "trusted"
)

// ReadDatabaseAccess reads whether a user database is online, and whether it is TRUSTWORTHY with a sysadmin as its
// owner, which extends the rights of its code to the whole server. It returns no row if there is no such database.
func ReadDatabaseAccess(name string) string {
	return namedBatch("ReadDatabaseAccess", `SELECT d.name,
  CASE WHEN d.state = 0 THEN 1 ELSE 0 END AS online,
  CASE WHEN d.is_trustworthy_on = 1 AND IS_SRVROLEMEMBER(N'sysadmin', SUSER_SNAME(d.owner_sid)) = 1 THEN 1 ELSE 0 END AS trusted
FROM sys.databases AS d
WHERE d.database_id > 4 AND d.database_id = DB_ID(`+Literal(name)+`)`)
}

// Columns of [DatabaseUser].
const (
	UserOwner  = "is_owner"
	UserMapped = "is_mapped"
	UserOrphan = "is_orphan"
	// UserPermitted is 1 if the user has a permission of its own beyond CONNECT, or is denied one.
	UserPermitted = "is_permitted"
	// UserAnyDenial is 1 if a permission on the database or on a schema is denied to any user or role.
	UserAnyDenial     = "any_denial"
	UserDefaultSchema = "default_schema_name"
	// UserLacksConnect is 1 if CONNECT is denied to the user. It is also 1 if neither the user nor any role
	// is granted CONNECT or CONTROL, and the user is in no fixed role that has them.
	UserLacksConnect = "lacks_connect"
	RoleColumn       = "role_name"
	RoleMember       = "member_name"
)

// DatabaseUserSets is the number of result sets of [DatabaseUser].
const DatabaseUserSets = 2

// DatabaseUser reads two result sets from a database: the users that have the login's SID or name, and the members of
// all roles. A user is an orphan if it was mapped to a login that this server does not have.
func DatabaseUser(database, login string, sid []byte) string {
	catalog := Ident(database) + ".sys."

	return namedBatch("DatabaseUser", "SET NOCOUNT ON",
		`SELECT p.name,
  CASE WHEN p.principal_id = 1 THEN 1 ELSE 0 END AS is_owner,
  CASE WHEN p.sid = `+Binary(sid)+` THEN 1 ELSE 0 END AS is_mapped,
  CASE WHEN p.type = 'S' AND p.authentication_type = 1 AND s.sid IS NULL THEN 1 ELSE 0 END AS is_orphan,
  CASE WHEN EXISTS (SELECT 1 FROM `+
			catalog+
			`database_permissions AS g WHERE g.grantee_principal_id = p.principal_id AND (g.permission_name <> N'CONNECT' OR g.state <> 'G'))
    THEN 1 ELSE 0 END AS is_permitted,
  CASE WHEN EXISTS (SELECT 1 FROM `+catalog+`database_permissions AS g
      WHERE g.class IN (0, 3) AND g.state = 'D')
    THEN 1 ELSE 0 END AS any_denial,
  p.default_schema_name,
  CASE WHEN EXISTS (SELECT 1 FROM `+catalog+`database_permissions AS g
      WHERE g.grantee_principal_id = p.principal_id AND g.class = 0 AND g.permission_name = N'CONNECT' AND g.state = 'D')
    OR NOT EXISTS (SELECT 1 FROM `+catalog+`database_permissions AS g
      JOIN `+catalog+`database_principals AS e ON e.principal_id = g.grantee_principal_id
      WHERE (e.principal_id = p.principal_id OR e.type = 'R') AND g.class = 0 AND g.permission_name IN (N'CONNECT', N'CONTROL') AND g.state <> 'D')
    AND NOT EXISTS (SELECT 1 FROM `+catalog+`database_role_members AS x
      JOIN `+catalog+`database_principals AS r ON r.principal_id = x.role_principal_id
      WHERE x.member_principal_id = p.principal_id AND r.name IN (N'db_owner', N'db_accessadmin'))
    THEN 1 ELSE 0 END AS lacks_connect
FROM `+catalog+`database_principals AS p
LEFT JOIN sys.server_principals AS s ON s.sid = p.sid
WHERE p.sid = `+Binary(sid)+` OR p.name = `+Literal(login),
		`SELECT r.name AS role_name,
  m.name AS member_name
FROM `+catalog+`database_role_members AS x
JOIN `+catalog+`database_principals AS r ON r.principal_id = x.role_principal_id
JOIN `+catalog+`database_principals AS m ON m.principal_id = x.member_principal_id`)
}

// SpelledRoles reads how a database spells the names of roles, in one result set for each role. The set is empty if the
// role does not exist.
func SpelledRoles(database string, roles []string) string {
	queries := make([]string, len(roles))
	for i, role := range roles {
		queries[i] = "SELECT name AS role_name FROM " + Ident(database) +
			".sys.database_principals WHERE type = 'R' AND name = " + Literal(role)
	}

	return namedBatch("SpelledRoles", queries...)
}

// UserStep is one statement about a user, for [ChangeUser].
type UserStep struct{ text string }

// CreateUser creates a user for a login, with the name of the login.
func CreateUser(login string) UserStep {
	return UserStep{"CREATE USER " + Ident(login) + " FOR LOGIN " + Ident(login)}
}

// AdoptUser maps an orphaned user to the login of the same name.
func AdoptUser(login string) UserStep {
	return UserStep{"ALTER USER " + Ident(login) + " WITH LOGIN = " + Ident(login)}
}

// AddToRole makes the user a member of a role of the database.
func AddToRole(role, user string) UserStep {
	return UserStep{"ALTER ROLE " + Ident(role) + " ADD MEMBER " + Ident(user)}
}

// DropFromRole takes the user out of a role of the database.
func DropFromRole(role, user string) UserStep {
	return UserStep{"ALTER ROLE " + Ident(role) + " DROP MEMBER " + Ident(user)}
}

// DropUser drops a user. SQL Server refuses that while the user owns something.
func DropUser(user string) UserStep { return UserStep{"DROP USER " + Ident(user)} }

// ChangeUser runs the steps in the current database, in one transaction.
func ChangeUser(steps ...UserStep) InDatabase {
	statements := make([]string, len(steps))
	for i, step := range steps {
		statements[i] = step.text
	}

	return InDatabase{namedBatch("ChangeUser", inTransaction(statements...))}
}

// EnableLoginManually is for a person to run. The operator enables no login that a person has disabled.
func EnableLoginManually(login string) string { return "ALTER LOGIN " + Ident(login) + " ENABLE" }

// SeesAllLogins reads, as sees_all, whether the session is a member of sysadmin. Any other sees hardly any login.
func SeesAllLogins() string {
	return namedBatch("SeesAllLogins", "SELECT IS_SRVROLEMEMBER(N'sysadmin') AS sees_all")
}

// DropLoginManually is for a person to run.
func DropLoginManually(login string) string { return "DROP LOGIN " + Ident(login) }

// GrantManually is for a person to run in master. It also ends a DENY of these permissions on the server.
func GrantManually(login string, permissions ...string) string {
	return "GRANT " + strings.Join(permissions, ", ") + " TO " + Ident(login)
}

// GrantConnectManually is for a person to run in the user's database.
func GrantConnectManually(user string) string { return asOwner("GRANT CONNECT TO " + Ident(user)) }

// EndDenialManually is for a person to run in the user's database.
func EndDenialManually(denial ag.Denial) string {
	if denial.Role != "" {
		return asOwner(DropFromRole(denial.Role, denial.Grantee).text)
	}

	statements := make([]string, len(denial.Permissions))
	for i, permission := range denial.Permissions {
		statements[i] = RevokeFromUser(permission, denial.Grantee).text
	}

	return asOwner(strings.Join(statements, "; "))
}

// asOwner lets a person's session give up its rights outside the database first, because the statement can fire a
// trigger that the database's users have written.
func asOwner(statement string) string { return WithoutName(BecomeOwner()) + " " + statement }

// PermissionConnect is the permission that a login needs to log in.
const PermissionConnect = "CONNECT SQL"
