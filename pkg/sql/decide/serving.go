package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// publishGracePeriod is how long the ONLINE databases of a new primary wait for its other ones. With the passes that
// record the phase and end it, they are published within 3 s.
const publishGracePeriod = 2 * second

// isServing tells whether clients and secondaries may be sent to this primary. It is no proof that the primary has
// every database: whatever discards a copy needs [online].
func (v *view) isServing(p *ag.Replica) bool {
	op := v.authority.Operation
	// a slow reading was that wait
	waited := op == nil ||
		(op.Phase == ag.PhasePublishing && (v.timeInPhase() >= publishGracePeriod || p.Local.Slow != nil))

	return allDatabasesOnline(p) ||
		(waited && anyDatabaseOnline(p) && len(v.authority.Unfenced) == 0 && v.whyDatabaseNeverOpens(p) == "")
}

func anyDatabaseOnline(r *ag.Replica) bool {
	return slices.ContainsFunc(r.Local.Databases, func(db ag.Database) bool { return db.State == ag.DatabaseOnline })
}

// databasesNotOnline lists the replica's databases that are not ONLINE, as "database orders is RECOVERING".
func databasesNotOnline(r *ag.Replica) []string {
	var out []string
	for _, db := range r.Local.Databases {
		if db.NotOnline() {
			out = append(out, "database "+db.Name+" is "+string(db.State))
		}
	}

	return out
}

func notOnlineText(r *ag.Replica) string { return humanize.Some(databasesNotOnline(r), 5) }

// withServedDatabasesOnly is r without what the primary says about databases that it has not opened itself. No
// secondary can synchronize these, and repairing it would interrupt the others.
func withServedDatabasesOnly(r, p *ag.Replica) *ag.Replica {
	if p == nil || r.Remote == nil || allDatabasesOnline(p) || !anyDatabaseOnline(p) {
		return r
	}

	c := *r
	remote := *r.Remote
	remote.Databases = slices.DeleteFunc(slices.Clone(remote.Databases), func(db ag.Database) bool {
		own := findDatabase(p.Local.Databases, db.Name)
		return own != nil && own.NotOnline()
	})
	c.Remote = &remote

	return &c
}
