// Package apidoc writes docs/reference/api.md: every field of every kind, from the CRDs that
// an installation applies.
package apidoc

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// Markdown is the text of the page.
func Markdown() (string, error) {
	objects, err := manifests.CRDs()
	if err != nil {
		return "", err
	}

	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		return "", err
	}

	kinds := scheme.KnownTypes(v1alpha1.GroupVersion)

	crds := make([]apiextensionsv1.CustomResourceDefinition, len(objects))
	for i, o := range objects {
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &crds[i]); err != nil {
			return "", fmt.Errorf("read the CRD %s: %w", o.GetName(), err)
		}
	}

	slices.SortFunc(crds, func(a, b apiextensionsv1.CustomResourceDefinition) int {
		return strings.Compare(a.Spec.Names.Kind, b.Spec.Names.Kind)
	})
	var b strings.Builder
	b.WriteString(preface)

	for _, crd := range crds {
		name := crd.Spec.Names.Kind
		fmt.Fprintf(&b, "- [%s](#%s): [spec](#%[2]s-spec), [status](#%[2]s-status)\n", name, strings.ToLower(name))
	}

	for _, crd := range crds {
		if err := writeKind(&b, crd, kinds[crd.Spec.Names.Kind]); err != nil {
			return "", err
		}
	}

	return b.String(), nil
}

const preface = `<!-- Generated from the CRDs by ` + "`make generate`" + `; do not edit. -->
# API reference

Every field of every kind. ` + "`kubectl explain sqlag.spec.storage`" +
	` prints the same descriptions. Fields of Kubernetes' own types,
such as ` + "`affinity`" + `, are described by ` + "`kubectl explain pod.spec`" + `.

`

func writeKind(b *strings.Builder, crd apiextensionsv1.CustomResourceDefinition, typ reflect.Type) error {
	names := crd.Spec.Names
	for _, v := range crd.Spec.Versions {
		if !v.Served {
			continue
		}

		if typ == nil || v.Schema == nil || v.Schema.OpenAPIV3Schema == nil {
			return fmt.Errorf("%s %s has no Go type or no schema", names.Kind, v.Name)
		}

		root := *v.Schema.OpenAPIV3Schema
		fmt.Fprintf(b, "\n## %s\n\n%s\n\n", names.Kind, markdownLine(root.Description))
		fmt.Fprintf(b, "`apiVersion: %s/%s` · `kubectl get %s`", crd.Spec.Group, v.Name, names.Plural)

		for _, short := range names.ShortNames {
			fmt.Fprintf(b, " or `%s`", short)
		}

		fmt.Fprintf(b, " · %s\n", strings.ToLower(string(crd.Spec.Scope)))

		for _, part := range []string{"spec", "status"} {
			schema, ok := root.Properties[part]
			if !ok {
				continue
			}

			t := table{isSpec: part == "spec"}
			t.addObject("", schema, fieldType(typ, part))
			fmt.Fprintf(b, "\n### %s %s\n\n", names.Kind, part)

			if !t.isSpec {
				fmt.Fprintf(b, "Written by the operator.\n\n| Field | Type | Description |\n| --- | --- | --- |\n%s",
					t.rows.String())

				continue
			}

			t.addValidationRules(root)
			fmt.Fprintf(b, "| Field | Type | Default | Description |\n| --- | --- | --- | --- |\n%s", t.rows.String())
			fmt.Fprintf(b, "\nWhat the API server checks:\n\n%s", strings.Join(t.rules, ""))
		}
	}

	return nil
}

// table collects the rows of one object and the rules of its fields.
type table struct {
	isSpec bool // by users: defaults and rules matter
	rows   strings.Builder
	rules  []string
}

func (t *table) addObject(path string, schema apiextensionsv1.JSONSchemaProps, typ reflect.Type) {
	t.addValidationRules(schema)

	for _, name := range slices.Sorted(maps.Keys(schema.Properties)) {
		at := name
		if path != "" {
			at = path + "." + name
		}

		t.addField(at, schema.Properties[name], slices.Contains(schema.Required, name), fieldType(typ, name))
	}
}

