package scale

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestPending_IsAboutTheNewReplica(t *testing.T) {
	t.Parallel()

	for want, added := range map[string]v1alpha1.ReplicaStatus{
		"": {
			Ready:                true,
			Role:                 "SECONDARY",
			Connected:            true,
			SynchronizationState: "SYNCHRONIZED",
		},
		"waiting for db-1 to respond": {State: "lost"},
		"db-1 is starting: it exits":  {State: "starting", Message: "it exits"},
		"db-1 is seeding":             {State: "seeding", Reachable: true, Message: "12%"},
	} {
		g := &v1alpha1.SQLServerAvailabilityGroup{}
		g.Name = "db"
		g.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, 2)
		added.Name = "db-1"
		// The rollout of the primary can wait for a person.
		g.Status.ReplicaStatuses = []v1alpha1.ReplicaStatus{
			{Name: "db-0", Ready: true, Role: "PRIMARY", State: "online", Outdated: true},
			added,
		}
		if got := whyScalingPending(g, g, false); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
