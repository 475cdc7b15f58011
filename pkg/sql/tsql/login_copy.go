package tsql

import (
	"encoding/hex"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ServerLogins reads the logins and the user-defined roles of a server, in four result sets: password hashes
// only a member of sysadmin sees.
//
//  1. the principals
//  2. in which roles each is
//  3. permissions on the server, its logins and its roles
//  4. names of the databases, the collation by which the server compares names, and whether the session sees all logins
func ServerLogins() string {
	return batch(
		"SET NOCOUNT ON", setLockTimeout,
		`SELECT p.principal_id,
  p.name,
  p.sid,
  p.type,
  p.is_disabled,
  p.default_database_name,
  p.default_language_name,
  l.is_policy_checked,
  l.is_expiration_checked,
  l.password_hash
FROM sys.server_principals AS p
LEFT JOIN sys.sql_logins AS l ON l.principal_id = p.principal_id
WHERE p.type IN ('S', 'U', 'G', 'E', 'X') OR p.type = 'R' AND (p.is_fixed_role = 0 OR p.name = N'public')
ORDER BY p.name`,
		`SELECT m.member_principal_id,
  r.name
FROM sys.server_role_members AS m
JOIN sys.server_principals AS r ON r.principal_id = m.role_principal_id`,
		`SELECT p.grantee_principal_id,
  p.state_desc,
  p.permission_name,
  p.class,
  o.name AS on_name,
  o.type AS on_type
FROM sys.server_permissions AS p
LEFT JOIN sys.server_principals AS o ON p.class = 101 AND o.principal_id = p.major_id
WHERE p.class IN (100, 101)`,
		`SELECT d.name,
  CONVERT(nvarchar(128), SERVERPROPERTY('Collation')) AS collation,
  IS_SRVROLEMEMBER(N'sysadmin') AS sees_all
FROM sys.databases AS d`,
	)
}

// LoginsDigest sums up what [ServerLogins] reads, but for the databases, in one row: a server with very many logins is
// read only when something has changed.
func LoginsDigest() string {
	sum := func(columns, from string) string {
		return `SELECT COUNT_BIG(*) AS n, CHECKSUM_AGG(CONVERT(int, SUBSTRING(h.digest, 1, 4))) AS a, CHECKSUM_AGG(CONVERT(int, SUBSTRING(h.digest, 5, 4))) AS b
  FROM (SELECT HASHBYTES('SHA2_256', CONCAT(` + columns + `)) AS digest FROM ` + from + `) AS h`
	}

	return batch(
		"SET NOCOUNT ON",
		setLockTimeout,
		`SELECT p.n AS principals, p.a AS p1, p.b AS p2, m.n AS members, m.a AS m1, m.b AS m2, g.n AS permissions, g.a AS g1, g.b AS g2
FROM (`+sum(
			`p.principal_id, N'|', `+inServerCollation("p.name")+`, N'|', CONVERT(varchar(200), p.sid, 2), `+inServerCollation("p.type")+
				`, p.is_disabled,
    N'|', `+inServerCollation("p.default_database_name")+`, N'|', `+inServerCollation("p.default_language_name")+`,
    N'|', l.is_policy_checked, l.is_expiration_checked, CONVERT(varchar(600), l.password_hash, 2)`,
			`sys.server_principals AS p LEFT JOIN sys.sql_logins AS l ON l.principal_id = p.principal_id`,
		)+`) AS p
CROSS JOIN (`+sum(
			`role_principal_id, N'|', member_principal_id`,
			`sys.server_role_members`,
		)+`) AS m
CROSS JOIN (`+sum(
			`class, N'|', major_id, N'|', grantee_principal_id, N'|', `+inServerCollation("state")+`, `+
				inServerCollation("permission_name"),
			`sys.server_permissions`,
		)+`) AS g`,
	)
}

// ServerLoginsSets is the number of result sets of [ServerLogins].
const ServerLoginsSets = 4

// connectSQL is the permission that CREATE LOGIN gives by itself.
var connectSQL = ag.ServerPermission{State: "GRANT", Name: "CONNECT SQL"}

// CreateLogin makes a login or role with all that belongs to it, or nothing of it.
func CreateLogin(l ag.Login) Secret {
	name := Ident(l.Name)

	made := ag.Login{
		Name:        l.Name,
		Kind:        l.Kind,
		SID:         l.SID,
		Hash:        l.Hash,
		Database:    l.Database,
		Language:    l.Language,
		Permissions: []ag.ServerPermission{connectSQL},
	}
	with := "DEFAULT_DATABASE = " + Ident(l.Database)
	if l.Language != "" {
		with += ", DEFAULT_LANGUAGE = " + Ident(l.Language)
	}

	var create string
	switch l.Kind {
	case ag.LoginRole:
		create = "CREATE SERVER ROLE " + name
		made.Permissions = nil
	case ag.LoginWindows, ag.LoginWindowsGroup:
		create = "CREATE LOGIN " + name + " FROM WINDOWS WITH " + with
	case ag.LoginEntra, ag.LoginEntraGroup:
		// takes no options: the next look finds them to differ
		create = "CREATE LOGIN " + name + " FROM EXTERNAL PROVIDER"
	case ag.LoginSQL:
		create = "CREATE LOGIN " + name + " WITH PASSWORD = " + Binary(l.Hash) + " HASHED, SID = 0x" +
			strings.ToUpper(hexOrEmpty(l.SID)) + ", " + with + ", CHECK_POLICY = OFF"
	}

	whole, memberships := loginChanges(made, l)
	if l.InDirectory() {
		whole = append([]string{throwUnlessSameSID(l)}, whole...)
	}

	return loginBatch(append([]string{create}, whole...), memberships)
}

// throwUnlessSameSID fails unless a new login from a directory has the SID of its source. CREATE LOGIN takes only the name,
// which the directory may have given to another account since.
func throwUnlessSameSID(l ag.Login) string {
	const why = "the directory has given this name to another account or group (another SID), " +
		"which must not get the rights of the old one. " +
		"Drop the old login where it exists. If the new account needs access, create its login on the primary and " +
		"grant its rights"

	return sqlIf("NOT EXISTS (SELECT 1 FROM sys.server_principals WHERE name = "+Literal(l.Name)+" AND sid = 0x"+
		strings.ToUpper(hexOrEmpty(l.SID))+")",
		"THROW 51000, "+Literal(why)+", 1")
}

// ChangeLogin makes of one login the other, with which it has the SID in common.
func ChangeLogin(from, to ag.Login) Secret { return loginBatch(loginChanges(from, to)) }

// loginBatch carries out the first list whole or not at all, and then the memberships. Whether a transaction may change
// those is not documented: the procedures that did it before refuse to run in one (15002).
func loginBatch(whole, memberships []string) Secret {
	var text string
	if len(whole) > 0 {
		text = inTransaction(whole...)
	}

	return secretBatch(append([]string{text}, memberships...)...)
}

// hexOrEmpty is the text if it is nothing but hexadecimal digits.
func hexOrEmpty(text string) string {
	if _, err := hex.DecodeString(text); err != nil {
		return ""
	}

	return text
}

func loginChanges(from, to ag.Login) (whole, memberships []string) {
	l := whole
	name := Ident(to.Name)
	alter := "ALTER LOGIN " + name

	if from.Name != to.Name {
		l = append(l, renamePrincipal(from, to.Name))
	}

	policy := from.CheckPolicy
	expiration := from.CheckExpiration
	if !slices.Equal(from.Hash, to.Hash) {
		// A hash is refused as long as a policy wants to look at the password (33020).
		l = append(l, alter+" WITH PASSWORD = "+Binary(to.Hash)+" HASHED, CHECK_POLICY = OFF")
		policy = false
		expiration = false
	}

	if policy != to.CheckPolicy || expiration != to.CheckExpiration {
		if to.CheckPolicy {
			l = append(l, alter+" WITH CHECK_POLICY = ON, CHECK_EXPIRATION = "+onOff(to.CheckExpiration))
		} else {
			l = append(l, alter+" WITH CHECK_EXPIRATION = OFF, CHECK_POLICY = OFF")
		}
	}

	if from.Database != to.Database {
		l = append(l, alter+" WITH DEFAULT_DATABASE = "+Ident(to.Database))
	}

	if from.Language != to.Language && to.Language != "" {
		l = append(l, alter+" WITH DEFAULT_LANGUAGE = "+Ident(to.Language))
	}

	if from.Disabled != to.Disabled {
		l = append(l, alter+map[bool]string{true: " DISABLE", false: " ENABLE"}[to.Disabled])
	}

	for _, r := range from.Roles {
		if !slices.Contains(to.Roles, r) {
			memberships = append(memberships, "ALTER SERVER ROLE "+Ident(r)+" DROP MEMBER "+name)
		}
	}

	for _, r := range to.Roles {
		if !slices.Contains(from.Roles, r) {
			memberships = append(memberships, "ALTER SERVER ROLE "+Ident(r)+" ADD MEMBER "+name)
		}
	}

	for _, p := range from.Permissions {
		if !slices.Contains(to.Permissions, p) && isPermissionName(p.Name) {
			end := ""
			if p.State == "GRANT_WITH_GRANT_OPTION" {
				end = " CASCADE"
			}

			l = append(l, "REVOKE "+p.Name+securableClause(p)+" FROM "+name+end)
		}
	}

	for _, p := range to.Permissions {
		if slices.Contains(from.Permissions, p) || !isPermissionName(p.Name) {
			continue
		}

		switch p.State {
		case "GRANT":
			l = append(l, "GRANT "+p.Name+securableClause(p)+" TO "+name)
		case "GRANT_WITH_GRANT_OPTION":
			l = append(l, "GRANT "+p.Name+securableClause(p)+" TO "+name+" WITH GRANT OPTION")
		case "DENY":
			l = append(l, "DENY "+p.Name+securableClause(p)+" TO "+name)
		}
	}

	return l, memberships
}

// isPermissionName tells whether a permission's name is one: it is written as it is.
func isPermissionName(name string) bool {
	return name != "" && strings.Trim(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ ") == ""
}

func securableClause(p ag.ServerPermission) string {
	switch {
	case p.On == "":
		return ""
	case p.OnRole:
		return " ON SERVER ROLE::" + Ident(p.On)
	}

	return " ON LOGIN::" + Ident(p.On)
}

func principalWithKind(l ag.Login) string {
	if l.Kind == ag.LoginRole {
		return "SERVER ROLE " + Ident(l.Name)
	}

	return "LOGIN " + Ident(l.Name)
}

func renamePrincipal(l ag.Login, name string) string {
	return "ALTER " + principalWithKind(l) + " WITH NAME = " + Ident(name)
}

// RenameLogin frees the name of a login or role.
func RenameLogin(l ag.Login, name string) string { return batch(renamePrincipal(l, name)) }

// DropLogin drops a login or role; 15434 when it is logged in, 15174 when it owns a database.
func DropLogin(l ag.Login) string { return batch("DROP " + principalWithKind(l)) }

// DisableLogin keeps a login from logging in again.
func DisableLogin(name string) string { return batch("ALTER LOGIN " + Ident(name) + " DISABLE") }

// EnableSAManually is for a person to run. The operator never enables sa.
const EnableSAManually = "ALTER LOGIN sa ENABLE"
