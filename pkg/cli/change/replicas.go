package change

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// RestartOrder returns the replicas in the order of a rolling restart: the asynchronous secondaries, then the other
// secondaries, each by descending ordinal, and then the primary.
func RestartOrder(group *v1alpha1.SQLServerAvailabilityGroup) []string {
	names := group.ReplicaNames()
	var order []string
	for _, asynchronous := range []bool{true, false} {
		for i, replica := range slices.Backward(group.Replicas()) {
			if names[i] != group.Status.PrimaryReplica &&
				(replica.AvailabilityMode == v1alpha1.AsynchronousCommit) == asynchronous {
				order = append(order, names[i])
			}
		}
	}

	if group.Status.PrimaryReplica != "" {
		order = append(order, group.Status.PrimaryReplica)
	}

	return order
}

// DescribeRestartOrder returns the order of a rolling restart as a phrase, with the switchover if there is one.
func DescribeRestartOrder(group *v1alpha1.SQLServerAvailabilityGroup) string {
	order := RestartOrder(group)
	if len(order) == 1 || group.Status.PrimaryReplica == "" {
		return strings.Join(order, ", then ")
	}

	last := len(order) - 1
	// A primary that restarts in place needs no switchover.
	if group.RestartsInPlace(order[last]) != "" {
		return strings.Join(order, ", then ")
	}

	return strings.Join(order[:last], ", then ") + ", then a switchover, then " + order[last]
}
