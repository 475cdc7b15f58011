package objectsync

import (
	"strings"
	"testing"
)

// A value that a person sets with sp_configure is on one replica only, and overrides the spec there.
func TestDifferences_OfOptionsLeadToTheSpec(t *testing.T) {
	t.Parallel()
	option := []string{"sp_configure setting clr enabled"}

	other := []string{"credential mail"}
	known := Inventory{Known: true}
	for name, c := range map[string]struct {
		here, primary Uncopied
		want          bool
	}{
		"a missing option":     {here: Uncopied{}, primary: Uncopied{Names: option}, want: true},
		"an additional option": {here: Uncopied{Names: option}, primary: Uncopied{Inventory: known}, want: true},
		"parallelism": {
			here:    Uncopied{},
			primary: Uncopied{Inventory: Inventory{Known: true, MaxDOP: "4"}},
			want:    true,
		},
		"no option": {here: Uncopied{}, primary: Uncopied{Names: other}, want: false},
	} {
		if got := c.here.Differences(c.primary, nil); len(got) != 1 ||
			strings.Contains(got[0], "spec.serverSettings") != c.want {
			t.Errorf("%s: %q", name, got)
		}
	}
}
