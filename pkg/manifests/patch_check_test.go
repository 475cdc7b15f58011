package manifests_test

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

func TestPatch_AMistakeIsNamed(t *testing.T) {
	t.Parallel()

	const (
		object = "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: kubectl-mssql-controller\nspec:\n"
		pod    = "  template:\n    spec:\n"
	)
	for spec, says := range map[string]string{
		pod + "      containers: [{name: manager, args: [a]}]": `"manager" in containers has no image; to change an existing container, use its name: controller`,
		pod + "      initContainers: [{name: controller}]":     "in initContainers has no image",
		pod + "      containers: [{name: controller, env: [{name: A, value: yes}]}]": "value must be of type string, " +
			"got a bool; put the value in quotes",
		pod + "      containers: [{name: proxy, image: proxy}]": "",
		`  replicas: "3"`: "spec.replicas must be of type int32, got a string; " +
			"write the value without quotes",
		"  replicas:\u00a03\n  paused: true":                                   "line 6 has the invisible character U+00A0",
		"\u00a0\u00a0replicas: 3":                                              "line 6 has the invisible character U+00A0",
		pod + "      priorityClassName: a\n    spec: {hostname: b}":            `key "spec" already set`,
		"  \u200breplicas: 3":                                                  "U+200B",
		"  template:\n    metadata:\n      annotations:\n        a: 3\u00a0km": "",
	} {
		o := manifests.Default()
		var err error
		if o.Patches, err = manifests.SplitPatches([]byte(object + spec)); err == nil {
			_, err = manifests.Render(o)
		}

		if (err == nil) != (says == "") || (err != nil && !strings.Contains(err.Error(), says)) {
			t.Errorf("%q: got %v, want %q", spec, err, says)
		}
	}
}

func TestParse_RefusesARepeatedKey(t *testing.T) {
	t.Parallel()

	const text = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {a: b}\ndata: {c: d}"
	if _, err := manifests.Parse([]byte(text)); err == nil {
		t.Error("the first data was dropped")
	}
}
