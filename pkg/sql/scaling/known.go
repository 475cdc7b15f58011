package scaling

import (
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// KnownReplicas returns the replicas that the group's stored state (ag.Memory) must list: those of the policy, and
// those with higher ordinals that only the servers or the Lease know, as after the loss of the status.
func (g Group) KnownReplicas() []ag.KnownReplica {
	known := slices.Clone(g.Policy.KnownReplicas)
	if len(known) == 0 {
		return g.Memory.Replicas
	}

	for i := range known {
		known[i].MayHaveOldVolume = g.isReturning(known[i], i)
	}

	return append(known, g.findUnrecordedReplicas(len(known))...)
}

// isReturning reports whether the replica's volume may be from before a removal and has not caught up since. Package
// decide does not trust the data or the vote of such a replica.
func (g Group) isReturning(known ag.KnownReplica, ordinal int) bool {
	// A witness is not in the commit rule, so only this mark ends its vote before it is removed.
	if known.Mode == ag.ModeConfigurationOnly && g.Policy.IsBeingRemoved(known.Name) {
		return true
	}

	replica := g.Snapshot.Find(known.Name)
	if g.Primary != nil && replica != nil {
		if replica == g.Primary || g.isFollowingPrimary(replica) {
			return false
		}

		// A server that has yet to be added shows whether its volume has remains of the group.
		if g.Primary.IsMissingFromConfiguration(known.Name) && replica.Local.Reach == ag.ReachOK {
			isRestoring := func(db ag.UserDatabase) bool { return db.State == ag.DatabaseRestoring }
			return HasGroup(replica) || slices.ContainsFunc(replica.Local.UserDatabases, isRestoring)
		}
	}

	// Without such evidence the mark stays, and a replica that is new to an existing group gets it.
	recorded := len(g.Memory.Replicas)
	isNewToGroup := g.Memory.Initialized && recorded > 0 && ordinal >= recorded

	return known.MayHaveOldVolume || isNewToGroup
}

// findUnrecordedReplicas returns the replicas from firstOrdinal up to the highest one that a server's configuration or
// the Lease still has in the group. Their failoverMode is not known, so they are not promoted automatically.
func (g Group) findUnrecordedReplicas(firstOrdinal int) []ag.KnownReplica {
	source := g.Primary
	if source == nil && !g.Authority.Exists {
		source = FindNewestConfiguration(g.Snapshot)
	}

	var candidates []ag.KnownReplica

	throughLastFound := 0
	for ordinal := firstOrdinal; ordinal < MaxReplicas; ordinal++ {
		candidate := ag.KnownReplica{
			Name: fmt.Sprintf("%s-%d", g.Policy.Name, ordinal),
			Mode: ag.ModeAsynchronous,
			// With this generation, only a confirmation for the current spec removes the replica.
			Generation: g.Policy.Generation - 1,
		}

		switch {
		case source != nil && source.FindConfigured(candidate.Name) != nil:
			configured := source.FindConfigured(candidate.Name)
			candidate.Mode = configured.Mode
			candidate.Readable = configured.Readable
			throughLastFound = len(candidates) + 1
		case source == nil && g.Authority.CommitRule.Has(candidate.Name):
			candidate.Mode = ag.ModeSynchronous
			throughLastFound = len(candidates) + 1
		}

		candidates = append(candidates, candidate)
	}

	return candidates[:throughLastFound]
}

// ReplicaToAwaitBefore returns the replica that must catch up before newcomer is added, or "". Replicas are seeded one
// at a time, because each seeding reads every database on the primary.
func (g Group) ReplicaToAwaitBefore(newcomer *ag.Replica) string {
	if len(g.Primary.Local.Databases) == 0 {
		return ""
	}

	for i := range g.Snapshot.Replicas {
		other := &g.Snapshot.Replicas[i]
		if other.Ordinal >= newcomer.Ordinal {
			continue
		}

		// A witness waits for the synchronous replicas. Beside the primary alone, it would have to vote for its own
		// addition.
		configured := g.Primary.FindConfigured(other.Name)
		notYetSynchronous := other.Mode == ag.ModeSynchronous && (configured == nil || configured.Mode != other.Mode)
		if newcomer.Mode == ag.ModeConfigurationOnly && notYetSynchronous {
			return other.Name
		}

		isSecondaryWithData := other != g.Primary && configured != nil && configured.Mode != ag.ModeConfigurationOnly
		if isSecondaryWithData && other.Local.Reach == ag.ReachOK && g.isCatchingUp(other, configured) {
			return other.Name
		}
	}

	return ""
}

// isCatchingUp reports whether the addition of a replica is still in progress. configured is its entry in the primary's
// configuration.
func (g Group) isCatchingUp(replica *ag.Replica, configured *ag.ConfiguredReplica) bool {
	lacksCopy := isConnected(replica) &&
		slices.ContainsFunc(replica.SeenByPrimary.Databases, func(db ag.Database) bool { return !db.Joined })
	hasNotJoined := replica.Local.Role == ag.RoleNone || lacksCopy
	isStillAsynchronous := configured.Mode == ag.ModeAsynchronous && replica.Mode == ag.ModeSynchronous

	return hasNotJoined || g.Memory.MayHaveOldVolume(replica.Name) || isStillAsynchronous
}

// NextReplicaToAdd returns the lowest replica that the primary has yet to add to a group with databases, or "".
func (g Group) NextReplicaToAdd() string {
	if g.Primary == nil || len(g.Primary.Local.Databases) == 0 {
		return ""
	}

	for i := range g.Snapshot.Replicas {
		name := g.Snapshot.Replicas[i].Name
		if g.Primary.IsMissingFromConfiguration(name) && !g.Policy.IsBeingRemoved(name) {
			return name
		}
	}

	return ""
}
