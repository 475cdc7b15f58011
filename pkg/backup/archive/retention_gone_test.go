package archive_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

func allAreGone(archive.Database) bool { return true }
func noneIsGone(archive.Database) bool { return false }

// pruneOnDay applies a retention of two days.
func (f fixture) pruneOnDay(n int, isGone func(archive.Database) bool) archive.Pruned {
	policy := retention(hour(24*n), 2)
	policy.IsGone = isGone

	return must(f.Prune(f.t.Context(), policy))
}

func TestPrune_ADroppedDatabaseKeepsItsLastChainWithoutProofOfAnOldDrop(t *testing.T) {
	t.Parallel()

	isNote := func(key string) bool { return strings.HasSuffix(key, ".gone") }

	for name, prepare := range map[string]func(f fixture){
		"it is missing for the first time": func(fixture) {},
		"it was dropped yesterday":         func(f fixture) { f.pruneOnDay(99, allAreGone) },
		"a replica was silent":             func(f fixture) { f.pruneOnDay(50, nil) },
		"it was back in between": func(f fixture) {
			f.pruneOnDay(50, allAreGone)
			f.pruneOnDay(51, noneIsGone)
		},
		"it has had a backup since": func(f fixture) { f.pruneOnDay(5, allAreGone) },
		"the listing lacks the note": func(f fixture) {
			f.pruneOnDay(50, allAreGone)
			f.store.SetFaults(storetest.Faults{Unlisted: isNote})
		},
		"the note cannot be written": func(f fixture) {
			f.store.SetFaults(storetest.Faults{Before: func(_ storetest.Op, key string) error {
				if isNote(key) {
					return errors.New("refused")
				}

				return nil
			}})
			expect(t, "notes", len(f.pruneOnDay(50, allAreGone).Notes), 1)
		},
	} {
		f := filled(t, 12)
		prepare(f)
		f.pruneOnDay(100, allAreGone)
		expect(t, name, canPlan(f, time.Time{}), true)
	}
}

func TestPrune_SaysThatADroppedDatabaseWaitsForASilentReplica(t *testing.T) {
	t.Parallel()

	f := filled(t, 12)
	f.pruneOnDay(50, allAreGone)

	expect(t, "notes", len(f.pruneOnDay(100, nil).Notes), 1)
	expect(t, "restorable", canPlan(f, time.Time{}), true)
}

// databaseLife is a database that goes offline, changes its recovery model, is dropped and is attached again.
type databaseLife struct {
	isOffline, isSimple, isDropped bool
	// hasLogChain is true if a full backup has followed the last change of the recovery model.
	hasLogChain bool
	// lastDay is the last day on which it existed.
	lastDay int
	lsn     uint32
}

// liveOneDay changes the database at random, and stores the backup of that day.
func (d *databaseLife) liveOneDay(f fixture, random *rand.Rand, today int) {
	if !d.isDropped {
		d.lastDay = today
	}

	switch random.IntN(12) {
	case 0:
		d.isDropped = !d.isDropped
		d.isOffline = false
		d.hasLogChain = false
	case 1, 2:
		d.isOffline = !d.isOffline
	case 3:
		d.isSimple = !d.isSimple
		d.hasLogChain = false
	}

	if d.isDropped || d.isOffline {
		return
	}

	taken := set(fmt.Sprint("f", today), "db0", "a", 24*today, d.lsn+1, d.lsn+2)
	if d.hasLogChain && random.IntN(4) > 0 {
		taken = set(fmt.Sprint("l", today), "db0", "a", 24*today, d.lsn-1, d.lsn+2)
	}

	if d.isSimple {
		taken.RecoveryModel = chain.Simple
	}

	f.put(taken)

	d.lsn += 2
	d.lastDay = today
	d.hasLogChain = !d.isSimple
}

func TestPrune_ADatabaseThatExistedWithinThePeriodKeepsItsNewestChain(t *testing.T) {
	t.Parallel()

	for seed := range uint64(60) {
		f := empty(t)
		random := rand.New(rand.NewPCG(seed, 0))
		days := 3

		var life databaseLife

		for today := range 50 {
			life.liveOneDay(f, random, today)

			if random.IntN(10) == 0 {
				days = 1 + random.IntN(7)
			}

			policy := retention(hour(24*today+1), days)
			if allReplicasAnswer := random.IntN(5) > 0; allReplicasAnswer {
				policy.IsGone = func(archive.Database) bool { return life.isDropped }
			}

			mustKeep := today-life.lastDay < days && canPlan(f, time.Time{})
			before := f.steps("db0", time.Time{})
			must(f.Prune(t.Context(), policy))

			if after := f.steps("db0", time.Time{}); mustKeep && after != before {
				t.Fatalf("seed %d, day %d: the newest chain was %q, and is %q", seed, today, before, after)
			}
		}

		for _, later := range []int{60, 63, 64} {
			f.pruneOnDay(later, allAreGone)
		}

		expect(t, fmt.Sprint("objects long after the drop, with seed ", seed), len(f.store.Keys()), 2)
	}
}
