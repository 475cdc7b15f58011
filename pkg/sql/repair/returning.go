package repair

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// retainedCopyTimeout is how long a copy on a retained volume may stand still after its replica has joined.
const retainedCopyTimeout = 45 * time.Second

// hasOutdatedVolume reports whether a replica is back on a volume from before its removal, and a copy there does
// not follow although the replica is connected. The primary's transaction log then no longer reaches back
// to it (Msg 1412), which no view tells.
func (p *pass) hasOutdatedVolume(r *Replica) bool {
	if !p.Memory.Returning(r.Name) ||
		r.Local.Role != ag.RoleSecondary ||
		r.Remote == nil ||
		!r.Remote.Connected ||
		r.Remote.Seeding {
		return false
	}

	return hasStuckCopy(r) || slices.ContainsFunc(r.Remote.Databases, func(there ag.Database) bool {
		return !there.Joined && slices.ContainsFunc(r.Local.UserDatabases, func(d ag.UserDatabase) bool {
			return d.Name == there.Name && d.Grouped && d.State == ag.DatabaseRestoring
		})
	})
}

// reseedOutdated replaces such copies, as a new replica would be seeded. It needs no automaticReseed, and skips the
// steps that interrupt the primary. If it does not help, the ladder is at its end.
func (p *pass) reseedOutdated(r *Replica, rec *ag.Recovery) bool {
	const reseedStep = rejoinStepIndex + 2
	left := retainedCopyTimeout - min(p.timeSince(rec.Since), p.timeSince(rec.LastAttemptAt))
	switch {
	case r.Needed != "":
		return p.blockRepair(rec, r.Needed)
	case left > 0:
		p.addWait(left, "the copies on the retained volume of %s to follow", r.Name)
		return false
	case rec.Attempts > reseedStep:
		return p.blockRepair(rec,
			"its volume is from before its removal. If you need nothing on it: "+p.Policy.Commands().Reinit(r.Name))
	case !p.takeStep(r, rec, standardSteps()[reseedStep]):
		return false
	}

	rec.Attempts = reseedStep + 1
	p.addEvent(ag.EventRecoveryStep,
		"%s: the copies on its retained volume are too old to follow the primary, and are reseeded", r.Name)

	return true
}
