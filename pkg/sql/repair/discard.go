package repair

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// whyNotRejoin is why DROP and JOIN are not done on this replica, or nothing. They discard
// its knowledge of the group, and where the log chain does not allow to go on from it, its
// copy (FG 1.7): another one must be proven complete (I4).
func (p *pass) whyNotRejoin(r *Replica) string {
	if !p.canRejoinHelp(r) {
		return fmt.Sprintf("the network between it and %s: port %s must be open both ways",
			p.Primary.Name, p.Policy.EndpointPort())
	}

	return r.Needed
}

// whyNotReseed is why the copies of this replica are not dropped and reseeded, or nothing.
func (p *pass) whyNotReseed(r *Replica) string {
	switch {
	case r.Mode == ag.ModeConfigurationOnly:
		return "it has no copies to reseed: replace it, or fence it"
	case !p.Policy.AllowReseed:
		return "set spec.automaticReseed to have its copies dropped and reseeded, or reseed them manually, or fence it"
	}

	return p.whyNotRejoin(r)
}

// canRejoinHelp: the replica's knowledge of the group may be what is wrong. Where merely the
// network between the two is, JOIN would fail as well, and leave a replica that no longer
// counts as an answer.
func (p *pass) canRejoinHelp(r *Replica) bool {
	return r.Local.Role == ag.RoleResolving || Ahead(r.Replica, p.Primary) || (r.Remote != nil && r.Remote.Connected)
}

// otherRejoiningReplica names another replica that was rejoined a moment ago and is not back: one at a time.
func (p *pass) otherRejoiningReplica(but string) string {
	for _, rec := range p.Recoveries {
		if rec.Replica != but &&
			(rec.Rung == ag.RungRejoin || rec.Rung == ag.RungReseed) &&
			p.timeSince(rec.LastAttemptAt) < rejoinTimeout {
			return rec.Replica
		}
	}

	return ""
}
