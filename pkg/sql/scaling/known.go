package scaling

import (
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Known returns the replicas that the memory must keep: those of the policy, and higher ones that only the servers or
// the Lease know, as after the loss of the status.
func (g Group) Known() []ag.KnownReplica {
	known := slices.Clone(g.Policy.Known)
	if len(known) == 0 {
		return g.Memory.Replicas
	}

	for i := range known {
		known[i].Returning = g.isReturning(known[i], i)
	}

	return append(known, g.findUnrecordedReplicas(len(known))...)
}

// isReturning reports whether the replica's volume may be from before a removal and has not caught up since.
func (g Group) isReturning(k ag.KnownReplica, ordinal int) bool {
	r := g.Snapshot.Find(k.Name)
	switch {
	case k.Mode == ag.ModeConfigurationOnly && g.Policy.Leaves(k.Name):
		return true // a witness is not in the commit rule, so nothing else ends its vote before it is removed
	case g.Primary == nil || r == nil:
	case r == g.Primary || g.isFollowingPrimary(r):
		return false
	case g.Primary.Omits(k.Name) && r.Local.Reach == ag.ReachOK:
		return HasGroup(r) ||
			slices.ContainsFunc(r.Local.UserDatabases, func(d ag.UserDatabase) bool {
				return d.State == ag.DatabaseRestoring
			})
	}

	recorded := len(g.Memory.Replicas)

	return k.Returning || (g.Memory.Initialized && recorded > 0 && ordinal >= recorded)
}

// findUnrecordedReplicas returns the replicas from this ordinal on that are in the group. Their failoverMode is not known, so they
// are not promoted automatically. Only a confirmation for the current spec removes them.
func (g Group) findUnrecordedReplicas(from int) []ag.KnownReplica {
	source := g.Primary
	if source == nil && !g.Authority.Exists {
		source = Newest(g.Snapshot)
	}

	var list []ag.KnownReplica
	found := 0
	for ordinal := from; ordinal < MaxReplicas; ordinal++ {
		k := ag.KnownReplica{
			Name:       fmt.Sprintf("%s-%d", g.Policy.Name, ordinal),
			Mode:       ag.ModeAsynchronous,
			Generation: g.Policy.Generation - 1,
		}
		switch {
		case source != nil && source.Lists(k.Name) != nil:
			k.Mode, k.Readable, found = source.Lists(k.Name).Mode, source.Lists(k.Name).Readable, len(list)+1
		case source == nil && g.Authority.Rule.Has(k.Name):
			k.Mode = ag.ModeSynchronous
			found = len(list) + 1
		}

		list = append(list, k)
	}

	return list[:found]
}

// Before returns the replica that must catch up before r is added, or "". Replicas are seeded one at a time, because
// each seeding reads every database on the primary.
func (g Group) Before(r *ag.Replica) string {
	if len(g.Primary.Local.Databases) == 0 {
		return ""
	}

	for i := range g.Snapshot.Replicas {
		o := &g.Snapshot.Replicas[i]
		c := g.Primary.Lists(o.Name)
		if r.Mode == ag.ModeConfigurationOnly &&
			o.Ordinal < r.Ordinal &&
			o.Mode == ag.ModeSynchronous &&
			(c == nil || c.Mode != o.Mode) {
			return o.Name // beside the primary alone, the witness would have to vote for its own addition
		}

		if o.Ordinal >= r.Ordinal ||
			o == g.Primary ||
			c == nil ||
			c.Mode == ag.ModeConfigurationOnly ||
			o.Local.Reach != ag.ReachOK {
			continue
		}

		lacks := isConnected(o) && slices.ContainsFunc(o.Remote.Databases, func(d ag.Database) bool { return !d.Joined })
		if o.Local.Role == ag.RoleNone ||
			lacks ||
			g.Memory.Returning(o.Name) ||
			(c.Mode == ag.ModeAsynchronous && o.Mode == ag.ModeSynchronous) {
			return o.Name
		}
	}

	return ""
}

// Adding returns the lowest replica that the primary has yet to add to a group with databases, or "".
func (g Group) Adding() string {
	for i := range g.Snapshot.Replicas {
		name := g.Snapshot.Replicas[i].Name
		if g.Primary != nil && len(g.Primary.Local.Databases) > 0 && g.Primary.Omits(name) && !g.Policy.Leaves(name) {
			return name
		}
	}

	return ""
}
