package chain_test

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// A backup has the commits up to an unknown moment between its start and its finish. Only a log backup that began later
// can prove what the database had at that finish.
func TestPlan_NamesTheCommitsThatABackupCanLackAtItsFinish(t *testing.T) {
	t.Parallel()

	ranTwoMinutes := func(s *chain.Set) { s.End = s.Finish.Add(-2 * time.Minute) }
	bulkLogged := func(s *chain.Set) { s.BulkLogged = true }

	firstFull := set("f1", 0, 1, 1)
	full := set("f2", 20, 3, 3, ranTwoMinutes)
	logAfterHole := set("l3", 30, 4, 5)
	warning := []string{"this restore of orders can lack commits between 2026-10-25T00:18:00Z and " +
		"2026-10-25T00:20:00Z, which were made while its last backup ran"}

	tests := map[string]struct {
		sets      []chain.Set
		wantSteps string
		wantNotes []string
	}{
		"a full backup before a hole": {
			sets:      []chain.Set{full, logAfterHole},
			wantSteps: "f2",
			wantNotes: warning,
		},
		"a differential before a hole": {
			sets:      []chain.Set{firstFull, set("d1", 20, 3, 3, ranTwoMinutes), logAfterHole},
			wantSteps: "f1 d1",
			wantNotes: warning,
		},
		"SIMPLE recovery": {
			sets:      []chain.Set{set("f2", 20, 3, 3, ranTwoMinutes, simple)},
			wantSteps: "f2",
			wantNotes: warning,
		},
		"a bulk-logged log backup": {
			sets:      []chain.Set{firstFull, set("l1", 20, 1, 2, ranTwoMinutes, bulkLogged)},
			wantSteps: "f1 l1",
			wantNotes: warning,
		},
		"a log backup adds the last commits": {
			sets:      []chain.Set{full, set("l2", 30, 2, 4)},
			wantSteps: "f2 l2@2026-10-25T00:20:00.000",
		},
		"a log backup shows that there were none": {
			sets:      []chain.Set{full, set("l2", 30, 2, 3)},
			wantSteps: "f2",
		},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			plan, err := chain.Plan(chain.Archive{Sets: test.sets}, "orders", minute(20), nil)
			if err != nil {
				t.Fatal(err)
			}

			if got := ids(plan); got != test.wantSteps {
				t.Errorf("the steps are %s, want %s", got, test.wantSteps)
			}

			if diff := cmp.Diff(test.wantNotes, plan.Notes); diff != "" {
				t.Errorf("the notes differ (-want +got):\n%s", diff)
			}
		})
	}
}

// The plan names the finish of its last backup as its end also if the user has not asked for that moment.
func TestPlan_NamesTheCommitsThatItsLastBackupCanLackAtAnyMoment(t *testing.T) {
	t.Parallel()

	ranTwoMinutes := func(s *chain.Set) { s.End = s.Finish.Add(-2 * time.Minute) }
	bulkLogged := func(s *chain.Set) { s.BulkLogged = true }

	var latest time.Time
	full := set("f1", 0, 1, 1)
	warning := "this restore of orders can lack commits between 2026-10-25T00:18:00Z and " +
		"2026-10-25T00:20:00Z, which were made while its last backup ran"

	tests := map[string]struct {
		last  chain.Set
		at    time.Time
		warns bool
	}{
		"the latest is a full backup":       {set("f2", 20, 3, 3, ranTwoMinutes), latest, true},
		"the latest is a differential":      {set("d1", 20, 3, 3, ranTwoMinutes), latest, true},
		"the latest is bulk-logged":         {set("l1", 20, 1, 2, ranTwoMinutes, bulkLogged), latest, true},
		"the latest is a plain log backup":  {set("l1", 20, 1, 2, ranTwoMinutes), latest, false},
		"a later moment in SIMPLE recovery": {set("f2", 20, 3, 3, ranTwoMinutes, simple), minute(25), true},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			plan, err := chain.Plan(chain.Archive{Sets: []chain.Set{full, test.last}}, "orders", test.at, nil)
			if err != nil {
				t.Fatal(err)
			}

			if slices.Contains(plan.Notes, warning) != test.warns {
				t.Errorf("the notes are %q, want a warning: %t", plan.Notes, test.warns)
			}
		})
	}
}
