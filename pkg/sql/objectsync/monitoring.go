package objectsync

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// monitoringRights lacks CONNECT ANY DATABASE, which would open whatever a database grants to its role public.
var monitoringRights = []string{"CONNECT SQL", "VIEW ANY DEFINITION", "VIEW SERVER STATE"}

// WantedMonitoringLogin returns what the login for monitoring tools must become: it has exactly the monitoringRights
// and no server role, or no rights if it is to be deleted. What a person has denied stays denied, and denied lists the
// monitoringRights among that.
func WantedMonitoringLogin(current ag.Login, task ag.LoginTask) (want ag.Login, denied []string) {
	want = current
	want.Roles = nil
	want.Permissions = slices.DeleteFunc(slices.Clone(current.Permissions), func(permission ag.ServerPermission) bool {
		return permission.State != "DENY"
	})

	if task.Delete {
		return want, nil
	}

	want.Name = task.Name
	for _, right := range monitoringRights {
		if slices.Contains(current.Permissions, ag.ServerPermission{State: "DENY", Name: right}) {
			denied = append(denied, right)
		} else {
			want.Permissions = append(want.Permissions, ag.ServerPermission{State: "GRANT", Name: right})
		}
	}

	want.Sort()

	return want, denied
}

// SameName reports whether the usual collations treat two names as equal.
func SameName(a, b string) bool { return normalizeName(a) == normalizeName(b) }
