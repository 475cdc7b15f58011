package decide

import (
	"cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/repair"
)

// ruleRecover leads the replicas back to the primary: pkg/sql/repair says how.
func ruleRecover(v *view, d *draft) bool {
	plan := repair.Next(v.toRepair(d))
	d.d.Memory.Recoveries = plan.Recoveries
	for _, a := range plan.Actions {
		d.do(a)
	}

	for _, b := range plan.Blocks {
		d.block(b.Reason, b.Rule, b.Replica, "%s", b.Message)
	}

	for _, f := range plan.Findings {
		d.find(f.Replica, f.Symptom, "%s", f.Message)
	}

	d.d.Events = append(d.d.Events, plan.Events...)
	for _, w := range plan.Waits {
		d.wait(w.Left, "%s", w.For)
	}

	return false // no rule comes after it
}

// toRepair is the group as pkg/sql/repair sees it. No replica is helped before the primary is there
// for all: it is serving, and no earlier holder is unfenced.
func (v *view) toRepair(d *draft) repair.Group {
	g := repair.Group{
		Now:        v.now,
		Clock:      v.in.Clock,
		Policy:     v.pol,
		Memory:     v.in.Memory,
		Epoch:      v.auth.Epoch,
		Seedings:   v.seedings(),
		Recovering: v.recovering(),
		Omit:       v.in.Omit,
	}
	if v.auth.Operation == nil {
		g.Primary = v.primary()
	}

	g.Helping = g.Primary != nil && v.serving(g.Primary) && len(v.auth.Unfenced) == 0 && !d.disrupted
	for i := range v.snap.Replicas {
		r := repair.Replica{Replica: inServedDatabases(&v.snap.Replicas[i], g.Primary)}
		if g.Helping {
			r.Foreign = v.itself(r.Replica).why
			r.Stale = contains(v.auth.Stale, r.Name)
			r.Synchronized = v.notSynchronized(r.Replica).none()
			whole := &v.snap.Replicas[i]
			r.Contested = v.contested(whole)

			r.MayHoldMore, r.Overwritten = v.mayHoldMore(whole), v.overwrites(whole)
			r.Needed, r.Rival = v.needed(whole, g.Primary), v.rival(whole, g.Primary)
			if r.Needed == "" && !online(g.Primary) {
				r.Needed = "it keeps its copies until all databases of the primary are ONLINE: " +
					notOnlineText(g.Primary)
			}

			r.Needed = cmp.Or(r.Needed, v.in.Memory.Certificates.Unfit(whole))
		}

		g.Replicas = append(g.Replicas, r)
	}

	return g
}

func (v *view) seedings() []ag.SeedingSighting {
	return repair.Seedings(v.snap, v.watch, v.in.Clock)
}

func (v *view) recovering() []ag.RecoverySighting {
	return repair.Recovering(v.snap, v.watch, v.in.Clock)
}

// ruleSeeding remembers, in this process only, how far each seeding and each recovery is.
func ruleSeeding(v *view, d *draft) bool {
	d.d.Watch.Seedings, d.d.Watch.Recoveries = v.seedings(), v.recovering()
	return false
}
