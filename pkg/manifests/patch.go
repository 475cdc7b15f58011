package manifests

import (
	"cmp"
	"encoding/json"
	"fmt"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/yaml"
)

// applyPatches changes the rendered objects in place. A patch that matches no object is an error, because a silent miss
// would be found out only in production.
func applyPatches(objects []*unstructured.Unstructured, patches []string) error {
	if len(patches) == 0 {
		return nil
	}

	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{clientgoscheme.AddToScheme, apiextensionsv1.AddToScheme} {
		if err := add(scheme); err != nil {
			return fmt.Errorf("register kinds: %w", err)
		}
	}

	for i, text := range patches {
		if err := applyPatch(scheme, objects, text); err != nil {
			return fmt.Errorf("patch %d: %w", i+1, err)
		}
	}

	return nil
}

// applyPatch applies a user's patch, given as YAML, to the object of the installation that it names. The patch names
// its object by kind and name, and optionally by namespace.
func applyPatch(scheme *runtime.Scheme, objects []*unstructured.Unstructured, text string) error {
	patch := &unstructured.Unstructured{}
	if err := yaml.UnmarshalStrict([]byte(text), &patch.Object); err != nil {
		return fmt.Errorf("it is not a YAML object: %w", err)
	}

	if patch.GetKind() == "" || patch.GetAPIVersion() == "" || patch.GetName() == "" {
		return fmt.Errorf("apiVersion, kind and metadata.name of the object to change are required")
	}

	for _, object := range objects {
		hasKindAndName := object.GroupVersionKind() == patch.GroupVersionKind() && object.GetName() == patch.GetName()
		isInNamespace := patch.GetNamespace() == "" || patch.GetNamespace() == object.GetNamespace()

		if !hasKindAndName || !isInNamespace {
			continue
		}

		if object.GroupVersionKind().Group == monitoringGroup {
			return applyJSONMergePatch(object, patch)
		}

		return applyStrategicMergePatch(scheme, object, patch)
	}

	return fmt.Errorf("the installation has no %s %s", patch.GetKind(), patch.GetName())
}

// applyJSONMergePatch patches an object of the Prometheus operator in place. A strategic merge would need the Go type
// of the object, which this program lacks. So a list in the patch replaces the object's whole list.
func applyJSONMergePatch(object, patch *unstructured.Unstructured) error {
	before, errBefore := json.Marshal(object.Object)

	change, errChange := json.Marshal(patch.Object)
	after, err := jsonpatch.MergePatch(before, change)
	if err := cmp.Or(errBefore, errChange, err); err != nil {
		return fmt.Errorf("patch %s: %w", Describe(object), err)
	}

	return object.UnmarshalJSON(after)
}

// applyStrategicMergePatch patches an object of a built-in kind, and checks that the result is valid for that kind.
func applyStrategicMergePatch(scheme *runtime.Scheme, object, patch *unstructured.Unstructured) error {
	typed, err := scheme.New(object.GroupVersionKind())
	if err != nil {
		return fmt.Errorf("patch %s: %w", Describe(object), err)
	}

	before, err := json.Marshal(object.Object)
	if err != nil {
		return fmt.Errorf("patch %s: %w", Describe(object), err)
	}

	change, err := json.Marshal(patch.Object)
	if err != nil {
		return fmt.Errorf("patch %s: %w", Describe(object), err)
	}

	after, err := strategicpatch.StrategicMergePatch(before, change, typed)
	if err != nil {
		return fmt.Errorf("patch %s: %w", Describe(object), err)
	}

	var patched map[string]any
	if err := json.Unmarshal(after, &patched); err != nil {
		return fmt.Errorf("patch %s: %w", Describe(object), err)
	}

	// The API server would refuse or silently drop a misspelled field, so it is reported here.
	checked, err := scheme.New(object.GroupVersionKind())
	if err != nil {
		return fmt.Errorf("patch %s: %w", Describe(object), err)
	}

	if err := validateAgainstType(after, patched, checked); err != nil {
		return fmt.Errorf("patch %s: the result is not a valid %s: %w", Describe(object), object.GetKind(), err)
	}

	if err := checkContainersHaveImages(object.Object, patched); err != nil {
		return fmt.Errorf("patch %s: %w", Describe(object), err)
	}

	object.Object = patched

	return nil
}

// SplitPatches splits a YAML stream into one patch for each document. It skips empty documents, and rewrites the others
// in a normal form, without comments and with sorted keys.
func SplitPatches(text []byte) ([]string, error) {
	if err := checkNoInvisibleSpaces(string(text)); err != nil {
		return nil, err
	}

	docs, err := splitYAML(text)
	if err != nil {
		return nil, err
	}

	patches := make([]string, 0, len(docs))
	for _, doc := range docs {
		fields := map[string]any{}
		if err := yaml.UnmarshalStrict(doc, &fields); err != nil {
			return nil, fmt.Errorf("read the patches: %w", err)
		}

		if len(fields) == 0 {
			continue
		}

		normalized, err := yaml.Marshal(fields)
		if err != nil {
			return nil, fmt.Errorf("read the patches: %w", err)
		}

		patches = append(patches, string(normalized))
	}

	return patches, nil
}
