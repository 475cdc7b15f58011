package manifests

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// SchemaOf is the schema of one version of a definition; nil where it has no such version.
func SchemaOf(crd *unstructured.Unstructured, version string) map[string]any {
	versions, _, _ := unstructured.NestedSlice(crd.Object, "spec", "versions")
	for _, v := range versions {
		if v, ok := v.(map[string]any); ok && v["name"] == version {
			schema, _, _ := unstructured.NestedMap(v, "schema", "openAPIV3Schema")
			return schema
		}
	}

	return nil
}

// MissingFields are the fields of a schema, as sorted paths, that the served one lacks: the API
// server drops them from every object that is written. What lies below a missing field is
// not named as well.
func MissingFields(own, served map[string]any) []string {
	missing := missingFields("", own, served)
	slices.Sort(missing)

	return missing
}

func missingFields(path string, own, served map[string]any) []string {
	if keeps, _ := served["x-kubernetes-preserve-unknown-fields"].(bool); keeps {
		return nil
	}

	var missing []string

	mine, _ := own["properties"].(map[string]any)
	theirs, _ := served["properties"].(map[string]any)
	for name, schema := range mine {
		below := name
		if path != "" {
			below = path + "." + name
		}

		other, there := theirs[name].(map[string]any)
		if !there {
			missing = append(missing, below)
			continue
		}

		if schema, ok := schema.(map[string]any); ok {
			missing = append(missing, missingFields(below, schema, other)...)
		}
	}

	for _, of := range []string{"items", "additionalProperties"} {
		element, ok := own[of].(map[string]any)
		other, there := served[of].(map[string]any)
		if ok && there {
			missing = append(missing, missingFields(path, element, other)...)
		}
	}

	return missing
}
