package create

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func groupWithWitness(t *testing.T, edition string, contained bool) *v1alpha1.SQLServerAvailabilityGroup {
	t.Helper()

	settings := valid().settings
	settings.Replicas, settings.Witness = 2, true
	settings.Edition, settings.Contained = edition, contained

	_, group, err := settings.groupManifest()
	if err != nil {
		t.Fatal(err)
	}

	return group
}

func TestWitness_IsExpressBesideAPaidEdition(t *testing.T) {
	for _, tc := range []struct {
		edition              string
		contained, isExpress bool
	}{
		{edition: "Enterprise", isExpress: true},
		{edition: "EnterpriseCore", isExpress: true},
		{edition: "Enterprise", contained: true},
		{edition: "EnterpriseDeveloper"},
		{edition: "Evaluation"},
	} {
		if group := groupWithWitness(t, tc.edition, tc.contained); group.IsExpressWitness("demo-2") != tc.isExpress {
			t.Errorf("%+v: %+v", tc, group.Spec.Replicas)
		}
	}
}
