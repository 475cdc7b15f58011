package chart

import (
	"reflect"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestMarked_MarksEveryOption(t *testing.T) {
	t.Parallel()

	o := reflect.ValueOf(markedOptions())
	for i := range o.NumField() {
		// Patches change what they like: no value can stand for them. Built is no choice, and a chart builds no image.
		if name := o.Type().Field(i).Name; name != "Patches" && name != "Built" && o.Field(i).IsZero() {
			t.Errorf("option %s has no mark: the chart would not render it", name)
		}
	}
}

func TestObjectTemplate_ReplacesOrRefusesEveryMark(t *testing.T) {
	t.Parallel()

	object := func(value any) *unstructured.Unstructured {
		return &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "v1",
			"kind":       "ConfigMap",
			"metadata":   map[string]any{"name": "x"},
			"data":       map[string]any{"key": value},
		}}
	}
	for name, c := range map[string]struct {
		value any
		want  string // empty: an error
	}{
		"a whole value is quoted": {
			value: markNamespace,
			want:  `key: {{ $.Release.Namespace | quote }}`,
		},
		"within a value it is not": {
			value: "--in=" + markNamespace + ".svc",
			want:  `key: --in={{ $.Release.Namespace }}.svc`,
		},
		"a number": {value: int64(markReplicas), want: `key: {{ $.Values.replicas }}`},
		"braces of a description stay as they are": {value: "see {{ x }}", want: `key: see {{ "{{" }} x }}`},
		"a list under a key that nobody knows":     {value: []any{markPullSecret}, want: ""},
		"a node label under another key":           {value: map[string]any{markNodeLabel: "true"}, want: ""},
	} {
		got, err := objectTemplate(object(c.value))
		switch {
		case c.want == "" && err == nil:
			t.Errorf("%s: it was taken:\n%s", name, got)
		case c.want != "" && (err != nil || !strings.Contains(got, "  "+c.want+"\n")):
			t.Errorf("%s: %v, want %s in\n%s", name, err, c.want, got)
		}
	}
}
