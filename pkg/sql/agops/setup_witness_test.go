package agops

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/scaling"
)

func TestADurabilityThatTheWitnessRulesOutIsReported(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		isRequired, staysAtZero bool
		explicit                int32
		blocks                  int
	}{
		"Preferred":            {staysAtZero: true, explicit: -1},
		"Required":             {isRequired: true, staysAtZero: true, explicit: -1, blocks: 1},
		"Required, and raised": {isRequired: true, explicit: -1},
		"a fixed 1":            {isRequired: true, staysAtZero: true, explicit: 1, blocks: 1},
		"a fixed 0":            {isRequired: true, staysAtZero: true},
	} {
		var draft draftPlan

		policy := ag.Policy{DurabilityIsRequired: c.isRequired, ExplicitRequiredSecondaries: c.explicit}
		checkRequiredBesideWitness(&draft, policy, &ag.Replica{Manager: ag.ManagerStatus{StaysAtZero: c.staysAtZero}})

		if len(draft.report.Blocks) != c.blocks {
			t.Errorf("%s: %v", name, draft.report.Blocks)
		}
	}
}

func TestAWitnessWithoutASecondaryIsReported(t *testing.T) {
	t.Parallel()

	for second, blocks := range map[ag.Mode]int{"": 1, ag.ModeAsynchronous: 0, ag.ModeSynchronous: 0} {
		replicas := []ag.Replica{{Name: "g-0", Mode: ag.ModeSynchronous}, {Name: "g-1", Mode: ag.ModeConfigurationOnly}}
		if second != "" {
			replicas = append(replicas, ag.Replica{Name: "g-2", Mode: second})
		}

		var draft draftPlan

		checkWitnessHasSecondary(
			&draft,
			scaling.Group{Snapshot: ag.Snapshot{Replicas: replicas}, Primary: &replicas[0]},
		)

		if len(draft.report.Blocks) != blocks {
			t.Errorf("beside %q: %v", second, draft.report.Blocks)
		}
	}
}
