//go:build linux && !race

package instance

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// The sweep of the store harms each kind of object in the archives of a group, and judges the real readers by the rows
// and logins that they bring back. docs/contributing/store-sweep.md has the rules.

var storeReaders = map[string]func(sweepCase){
	"list":      sweepCase.list,
	"restore":   sweepCase.restore,
	"recovery":  sweepCase.recovery,
	"standby":   sweepCase.standby,
	"rebuild":   sweepCase.rebuild,
	"retention": sweepCase.retention,
}

func recordSweptHistory(t *testing.T) (history *sweptHistory) {
	t.Helper()

	if testing.Short() {
		t.Skip("starts servers")
	}

	synctest.Test(t, func(t *testing.T) {
		g := liveSweptHistory(t)
		history = &g.history
		history.store = g.store.Clone()
	})

	if t.Failed() {
		t.FailNow()
	}

	for _, database := range listOffer(t.Context(), history.store, newerArchive).Databases {
		if database.Name == firstDatabase && (len(database.Fulls) < 3 || database.LastDifferential.IsZero()) {
			t.Fatalf("the history lacks a kind of backup: %+v", database)
		}
	}

	return history
}

func sweepStore(t *testing.T, history *sweptHistory, harms []storeHarm) {
	t.Helper()

	// A rebuild waits until the archive's server has been silent for some time.
	const silence = 10 * time.Minute

	for _, harm := range harms {
		for name, read := range storeReaders {
			t.Run(harm.title+"/"+name, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					time.Sleep(time.Until(history.endedAt) + silence)
					read(sweepCase{T: t, sweptHistory: history, harm: harm, harmed: history.store.Clone()})
				})
			})
		}

		if harm.Key != "" && harm.concernsRunningServer() {
			t.Run(harm.title+"/server", func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) { sweepRunningServer(t, harm.title) })
			})
		}
	}
}

// harmsWithOwnRules are those that only one rule of a reader covers, so the sample always has them.
var harmsWithOwnRules = []string{
	"newer,archive.json/newest/deleted",
	"newer,origin.json/newest/deleted",
	"newer,server,X.json/newest/deleted",
	"newer,server,X.json/newest/flipped",
	"newer,named,release.json/newest/deleted",
	"newer,catalog,crm-X,l,XL_X.json/oldest/deleted",
	"newer,catalog,stock-X,l,XL_X.json/newest/deleted",
	"newer,data,crm-X,X,X.bak/newest/flipped",
}

func TestStoreSweep_ASample(t *testing.T) {
	t.Parallel()

	history := recordSweptHistory(t)
	harms := listHarms(t, history.store)

	// Without a harm, no object can be named, so each reader must bring back everything.
	sample := []storeHarm{{title: "intact"}}
	for _, title := range harmsWithOwnRules {
		sample = append(sample, findHarm(t, harms, title))
	}

	for _, i := range randomOf("sample").Perm(len(harms))[:3] {
		sample = append(sample, harms[i])
	}

	sweepStore(t, history, sample)
}

func TestSlow_StoreSweep(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, "it takes minutes")

	history := recordSweptHistory(t)
	sweepStore(t, history, listHarms(t, history.store))
}
