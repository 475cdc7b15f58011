package manifests

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestMissingFields_AreWhatAnOlderDefinitionDrops(t *testing.T) {
	t.Parallel()

	crds, err := CRDs()
	if err != nil {
		t.Fatal(err)
	}

	for _, crd := range crds {
		own := SchemaOf(crd, "v1alpha1")
		if own == nil || SchemaOf(crd, "v2") != nil {
			t.Fatalf("%s: the schema of v1alpha1 is not found, or one of v2 is", crd.GetName())
		}

		if got := MissingFields(own, own); len(got) > 0 {
			t.Errorf("%s lacks fields of its own: %v", crd.GetName(), got)
		}

		older := (&unstructured.Unstructured{Object: own}).DeepCopy().Object

		field := "storage"
		if crd.GetName() == "sqlserverdatabases.kubectl-mssql.io" {
			field = "collation"
		}

		if crd.GetName() == "sqlserverlogins.kubectl-mssql.io" {
			field = "databases"
		}

		unstructured.RemoveNestedField(older, "properties", "spec", "properties", field)
		unstructured.RemoveNestedField(
			older, "properties", "status", "properties", "conditions", "items", "properties", "reason",
		)

		want := []string{"spec." + field, "status.conditions.reason"}
		if d := cmp.Diff(want, MissingFields(own, older)); d != "" {
			t.Errorf("%s (-want +got)\n%s", crd.GetName(), d)
		}

		if got := MissingFields(older, own); len(got) > 0 {
			t.Errorf("%s: a newer definition is taken for an older one: %v", crd.GetName(), got)
		}
	}
}
