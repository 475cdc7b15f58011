package status

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// unavailableDatabases returns status.unavailableDatabases from the report of the primary or the standalone server.
// manager may be nil. Without a report of the databases' states, the previous entries of that replica stay.
func unavailableDatabases(
	sc *scope.Scope,
	replica string,
	manager *ag.ManagerStatus,
	before []v1alpha1.UnavailableDatabase,
) (all []v1alpha1.UnavailableDatabase) {
	if slices.Contains(sc.MissingFields, "status.unavailableDatabases") {
		return nil
	}

	if manager == nil || manager.Reach != ag.ReachOK || manager.StatesUnread {
		return slices.DeleteFunc(slices.Clone(before), func(db v1alpha1.UnavailableDatabase) bool {
			return db.Replica != replica
		})
	}

	for _, db := range manager.NotOnline {
		reason := v1alpha1.ReasonDatabaseRecovering
		switch {
		case db.Failed():
			reason = v1alpha1.ReasonDatabaseUnusable
		case db.State == ag.DatabaseOffline:
			reason = v1alpha1.ReasonDatabaseOffline
		}

		all = append(all, v1alpha1.UnavailableDatabase{
			Name:    db.Name,
			State:   string(db.State),
			Reason:  reason,
			Replica: replica,
		})
	}

	return all
}
