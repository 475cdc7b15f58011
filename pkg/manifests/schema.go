package manifests

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// SchemaOf returns the schema of one version of a CRD, or nil if the CRD has no such version.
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

// MissingFields returns the sorted paths of the fields that the schema own has and the schema served lacks. The API
// server drops these fields from every object that is written. Fields below a missing one are not listed.
func MissingFields(own, served map[string]any) []string {
	missing := missingFields("", own, served)
	slices.Sort(missing)

	return missing
}

// missingFields is [MissingFields] for the parts of the two schemas at a path, without sorting.
func missingFields(path string, own, served map[string]any) []string {
	if keepsUnknown, _ := served["x-kubernetes-preserve-unknown-fields"].(bool); keepsUnknown {
		return nil
	}

	ownProperties, _ := own["properties"].(map[string]any)
	servedProperties, _ := served["properties"].(map[string]any)

	var missing []string
	for name, property := range ownProperties {
		fieldPath := name
		if path != "" {
			fieldPath = path + "." + name
		}

		servedField, isServed := servedProperties[name].(map[string]any)
		if !isServed {
			missing = append(missing, fieldPath)
			continue
		}

		if ownField, ok := property.(map[string]any); ok {
			missing = append(missing, missingFields(fieldPath, ownField, servedField)...)
		}
	}

	// The elements of a list or a map have the same path as the list or map.
	for _, keyword := range []string{"items", "additionalProperties"} {
		ownElement, isOwn := own[keyword].(map[string]any)
		servedElement, isServed := served[keyword].(map[string]any)

		if isOwn && isServed {
			missing = append(missing, missingFields(path, ownElement, servedElement)...)
		}
	}

	return missing
}
