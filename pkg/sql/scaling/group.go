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

// Gone reports whether a pod of this name is proven to be no replica of the group, so that it can be deleted.
func (g Group) Gone(replica string) bool {
	return g.Primary != nil &&
		g.Primary.Omits(replica) &&
		!g.Authority.Rule.Has(replica) &&
		g.Snapshot.Find(replica) == nil
}

// isConnected reports whether the primary has a connection to the replica.
func isConnected(r *ag.Replica) bool { return r.Remote != nil && r.Remote.Connected }

// isUp reports whether the replica can be counted on for a vote. The primary shows a dead replica as
// connected for some seconds.
func isUp(r *ag.Replica) bool { return isConnected(r) && r.Local.Answered() && !r.Pod.Terminating }

// areAllCopiesIn reports whether the replica is connected, and each database of the primary is in one of these states there.
func (g Group) areAllCopiesIn(r *ag.Replica, states ...ag.SyncState) bool {
	if !isConnected(r) {
		return false
	}

	return r.Mode == ag.ModeConfigurationOnly ||
		!slices.ContainsFunc(g.Primary.Local.Databases, func(own ag.Database) bool {
			return !slices.ContainsFunc(r.Remote.Databases, func(c ag.Database) bool {
				return c.Name == own.Name && !c.Suspended && slices.Contains(states, c.Sync)
			})
		})
}

// isFollowingPrimary reports whether the replica is a secondary that receives the changes of every database.
func (g Group) isFollowingPrimary(r *ag.Replica) bool {
	return r.Local.Role == ag.RoleSecondary && g.areAllCopiesIn(r, ag.SyncSynchronizing, ag.SyncSynchronized)
}

// HasGroup reports whether the server responds and has a configuration of the group, whatever its role.
func HasGroup(r *ag.Replica) bool { return r.Local.Reach == ag.ReachOK && r.Local.Role != ag.RoleNone }

// Newest returns the replica with the newest configuration of the group. It returns nil unless every replica that can
// have been the primary responds: a volume from before a removal has a configuration too.
func Newest(s ag.Snapshot) *ag.Replica {
	var newest *ag.Replica
	for i := range s.Replicas {
		switch r := &s.Replicas[i]; {
		case r.Mode == ag.ModeSynchronous && !r.Local.Answered():
			return nil
		case HasGroup(r) && (newest == nil || ag.Newer(r, newest) > 0):
			newest = r
		}
	}

	return newest
}
