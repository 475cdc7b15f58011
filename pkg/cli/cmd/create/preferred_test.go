package create

import (
	"slices"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestPreferredPrimaries_AreSynchronousReplicasAndKeepTheirOrder(t *testing.T) {
	t.Parallel()
	o := valid()

	o.settings.Async = 1
	o.settings.Preferred = []string{"demo-2"}
	if o.validateFlags() == nil {
		t.Error("an asynchronous replica is accepted")
	}

	o.settings.Preferred = []string{"demo-1", "demo-0"}
	if err := o.validateFlags(); err != nil {
		t.Fatal(err)
	}

	text, err := renderManifest(groupTemplate, o.settings)
	if err != nil {
		t.Fatal(err)
	}

	var g v1alpha1.SQLServerAvailabilityGroup
	if err := yaml.UnmarshalStrict(text, &g); err != nil ||
		!slices.Equal(g.Spec.PreferredPrimaries, o.settings.Preferred) {
		t.Errorf("got %v, %v", g.Spec.PreferredPrimaries, err)
	}
}
