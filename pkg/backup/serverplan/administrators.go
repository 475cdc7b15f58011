package serverplan

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Administrators returns the logins that control the server or can give themselves that right, also through roles.
// Plans show them, because anyone who can write to the store can add one.
func (o Objects) Administrators() (names []string) {
	roles := map[string]bool{"sysadmin": true, "securityadmin": true}
	controls := func(l ag.Login) bool {
		return slices.ContainsFunc(l.Roles, func(role string) bool { return roles[normalizeName(role)] }) ||
			slices.ContainsFunc(l.Permissions, func(p ag.ServerPermission) bool {
				name := normalizeName(p.Name)

				return p.State != "DENY" &&
					(strings.HasPrefix(name, "control") || strings.HasPrefix(name, "impersonate"))
			})
	}
	for known := 0; known < len(roles); {
		known = len(roles)
		names = nil
		for _, l := range o.AllLogins() {
			if controls(l) && l.Kind == ag.LoginRole {
				roles[normalizeName(l.Name)] = true
			} else if controls(l) {
				names = append(names, l.Name)
			}
		}
	}

	slices.Sort(names)

	return slices.Compact(names)
}

func normalizeName(name string) string { return strings.ToLower(strings.TrimSpace(name)) }
