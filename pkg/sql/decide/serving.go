package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// publishGracePeriod is how long a new primary with only some databases ONLINE waits for the others before it gets
// clients. With the passes that begin and end phase publishing, clients arrive within 3 s.
const publishGracePeriod = 2 * second

// isServing reports whether this primary is ready for clients and for its secondaries to connect. It can be ready while
// some databases are still not ONLINE. So code that discards a copy must check [allDatabasesOnline] instead.
func (v *view) isServing(primary *ag.Replica) bool {
	if allDatabasesOnline(primary) {
		return true
	}

	// During a role change, the primary must first reach the last phase (publishing), and give the
	// remaining databases a moment.
	if op := v.authority.Operation; op != nil {
		// If the query for the primary's databases was slow (SlowViews is set), that query has already
		// used up the wait.
		hasWaited := v.timeInPhase() >= publishGracePeriod || primary.Local.SlowViews != nil
		if op.Phase != ag.PhasePublishing || !hasWaited {
			return false
		}
	}

	// One ONLINE database is then enough, unless a former primary awaits fencing or another database can never open.
	return anyDatabaseOnline(primary) && len(v.authority.UnfencedGrants) == 0 &&
		v.whyDatabaseNeverOpens(primary).sentence == ""
}

// reseatWithoutDatabaseAfter is how long a new primary may have no database ONLINE before its secondaries are re-seated
// all the same.
const reseatWithoutDatabaseAfter = 2 * second

// mayAwaitSecondary reports whether the primary may be keeping all its databases closed until a secondary connects. It
// is not known whether SQL Server does that. If it does, waiting for an ONLINE database before a re-seat never ends.
func (v *view) mayAwaitSecondary() bool {
	primary := v.confirmedPrimary()
	if primary == nil || allDatabasesOnline(primary) || anyDatabaseOnline(primary) {
		return false
	}

	op := v.authority.Operation
	hasWaited := op == nil || (op.Phase == ag.PhasePublishing && v.timeInPhase() >= reseatWithoutDatabaseAfter)
	canOpen := databaseNeedingRepair(primary) == "" && v.whyDatabaseNeverOpens(primary).sentence == ""

	return hasWaited && canOpen && len(v.authority.UnfencedGrants) == 0
}

func anyDatabaseOnline(replica *ag.Replica) bool {
	return slices.ContainsFunc(replica.Local.Databases, func(db ag.Database) bool {
		return db.State == ag.DatabaseOnline
	})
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

// withServedDatabasesOnly returns a copy of the replica that ignores the databases which are not ONLINE on the primary.
// No secondary can synchronize those, and repairing a secondary for them would interrupt its other databases.
//
// It returns the replica itself unless the primary has some, but not all, databases ONLINE. primary may be nil.
func withServedDatabasesOnly(replica, primary *ag.Replica) *ag.Replica {
	isPartlyOnline := primary != nil && !allDatabasesOnline(primary) && anyDatabaseOnline(primary)
	if !isPartlyOnline || replica.SeenByPrimary == nil {
		return replica
	}

	seenByPrimary := *replica.SeenByPrimary
	seenByPrimary.Databases = slices.DeleteFunc(slices.Clone(seenByPrimary.Databases), func(db ag.Database) bool {
		onPrimary := findDatabase(primary.Local.Databases, db.Name)
		return onPrimary != nil && onPrimary.NotOnline()
	})

	filtered := *replica
	filtered.SeenByPrimary = &seenByPrimary

	return &filtered
}
