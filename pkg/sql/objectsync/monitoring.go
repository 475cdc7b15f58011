package objectsync

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// monitoringRights lacks CONNECT ANY DATABASE, which would open whatever a database grants to its role public.
var monitoringRights = []string{"CONNECT SQL", "VIEW ANY DEFINITION", "VIEW SERVER STATE"}

// Monitoring returns what the login for monitoring tools becomes: it has exactly its rights on the server, or none if
// it is to be deleted. What a person has denied stays so, and denied lists those of its rights.
func Monitoring(have ag.Login, t ag.LoginTask) (want ag.Login, denied []string) {
	want, want.Roles = have, nil
	want.Permissions = slices.DeleteFunc(slices.Clone(have.Permissions), func(p ag.ServerPermission) bool {
		return p.State != "DENY"
	})
	if t.Delete {
		return want, nil
	}

	want.Name = t.Name
	for _, right := range monitoringRights {
		if slices.Contains(have.Permissions, ag.ServerPermission{State: "DENY", Name: right}) {
			denied = append(denied, right)
		} else {
			want.Permissions = append(want.Permissions, ag.ServerPermission{State: "GRANT", Name: right})
		}
	}

	want.Sort()

	return want, denied
}

// SameName reports whether the usual collations take two names for one.
func SameName(a, b string) bool { return normalizeName(a) == normalizeName(b) }
