package chain_test

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

func TestPlan_NamesTheAbandonedBranchWithoutTheLogOfTheFork(t *testing.T) {
	later := set("l4", 30, 4, 5, forced)
	later.FirstFork = "b"
	later.ForkPointLSN = chain.LSN{}

	a := chain.Archive{Sets: []chain.Set{set("f1", 0, 1, 1), set("l1", 10, 1, 2), set("l2", 20, 2, 3), later}}
	for at, want := range map[int]bool{5: false, 15: true} {
		if r, err := chain.Plan(a, "orders", minute(at), nil); err != nil ||
			want != (r.Loss != nil && r.Loss.Abandoned) {
			t.Errorf("minute %d: loss %v, error %v", at, r.Loss, err)
		}
	}
}
