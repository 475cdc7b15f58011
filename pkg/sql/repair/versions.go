package repair

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// MsgOlderVersion is SQL Server's refusal of a replica with an older major version than the primary's. As LastMsg of a
// recovery it marks a replica whose copies the newer primary may have suspended. The restart of its
// upgrade hides that reason.
const MsgOlderVersion = 41191

const olderVersionText = "it cannot follow a primary with a newer major version until its upgrade is complete"

// hasOlderVersion reports whether the replica has copies, and an older major version than the primary. No step can help it, and
// some would disturb the primary or discard the copies. The rollout upgrades it.
func (p *pass) hasOlderVersion(r *Replica) bool {
	return r.Mode != ag.ModeConfigurationOnly && p.Primary.Upgrades(r.Replica)
}

// recordPendingUpgrade keeps the entry of a replica that is older than the primary, or is stopping for that reason.
func (p *pass) recordPendingUpgrade(r *Replica, old *ag.Recovery) bool {
	marked := old != nil && old.LastMsg == MsgOlderVersion
	if !p.hasOlderVersion(r) && (!marked || (!r.Pod.Terminating && r.Manager.Server != ag.ServerStopping)) {
		return false
	}

	rec := ag.Recovery{
		Replica: r.Name,
		Symptom: ag.SymptomNotSynchronizing,
		Since:   p.Now,
		Rung:    ag.RungWait,
		LastMsg: MsgOlderVersion,
	}
	if old != nil {
		rec.Since = old.Since
	}

	if slices.ContainsFunc(r.Local.Databases, func(db ag.Database) bool {
		return db.Suspended &&
			!r.SuspendedForStop(db) &&
			(db.SuspendReason == ag.SuspendedByUser || (db.SuspendReason == ag.SuspendedBeforeRestart && !marked))
	}) {
		rec.LastMsg = 0 // what a person may have suspended stays so
	}

	p.Recoveries = append(p.Recoveries, rec)
	p.addFinding(r.Name, rec.Symptom, olderVersionText)

	return true
}
