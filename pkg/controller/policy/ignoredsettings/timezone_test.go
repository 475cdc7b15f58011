package ignoredsettings

import (
	"strings"
	"testing"
)

func TestAMisspelledTimezoneIsNamed(t *testing.T) {
	t.Parallel()

	for zone, named := range map[string]bool{
		"":                        false,
		"UTC":                     false,
		"Europe/Berlin":           false,
		"Europe/Berln":            true,
		"W. Europe Standard Time": true,
	} {
		g, r := threeServers()
		g.Spec.Timezone = zone
		if got := of(g, r); strings.Contains(got, "not the name of a time zone") != named {
			t.Errorf("%q: %s", zone, got)
		}
	}
}
