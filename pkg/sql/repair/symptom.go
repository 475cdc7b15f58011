package repair

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// diagnoseReplicas finds the unhealthy replicas. For each, it adds a finding and a recovery to the plan. A recovery is
// the state of a repair, and is carried over from the previous pass if there is one.
func (p *pass) diagnoseReplicas() {
	for i := range p.Replicas {
		replica := &p.Replicas[i]

		previous := p.Memory.Recovery(replica.Name)
		if p.recordPendingUpgrade(replica, previous) {
			continue
		}

		symptom, known := p.findSymptom(replica)
		switch {
		case !known: // This pass cannot tell, so a repair in progress keeps its state.
			if previous != nil {
				p.Recoveries = append(p.Recoveries, *previous)
			}
		case symptom == ag.SymptomNone:
			if previous != nil {
				p.addEvent(ag.EventRecovered, "%s is back", replica.Name)
			}
		case previous != nil:
			p.updateRecovery(replica, previous, symptom)
			p.Recoveries = append(p.Recoveries, *previous)
			p.addFinding(replica.Name, symptom, symptomText(symptom))
		default:
			p.Recoveries = append(p.Recoveries, ag.Recovery{
				Replica: replica.Name,
				Symptom: symptom,
				Since:   p.Now,
				Rung:    ag.RungWait,
			})
			p.addFinding(replica.Name, symptom, symptomText(symptom))
		}
	}
}

// updateRecovery stores the present symptom in the recovery of a replica that is still unhealthy. It starts the repair
// over if the steps taken so far no longer count.
func (p *pass) updateRecovery(replica *Replica, recovery *ag.Recovery, symptom ag.Symptom) {
	// A replica with a newer configuration than the primary's gets a different list of steps.
	if symptom == ag.SymptomAhead && recovery.Symptom != symptom {
		recovery.Attempts = 0
		recovery.Resumes = 0
		recovery.Rung = ag.RungWait
	}

	// Steps that were taken under another primary do not count.
	hasTried := recovery.Attempts+recovery.Resumes > 0
	if hasTried && recovery.LastAttemptAt.Before(p.Memory.LastRoleChangeAt) && !p.didLastPromotionKeepPrimary() {
		recovery.Attempts = 0
		recovery.Resumes = 0
		recovery.Rung = ag.RungWait
		recovery.Since = p.Now
	}

	// A restart undoes the steps, and may remove the cause of their failure.
	uptime := replica.Manager.StartedAgo

	restartedSinceLastStep := uptime > 0 && uptime < p.timeSince(recovery.LastAttemptAt)
	if recovery.Attempts > 0 && restartedSinceLastStep {
		recovery.Attempts = 0
		recovery.Rung = ag.RungWait
		recovery.Since = p.Now
	}

	// A copy that was resumed needs a moment to follow, whatever was tried before.
	if recovery.Symptom == ag.SymptomSuspended && symptom == ag.SymptomNotSynchronizing {
		recovery.Attempts = 0
		recovery.Since = p.Now
	}

	// When SQL Server has finished recovering the copies, the replica gets time to follow the primary by itself.
	if recovery.Symptom == ag.SymptomRecovering && symptom != recovery.Symptom {
		recovery.Since = p.Now
	}

	recovery.Symptom = symptom
}

// didLastPromotionKeepPrimary reports whether the newest role change promoted the replica that was the primary already.
// The repair of other replicas does not start over after such a change, because they face the same primary.
func (p *pass) didLastPromotionKeepPrimary() bool {
	if len(p.Memory.History) == 0 {
		return false
	}

	newest := p.Memory.History[0]

	return (newest.Kind == ag.ChangePlanned || newest.Kind == ag.ChangeForced) && newest.From == newest.To
}

