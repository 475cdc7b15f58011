package status

import (
	"maps"
	"slices"
)

// printKeytab prints the version of the Active Directory key in each pod's keytab. The version 0 usually means that the
// pod has reported no keytab. podsWithVersionZero lists the exceptions, whose key really has that version.
func (t *textPrinter) printKeytab(versions map[string]int64, podsWithVersionZero []string) {
	if len(versions) > 0 {
		t.startSection("Keytab")
	}

	for _, pod := range slices.Sorted(maps.Keys(versions)) {
		if versions[pod] == 0 && !slices.Contains(podsWithVersionZero, pod) {
			t.printRow(pod, "none reported")
		} else {
			t.printRow(pod, "key version %d", versions[pod])
		}
	}
}
