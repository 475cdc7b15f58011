//go:build linux

package serverobjects

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// reconcilePermissions gives the login's user its declared permissions in one database. If the task asks for it, it
// also revokes those that the operator has granted and the spec no longer declares. It adds the missing schemas and
// the differences to result. For a login that has only roles, it sends no statement.
func (a applicationLogin) reconcilePermissions(
	ctx context.Context,
	database *loginDatabase,
	user objectsync.FoundUser,
	result *ag.LoginResult,
) error {
	var declared []ag.UserPermission
	if database.declared != nil {
		declared = database.declared.Permissions
	}

	onlyReports := len(declared)+len(database.granted.Permissions) == 0
	if user.User == "" || onlyReports && !user.HasOwnPermissions && !user.MayBeDenied {
		return nil
	}

	found, missingSchemas, err := a.findPermissions(ctx, database.name, user, declared)
	if err != nil {
		result.Rights.Complete = false

		if onlyReports { // A login without grants stays usable, and its rights count as unknown.
			return nil
		}

		return err
	}

	for _, schema := range missingSchemas {
		result.MissingSchemas = append(result.MissingSchemas, "schema "+schema+" in database "+database.name)
	}

	toGrant, isExecuteRefused := found.ToGrant()

	var toRevoke []ag.UserPermission
	if a.task.RevokeUndeclared && !isExecuteRefused { // EXECUTE may be meant to replace the others.
		toRevoke = found.ToRevoke(database.granted.Permissions)
	}

	// Record the grants before they are made, apply the changes, and read what the user has afterwards.
	if steps := permissionSteps(user.User, toGrant, toRevoke); len(steps) > 0 {
		database.granted.Permissions = objectsync.JoinPermissions(database.granted.Permissions, toGrant)
		if err = a.grantRecordOf(result.SID).recordIntent(database.granted); err == nil {
			err = a.changeUser(ctx, database, steps...)
		}

		// A permission that outlasts its REVOKE has a second grantor, and is no longer the operator's.
		if err == nil {
			database.granted.Permissions = objectsync.WithoutPermissions(database.granted.Permissions, toRevoke)
		}

		var readErr error
		if found, _, readErr = a.findPermissions(ctx, database.name, user, declared); readErr != nil {
			result.Rights.Complete = false
			return cmp.Or(err, readErr)
		}
	}

	database.granted.Permissions = found.StillGranted(database.granted.Permissions)
	database.heldPermissions = found.Held()
	result.Differences = append(result.Differences, found.Differences()...)

	if database.declared != nil {
		result.Denials = append(result.Denials, found.OverridingDenials(*database.declared)...)
	}

	if err == nil && isExecuteRefused {
		return ag.ExplainToPerson(ag.ReasonRoleRefused,
			fmt.Sprintf("with EXECUTE in database %s login %s could run procedures with all rights on the server, "+
				"because the database is TRUSTWORTHY and belongs to a member of sysadmin", database.name, a.task.Name),
			a.stepToDistrust("Grant EXECUTE to a role with T-SQL and declare that role instead", database.name))
	}

	return err
}

// revokeGrantedPermissions revokes all permissions that the operator has granted to the user.
func (a applicationLogin) revokeGrantedPermissions(
	ctx context.Context,
	database *loginDatabase,
	user objectsync.FoundUser,
) error {
	if len(database.granted.Permissions) == 0 {
		return nil
	}

	found, _, err := a.findPermissions(ctx, database.name, user, nil)
	if err != nil {
		return err
	}

	return a.changeUser(ctx, database, permissionSteps(user.User, nil, found.ToRevoke(database.granted.Permissions))...)
}

func permissionSteps(user string, toGrant, toRevoke []ag.UserPermission) (steps []tsql.UserStep) {
	for _, permission := range toGrant {
		steps = append(steps, tsql.GrantToUser(permission, user))
	}

	for _, permission := range toRevoke {
		steps = append(steps, tsql.RevokeFromUser(permission, user))
	}

	return steps
}

// findPermissions reads a user's permissions. It has the database look up the declared schemas, because its collation
// may treat several spellings as equal.
func (a applicationLogin) findPermissions(
	ctx context.Context,
	database string,
	user objectsync.FoundUser,
	declared []ag.UserPermission,
) (found objectsync.FoundPermissions, missingSchemas []string, err error) {
	var schemas []string
	for _, permission := range declared {
		if permission.Schema != "" && !slices.Contains(schemas, permission.Schema) {
			schemas = append(schemas, permission.Schema)
		}
	}

	results, err := a.query(ctx, tsql.UserPermissions(database, user.User, schemas))
	if err != nil {
		return found, nil, err
	}

	if len(results) != 1+len(schemas) {
		return found, nil, errors.New("the server did not return the permissions in database " + database)
	}

	found = objectsync.FoundPermissions{FoundUser: user, Database: database}
	for _, row := range results[0].All() {
		found.Rows = append(found.Rows, objectsync.PermissionRow{
			UserPermission: ag.UserPermission{Name: row.Text(tsql.PermissionName), Schema: row.Text(tsql.SchemaName)},
			Grantee:        row.Text(tsql.PermissionGrantee),
			State:          objectsync.PermissionState(row.Text(tsql.PermissionState)),
		})
	}

	spellings := map[string]string{}
	for i, schema := range schemas {
		for _, row := range results[1+i].All() {
			spellings[schema] = row.Text(tsql.SchemaName)
			if row.Text(tsql.SchemaOwner) == user.User {
				found.OwnedSchemas = append(found.OwnedSchemas, spellings[schema])
			}
		}

		if spellings[schema] == "" {
			missingSchemas = append(missingSchemas, schema)
		}
	}

	for _, permission := range declared {
		if !slices.Contains(missingSchemas, permission.Schema) {
			permission.Schema = spellings[permission.Schema]
			found.Declared = append(found.Declared, permission)
		}
	}

	found.Declared = objectsync.JoinPermissions(found.Declared)

	return found, missingSchemas, nil
}
