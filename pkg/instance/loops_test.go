//go:build linux

package instance

import (
	"slices"
	"testing"
)

func TestLoops_AnExpressWitnessAppliesNoServerSettings(t *testing.T) {
	t.Parallel()

	m := newManagerFixture(t, t.TempDir()).m
	appliesSettings := func(l loop) bool { return l.name == "server settings" && l.enabled }

	for _, isExpress := range []bool{false, true} {
		m.Options.IsExpressWitness = isExpress
		if applies := slices.ContainsFunc(m.allLoops(true), appliesSettings); applies == isExpress {
			t.Errorf("Express: %t, applies the settings: %t", isExpress, applies)
		}
	}
}
