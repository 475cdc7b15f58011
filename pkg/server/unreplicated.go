package server

import (
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// UnreplicatedOn returns a replica's entry of status.unreplicated, or nil.
func UnreplicatedOn(group *v1alpha1.SQLServerAvailabilityGroup, replica string) *v1alpha1.Unreplicated {
	for i := range group.Status.Unreplicated {
		if group.Status.Unreplicated[i].Replica == replica {
			return &group.Status.Unreplicated[i]
		}
	}

	return nil
}

// DatabasesOnlyOn describes each database that is lost with a replica's volume. If that is unknown, the list says so,
// and is not empty.
func DatabasesOnlyOn(group *v1alpha1.SQLServerAvailabilityGroup, replica string) (items []string) {
	entry := UnreplicatedOn(group, replica)

	var names []string
	if entry != nil {
		names = slices.Clone(entry.Databases)
	}

	// The entry leaves out copies that cannot be opened, but such a copy can be all that is left of a database.
	for _, database := range group.Status.OutsideDatabases {
		if database.Reason == v1alpha1.ReasonStranded && slices.Contains(database.Replicas, replica) {
			names = append(names, database.Name)
		}
	}

	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		items = append(items, "database "+name)
	}

	switch {
	case entry == nil:
		items = append(items, "perhaps databases outside the group, which it has not reported")
	case entry.MoreDatabases > 0:
		items = append(items, fmt.Sprintf("%d more databases", entry.MoreDatabases))
	}

	return items
}

// OnlyOn is [DatabasesOnlyOn], followed by the jobs, logins and other server objects that only the replica has.
func OnlyOn(group *v1alpha1.SQLServerAvailabilityGroup, replica string) []string {
	items := DatabasesOnlyOn(group, replica)
	if entry := UnreplicatedOn(group, replica); entry != nil && entry.ObjectsCompared {
		return append(items, entry.Objects...)
	}

	return append(items, "perhaps jobs, logins or other objects, which it has not compared with the primary's")
}
