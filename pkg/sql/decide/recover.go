package decide

import (
	"cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/repair"
)

// ruleRecover leads the replicas back to the primary: pkg/sql/repair says how.
func ruleRecover(v *view, d *draft) bool {
	plan := repair.Next(v.groupForRepair(d))
	d.result.Memory.Recoveries = plan.Recoveries
	for _, a := range plan.Actions {
		d.addAction(a)
	}

	for _, b := range plan.Blocks {
		d.addBlock(b.Reason, b.Rule, b.Replica, "%s", b.Message)
	}

	for _, f := range plan.Findings {
		d.reportFinding(f.Replica, f.Symptom, "%s", f.Message)
	}

	d.result.Events = append(d.result.Events, plan.Events...)
	for _, w := range plan.Waits {
		d.checkAgainIn(w.Left, "%s", w.For)
	}

	return false // no rule comes after it
}

// groupForRepair is the group as pkg/sql/repair sees it. No replica is helped before the primary is there
// for all: it is serving, and no earlier holder is unfenced.
func (v *view) groupForRepair(d *draft) repair.Group {
	g := repair.Group{
		Now:        v.now,
		Clock:      v.input.Clock,
		Policy:     v.policy,
		Memory:     v.input.Memory,
		Epoch:      v.authority.Epoch,
		Seedings:   v.seedingProgress(),
		Recovering: v.recoveryProgress(),
		Omit:       v.input.Omit,
	}
	if v.authority.Operation == nil {
		g.Primary = v.confirmedPrimary()
	}

	g.Helping = g.Primary != nil && v.isServing(g.Primary) && len(v.authority.Unfenced) == 0 && !d.disrupted
	for i := range v.snapshot.Replicas {
		r := repair.Replica{Replica: withServedDatabasesOnly(&v.snapshot.Replicas[i], g.Primary)}
		if g.Helping {
			r.Foreign = v.whyNotThisReplica(r.Replica).why
			r.Stale = contains(v.authority.Stale, r.Name)
			r.Synchronized = v.whyNotSynchronized(r.Replica).isZero()
			whole := &v.snapshot.Replicas[i]
			r.Contested = v.isContested(whole)

			r.MayHoldMore, r.Overwritten = v.mayHoldMore(whole), v.followingWouldOverwrite(whole)
			r.Needed, r.Rival = v.whyCopiesAreNeeded(whole, g.Primary), v.rivalPrimary(whole, g.Primary)
			if r.Needed == "" && !allDatabasesOnline(g.Primary) {
				r.Needed = "it keeps its copies until all databases of the primary are ONLINE: " +
					notOnlineText(g.Primary)
			}

			r.Needed = cmp.Or(r.Needed, v.input.Memory.Certificates.Unfit(whole))
		}

		g.Replicas = append(g.Replicas, r)
	}

	return g
}

func (v *view) seedingProgress() []ag.SeedingSighting {
	return repair.Seedings(v.snapshot, v.watch, v.input.Clock)
}

func (v *view) recoveryProgress() []ag.RecoverySighting {
	return repair.Recovering(v.snapshot, v.watch, v.input.Clock)
}

// ruleSeeding remembers, in this process only, how far each seeding and each recovery is.
func ruleSeeding(v *view, d *draft) bool {
	d.result.Watch.Seedings, d.result.Watch.Recoveries = v.seedingProgress(), v.recoveryProgress()
	return false
}
