package server

import (
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// SQL Server allows so many synchronous replicas, and fewer beside a witness (Msg 47108).
const maxSynchronous, maxSynchronousWithWitness = 5, 2

// SynchronousPatch returns the command that makes an asynchronous replica of the spec synchronous, and a phrase that
// says what it does. If the group may have no further synchronous replica, the last one becomes asynchronous in
// exchange. Both results are empty for any other replica.
func SynchronousPatch(group *v1alpha1.SQLServerAvailabilityGroup, replica string) (effect, command string) {
	specs := group.Spec.Replicas

	index := slices.Index(Of(group).ReplicaNames(), replica)
	if index < 0 || index >= len(specs) || specs[index].AvailabilityMode != v1alpha1.AsynchronousCommit {
		return "", ""
	}

	limit := maxSynchronous

	var synchronous []int
	for i, spec := range specs {
		switch spec.AvailabilityMode {
		case v1alpha1.SynchronousCommit:
			synchronous = append(synchronous, i)
		case v1alpha1.ConfigurationOnly:
			limit = maxSynchronousWithWitness
		case v1alpha1.AsynchronousCommit:
		}
	}

	effect = "make " + replica + " synchronous"
	operations := []string{formatModeChange(index, v1alpha1.SynchronousCommit)}

	if len(synchronous) >= limit {
		last := synchronous[len(synchronous)-1]
		effect += " in place of " + group.ReplicaName(last)
		operations = append(operations, formatModeChange(last, v1alpha1.AsynchronousCommit))
	}

	if group.AlwaysNeedsSecondary() {
		effect += ", which stops writes until a secondary is synchronized"
	}

	return effect, advice.On(group.Namespace, "sqlag", group.Name).Patch(operations...)
}

// ModePatch returns the command that sets the availability mode of one entry in spec.replicas.
func ModePatch(group *v1alpha1.SQLServerAvailabilityGroup, index int, mode v1alpha1.AvailabilityMode) string {
	return advice.On(group.Namespace, "sqlag", group.Name).Patch(formatModeChange(index, mode))
}

func formatModeChange(index int, mode v1alpha1.AvailabilityMode) string {
	return fmt.Sprintf(`{"op":"replace","path":"/spec/replicas/%d/availabilityMode","value":%q}`, index, mode)
}

// FindBlock returns the first block of a group with this reason, or nil. An instance has none.
func (v View) FindBlock(reason string) *v1alpha1.CurrentBlock {
	if v.Group == nil {
		return nil
	}

	for _, block := range v.Group.Status.Blocks {
		if block.Reason == reason {
			return &block
		}
	}

	return nil
}
