package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// primaryVersion is the version of the primary, or of the last one that was seen up.
func (v *view) primaryVersion() string {
	if p := v.confirmedPrimary(); p != nil && p.Local.Version != "" {
		return p.Local.Version
	}

	return v.policy.PrimaryVersion
}

// refuseOlderVersion refuses a replica with an older major version than a primary has upgraded the databases to. SQL
// Server would refuse it with Msg 41191.
func (v *view) refuseOlderVersion(r *ag.Replica) refusal {
	if !ag.NewerMajor(v.primaryVersion(), r.Local.Version) {
		return refusal{}
	}

	return newRefusal("R12", "it runs %s, and the databases were upgraded to %s",
		ag.ProductName(r.Local.Version), ag.ProductName(v.primaryVersion()))
}

// withOldestVersion returns those of equally complete replicas that have the oldest major version: a newer one upgrades
// the databases, which cannot be undone. avoid does not count as an older one.
func withOldestVersion(pool []*ag.Replica, avoid string) []*ag.Replica {
	return slices.DeleteFunc(slices.Clone(pool), func(r *ag.Replica) bool {
		return slices.ContainsFunc(pool, func(o *ag.Replica) bool { return o.Name != avoid && r.Upgrades(o) })
	})
}
