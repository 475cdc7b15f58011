package repair

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// MsgOlderVersion is the error with which SQL Server refuses a replica that has an older major version than the
// primary. As the LastMsg of a recovery, it marks a replica whose copies the newer primary may have suspended. The mark
// is needed because SQL Server forgets the reason of a suspension when the upgrade restarts it.
const MsgOlderVersion = 41191

const olderVersionText = "it cannot follow a primary with a newer major version until its upgrade is complete"

// hasOlderVersion reports whether the replica has copies, and an older major version than the primary. No repair step
// can help it, and some would disturb the primary or discard the copies. The rollout upgrades it.
func (p *pass) hasOlderVersion(replica *Replica) bool {
	return replica.Mode != ag.ModeConfigurationOnly && p.Primary.Upgrades(replica.Replica)
}

// recordPendingUpgrade adds the recovery entry of a replica that has an older major version than the primary, or is
// stopping for its upgrade. It reports whether the replica is such a one. previous is its entry so far, or nil.
func (p *pass) recordPendingUpgrade(replica *Replica, previous *ag.Recovery) bool {
	wasMarkedOlder := previous != nil && previous.LastMsg == MsgOlderVersion

	stopsForUpgrade := wasMarkedOlder && isStopping(replica.Replica)
	if !p.hasOlderVersion(replica) && !stopsForUpgrade {
		return false
	}

	recovery := ag.Recovery{
		Replica: replica.Name,
		Symptom: ag.SymptomNotSynchronizing,
		Since:   p.Now,
		Rung:    ag.RungWait,
		LastMsg: MsgOlderVersion,
	}
	if previous != nil {
		recovery.Since = previous.Since
	}

	mayBeSuspendedByPerson := func(db ag.Database) bool {
		if !db.Suspended || replica.SuspendedForStop(db) {
			return false
		}

		return db.SuspendReason == ag.SuspendedByUser ||
			(db.SuspendReason == ag.SuspendedBeforeRestart && !wasMarkedOlder)
	}
	if slices.ContainsFunc(replica.Local.Databases, mayBeSuspendedByPerson) {
		recovery.LastMsg = 0 // Without the mark, the copies are not resumed after the upgrade.
	}

	p.Recoveries = append(p.Recoveries, recovery)
	p.addFinding(replica.Name, recovery.Symptom, olderVersionText)

	return true
}
