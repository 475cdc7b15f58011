package manifests

import (
	"strings"
	"testing"
	"unicode"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// ofKubernetes are fields whose types, and descriptions below them, are Kubernetes' own.
var ofKubernetes = map[string]bool{
	"affinity":                  true,
	"tolerations":               true,
	"topologySpreadConstraints": true,
	"additionalEnvVars":         true,
	"env":                       true,
	"resources":                 true,
	"imagePullSecrets":          true, "saPasswordSecretRef": true, "conditions": true,
	"dnsConfig": true, "hostAliases": true, "envFrom": true, "podSecurityContext": true, "securityContext": true,
	"configMap": true, "secret": true, "projected": true, "persistentVolumeClaim": true, "emptyDir": true, "csi": true,
}

// `kubectl explain` says what each field controls, to a reader who has no source code at hand.
func TestEveryFieldIsDescribed(t *testing.T) {
	t.Parallel()

	crds, err := CRDs()
	if err != nil || len(crds) == 0 {
		t.Fatalf("%d CRDs: %v", len(crds), err)
	}

	for _, crd := range crds {
		versions, _, err := unstructured.NestedSlice(crd.Object, "spec", "versions")
		if err != nil || len(versions) == 0 {
			t.Fatalf("%s: %d versions: %v", crd.GetName(), len(versions), err)
		}

		for _, v := range versions {
			schema, found, err := unstructured.NestedMap(v.(map[string]any), "schema", "openAPIV3Schema", "properties")
			if err != nil || !found {
				t.Fatalf("%s has no fields: %v", crd.GetName(), err)
			}

			for _, name := range []string{"apiVersion", "kind", "metadata"} { // Kubernetes' own
				delete(schema, name)
			}

			described(t, crd.GetName(), schema)
		}
	}
}

func described(t *testing.T, at string, fields map[string]any) {
	t.Helper()

	for name, f := range fields {
		field, _ := f.(map[string]any)

		text, _ := field["description"].(string)
		path := at + "." + name
		if text == "" {
			t.Errorf("%s has no description", path)
		}

		first, _, _ := strings.Cut(text, " ")
		if strings.EqualFold(strings.Trim(first, ":,"), name) && strings.IndexFunc(name, unicode.IsUpper) > 0 {
			t.Errorf("%s: the description begins with the name of the Go field: %s", path, text)
		}

		for _, closed := range []string{"FG ", ".md", "§"} {
			if strings.Contains(text, closed) {
				t.Errorf("%s refers to a page that the reader cannot open: %s", path, text)
			}
		}

		if ofKubernetes[name] {
			continue
		}

		for _, n := range []map[string]any{field, asMap(field["items"])} {
			described(t, path, asMap(n["properties"]))
		}
	}
}

func asMap(v any) map[string]any {
	m, _ := v.(map[string]any)
	return m
}
