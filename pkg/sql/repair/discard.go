package repair

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// whyNotRejoin returns why the replica must not be rejoined, or "". A rejoin must have a chance to help. It can also
// discard the replica's copies (FG 1.7), so another replica must be proven to have all their data (I4).
func (p *pass) whyNotRejoin(replica *Replica) string {
	if !p.canRejoinHelp(replica) {
		return fmt.Sprintf("the network between it and %s: port %s must be open both ways",
			p.Primary.Name, p.Policy.EndpointPort())
	}

	return replica.WhyCopiesAreNeeded // This says why its copies must be kept, or is "".
}

// whyNotReseed returns why the replica's copies must not be dropped and reseeded, or "".
func (p *pass) whyNotReseed(replica *Replica) string {
	switch {
	case replica.Mode == ag.ModeConfigurationOnly:
		return "it has no copies to reseed: replace it, or fence it"
	case !p.Policy.AllowReseed:
		return "set spec.automaticReseed to have its copies dropped and reseeded: " +
			p.Policy.Resource().SetFields(`"automaticReseed":true`) + "; or reseed them manually, or fence it"
	}

	return p.whyNotRejoin(replica)
}

// canRejoinHelp reports whether the replica's configuration of the group may be the cause of its symptom. If the cause
// is only the network to the primary, JOIN would fail too, and the replica would no longer count toward the quorum.
func (p *pass) canRejoinHelp(replica *Replica) bool {
	return replica.Local.Role == ag.RoleResolving ||
		IsAheadOfPrimary(replica.Replica, p.Primary) ||
		isConnected(replica.Replica)
}

// otherRejoiningReplica returns the name of another replica that was rejoined recently and has not recovered yet, or
// "". Only one replica is rejoined at a time.
func (p *pass) otherRejoiningReplica(ownName string) string {
	for _, recovery := range p.Recoveries {
		wasRejoined := recovery.Rung == ag.RungRejoin || recovery.Rung == ag.RungReseed
		if recovery.Replica != ownName && wasRejoined && p.timeSince(recovery.LastAttemptAt) < rejoinTimeout {
			return recovery.Replica
		}
	}

	return ""
}
