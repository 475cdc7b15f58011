package manifests

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// validateAgainstType returns an error if an object has a value of the wrong type, or a field that its Go type lacks.
// The object is given twice, as JSON text and as a map, because each check needs its own form. typed is an empty value
// of the Go type, and is overwritten.
func validateAgainstType(text []byte, fields map[string]any, typed runtime.Object) error {
	// Only the JSON decoder names the field that has a value of the wrong type.
	decodeErr := json.Unmarshal(text, typed.DeepCopyObject())
	if typeErr, ok := errors.AsType[*json.UnmarshalTypeError](decodeErr); ok {
		advice := ""
		switch want := typeErr.Type.String(); {
		case want == "string" && (typeErr.Value == "bool" || typeErr.Value == "number"):
			advice = "; put the value in quotes, because YAML reads 3 as a number, and Y, yes and on as true"
		case typeErr.Value == "string" && (want == "bool" || strings.HasPrefix(want, "int")):
			advice = "; write the value without quotes"
		}

		return fmt.Errorf("%s must be of type %s, got a %s%s", typeErr.Field, typeErr.Type, typeErr.Value, advice)
	}

	const rejectUnknownFields = true

	return runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(fields, typed, rejectUnknownFields)
}

// checkContainersHaveImages returns an error if a patched Deployment has a container without an image. That happens
// when a patch misspells a container's name, and so adds a new one. The error lists the original names.
func checkContainersHaveImages(original, patched map[string]any) error {
	for _, listName := range []string{"containers", "initContainers"} {
		for _, container := range containersOf(patched, listName) {
			if image, _ := container["image"].(string); image != "" {
				continue
			}

			var names []string
			for _, existing := range containersOf(original, "containers") {
				names = append(names, fmt.Sprint(existing["name"]))
			}

			return fmt.Errorf("container %q in %s has no image; to change an existing container, use its name: %s",
				container["name"], listName, strings.Join(names, ", "))
		}
	}

	return nil
}

// containersOf returns the containers in a Deployment's pod template. listName is "containers" or "initContainers".
func containersOf(object map[string]any, listName string) (all []map[string]any) {
	items, _, _ := unstructured.NestedSlice(object, "spec", "template", "spec", listName)
	for _, item := range items {
		if c, ok := item.(map[string]any); ok {
			all = append(all, c)
		}
	}

	return all
}

// oddSpace finds a character that looks like a space or like nothing, in the indentation or after a key. Text that is
// copied from a web page often has them.
var oddSpace = regexp.MustCompile(`^[ -]*(?:[\w./-]+: *)?([\x{a0}\x{2000}-\x{200b}\x{202f}\x{3000}])`)

// checkNoInvisibleSpaces returns an error for the first line of YAML that has a character such as a no-break space
// where a space belongs. Text that is copied from a web page often has them.
func checkNoInvisibleSpaces(text string) error {
	for i, line := range strings.Split(text, "\n") {
		if m := oddSpace.FindStringSubmatch(line); m != nil {
			return fmt.Errorf(
				"line %d has the invisible character %U, which is not a space in YAML: replace it with a space",
				i+1, []rune(m[1])[0],
			)
		}
	}

	return nil
}
