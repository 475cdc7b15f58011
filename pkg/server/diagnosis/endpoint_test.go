package diagnosis

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestReplica_NamesItsEndpointOnceTheRepairHasFailedToConnectIt(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		symptom                    ag.Symptom
		attempts                   int32
		isConnected, namesEndpoint bool
	}{
		"resolving":            {symptom: ag.SymptomResolving, attempts: 19, namesEndpoint: true},
		"not synchronizing":    {symptom: ag.SymptomNotSynchronizing, attempts: 4, namesEndpoint: true},
		"the repair has begun": {symptom: ag.SymptomResolving, attempts: 1},
		"connected":            {symptom: ag.SymptomResolving, attempts: 19, isConnected: true},
		"ahead of the primary": {symptom: ag.SymptomAhead, attempts: 19},
	} {
		group := healthyGroup()
		group.Spec.EndpointPort = 5023
		group.Status.Phase = v1alpha1.PhaseDegraded
		group.Status.ReplicaStatuses[1].Role = string(ag.RoleResolving)
		group.Status.ReplicaStatuses[1].Connected = c.isConnected
		group.Status.Memory = &v1alpha1.MemoryStatus{Recoveries: []v1alpha1.RecoveryStatus{
			{Replica: "shop-1", Symptom: string(c.symptom), Attempts: c.attempts},
		}}

		cause := Of(server.Of(group)).Causes[0]
		namesPort := strings.Contains(cause.Findings[0].Sentence, "5023")
		restarts := cause.Steps[0].Command == "kubectl mssql restart shop shop-1 -n prod"

		if namesPort != c.namesEndpoint || restarts != c.namesEndpoint {
			t.Errorf("%s: got %#v", name, cause)
		}
	}
}
