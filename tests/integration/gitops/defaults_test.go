package gitops_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

// Argo CD compares a list of a custom resource as a whole, so a default inside an item is a difference from Git.
func TestThePageHasEveryDefaultInsideAList(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/tasks/gitops.md")
	must(t, err)
	all, err := os.ReadFile("../../../deploy/install.yaml")
	must(t, err)

	seen := 0
	for text := range strings.SplitSeq(string(all), "\n---\n") {
		if !strings.Contains(text, "\nkind: CustomResourceDefinition\n") {
			continue
		}

		var crd apiextensionsv1.CustomResourceDefinition
		must(t, yaml.Unmarshal([]byte(text), &crd))

		for list, schema := range crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"].Properties {
			if schema.Items == nil {
				continue
			}

			for name, field := range schema.Items.Schema.Properties {
				if field.Default == nil || string(field.Default.Raw) == `""` { // a reference always has its name
					continue
				}

				seen++

				if want := fmt.Sprintf(".spec.%s[].%s | select(. == %s)",
					list, name, field.Default.Raw); !strings.Contains(string(page), want) {
					t.Errorf("%s: the page lacks %s", crd.Name, want)
				}
			}
		}
	}

	if seen < 2 {
		t.Errorf("only %d defaults were found", seen)
	}
}
