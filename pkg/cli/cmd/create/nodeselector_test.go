package create

import (
	"maps"
	"testing"
)

func TestNodeSelector_IsWrittenForBothKinds(t *testing.T) {
	t.Parallel()

	want := map[string]string{"kubernetes.io/arch": "arm64", "example.com/fast": "true"}

	o := valid()
	o.group.NodeSelector = want

	_, group, err := o.group.manifest()
	if err != nil || !maps.Equal(group.Spec.NodeSelector, want) {
		t.Errorf("the group is %+v, %v", group, err)
	}

	_, instance, err := o.group.instanceManifest()
	if err != nil || !maps.Equal(instance.Spec.NodeSelector, want) {
		t.Errorf("the instance is %+v, %v", instance, err)
	}
}
