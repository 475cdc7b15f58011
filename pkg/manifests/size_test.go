package manifests

import (
	"os"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/deploy/dashboards"
)

// kubectl apply stores the object as JSON in an annotation, and annotations are limited to 256 KiB.
func TestCRDs_FitIntoKubectlApply(t *testing.T) {
	t.Parallel()

	entries, err := os.ReadDir("crd")
	if err != nil || len(entries) == 0 {
		t.Fatalf("%d CRDs: %v", len(entries), err)
	}

	for _, e := range entries {
		text, err := os.ReadFile("crd/" + e.Name())
		if err == nil {
			text, err = yaml.YAMLToJSON(text)
		}

		if err != nil || len(text) >= 256<<10 {
			t.Errorf("%s has %d KiB, and must stay under 256 (%v)", e.Name(), len(text)>>10, err)
		}
	}
}

// The copy in the annotation is larger than the file, because it is quoted.
func TestDashboards_FitIntoKubectlApply(t *testing.T) {
	t.Parallel()

	for _, d := range dashboards.All() {
		if len(d.JSON) >= 128<<10 {
			t.Errorf("%s has %d KiB, and must stay under 128", d.Name, len(d.JSON)>>10)
		}
	}
}
