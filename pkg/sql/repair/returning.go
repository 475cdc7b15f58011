package repair

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// retainedCopyTimeout is how long a copy on a retained volume may make no progress after its replica has joined.
const retainedCopyTimeout = 45 * time.Second

// hasOutdatedVolume reports whether a replica has returned on a volume from before its removal, and a copy there does
// not follow the primary although the replica is connected. The primary's transaction log then no longer reaches back
// to that copy (Msg 1412), which no view shows.
func (p *pass) hasOutdatedVolume(replica *Replica) bool {
	if !p.Memory.MayHaveOldVolume(replica.Name) ||
		!isConnectedSecondary(replica.Replica) ||
		replica.SeenByPrimary.Seeding {
		return false
	}

	return hasStuckCopy(replica) || hasUnjoinedRestoringCopy(replica)
}

// hasUnjoinedRestoringCopy reports whether the primary shows a copy as not joined that the connected replica has in the
// group, in the state RESTORING.
func hasUnjoinedRestoringCopy(replica *Replica) bool {
	return slices.ContainsFunc(replica.SeenByPrimary.Databases, func(onPrimary ag.Database) bool {
		return !onPrimary.Joined && slices.ContainsFunc(replica.Local.UserDatabases, func(db ag.UserDatabase) bool {
			return db.Name == onPrimary.Name && db.InGroup && db.State == ag.DatabaseRestoring
		})
	})
}

// reseedOutdated replaces the copies on an outdated volume, as a new replica would be seeded, and reports whether it
// has taken that step. It does not need spec.automaticReseed, and skips the steps that interrupt the primary. If the
// reseed does not help, the repair is blocked.
func (p *pass) reseedOutdated(replica *Replica, recovery *ag.Recovery) bool {
	if replica.Needed != "" {
		p.blockRepair(recovery, replica.Needed)
		return false
	}

	waited := min(p.timeSince(recovery.Since), p.timeSince(recovery.LastAttemptAt))
	if left := retainedCopyTimeout - waited; left > 0 {
		p.addWait(left, "the copies on the retained volume of %s to follow", replica.Name)
		return false
	}

	if recovery.Attempts > reseedStepIndex {
		p.blockRepair(recovery,
			"its volume is from before its removal. If you need nothing on it: "+
				p.Policy.Commands().Reinit(replica.Name))

		return false
	}

	if !p.takeStep(replica, recovery, standardSteps()[reseedStepIndex]) {
		return false
	}

	recovery.Attempts = reseedStepIndex + 1
	p.addEvent(ag.EventRecoveryStep,
		"%s: the copies on its retained volume are too old to follow the primary, and are reseeded", replica.Name)

	return true
}
