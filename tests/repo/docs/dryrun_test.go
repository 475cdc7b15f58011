package docs

import (
	"path/filepath"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/apiserver"
)

// groupsOfOtherProjects are the API groups whose CRDs the test's API server lacks.
var groupsOfOtherProjects = []string{"monitoring.coreos.com", "servicebinding.io"}

func TestManifests_OfThePagesPassADryRun(t *testing.T) {
	t.Parallel()

	env := apiserver.New()
	env.CRDDirectoryPaths = []string{filepath.Join(Root, "pkg/manifests/crd")}
	apiserver.Run(t, env)

	cluster, err := client.New(env.Config, client.Options{FieldValidation: "Strict"})
	if err != nil {
		t.Fatal(err)
	}

	t.Run("and equal the commands that they replace", func(t *testing.T) { checkSameAs(t, cluster) })
	t.Run("and the smallest equal what the plugin creates", func(t *testing.T) { checkOneDefault(t, cluster) })

	tried := 0

	for name, page := range manual(t) {
		for _, manifest := range completeManifests(page) {
			object := &unstructured.Unstructured{}
			if err := yaml.UnmarshalStrict([]byte(manifest.text), &object.Object); err != nil {
				t.Errorf("%s:%d: %v", name, manifest.line, err)
				continue
			}

			if slices.Contains(groupsOfOtherProjects, object.GroupVersionKind().Group) {
				continue
			}

			tried++

			object.SetNamespace("default")

			if err := cluster.Create(t.Context(), object, client.DryRunAll); err != nil {
				t.Errorf("%s:%d: %v", name, manifest.line, err)
			}
		}
	}

	if t.Logf("tried %d manifests", tried); tried < 10 {
		t.Error("too few manifests were found")
	}
}
