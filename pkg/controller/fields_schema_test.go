package controller

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// field of the schema that holds a value of its own.
type field struct {
	path      []string
	immutable bool
}

// kubernetesOwn are fields whose type is Kubernetes' own: each counts as one value.
func kubernetesOwn() []string {
	return []string{
		"dnsConfig", "hostAliases", "envFrom", "podSecurityContext", "securityContext", "additionalVolumes",
		"imagePullSecrets", "saPasswordSecretRef", "resources", "additionalEnvVars", "tolerations", "affinity",
		"topologySpreadConstraints", "env",
	}
}

func fieldsOf(schema map[string]any, path []string, immutable bool) []field {
	properties, _, _ := unstructured.NestedMap(schema, "properties")
	items, _, _ := unstructured.NestedMap(schema, "items")
	choices, _, _ := unstructured.NestedSlice(schema, "enum")

	own := len(path) > 0 && slices.Contains(kubernetesOwn(), path[len(path)-1])
	immutable = immutable || hasRule(schema, "self == oldSelf")
	switch {
	case len(choices) == 1: // there is no other value
		return nil
	case len(properties) == 0 && items["properties"] == nil, own:
		return []field{{path: path, immutable: immutable}}
	case items != nil:
		item := "0"
		if path[len(path)-1] == "replicas" {
			item = "1" // the first one is bound to be a primary
		}

		return fieldsOf(items, append(slices.Clone(path), item), immutable)
	}

	var out []field
	for _, name := range slices.Sorted(maps.Keys(properties)) {
		below, _ := properties[name].(map[string]any)
		fixed := hasRule(schema, "self."+name+" == oldSelf."+name) ||
			hasRule(schema, "!self."+name+" || has(oldSelf."+name+") && oldSelf."+name)
		out = append(out, fieldsOf(below, append(slices.Clone(path), name), immutable || fixed)...)
	}

	return out
}

func hasRule(schema map[string]any, rule string) bool {
	rules, _, _ := unstructured.NestedSlice(schema, "x-kubernetes-validations")

	return slices.ContainsFunc(rules, func(r any) bool {
		m, _ := r.(map[string]any)
		text, _ := m["rule"].(string)

		return strings.Contains(text, rule)
	})
}

// schemaOf is the schema of the spec of a kind.
func schemaOf(t *testing.T, wanted string) map[string]any {
	t.Helper()

	crds, err := manifests.CRDs()
	if err != nil {
		t.Fatal(err)
	}

	for _, u := range crds {
		if kind, _, _ := unstructured.NestedString(u.Object, "spec", "names", "kind"); kind != wanted {
			continue
		}

		versions, _, _ := unstructured.NestedSlice(u.Object, "spec", "versions")
		version, _ := versions[0].(map[string]any)

		spec, found, err := unstructured.NestedMap(version, "schema", "openAPIV3Schema", "properties", "spec")
		if err != nil || !found {
			t.Fatalf("no schema of the spec: %v", err)
		}

		return spec
	}

	t.Fatalf("there is no CRD of %s", wanted)

	return nil
}

func fieldSample(t *testing.T, name string) map[string]any {
	t.Helper()

	b, err := os.ReadFile("testdata/fields-" + name + ".yaml")
	if err != nil {
		t.Fatal(err)
	}

	var spec map[string]any
	if err := yaml.Unmarshal(b, &spec); err != nil {
		t.Fatal(err)
	}

	return spec
}

// fill reads a resource of that spec.
func fill(t *testing.T, resource any, spec map[string]any) {
	t.Helper()

	b, err := yaml.Marshal(map[string]any{
		"metadata": map[string]any{"name": "shop", "namespace": "sales", "uid": "u"},
		"spec":     spec,
	})
	if err != nil {
		t.Fatal(err)
	}

	if err := yaml.UnmarshalStrict(b, resource); err != nil {
		t.Fatal(err)
	}
}

func valueAt(v any, path []string) (any, bool) {
	for _, key := range path {
		switch at := v.(type) {
		case map[string]any:
			v = at[key]
		case []any:
			if i, err := strconv.Atoi(key); err != nil || i >= len(at) {
				return nil, false
			} else {
				v = at[i]
			}
		default:
			return nil, false
		}
	}

	return v, v != nil
}

func setAt(v any, path []string, value any) {
	last := len(path) - 1
	parent, _ := valueAt(v, path[:last])
	if m, ok := parent.(map[string]any); ok {
		m[path[last]] = value
	}
}

// testExists looks for the function, and for the file of a scenario.
func testExists(t *testing.T, test [2]string) bool {
	t.Helper()

	name, scenario, _ := strings.Cut(test[1], "/")
	if scenario != "" {
		if _, err := os.Stat(filepath.Join(test[0], "testdata/scenarios", scenario+".txt")); err != nil {
			return false
		}
	}

	files, err := filepath.Glob(filepath.Join(test[0], "*_test.go"))
	if err != nil {
		t.Fatal(err)
	}

	return slices.ContainsFunc(files, func(file string) bool {
		b, err := os.ReadFile(file)
		return err == nil && strings.Contains(string(b), "\nfunc "+name+"(t ")
	})
}
