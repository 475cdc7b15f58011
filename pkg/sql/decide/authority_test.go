package decide

import (
	"slices"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The former primary mssql-0 has kept its role, because its instance manager hung. mssql-1 was promoted, and mssql-2
// followed it. Then mssql-1 became unreachable, and the Lease was lost.
func TestALostLeaseIsNotGivenToAPrimaryThatWasReplaced(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		laterPromotions int64
		wantRecreated   bool
	}{
		"a replica has followed a later primary": {laterPromotions: 1},
		"no replica knows of a later primary":    {wantRecreated: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			in := settledInput(t)
			in.Authority = ag.Authority{}
			in.Snapshot.Find("mssql-1").Local = ag.Local{Reach: ag.ReachTimeout}
			in.Snapshot.Find("mssql-2").Local.Sequence += tt.laterPromotions << 32

			decision := Decide(in)

			recreated := slices.ContainsFunc(decision.Actions, func(action ag.Action) bool {
				swap, isSwap := action.(ag.Swap)
				return isSwap && swap.Next.Holder.Replica == "mssql-0"
			})
			if recreated != tt.wantRecreated {
				t.Errorf("mssql-0 gets the Lease: %v, want %v", recreated, tt.wantRecreated)
			}

			blocked := slices.ContainsFunc(decision.Blocks, func(block ag.Block) bool {
				return block.Reason == ag.ReasonAuthorityLost && block.Replica == "mssql-1"
			})
			if blocked == tt.wantRecreated {
				t.Errorf("blocked: %v (%+v)", blocked, decision.Blocks)
			}
		})
	}
}
