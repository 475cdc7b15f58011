package group

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/placement"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// No node is cordoned here: a drain evicts before the operator can react to its cordon.
func TestTheOnlyGoodCopyIsNotEvictedWhileAnotherAdvances(t *testing.T) {
	t.Parallel()

	seeds := func(r *ag.Replica) {
		r.SeenByPrimary.Seeding = true
		r.SeenByPrimary.SeededBytes = r.SeenByPrimary.SeededBytes + 1
	}
	reverts := func(b *ag.Backlog) func(*ag.Replica) {
		return func(r *ag.Replica) {
			r.Local.Databases = []ag.Database{{Sync: ag.SyncReverting}}
			r.Manager.Backlog = b
		}
	}
	for name, tt := range map[string]struct {
		each        func(*ag.Replica)
		spare, held bool
	}{
		"seeding":                 {each: seeds, held: true},
		"an asynchronous replica": {each: func(r *ag.Replica) { seeds(r); r.Mode = ag.ModeAsynchronous }, held: true},
		"creating files": {
			each: func(r *ag.Replica) {
				r.SeenByPrimary.Seeding = true
				r.SeenByPrimary.SeedingSize = 2 << 40
			},
			held: true,
		},
		"restoring from the store": {
			each: func(r *ag.Replica) { r.Manager.Rebuilds = []ag.Rebuild{{Database: "orders"}} },
			held: true,
		},
		"catching up": {
			each: func(r *ag.Replica) { r.SeenByPrimary.Databases[0].HardenedLSN += "1" },
			held: true,
		},
		"reverting":               {each: reverts(&ag.Backlog{Work: []ag.Work{{Advancing: true}}}), held: true},
		"reverting, not measured": {each: reverts(nil), held: true},
		"a stalled revert":        {each: reverts(&ag.Backlog{})},
		"a stalled seeding": {each: func(r *ag.Replica) {
			r.SeenByPrimary.Seeding = true
			r.SeenByPrimary.SeededBytes = 1
		}},
		"another database is busy": {each: func(r *ag.Replica) { r.SeenByPrimary.Databases[1].HardenedLSN += "1" }},
		"two good copies":          {each: seeds, spare: true},
	} {
		g, sc, report := statustest.HealthyGroup()
		r := &report.Snapshot.Replicas[1]
		r.SeenByPrimary.Databases = []ag.Database{
			{Name: "a", Sync: ag.SyncNotSynchronizing},
			{Name: "b", Sync: ag.SyncSynchronized},
		}

		if !tt.spare {
			report.Snapshot.Replicas[2].Mode = ag.ModeConfigurationOnly
		}

		var timers placement.Timers
		for after := time.Duration(0); after < time.Hour; after += time.Minute {
			tt.each(r)

			b := timers.Budget(budgetFacts(status.GroupFacts{
				Group:  g,
				Scope:  sc,
				Report: report,
			}), statustest.Now.Add(after))
			if (b.MinAvailable == 3) != (tt.held || after < placement.HoldLimit) {
				t.Errorf("%s, after %s: %+v", name, after, b)
				break
			}
		}
	}
}
