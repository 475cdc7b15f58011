package change

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// IsSynchronized reports whether a replica is ready and has caught up as far as its availability mode requires. A nil
// replica has not.
func IsSynchronized(replica *v1alpha1.ReplicaStatus) bool {
	switch {
	case replica == nil:
		return false
	case !replica.Ready || replica.Fenced || replica.Outdated:
		return false
	case replica.Role == "PRIMARY":
		return true
	case replica.Role != "SECONDARY" || !replica.Connected:
		return false
	case replica.AvailabilityMode == v1alpha1.ConfigurationOnly:
		return true
	case len(replica.Databases) > 0:
		// The status lists only databases that are behind. SynchronizationState misses those that the replica lacks.
		return false
	case replica.SynchronizationState == "SYNCHRONIZING":
		return replica.AvailabilityMode == v1alpha1.AsynchronousCommit
	}

	// The state is empty if the group has no databases.
	return replica.SynchronizationState == "SYNCHRONIZED" || replica.SynchronizationState == ""
}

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
