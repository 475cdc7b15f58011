package repair

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// OpenedCopies returns the databases of the primary's group that are ONLINE outside the group on a replica. A person
// opens a copy in that way to save the commits that a forced failover has lost.
func OpenedCopies(replica, primary *ag.Replica) (names []string) {
	for _, db := range replica.Local.UserDatabases {
		isOfGroup := slices.ContainsFunc(primary.Local.Databases, func(d ag.Database) bool { return d.Name == db.Name })
		if isOfGroup && !db.InGroup && db.State == ag.DatabaseOnline {
			names = append(names, db.Name)
		}
	}

	return names
}

// isBeingSalvaged reports whether a person has opened a copy that may hold lost commits, so that no repair step can
// make the replica synchronize. A replica that is not connected is still repaired, because the group needs its vote.
func (p *pass) isBeingSalvaged(replica *Replica) bool {
	return replica.MayHoldLostCommits && isConnectedSecondary(replica.Replica) &&
		len(OpenedCopies(replica.Replica, p.Primary)) > 0
}
