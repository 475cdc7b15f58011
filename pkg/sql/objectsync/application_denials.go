package objectsync

import (
	"cmp"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// This file finds what keeps a user from reading or writing although a declared role allows it. A DENY of a declared
// permission does not count, because that is the way to withhold one.

// DenyingRoles returns the memberships, of the user or of any of its roles, in the fixed roles that override its
// declared ones.
func DenyingRoles(declared ag.LoginDatabase, found FoundUser) (denials []ag.Denial) {
	for _, role := range []struct{ allows, denies string }{
		{"db_datawriter", "db_denydatawriter"},
		{"db_datareader", "db_denydatareader"},
	} {
		if !declaresRole(declared, role.allows) || containsFold(declared.Roles, role.denies) {
			continue
		}

		for _, grantee := range withAllRoles(found.Members, found.User) {
			if containsFold(found.RolesOf(grantee), role.denies) {
				denials = append(denials, ag.Denial{Database: declared.Name, Grantee: grantee, Role: role.denies})
			}
		}
	}

	return denials
}

// OverridingDenials returns each DENY that keeps the user out of the database, or takes away a declared role in the
// whole database or in its default schema. One on another schema, or only of UPDATE or DELETE, is a usual way to narrow
// a role.
func (f FoundPermissions) OverridingDenials(declared ag.LoginDatabase) (denials []ag.Denial) {
	reads, writes := declaresRole(declared, "db_datareader"), declaresRole(declared, "db_datawriter")

	for _, grantee := range append(withAllRoles(f.Members, f.User), "public") {
		for _, schema := range []string{"", cmp.Or(f.DefaultSchema, "dbo")} {
			for _, kind := range []struct {
				matters bool
				// The first name decides. The others are ended together with it.
				names []string
			}{
				// On the database, CONTROL includes CONNECT.
				{matters: schema == "" || reads || writes, names: []string{"CONTROL"}},
				// The user's own lack of CONNECT has another report.
				{matters: grantee != f.User, names: []string{"CONNECT"}},
				{matters: writes, names: []string{"INSERT", "UPDATE", "DELETE"}},
				{matters: reads, names: []string{"SELECT"}},
			} {
				denied := f.deniedTo(grantee, schema, kind.names)
				if kind.matters && len(denied) > 0 && denied[0].Name == kind.names[0] {
					denials = append(denials, ag.Denial{Database: declared.Name, Grantee: grantee, Permissions: denied})
				}
			}
		}
	}

	return denials
}

// deniedTo returns which of the named permissions are denied on a schema, or on the database if that is "".
func (f FoundPermissions) deniedTo(grantee, schema string, names []string) (denied []ag.UserPermission) {
	for _, name := range names {
		permission := ag.UserPermission{Name: name, Schema: schema}
		if slices.Contains(f.Rows, PermissionRow{UserPermission: permission, Grantee: grantee, State: stateDeny}) {
			denied = append(denied, permission)
		}
	}

	return denied
}

// declaresRole reports whether the declared roles allow what this one does.
func declaresRole(declared ag.LoginDatabase, role string) bool {
	return containsFold(declared.Roles, role) || containsFold(declared.Roles, "db_owner")
}
