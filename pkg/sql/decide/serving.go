package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// publishGracePeriod is how long a new primary with only some databases ONLINE waits for the others before it gets
// clients. With the passes that begin and end phase publishing, clients arrive within 3 s.
const publishGracePeriod = 2 * second

// isServing reports whether clients and secondaries may be sent to this primary. It is no proof that the primary has
// every database: whatever discards a copy must check [allDatabasesOnline].
func (v *view) isServing(primary *ag.Replica) bool {
	if allDatabasesOnline(primary) {
		return true
	}

	// A primary with only some databases ONLINE serves those. During a role change, it must first reach the last phase
	// (publishing) and wait briefly for the other databases.
	if op := v.authority.Operation; op != nil {
		// If the query for the primary's databases was slow, that query has already used up the wait.
		hasWaited := v.timeInPhase() >= publishGracePeriod || primary.Local.SlowViews != nil
		if op.Phase != ag.PhasePublishing || !hasWaited {
			return false
		}
	}

	// Unfenced lists the former holders of the Lease that a failover has not finished with.
	return anyDatabaseOnline(primary) && len(v.authority.UnfencedGrants) == 0 && v.whyDatabaseNeverOpens(primary) == ""
}

func anyDatabaseOnline(r *ag.Replica) bool {
	return slices.ContainsFunc(r.Local.Databases, func(db ag.Database) bool { return db.State == ag.DatabaseOnline })
}

// databasesNotOnline describes each of the replica's databases that is not ONLINE, as "database orders is RECOVERING".
func databasesNotOnline(replica *ag.Replica) []string {
	var descriptions []string
	for _, db := range replica.Local.Databases {
		if db.NotOnline() {
			descriptions = append(descriptions, "database "+db.Name+" is "+string(db.State))
		}
	}

	return descriptions
}

// notOnlineText describes the first few of the replica's databases that are not ONLINE, for a message.
func notOnlineText(replica *ag.Replica) string {
	const maxListed = 5
	return humanize.Some(databasesNotOnline(replica), maxListed)
}

// withServedDatabasesOnly returns the replica without the databases that are not ONLINE on the primary. It removes them
// from a copy of replica.Remote, which is what the primary reports about this replica. No secondary can synchronize
// those databases, and repairing a secondary for them would interrupt the others.
//
// The replica is returned unchanged unless the primary has some, but not all, databases ONLINE. primary may be nil.
func withServedDatabasesOnly(replica, primary *ag.Replica) *ag.Replica {
	isPartlyOnline := primary != nil && !allDatabasesOnline(primary) && anyDatabaseOnline(primary)
	if !isPartlyOnline || replica.SeenByPrimary == nil {
		return replica
	}

	remote := *replica.SeenByPrimary
	remote.Databases = slices.DeleteFunc(slices.Clone(remote.Databases), func(db ag.Database) bool {
		onPrimary := findDatabase(primary.Local.Databases, db.Name)
		return onPrimary != nil && onPrimary.NotOnline()
	})

	filtered := *replica
	filtered.SeenByPrimary = &remote

	return &filtered
}
