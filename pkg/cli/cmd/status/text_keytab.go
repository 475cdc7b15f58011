package status

import (
	"maps"
	"slices"
)

// keytab prints the key version that each pod has. Only the pods in withVersionZero have a keytab with the version 0.
func (t *text) keytab(versions map[string]int64, withVersionZero []string) {
	if len(versions) > 0 {
		t.section("Keytab")
	}

	for _, pod := range slices.Sorted(maps.Keys(versions)) {
		if versions[pod] == 0 && !slices.Contains(withVersionZero, pod) {
			t.row(pod, "none reported")
		} else {
			t.row(pod, "key version %d", versions[pod])
		}
	}
}
