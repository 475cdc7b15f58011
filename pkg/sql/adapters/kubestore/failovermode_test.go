package kubestore

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func groupWithSecondary(
	mode v1alpha1.AvailabilityMode,
	failover v1alpha1.FailoverMode,
) *v1alpha1.SQLServerAvailabilityGroup {
	group := &v1alpha1.SQLServerAvailabilityGroup{}
	group.Name = "demo"
	group.Spec.Replicas = []v1alpha1.AGReplicaSpec{{}, {AvailabilityMode: mode, FailoverMode: failover}}

	return group
}

func replicaPoliciesOf(t *testing.T, group *v1alpha1.SQLServerAvailabilityGroup) []ag.ReplicaPolicy {
	t.Helper()

	policy, err := PolicyFromGroup(group)
	if err != nil {
		t.Fatal(err)
	}

	return policy.Replicas
}

func TestAnAsynchronousReplicaIsManualWhateverIsStored(t *testing.T) {
	t.Parallel()

	manual := groupWithSecondary(v1alpha1.AsynchronousCommit, v1alpha1.FailoverManual)
	defaulted := groupWithSecondary(v1alpha1.AsynchronousCommit, v1alpha1.FailoverAutomatic)

	if diff := cmp.Diff(replicaPoliciesOf(t, manual), replicaPoliciesOf(t, defaulted)); diff != "" {
		t.Errorf("the policy differs from that of a Manual replica:\n%s", diff)
	}

	if diff := cmp.Diff(replicasToRemember(manual), replicasToRemember(defaulted)); diff != "" {
		t.Errorf("it is not remembered as a Manual replica:\n%s", diff)
	}

	fromOlderOperator := v1alpha1.KnownReplica{
		AvailabilityMode: v1alpha1.AsynchronousCommit,
		FailoverMode:     v1alpha1.FailoverAutomatic,
	}
	if knownReplicasFromStatus([]v1alpha1.KnownReplica{fromOlderOperator})[0].AutoFailover {
		t.Error("the record of an older operator makes it Automatic")
	}
}

func TestTheStoredFailoverModeAppliesOnceAReplicaIsSynchronous(t *testing.T) {
	t.Parallel()

	group := groupWithSecondary(v1alpha1.AsynchronousCommit, v1alpha1.FailoverAutomatic)
	group.Status.Memory = &v1alpha1.MemoryStatus{Replicas: knownReplicasToStatus(replicasToRemember(group))}
	group.Spec.Replicas[1].AvailabilityMode = v1alpha1.SynchronousCommit

	if !replicaPoliciesOf(t, group)[1].AutoFailover {
		t.Error("it stays Manual")
	}
}
