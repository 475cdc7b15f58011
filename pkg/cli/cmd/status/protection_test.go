package status

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestStatus_ShowsThatDeletionProtectionIsSet(t *testing.T) {
	t.Parallel()

	for _, v := range bothKinds() {
		v.ServerSpec().DeletionProtection = true
		wantOn(t, shown(t, v), "spec.deletionProtection is set", "status")
	}
}

func TestStatus_SaysThatAnAsynchronousReplicaCountsAsManual(t *testing.T) {
	t.Parallel()

	for _, v := range bothKinds() {
		if v.Group == nil {
			continue
		}

		v.Group.Spec.Replicas = append(v.Group.Spec.Replicas, v1alpha1.AGReplicaSpec{
			AvailabilityMode: v1alpha1.AsynchronousCommit,
			FailoverMode:     v1alpha1.FailoverAutomatic,
		})
		wantOn(t, shown(t, v), "is asynchronous, so its failoverMode counts as Manual", "status")
	}
}
