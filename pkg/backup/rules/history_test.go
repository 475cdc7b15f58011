package rules

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

func TestObserve_AnIdleLogIsRestorableOnlyAfterASoundBackup(t *testing.T) {
	t.Parallel()

	then, next := time.Date(2026, 4, 5, 6, 0, 0, 0, time.UTC), chain.NewLSN(35, 16, 1)
	for damaged, want := range map[bool]time.Time{false: then.Add(time.Hour), true: then} {
		var d Database
		d.LastLog.Last = next
		d.SetHistory(History{
			SavedUntil: then,
			Full:       SetSummary{Start: then},
			Log:        SummaryOfSet(&chain.Set{LastLSN: next, Damaged: damaged}),
		}, then)

		facts := Facts{NextLogBackupLSN: next}
		facts.Log.End = chain.NewLSN(35, 8, 1)
		if d.Observe(facts, then.Add(time.Hour)); !d.History.SavedUntil.Equal(want) {
			t.Errorf("damaged %v: restorable until %s, want %s", damaged, d.History.SavedUntil, want)
		}
	}
}
