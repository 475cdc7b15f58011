package status

import (
	"maps"
	"slices"
)

// printKeytab prints the key version that each pod has. Only the pods in withVersionZero have a keytab with the version 0.
func (t *textPrinter) printKeytab(versions map[string]int64, withVersionZero []string) {
	if len(versions) > 0 {
		t.startSection("Keytab")
	}

	for _, pod := range slices.Sorted(maps.Keys(versions)) {
		if versions[pod] == 0 && !slices.Contains(withVersionZero, pod) {
			t.printRow(pod, "none reported")
		} else {
			t.printRow(pod, "key version %d", versions[pod])
		}
	}
}
