package create

import "testing"

func TestDeletionProtection_IsWrittenForBothKinds(t *testing.T) {
	t.Parallel()

	for _, want := range []bool{false, true} {
		settings := valid().settings
		settings.Protected = want

		_, group, err := settings.groupManifest()
		if err != nil {
			t.Fatal(err)
		}

		_, instance, err := settings.instanceManifest()
		if err != nil {
			t.Fatal(err)
		}

		if group.Spec.DeletionProtection != want || instance.Spec.DeletionProtection != want {
			t.Errorf("want %t; the group has %t, the instance %t",
				want, group.Spec.DeletionProtection, instance.Spec.DeletionProtection)
		}
	}
}
