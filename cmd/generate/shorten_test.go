package main

import (
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func TestShorten_ChangesOnlyDescriptionsInsideKubernetesTypes(t *testing.T) {
	t.Parallel()
	type spec struct {
		Env []corev1.EnvVar `json:"env"`
	}
	parse := func(valueFrom, fieldRef string) (schema map[string]any) {
		text := `{properties: {env: {description: "Ours. All of it.", maxItems: 3, items: {required: [name], properties: {
			valueFrom: {description: "` + valueFrom + `", properties: {fieldRef: {` + fieldRef +
			` x-kubernetes-map-type: atomic,
			properties: {description: {type: string}}}}}}}}}}`
		if err := yaml.Unmarshal([]byte(text), &schema); err != nil {
			t.Fatal(err)
		}

		return schema
	}
	got := parse(`A source, e.g. a\nfield. More.`, "description: Deep,")
	shortenDescriptions(got, reflect.TypeFor[spec]())

	if d := cmp.Diff(parse("A source, e.g. a field.", ""), got); d != "" {
		t.Errorf("(-want +got)\n%s", d)
	}
}
