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
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// Markdown returns the text of the API reference: a list of the kinds, and then a section for each kind.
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

	crds, err := decodeAndSortCRDs(objects)
	if err != nil {
		return "", err
	}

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

// decodeAndSortCRDs converts CRDs to their Go type, and sorts them by the kind that they define.
func decodeAndSortCRDs(objects []*unstructured.Unstructured) ([]apiextensionsv1.CustomResourceDefinition, error) {
	crds := make([]apiextensionsv1.CustomResourceDefinition, len(objects))
	for i, o := range objects {
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &crds[i]); err != nil {
			return nil, fmt.Errorf("read the CRD %s: %w", o.GetName(), err)
		}
	}

	slices.SortFunc(crds, func(a, b apiextensionsv1.CustomResourceDefinition) int {
		return strings.Compare(a.Spec.Names.Kind, b.Spec.Names.Kind)
	})

	return crds, nil
}

const preface = `<!-- Generated from the CRDs by ` + "`make generate`" + `; do not edit. -->
# API reference

Every field of every kind. ` + "`kubectl explain sqlag.spec.storage`" +
	` prints the same descriptions. Fields of Kubernetes' own types,
such as ` + "`affinity`" + `, are described by ` + "`kubectl explain pod.spec`" + `.

`

// writeKind writes the section of one kind, with a table for its spec and one for its status.
func writeKind(b *strings.Builder, crd apiextensionsv1.CustomResourceDefinition, typ reflect.Type) error {
	names := crd.Spec.Names
	for _, version := range crd.Spec.Versions {
		if !version.Served {
			continue
		}

		if typ == nil || version.Schema == nil || version.Schema.OpenAPIV3Schema == nil {
			return fmt.Errorf("%s %s has no Go type or no schema", names.Kind, version.Name)
		}

		root := *version.Schema.OpenAPIV3Schema
		fmt.Fprintf(b, "\n## %s\n\n%s\n\n", names.Kind, markdownLine(root.Description))
		fmt.Fprintf(b, "`apiVersion: %s/%s` · `kubectl get %s`", crd.Spec.Group, version.Name, names.Plural)

		for _, short := range names.ShortNames {
			fmt.Fprintf(b, " or `%s`", short)
		}

		fmt.Fprintf(b, " · %s\n", strings.ToLower(string(crd.Spec.Scope)))

		writeFieldTables(b, names.Kind, root, typ)
	}

	return nil
}

// writeFieldTables writes the table of a kind's spec, with the rules that the API server checks, and the table of its
// status. root is the schema of the whole kind, and typ its Go type.
func writeFieldTables(b *strings.Builder, kind string, root apiextensionsv1.JSONSchemaProps, typ reflect.Type) {
	for _, part := range []string{"spec", "status"} {
		schema, ok := root.Properties[part]
		if !ok {
			continue
		}

		fields := table{isSpec: part == "spec"}
		fields.addObject("", schema, fieldType(typ, part))
		fmt.Fprintf(b, "\n### %s %s\n\n", kind, part)

		if !fields.isSpec {
			fmt.Fprintf(b, "Written by the operator.\n\n| Field | Type | Description |\n| --- | --- | --- |\n%s",
				fields.rows.String())

			continue
		}

		fields.addValidationRules(root)
		fmt.Fprintf(b, "| Field | Type | Default | Description |\n| --- | --- | --- | --- |\n%s",
			fields.rows.String())
		fmt.Fprintf(b, "\nWhat the API server checks:\n\n%s", strings.Join(fields.rules, ""))
	}
}

// table collects the rows of one object and the rules of its fields.
type table struct {
	isSpec bool // users write a spec, so its table also has defaults and rules
	rows   strings.Builder
	rules  []string
}

// addObject adds the validation rules of an object, and the rows of its fields sorted by name. path is the object's own
// path, and is empty for spec and status.
func (t *table) addObject(path string, schema apiextensionsv1.JSONSchemaProps, typ reflect.Type) {
	t.addValidationRules(schema)

	for _, name := range slices.Sorted(maps.Keys(schema.Properties)) {
		fieldPath := name
		if path != "" {
			fieldPath = path + "." + name
		}

		t.addField(fieldPath, schema.Properties[name], slices.Contains(schema.Required, name), fieldType(typ, name))
	}
}

