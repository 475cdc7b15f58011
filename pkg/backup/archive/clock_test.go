package archive_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

func TestReadStoreTime_LeavesNoObject(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := empty(t)
		expect(t, "time", must(f.ReadStoreTime(t.Context())), time.Now())
		expect(t, "objects", len(f.store.Keys()), 2)
	})
}

func TestReadStoreTime_TakesTheNewestManifestIfItCannotWrite(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := filled(t, 1)
		f.store.SetFaults(storetest.Faults{ReadOnly: true})
		expect(t, "time", must(f.ReadStoreTime(t.Context())), time.Now())
	})
}

func TestPrune_DeletesOnlyWhatHasExpiredByBothClocks(t *testing.T) {
	t.Parallel()

	ownAhead := twoDays()
	ownAhead.Now = start.Add(365 * day)

	storeAhead := twoDays()
	storeAhead.StoreNow = ownAhead.Now

	expect(t, "sets deleted with our clock ahead", must(withName(t).Prune(t.Context(), ownAhead)).Sets, 35+7)
	expect(t, "sets deleted with the store's ahead", must(withName(t).Prune(t.Context(), storeAhead)).Sets, 35+7)
}

func TestPrune_AClockThatIsBehindDoesNotBackdateADrop(t *testing.T) {
	t.Parallel()

	f := filled(t, 12)
	policy := retention(hour(24*100), 2)
	policy.Now = hour(24 * 50)
	policy.IsGone = allAreGone
	must(f.Prune(t.Context(), policy))

	f.pruneOnDay(101, allAreGone)
	expect(t, "restorable", canPlan(f, time.Time{}), true)
}

func TestPrune_AClockThatWasAheadDoesNotKeepADroppedDatabaseForGood(t *testing.T) {
	t.Parallel()

	f := filled(t, 12)
	for _, n := range []int{9999, 100, 103} {
		f.pruneOnDay(n, allAreGone)
	}

	expect(t, "restorable", canPlan(f, time.Time{}), false)
}
