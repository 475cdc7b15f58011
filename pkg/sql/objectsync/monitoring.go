package objectsync

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// monitoringRights lacks CONNECT ANY DATABASE, which would open whatever a database grants to its role public.
var monitoringRights = []string{"CONNECT SQL", "VIEW ANY DEFINITION", "VIEW SERVER STATE"}

// WantedMonitoringLogin returns the wanted state of the login for monitoring tools. It has no server role, and is
// granted exactly the monitoringRights. If the task deletes the login, it is granted nothing.
//
// A DENY that a person has set always stays. deniedRights lists the monitoring rights that the login lacks for that
// reason.
func WantedMonitoringLogin(current ag.Login, task ag.LoginTask) (wanted ag.Login, deniedRights []string) {
	wanted = current
	wanted.Roles = nil
	wanted.Permissions = slices.DeleteFunc(slices.Clone(current.Permissions),
		func(permission ag.ServerPermission) bool {
			return permission.State != "DENY"
		})

	if task.Delete {
		return wanted, nil
	}

	wanted.Name = task.Name
	for _, right := range monitoringRights {
		if slices.Contains(current.Permissions, ag.ServerPermission{State: "DENY", Name: right}) {
			deniedRights = append(deniedRights, right)
		} else {
			wanted.Permissions = append(wanted.Permissions, ag.ServerPermission{State: "GRANT", Name: right})
		}
	}

	wanted.Sort()

	return wanted, deniedRights
}

// SameName reports whether the usual collations treat two names as equal.
func SameName(a, b string) bool { return normalizeName(a) == normalizeName(b) }
