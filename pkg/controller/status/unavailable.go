package status

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// unavailableDatabases returns status.unavailableDatabases from the report of the primary or the
// standalone server, which may be nil.
// Without a reading, what is known of that replica stays.
func unavailableDatabases(
	sc *scope.Scope,
	replica string,
	m *ag.ManagerStatus,
	before []v1alpha1.UnavailableDatabase,
) (all []v1alpha1.UnavailableDatabase) {
	if slices.Contains(sc.MissingFields, "status.unavailableDatabases") {
		return nil
	}

	if m == nil || m.Reach != ag.ReachOK || m.StatesUnread {
		return slices.DeleteFunc(slices.Clone(before), func(d v1alpha1.UnavailableDatabase) bool {
			return d.Replica != replica
		})
	}

	for _, d := range m.NotOnline {
		reason := v1alpha1.ReasonDatabaseRecovering
		switch {
		case d.Failed():
			reason = v1alpha1.ReasonDatabaseUnusable
		case d.State == ag.DatabaseOffline:
			reason = v1alpha1.ReasonDatabaseOffline
		}

		all = append(all, v1alpha1.UnavailableDatabase{
			Name:    d.Name,
			State:   string(d.State),
			Reason:  reason,
			Replica: replica,
		})
	}

	return all
}
