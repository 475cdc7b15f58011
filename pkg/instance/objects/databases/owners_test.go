//go:build linux

package databases

import "testing"

func TestBlockedOwners_EndWithTheirDatabase(t *testing.T) {
	t.Parallel()

	blocked := blockedOwners{"dropped": {problem: "a trigger would run"}}
	blocked.filterDue(nil, 0)

	if problems := blocked.listProblems(); len(problems) > 0 {
		t.Errorf("still reported: %q", problems)
	}
}
