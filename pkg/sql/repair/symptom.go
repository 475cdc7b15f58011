package repair

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// diagnoseReplicas keeps the entries of the memory: one for every sick replica, by ordinal.
func (p *pass) diagnoseReplicas() {
	for i := range p.Replicas {
		r := &p.Replicas[i]
		old := p.Memory.Recovery(r.Name)
		if p.recordPendingUpgrade(r, old) {
			continue
		}

		s, known := p.findSymptom(r)
		switch {
		case !known && old != nil:
			p.Recoveries = append(p.Recoveries, *old)
		case s == ag.SymptomNone && old != nil:
			p.addEvent(ag.EventRecovered, "%s is back", r.Name)
		case s == ag.SymptomNone || !known:
		case old != nil:
			if s == ag.SymptomAhead && old.Symptom != s {
				// another illness, another ladder
				old.Attempts = 0
				old.Resumes = 0
				old.Rung = ag.RungWait
			}

			if at := p.Memory.LastRoleChangeAt; old.Attempts+old.Resumes > 0 &&
				old.LastAttemptAt.Before(at) &&
				!p.wasLastPromotionOntoItself() {
				// another primary, too
				old.Attempts = 0
				old.Resumes = 0
				old.Rung = ag.RungWait
				old.Since = p.Now
			}

			if up := r.Manager.StartedAgo; old.Attempts > 0 && up > 0 && up < p.timeSince(old.LastAttemptAt) {
				// a restart undoes the steps, and may end what made them fail
				old.Attempts = 0
				old.Rung = ag.RungWait
				old.Since = p.Now
			}

			if old.Symptom == ag.SymptomRecovering && s != old.Symptom {
				old.Since = p.Now // it gets the time to follow by itself
			}

			old.Symptom = s
			p.Recoveries = append(p.Recoveries, *old)
			p.addFinding(r.Name, s, symptomText(s))
		default:
			p.Recoveries = append(p.Recoveries, ag.Recovery{
				Replica: r.Name,
				Symptom: s,
				Since:   p.Now,
				Rung:    ag.RungWait,
			})
			p.addFinding(r.Name, s, symptomText(s))
		}
	}
}

// wasLastPromotionOntoItself: the newest role change was a primary's promotion onto itself, by the operator or by an order.
// Who did not follow it before is as sick as it was.
func (p *pass) wasLastPromotionOntoItself() bool {
	h := p.Memory.History
	return len(h) > 0 && (h[0].Kind == ag.ChangePlanned || h[0].Kind == ag.ChangeForced) && h[0].From == h[0].To
}

// findSymptom of one replica; not known when it does not respond, or there is no primary to
// compare with. A replica that a person has fenced is left alone.
func (p *pass) findSymptom(r *Replica) (ag.Symptom, bool) {
	switch {
	case p.Primary == nil:
		return ag.SymptomNone, false
	case r.Name == p.Primary.Name || r.Fenced || r.Pod.Terminating || r.Manager.Server == ag.ServerStopping:
		return ag.SymptomNone, true
	case p.Primary.Omits(r.Name):
		return ag.SymptomNone, true // it was removed, or has yet to be added
	case !r.Local.Answered():
		return ag.SymptomNone, false
	case r.Local.Role == ag.RoleSecondary && p.Memory.Rotation.Trial.Interrupts(r.Name, p.Epoch, p.Now):
		return ag.SymptomNone, false // the rotation reconnects it, or gives it the old certificate back
	case r.Local.Role == ag.RoleNone:
		return ag.SymptomNone, false // to be joined: the bootstrap's; whether it follows then is not known yet
	case r.Local.Role == ag.RolePrimary:
		return ag.SymptomNone, false // a second primary is no replica on its way back
	case Ahead(r.Replica, p.Primary):
		return ag.SymptomAhead, true
	case r.Local.Role == ag.RoleResolving && p.isBusyRecovering(r):
		return ag.SymptomRecovering, true
	case r.Local.Role == ag.RoleResolving:
		return ag.SymptomResolving, true
	}

	for _, db := range r.Local.Databases {
		if db.Suspended {
			return ag.SymptomSuspended, true
		}
	}

	if r.Remote == nil {
		return ag.SymptomNone, false
	}

	if !r.Remote.Connected && p.isBusyRecovering(r) {
		return ag.SymptomRecovering, true
	}

	if !r.Remote.Connected {
		return ag.SymptomNotSynchronizing, true
	}

	for _, db := range r.Local.Databases {
		if isSuspendedOnlyOnPrimary(r, db) {
			return ag.SymptomSuspended, true
		}
	}

	if r.Rebuilding() {
		return ag.SymptomNone, true
	}

	for _, db := range r.Remote.Databases {
		if db.Sync == ag.SyncNotSynchronizing && p.isBusyRecovering(r) {
			return ag.SymptomRecovering, true
		}

		if db.Sync == ag.SyncNotSynchronizing {
			return ag.SymptomNotSynchronizing, true
		}
	}

	if p.hasOutdatedVolume(r) {
		return ag.SymptomNotSynchronizing, true
	}

	return ag.SymptomNone, true
}

// Ahead: the replica's configuration is of a later promotion than the primary's, and it
// does not follow the primary. An asynchronous one misses changes, and is ahead only where it
// was primary itself, or has followed a later one.
func Ahead(r, primary *ag.Replica) bool {
	if primary.Local.Sequence <= 0 || r.Local.Sequence <= primary.Local.Sequence || r.Remote == nil {
		return false
	}

	if !r.Remote.Connected {
		return true
	}

	for _, db := range r.Remote.Databases {
		if db.Sync == ag.SyncNotSynchronizing {
			return true
		}
	}

	return false
}

// Describe says what is wrong with a replica and what the operator does about it.
func Describe(rec ag.Recovery) string {
	switch {
	case rec.LastMsg == MsgOlderVersion && rec.Attempts+rec.Resumes == 0:
		return olderVersionText
	case rec.Symptom == ag.SymptomSuspended && rec.Rung == ag.RungWait:
		return symptomText(rec.Symptom)
	case rec.Attempts == 0 || rec.Rung == ag.RungBlocked:
		return symptomText(rec.Symptom) + "; " + rec.Rung.Text()
	}

	return fmt.Sprintf("%s; repair attempt %d: %s", symptomText(rec.Symptom), rec.Attempts, rec.Rung.Text())
}

func symptomText(s ag.Symptom) string {
	switch s {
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

	return string(s)
}