// addField adds the row of a field, followed by the rows of the fields inside it. It does not descend into types of
// Kubernetes.
func (t *table) addField(path string, schema apiextensionsv1.JSONSchemaProps, required bool, typ reflect.Type) {
	fmt.Fprintf(&t.rows, "| `%s` | %s |", path, escapeCell(typeName(schema, typ)))

	switch {
	case !t.isSpec: // the table of a status has no column Default
	case required:
		t.rows.WriteString(" required |")
	case schema.Default != nil && string(schema.Default.Raw) != "{}":
		fmt.Fprintf(&t.rows, " `%s` |", escapeCell(strings.Trim(string(schema.Default.Raw), `"`)))
	default:
		t.rows.WriteString("  |")
	}

	fmt.Fprintf(&t.rows, " %s |\n", escapeCell(markdownLine(schema.Description)))

	// The fields inside a list are those of its elements, under a path such as "replicas[].name".
	inner := schema
	element := typ
	for inner.Type == "array" && inner.Items != nil && inner.Items.Schema != nil {
		t.addValidationRules(inner)
		inner = *inner.Items.Schema
		element = sliceElementType(element)
		path += "[]"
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

// typeName returns the text of the column Type for a field, such as "list of string" or "integer, 1 to 9". typ is the
// field's Go type, which shows whether Kubernetes defines it.
func typeName(schema apiextensionsv1.JSONSchemaProps, typ reflect.Type) string {
	switch {
	case schema.Type == "array" && schema.Items != nil && schema.Items.Schema != nil:
		if name := typeName(*schema.Items.Schema, sliceElementType(typ)); name != "object" {
			return "list of " + name
		}

		return "list"
	case len(schema.Enum) > 0:
		var values []string
		for _, v := range schema.Enum {
			values = append(values, "`"+strings.Trim(string(v.Raw), `"`)+"`")
		}

		return strings.Join(values, ", ")
	case isKubernetesStruct(typ):
		return "Kubernetes `" + strings.TrimPrefix(typ.String(), "*") + "`"
	case schema.Type == "object" && schema.AdditionalProperties != nil:
		return "map of strings"
	case schema.XIntOrString:
		return "quantity"
	case schema.Minimum != nil && schema.Maximum != nil:
		return fmt.Sprintf("%s, %g to %g", schema.Type, *schema.Minimum, *schema.Maximum)
	case schema.Minimum != nil:
		return fmt.Sprintf("%s, at least %g", schema.Type, *schema.Minimum)
	case schema.MaxLength != nil:
		return fmt.Sprintf("%s, at most %d characters", schema.Type, *schema.MaxLength)
	case schema.Format == "date-time":
		return "time"
	}

	return schema.Type
}

// isKubernetesStruct reports whether typ is a struct of Kubernetes, which Kubernetes documents itself. Time and
// Quantity do not count, because they are single values in JSON.
func isKubernetesStruct(typ reflect.Type) bool {
	for typ != nil && typ.Kind() == reflect.Pointer {
		typ = typ.Elem()
	}

	if typ == nil || typ.Kind() != reflect.Struct {
		return false
	}

	return strings.HasPrefix(typ.PkgPath(), "k8s.io/") && typ.Name() != "Time" && typ.Name() != "Quantity"
}

// fieldType returns the Go type of the struct's field with this JSON name, or nil. It also searches embedded structs.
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

// sliceElementType returns the element type of a slice or of a pointer to one, and nil for any other type.
func sliceElementType(typ reflect.Type) reflect.Type {
	for typ != nil && typ.Kind() == reflect.Pointer {
		typ = typ.Elem()
	}

	if typ == nil || typ.Kind() != reflect.Slice {
		return nil
	}

	return typ.Elem()
}

// markdownLine joins a text into one line, and escapes what Markdown would take for HTML.
func markdownLine(s string) string {
	return strings.ReplaceAll(strings.Join(strings.Fields(s), " "), "<", "&lt;")
}

func escapeCell(s string) string { return strings.ReplaceAll(s, "|", `\|`) }
