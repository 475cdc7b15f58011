package scaling

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// MaxReplicas is the most replicas that SQL Server allows in a group.
const MaxReplicas = 9

// Group is what one pass has seen.
type Group struct {
	Policy    ag.Policy
	Memory    ag.Memory
	Snapshot  ag.Snapshot
	Authority ag.Authority
	// Primary is the only PRIMARY, if it holds the Lease and no operation is in progress; otherwise nil.
	Primary *ag.Replica
}

// IsRemoved reports whether the named replica has completely left the group, so that its pod can be deleted. It must be
// absent from the primary's configuration, the commit rule and the snapshot.
func (g Group) IsRemoved(replica string) bool {
	return g.Primary != nil &&
		g.Primary.IsMissingFromConfiguration(replica) &&
		!g.Authority.CommitRule.Has(replica) &&
		g.Snapshot.Find(replica) == nil
}

// isConnected reports whether the primary has a connection to the replica.
func isConnected(replica *ag.Replica) bool {
	return replica.SeenByPrimary != nil && replica.SeenByPrimary.Connected
}

// isUp reports whether the replica can be counted on for a vote. A connection alone does not prove that, because the
// primary shows a dead replica as connected for some seconds.
func isUp(replica *ag.Replica) bool {
	return isConnected(replica) && replica.Local.Responded() && !replica.Pod.Terminating
}

// areAllCopiesIn reports whether the replica is connected, and has a copy of each of the primary's databases that is in
// one of these states and not suspended. A witness needs no copies.
func (g Group) areAllCopiesIn(replica *ag.Replica, states ...ag.SyncState) bool {
	if !isConnected(replica) {
		return false
	}

	if replica.Mode == ag.ModeConfigurationOnly {
		return true
	}

	for _, onPrimary := range g.Primary.Local.Databases {
		hasCopyInState := slices.ContainsFunc(replica.SeenByPrimary.Databases, func(db ag.Database) bool {
			return db.Name == onPrimary.Name && !db.Suspended && slices.Contains(states, db.Sync)
		})
		if !hasCopyInState {
			return false
		}
	}

	return true
}

// isFollowingPrimary reports whether the replica is a secondary that receives the changes of every database.
func (g Group) isFollowingPrimary(replica *ag.Replica) bool {
	return replica.Local.Role == ag.RoleSecondary &&
		g.areAllCopiesIn(replica, ag.SyncSynchronizing, ag.SyncSynchronized)
}

// HasGroup reports whether the server responds and has a configuration of the group, whatever its role.
func HasGroup(replica *ag.Replica) bool {
	return replica.Local.Reach == ag.ReachOK && replica.Local.Role != ag.RoleNone
}

// FindNewestConfiguration returns the replica with the newest configuration of the group, or nil. It returns nil if any
// synchronous replica does not respond. That replica may have the newest one, and an outdated volume could otherwise
// win.
func FindNewestConfiguration(snapshot ag.Snapshot) *ag.Replica {
	var newest *ag.Replica
	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]
		if replica.Mode == ag.ModeSynchronous && !replica.Local.Responded() {
			return nil
		}

		if HasGroup(replica) && (newest == nil || ag.CompareReplicas(replica, newest) > 0) {
			newest = replica
		}
	}

	return newest
}
