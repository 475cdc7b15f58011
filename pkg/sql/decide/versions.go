package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// primaryVersion returns the SQL Server version of the primary, or else of the last primary that was seen running.
func (v *view) primaryVersion() string {
	if primary := v.confirmedPrimary(); primary != nil && primary.Local.Version != "" {
		return primary.Local.Version
	}

	return v.policy.PrimaryVersion
}

// refuseOlderVersion returns a refusal to promote a replica that runs an older major version than the
// primary, and otherwise no refusal. The primary has upgraded the databases, so SQL Server would refuse
// the promotion with Msg 41191.
func (v *view) refuseOlderVersion(replica *ag.Replica) refusal {
	if !ag.NewerMajor(v.primaryVersion(), replica.Local.Version) {
		return refusal{}
	}

	return newRefusal("R12", "it runs %s, and the databases were upgraded to %s",
		ag.ProductName(replica.Local.Version), ag.ProductName(v.primaryVersion()))
}

// withOldestVersion returns the candidates for promotion that run the oldest major version of SQL Server. A newer
// version would upgrade the databases, which cannot be undone. The replica named avoidedName is only a last resort, so
// its version excludes no other candidate.
func withOldestVersion(candidates []*ag.Replica, avoidedName string) []*ag.Replica {
	hasOlderRival := func(candidate *ag.Replica) bool {
		return slices.ContainsFunc(candidates, func(other *ag.Replica) bool {
			return other.Name != avoidedName && candidate.WouldUpgradeDatabases(other)
		})
	}

	return slices.DeleteFunc(slices.Clone(candidates), hasOlderRival)
}
