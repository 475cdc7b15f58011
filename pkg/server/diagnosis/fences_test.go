package diagnosis

import (
	"encoding/json"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

func fencedGroup(t *testing.T, fences ...v1alpha1.FencedReplica) *v1alpha1.SQLServerAvailabilityGroup {
	t.Helper()

	text, err := json.Marshal(fences)
	if err != nil {
		t.Fatal(err)
	}

	group := healthyGroup()
	group.Annotations = map[string]string{v1alpha1.AnnotationFenced: string(text)}

	return group
}

func TestOf_CountsAFenceOnlyWhileTheGroupHasTheReplica(t *testing.T) {
	t.Parallel()

	group := fencedGroup(t, v1alpha1.FencedReplica{Replica: "shop-3"})
	if got := Of(server.Of(group)); got.Health != Healthy || len(got.Causes) > 0 {
		t.Errorf("the fence of a removed replica gives the verdict %q", got.Verdict())
	}

	group.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, 4)
	if !Of(server.Of(group)).Has(v1alpha1.ReasonReplicaFenced) {
		t.Error("the fence is not reported when the replica is added again")
	}
}