func (t *table) addField(path string, schema apiextensionsv1.JSONSchemaProps, required bool, typ reflect.Type) {
	fmt.Fprintf(&t.rows, "| `%s` | %s |", path, escapeCell(typeName(schema, typ)))

	switch {
	case !t.isSpec:
	case required:
		t.rows.WriteString(" required |")
	case schema.Default != nil && string(schema.Default.Raw) != "{}":
		fmt.Fprintf(&t.rows, " `%s` |", escapeCell(strings.Trim(string(schema.Default.Raw), `"`)))
	default:
		t.rows.WriteString("  |")
	}

	fmt.Fprintf(&t.rows, " %s |\n", escapeCell(markdownLine(schema.Description)))

	inner := schema
	element := typ
	for inner.Type == "array" && inner.Items != nil && inner.Items.Schema != nil {
		t.addValidationRules(inner)
		inner, element, path = *inner.Items.Schema, sliceElementType(element), path+"[]"
	}

	if isKubernetesStruct(element) || len(inner.Properties) == 0 {
		t.addValidationRules(inner)
		return
	}

	t.addObject(path, inner, element)
}

// addValidationRules collects the messages with which the API server refuses a resource.
func (t *table) addValidationRules(schema apiextensionsv1.JSONSchemaProps) {
	for _, r := range schema.XValidations {
		if r.Message != "" {
			t.rules = append(t.rules, fmt.Sprintf("- %s\n", markdownLine(r.Message)))
		}
	}
}

func typeName(s apiextensionsv1.JSONSchemaProps, typ reflect.Type) string {
	switch {
	case s.Type == "array" && s.Items != nil && s.Items.Schema != nil:
		if name := typeName(*s.Items.Schema, sliceElementType(typ)); name != "object" {
			return "list of " + name
		}

		return "list"
	case len(s.Enum) > 0:
		var values []string
		for _, v := range s.Enum {
			values = append(values, "`"+strings.Trim(string(v.Raw), `"`)+"`")
		}

		return strings.Join(values, ", ")
	case isKubernetesStruct(typ):
		return "Kubernetes `" + strings.TrimPrefix(typ.String(), "*") + "`"
	case s.Type == "object" && s.AdditionalProperties != nil:
		return "map of strings"
	case s.XIntOrString:
		return "quantity"
	case s.Minimum != nil && s.Maximum != nil:
		return fmt.Sprintf("%s, %g to %g", s.Type, *s.Minimum, *s.Maximum)
	case s.Minimum != nil:
		return fmt.Sprintf("%s, at least %g", s.Type, *s.Minimum)
	case s.MaxLength != nil:
		return fmt.Sprintf("%s, at most %d characters", s.Type, *s.MaxLength)
	case s.Format == "date-time":
		return "time"
	}

	return s.Type
}

// isKubernetesStruct types are structs of Kubernetes, which has documentation of its own for them.
func isKubernetesStruct(typ reflect.Type) bool {
	for typ != nil && typ.Kind() == reflect.Pointer {
		typ = typ.Elem()
	}

	return typ != nil && typ.Kind() == reflect.Struct && strings.HasPrefix(typ.PkgPath(), "k8s.io/") &&
		typ.Name() != "Time" && typ.Name() != "Quantity"
}

// fieldType is the type of the field with this name in JSON, nil where there is none.
func fieldType(typ reflect.Type, name string) reflect.Type {
	for typ != nil && typ.Kind() == reflect.Pointer {
		typ = typ.Elem()
	}

	if typ == nil || typ.Kind() != reflect.Struct {
		return nil
	}

	for i := range typ.NumField() {
		f := typ.Field(i)
		tag, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if tag == name {
			return f.Type
		}

		if f.Anonymous && tag == "" {
			if found := fieldType(f.Type, name); found != nil {
				return found
			}
		}
	}

	return nil
}

func sliceElementType(typ reflect.Type) reflect.Type {
	for typ != nil && typ.Kind() == reflect.Pointer {
		typ = typ.Elem()
	}

	if typ == nil || typ.Kind() != reflect.Slice {
		return nil
	}

	return typ.Elem()
}

func markdownLine(s string) string {
	return strings.ReplaceAll(strings.Join(strings.Fields(s), " "), "<", "&lt;")
}

func escapeCell(s string) string { return strings.ReplaceAll(s, "|", `\|`) }
