package main

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// shortenCRDs copies the CRDs of a directory without most of Kubernetes' own documentation, because kubectl apply
// can only store an object of up to 256 KiB. Inside a type of Kubernetes, such as an affinity, the top-level fields
// keep the first sentence of their description, and deeper fields keep none: kubectl explain pod.spec has them all.
// Nothing but descriptions changes.
func shortenCRDs(from, to string) error {
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		return err
	}

	paths, err := filepath.Glob(filepath.Join(from, "*.yaml"))
	if err != nil {
		return err
	}

	for _, path := range paths {
		if err := shortenFile(
			path, filepath.Join(to, filepath.Base(path)), scheme.KnownTypes(v1alpha1.GroupVersion),
		); err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
	}

	return nil
}

func shortenFile(from, to string, kinds map[string]reflect.Type) error {
	text, err := os.ReadFile(from)
	if err != nil {
		return err
	}

	var crd map[string]any
	if err := yaml.Unmarshal(text, &crd); err != nil {
		return err
	}

	kind, _, _ := unstructured.NestedString(crd, "spec", "names", "kind")
	if kinds[kind] == nil {
		return fmt.Errorf("the kind %q has no Go type", kind)
	}

	versions, _ := child(crd, "spec")["versions"].([]any)
	for _, v := range versions {
		version, _ := v.(map[string]any)
		shorten(child(child(version, "schema"), "openAPIV3Schema"), kinds[kind])
	}

	if text, err = yaml.Marshal(crd); err != nil {
		return err
	}

	return os.WriteFile(to, append([]byte("---\n"), text...), 0o644)
}

// shorten walks the schema of a Go type, and shortens the descriptions inside the types of Kubernetes that it finds.
func shorten(schema map[string]any, typ reflect.Type) {
	switch {
	case schema == nil:
	case typ.Kind() == reflect.Pointer:
		shorten(schema, typ.Elem())
	case typ.Kind() == reflect.Slice:
		shorten(child(schema, "items"), typ.Elem())
	case typ.Kind() == reflect.Map:
		shorten(child(schema, "additionalProperties"), typ.Elem())
	case typ.Kind() == reflect.Struct:
		shortenFields(schema, typ)
	}
}

func shortenFields(schema map[string]any, typ reflect.Type) {
	for i := range typ.NumField() {
		f := typ.Field(i)

		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		field := child(child(schema, "properties"), name)
		switch {
		case f.Anonymous && name == "":
			shorten(schema, f.Type)
		case strings.HasPrefix(typ.PkgPath(), "k8s.io/"):
			if text, ok := field["description"].(string); ok {
				field["description"] = firstSentence(text)
			}

			undescribeBelow(field)
		default:
			shorten(field, f.Type)
		}
	}
}

func undescribeBelow(schema map[string]any) {
	below := []map[string]any{child(schema, "items"), child(schema, "additionalProperties")}
	for name := range child(schema, "properties") {
		below = append(below, child(child(schema, "properties"), name))
	}

	for _, s := range below {
		if s != nil {
			delete(s, "description")
			undescribeBelow(s)
		}
	}
}

func firstSentence(text string) string {
	words := strings.Fields(text)
	for i, word := range words {
		if strings.HasSuffix(word, ".") && !strings.HasSuffix(word, "e.g.") && !strings.HasSuffix(word, "i.e.") {
			return strings.Join(words[:i+1], " ")
		}
	}

	return strings.Join(words, " ")
}

func child(m map[string]any, key string) map[string]any {
	c, _ := m[key].(map[string]any)
	return c
}
