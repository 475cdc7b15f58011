package serverplan

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Administrators returns the logins that control the server or can give themselves that right, also through roles.
// Plans show them, because anyone who can write to the store can add one.
func (o Objects) Administrators() (names []string) {
	adminRoles := map[string]bool{"sysadmin": true, "securityadmin": true}
	isAdminRole := func(role string) bool { return adminRoles[normalizeName(role)] }

	// Roles can be members of roles, so the search repeats until it finds no further one.
	for knownRoles := 0; knownRoles < len(adminRoles); {
		knownRoles = len(adminRoles)
		names = nil

		for _, login := range o.AllLogins() {
			isAdmin := slices.ContainsFunc(login.Roles, isAdminRole) ||
				slices.ContainsFunc(login.Permissions, grantsControl)
			if !isAdmin {
				continue
			}

			if login.Kind == ag.LoginRole {
				adminRoles[normalizeName(login.Name)] = true
			} else {
				names = append(names, login.Name)
			}
		}
	}

	slices.Sort(names)

	return slices.Compact(names)
}

// grantsControl reports whether a permission lets its holder control the server or act as another login.
func grantsControl(permission ag.ServerPermission) bool {
	name := normalizeName(permission.Name)

	return permission.State != "DENY" && (strings.HasPrefix(name, "control") || strings.HasPrefix(name, "impersonate"))
}

func normalizeName(name string) string { return strings.ToLower(strings.TrimSpace(name)) }
