package scaling

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// KnownReplicas returns the list of replicas to store in the group's status. It starts from the policy's list, and
// marks the replicas that may have an outdated volume. It then adds those that only the servers or the Lease still
// know, as after the loss of the status.
func (g Group) KnownReplicas() []ag.KnownReplica {
	known := slices.Clone(g.Policy.KnownReplicas)
	if len(known) == 0 {
		return g.Memory.Replicas
	}

	for i := range known {
		known[i].MayHaveOldVolume = g.mayHaveOldVolume(known[i], i)
	}

	return append(known, g.findUnrecordedReplicas(len(known))...)
}

// mayHaveOldVolume reports whether the replica may be running on a volume from before an earlier removal, and has not
// caught up since. The result is stored as a mark. A failover trusts neither the data nor the vote of a marked replica.
func (g Group) mayHaveOldVolume(known ag.KnownReplica, ordinal int) bool {
	// A witness that is being removed gets the mark too, because nothing else stops its vote from counting.
	if known.Mode == ag.ModeConfigurationOnly && g.Policy.IsBeingRemoved(known.Name) {
		return true
	}

	replica := g.Snapshot.Find(known.Name)
	if g.Primary != nil && replica != nil {
		if replica == g.Primary || g.isFollowingPrimary(replica) {
			return false
		}

		// The replica has yet to be added. Its volume is old if the server already has the group, or copies from it.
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

// findUnrecordedReplicas finds replicas that are still in the group although the status does not list them, as after
// the loss of the status. It looks in a server's configuration, or else in the Lease's commit rule.
//
// The result has every ordinal from firstOrdinal up to the highest one found, without gaps. These replicas are never
// promoted automatically, because their failoverMode is not known.
func (g Group) findUnrecordedReplicas(firstOrdinal int) []ag.KnownReplica {
	configSource := g.Primary
	if configSource == nil && !g.Authority.Exists {
		configSource = FindNewestConfiguration(g.Snapshot)
	}

	// The replicas of a group with a long name do not begin with that name.
	prefix := strings.TrimSuffix(g.Policy.KnownReplicas[0].Name, "-0")

	var candidates []ag.KnownReplica

	countToKeep := 0
	for ordinal := firstOrdinal; ordinal < MaxReplicas; ordinal++ {
		candidate := ag.KnownReplica{
			Name: fmt.Sprintf("%s-%d", prefix, ordinal),
			Mode: ag.ModeAsynchronous,
			// Only a confirmation for a later generation removes the replica. With this value, a confirmation for the
			// current spec is enough.
			Generation: g.Policy.Generation - 1,
		}

		switch {
		case configSource != nil && configSource.FindConfigured(candidate.Name) != nil:
			configured := configSource.FindConfigured(candidate.Name)
			candidate.Mode = configured.Mode
			candidate.Readable = configured.Readable
			countToKeep = len(candidates) + 1
		case configSource == nil && g.Authority.CommitRule.Has(candidate.Name):
			candidate.Mode = ag.ModeSynchronous
			countToKeep = len(candidates) + 1
		}

		candidates = append(candidates, candidate)
	}

	return candidates[:countToKeep]
}

// ReplicaToAwaitBefore returns the name of a replica that must catch up before the newcomer is added to the group, or
// "". Replicas are seeded one at a time, because each seeding reads every database on the primary.
func (g Group) ReplicaToAwaitBefore(newcomer *ag.Replica) string {
	if newcomer.Mode == ag.ModeConfigurationOnly {
		if name := g.replicaToAwaitBeforeWitness(); name != "" {
			return name
		}
	}

	if len(g.Primary.Local.Databases) == 0 {
		return ""
	}

	for i := range g.Snapshot.Replicas {
		other := &g.Snapshot.Replicas[i]
		if other.Ordinal >= newcomer.Ordinal {
			continue
		}

		configured := g.Primary.FindConfigured(other.Name)

		isSecondaryWithData := other != g.Primary && configured != nil && configured.Mode != ag.ModeConfigurationOnly
		if isSecondaryWithData && other.Local.Reach == ag.ReachOK && g.isCatchingUp(other, configured) {
			return other.Name
		}
	}

	return ""
}

// replicaToAwaitBeforeWitness returns a replica that the primary must list before a witness, or "". Those are all
// synchronous replicas that stay, and at least one secondary with data: a primary and a witness alone are no valid
// group.
func (g Group) replicaToAwaitBeforeWitness() string {
	var unlisted string

	listsSecondary := false
	for i := range g.Snapshot.Replicas {
		replica := &g.Snapshot.Replicas[i]
		if replica.Mode == ag.ModeConfigurationOnly || g.Policy.IsBeingRemoved(replica.Name) {
			continue
		}

		switch configured := g.Primary.FindConfigured(replica.Name); {
		case replica.Mode == ag.ModeSynchronous && (configured == nil || configured.Mode != replica.Mode):
			return replica.Name
		case configured == nil:
			unlisted = replica.Name
		case replica != g.Primary:
			listsSecondary = true
		}
	}

	if listsSecondary {
		return ""
	}

	return unlisted
}

// WitnessWithoutSecondary returns the witness of a spec that has only one replica with data, or "". It is not added.
func (g Group) WitnessWithoutSecondary() string {
	witness, withData := "", 0

	for _, replica := range g.Snapshot.Replicas {
		switch {
		case g.Policy.IsBeingRemoved(replica.Name):
		case replica.Mode == ag.ModeConfigurationOnly:
			witness = replica.Name
		default:
			withData++
		}
	}

	if withData > 1 {
		return ""
	}

	return witness
}

// isCatchingUp reports whether a replica is still being added: it has not joined, may have an outdated volume, or has
// yet to be made synchronous. configured is its entry in the primary's configuration.
func (g Group) isCatchingUp(replica *ag.Replica, configured *ag.ConfiguredReplica) bool {
	lacksCopy := isConnected(replica) &&
		slices.ContainsFunc(replica.SeenByPrimary.Databases, func(db ag.Database) bool { return !db.Joined })
	hasNotJoined := replica.Local.Role == ag.RoleNone || lacksCopy
	isStillAsynchronous := configured.Mode == ag.ModeAsynchronous && replica.Mode == ag.ModeSynchronous

	return hasNotJoined || g.Memory.MayHaveOldVolume(replica.Name) || isStillAsynchronous
}

// NextReplicaToAdd returns the first replica of the spec that the primary's configuration lacks, or "". It also returns
// "" if the group has no primary or no databases.
func (g Group) NextReplicaToAdd() string {
	if g.Primary == nil || len(g.Primary.Local.Databases) == 0 {
		return ""
	}

	for i := range g.Snapshot.Replicas {
		name := g.Snapshot.Replicas[i].Name

		isWanted := !g.Policy.IsBeingRemoved(name) && name != g.WitnessWithoutSecondary()
		if isWanted && g.Primary.IsMissingFromConfiguration(name) {
			return name
		}
	}

	return ""
}
