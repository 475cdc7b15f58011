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
	// a.Upgrades(b) is true if a has a newer major version than b.
	return replica.Mode != ag.ModeConfigurationOnly && p.Primary.WouldUpgradeDatabases(replica.Replica)
}

// recordPendingUpgrade handles a replica that cannot follow the primary until it is upgraded to the primary's major
// version. It adds a recovery that only waits, and returns true. For any other replica it returns false. previous is
// the replica's recovery from the last pass, or nil.
//
// The recovery is marked with MsgOlderVersion. The mark allows its suspended copies to be resumed after the upgrade.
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
