package status

import (
	"maps"
	"slices"
)

// printKeytab prints the key version that each pod has. The version 0 means that the pod has reported no keytab, unless
// the pod is in withVersionZero.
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
