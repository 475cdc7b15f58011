package tsql

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Columns of [UserPermissions].
const (
	PermissionGrantee = "grantee_name"
	PermissionName    = "permission_name"
	PermissionState   = "state"
	SchemaName        = "schema_name"
	SchemaOwner       = "owner_name"
)

// UserPermissions reads permissions on a database (class 0) and on its schemas (class 3): those of one user, and every
// DENY, because that of a role binds its members. One more result set follows for each of the schemas, with the
// database's spelling of its name and its owner. It is empty if the schema does not exist.
func UserPermissions(database, user string, schemas []string) string {
	catalog := Ident(database) + ".sys."

	queries := []string{`SELECT p.name AS grantee_name,
  g.permission_name,
  g.state,
  s.name AS schema_name
FROM ` + catalog + `database_permissions AS g
JOIN ` + catalog + `database_principals AS p ON p.principal_id = g.grantee_principal_id
LEFT JOIN ` + catalog + `schemas AS s ON g.class = 3 AND s.schema_id = g.major_id
WHERE g.class IN (0, 3) AND (p.name = ` + Literal(user) + ` OR g.state = 'D')`}

	for _, schema := range schemas {
		queries = append(queries, `SELECT s.name AS schema_name,
  p.name AS owner_name
FROM `+catalog+`schemas AS s
JOIN `+catalog+`database_principals AS p ON p.principal_id = s.principal_id
WHERE s.name = `+Literal(schema))
	}

	return namedBatch("UserPermissions", queries...)
}

// GrantToUser gives the user a permission. It replaces the user's DENY of the same permission.
func GrantToUser(permission ag.UserPermission, user string) UserStep {
	return UserStep{"GRANT " + permissionClause(permission, ag.DeclarablePermissions) + " TO " + Ident(user)}
}

// RevokeFromUser removes the user's GRANT or DENY of a permission.
func RevokeFromUser(permission ag.UserPermission, user string) UserStep {
	// A denial of these two also overrides the declared roles.
	revocable := append([]string{"CONTROL", "CONNECT"}, ag.DeclarablePermissions...)

	return UserStep{"REVOKE " + permissionClause(permission, revocable) + " FROM " + Ident(user)}
}

// permissionClause returns a permission with its ON clause. The name of a permission is a keyword, which cannot be
// quoted. One that is not allowed becomes a string, so that SQL Server refuses the batch.
func permissionClause(permission ag.UserPermission, allowed []string) string {
	name := permission.Name
	if !slices.Contains(allowed, name) {
		name = Literal(name)
	}

	if permission.Schema == "" {
		return name
	}

	return name + " ON SCHEMA::" + Ident(permission.Schema)
}
