package create

import (
	"maps"
	"testing"
)

func TestNodeSelector_IsWrittenForBothKinds(t *testing.T) {
	t.Parallel()

	want := map[string]string{"kubernetes.io/arch": "arm64", "example.com/fast": "true"}

	o := valid()
	o.settings.NodeSelector = want

	_, group, err := o.settings.groupManifest()
	if err != nil || !maps.Equal(group.Spec.NodeSelector, want) {
		t.Errorf("the group is %+v, %v", group, err)
	}

	_, instance, err := o.settings.instanceManifest()
	if err != nil || !maps.Equal(instance.Spec.NodeSelector, want) {
		t.Errorf("the instance is %+v, %v", instance, err)
	}
}

func TestNodeSelector_MustConsistOfLabels(t *testing.T) {
	t.Parallel()

	for _, test := range []struct {
		key, value string
		valid      bool
	}{
		{key: "kubernetes.io/arch", value: "arm64", valid: true},
		{key: "node-role.kubernetes.io/sql", value: "", valid: true},
		{key: " kubernetes.io/arch", value: "amd64"},
		{key: "Kubernetes.io/arch", value: "amd64"},
		{key: "", value: "b"},
		{key: "a!", value: "b"},
		{key: "a", value: "b c=d"},
		{key: "a", value: `"b`},
	} {
		o := valid()
		o.settings.NodeSelector = map[string]string{test.key: test.value}

		if err := o.validateFlags(); (err == nil) != test.valid {
			t.Errorf("%q=%q: %v", test.key, test.value, err)
		}
	}
}
