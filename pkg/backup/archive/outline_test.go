package archive_test

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

func TestPlan_UsesTheLastBackupOfADatabaseThatTheNextPrimaryLacks(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		term chain.Term
		late time.Duration
		want string
	}{
		"it lacks it":           {term: chain.Term{Run: "r"}, late: 5 * time.Second, want: "f1 l1"},
		"it can have opened it": {term: chain.Term{Run: "r"}, late: time.Minute, want: "f1"},
		"it has it closed": {
			term: chain.Term{Run: "r", Databases: []chain.TermDatabase{{Database: "orders"}}},
			late: 5 * time.Second,
			want: "f1",
		},
		"a later one says so": {term: chain.Term{}, late: 5 * time.Second, want: "f1"},
	} {
		f := empty(t)
		for _, s := range []chain.Set{set("f1", "orders", "a", 1, 1, 1), set("l1", "orders", "a", 2, 1, 2)} {
			s.Epoch, s.TermSince = 1, hour(0)
			f.put(s)
		}

		c.term.Epoch, c.term.PreviousEpoch, c.term.Since = 2, 1, hour(2).Add(-c.late)
		check(f.PutTerm(t.Context(), c.term))
		expect(t, name, f.steps("orders", time.Time{}), c.want)
	}
}
