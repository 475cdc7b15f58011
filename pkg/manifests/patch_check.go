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

// validateAgainstType reads an object, given as text and as fields, into its type. The JSON decoder goes first, because
// only it names a field that has a value of the wrong type.
func validateAgainstType(text []byte, fields map[string]any, typed runtime.Object) error {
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

	return runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(fields, typed, true)
}

// checkContainers refuses a container without an image, which a patch adds when it misspells the name of one.
func checkContainers(before, after map[string]any) error {
	for _, list := range []string{"containers", "initContainers"} {
		for _, c := range containersOf(after, list) {
			if image, _ := c["image"].(string); image != "" {
				continue
			}

			var names []string
			for _, had := range containersOf(before, "containers") {
				names = append(names, fmt.Sprint(had["name"]))
			}

			return fmt.Errorf("container %q in %s has no image; to change an existing container, use its name: %s",
				c["name"], list, strings.Join(names, ", "))
		}
	}

	return nil
}

func containersOf(object map[string]any, list string) (all []map[string]any) {
	items, _, _ := unstructured.NestedSlice(object, "spec", "template", "spec", list)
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

func checkSpaces(text string) error {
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
