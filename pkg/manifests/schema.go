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

// MissingFields compares the CRD schema that this release expects with the one that the cluster serves. It returns the
// sorted paths of the fields that the cluster lacks, and would drop from every object that is written. Fields below a
// missing one are not listed.
func MissingFields(expected, served map[string]any) []string {
	missing := missingFields("", expected, served)
	slices.Sort(missing)

	return missing
}

// missingFields returns the paths of the fields that the expected schema has and the served schema lacks, at any depth.
// Both schemas describe the field at path, which is "" for the whole object.
func missingFields(path string, expected, served map[string]any) []string {
	if keepsUnknown, _ := served["x-kubernetes-preserve-unknown-fields"].(bool); keepsUnknown {
		return nil
	}

	expectedProperties, _ := expected["properties"].(map[string]any)
	servedProperties, _ := served["properties"].(map[string]any)

	var missing []string
	for name, property := range expectedProperties {
		fieldPath := name
		if path != "" {
			fieldPath = path + "." + name
		}

		servedField, isServed := servedProperties[name].(map[string]any)
		if !isServed {
			missing = append(missing, fieldPath)
			continue
		}

		if expectedField, ok := property.(map[string]any); ok {
			missing = append(missing, missingFields(fieldPath, expectedField, servedField)...)
		}
	}

	// The elements of a list or a map have the same path as the list or map.
	for _, keyword := range []string{"items", "additionalProperties"} {
		expectedElement, isExpected := expected[keyword].(map[string]any)
		servedElement, isServed := served[keyword].(map[string]any)

		if isExpected && isServed {
			missing = append(missing, missingFields(path, expectedElement, servedElement)...)
		}
	}

	return missing
}
