package repair

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// hasOutdatedVolume reports whether a replica was removed and added again, and the copies on its old volume are too old
// to catch up. The primary then no longer has the log that they need (Msg 1412). No view shows that, so the sign is a
// copy that does not follow although the replica is connected.
func (p *pass) hasOutdatedVolume(replica *Replica) bool {
	if !p.Memory.MayHaveOldVolume(replica.Name) ||
		!isConnectedSecondary(replica.Replica) ||
		replica.SeenByPrimary.Seeding {
		return false
	}

	return hasStuckCopy(replica) || hasUnjoinedRestoringCopy(replica)
}

// hasUnjoinedRestoringCopy reports whether a copy is stuck halfway into the group: the replica lists it as in the group
// and RESTORING, but the primary lists it as not joined.
func hasUnjoinedRestoringCopy(replica *Replica) bool {
	return slices.ContainsFunc(replica.SeenByPrimary.Databases, func(onPrimary ag.Database) bool {
		return !onPrimary.Joined && slices.ContainsFunc(replica.Local.UserDatabases, func(db ag.UserDatabase) bool {
			return db.Name == onPrimary.Name && db.InGroup && db.State == ag.DatabaseRestoring
		})
	})
}

// reseedOutdated reseeds a replica that has come back with a volume that is too old to catch up.
//
// The replica is treated like a new one: spec.automaticReseed is not needed, and the steps that interrupt the primary
// are skipped.
func (p *pass) reseedOutdated(replica *Replica, recovery *ag.Recovery) {
	if replica.WhyCopiesAreNeeded != "" { // Its copies may have data that the primary lacks.
		p.blockRepair(recovery, whyKeepCopies(replica))
		return
	}

	// First give the copies time to catch up by themselves.
	waited := min(p.timeSince(recovery.Since), p.timeSince(recovery.LastAttemptAt))
	if left := followTimeout - waited; left > 0 {
		p.addWait(left, "the copies on the retained volume of %s to follow", replica.Name)
		return
	}

	// The reseed was tried already, and has not helped.
	if recovery.Attempts > reseedStepIndex {
		p.blockRepair(recovery,
			newHindrance("its volume is from before its removal", p.Policy.Commands().Rebuild(replica.Name)))

		return
	}

	if !p.takeStep(replica, recovery, standardSteps()[reseedStepIndex]) {
		return
	}

	recovery.Attempts = reseedStepIndex + 1
	p.addEvent(ag.EventRecoveryStep,
		"%s: the copies on its retained volume are too old to follow the primary, and are reseeded", replica.Name)
}