// findSymptom returns what is wrong with a replica. It returns SymptomNone for a replica that is healthy or must be
// left alone. known is false if this pass cannot tell, for example because the replica does not respond.
func (p *pass) findSymptom(replica *Replica) (symptom ag.Symptom, known bool) {
	role := replica.Local.Role
	switch {
	case p.Primary == nil:
		return ag.SymptomNone, false
	case replica.Name == p.Primary.Name || replica.Fenced || isStopping(replica.Replica):
		return ag.SymptomNone, true
	case p.Primary.IsMissingFromConfiguration(replica.Name):
		// The replica was removed from the group, or has yet to be added.
		return ag.SymptomNone, true
	case !replica.Local.Responded():
		return ag.SymptomNone, false
	case role == ag.RoleSecondary && p.Memory.Rotation.Trial.Interrupts(replica.Name, p.Epoch, p.Now):
		// The test of a new endpoint certificate has disconnected the replica, and will also reconnect it.
		return ag.SymptomNone, false
	case role == ag.RoleNone:
		// The setup of the group has yet to join the replica. Only then will it show whether it follows.
		return ag.SymptomNone, false
	case role == ag.RolePrimary:
		// A second primary is not a case for repair steps.
		return ag.SymptomNone, false
	case IsAheadOfPrimary(replica.Replica, p.Primary):
		return ag.SymptomAhead, true
	case role == ag.RoleResolving && p.isBusyRecovering(replica):
		return ag.SymptomRecovering, true
	case role == ag.RoleResolving:
		return ag.SymptomResolving, true
	}

	return p.findSymptomOfSecondary(replica)
}

// findSymptomOfSecondary returns what is wrong with the connection or the copies of a secondary, or SymptomNone. known
// is false if the primary has not reported on this replica.
func (p *pass) findSymptomOfSecondary(replica *Replica) (symptom ag.Symptom, known bool) {
	for _, db := range replica.Local.Databases {
		if db.Suspended {
			return ag.SymptomSuspended, true
		}
	}

	if replica.SeenByPrimary == nil {
		return ag.SymptomNone, false
	}

	if !replica.SeenByPrimary.Connected {
		return p.symptomOfNotSynchronizing(replica), true
	}

	for _, db := range replica.Local.Databases {
		if isSuspendedOnlyOnPrimary(replica, db) {
			return ag.SymptomSuspended, true
		}
	}

	// The instance manager is restoring copies from the object store, and watches the progress itself.
	if replica.IsRestoringFromStore() {
		return ag.SymptomNone, true
	}

	if !isReceivingAllDatabases(replica.Replica) {
		return p.symptomOfNotSynchronizing(replica), true
	}

	if p.hasOutdatedVolume(replica) {
		return ag.SymptomNotSynchronizing, true
	}

	return ag.SymptomNone, true
}

// symptomOfNotSynchronizing tells apart the two kinds of secondary that is not synchronizing: one that SQL Server is
// still recovering, and one that needs repair.
func (p *pass) symptomOfNotSynchronizing(replica *Replica) ag.Symptom {
	if p.isBusyRecovering(replica) {
		return ag.SymptomRecovering
	}

	return ag.SymptomNotSynchronizing
}

// IsAheadOfPrimary reports whether the replica has a newer configuration than the primary, and does not follow the
// primary. That happens if the replica has seen a later promotion. An asynchronous replica misses other configuration
// changes, so for it that is the only cause.
func IsAheadOfPrimary(replica, primary *ag.Replica) bool {
	hasNewerConfiguration := primary.Local.Sequence > 0 && replica.Local.Sequence > primary.Local.Sequence

	return hasNewerConfiguration && replica.SeenByPrimary != nil && !isReceivingAllDatabases(replica)
}

// Describe says what is wrong with a replica and what the operator does about it.
func Describe(recovery ag.Recovery) string {
	switch {
	// No step is taken for a replica that waits for its upgrade.
	case recovery.LastMsg == MsgOlderVersion && recovery.Attempts+recovery.Resumes == 0:
		return olderVersionText
	case recovery.Symptom == ag.SymptomSuspended && recovery.Rung == ag.RungWait:
		return symptomText(recovery.Symptom)
	case recovery.Attempts == 0 || recovery.Rung == ag.RungBlocked:
		return symptomText(recovery.Symptom) + "; " + recovery.Rung.Text()
	}

	return fmt.Sprintf("%s; repair attempt %d: %s",
		symptomText(recovery.Symptom), recovery.Attempts, recovery.Rung.Text())
}

// symptomText describes a symptom for people. A symptom without a text of its own is shown by its name.
func symptomText(symptom ag.Symptom) string {
	switch symptom {
	case ag.SymptomResolving:
		return "its role is RESOLVING"
	case ag.SymptomNotSynchronizing:
		return "it is not synchronizing"
	case ag.SymptomSuspended:
		return "a database of it is suspended"
	case ag.SymptomAhead:
		return "its configuration is of a later promotion than the primary's, and it does not follow"
	case ag.SymptomRecovering:
		return "SQL Server is recovering its databases, and is not interrupted"
	case ag.SymptomNone, ag.SymptomStalePrimary, ag.SymptomNotJoined, ag.SymptomUnreachable, ag.SymptomSeeding:
	}

	return string(symptom)
}
