package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// notesAreCurrent: the notes speak of the present grant. One that begins a FORCE leaves their term as it is:
// a process that does not know them may carry it out, and only then would they say too little.
func (v *view) notesAreCurrent() bool {
	a := v.authority
	return a.Noted() || (a.Notes != nil && isForcePending(a.Operation) && a.Notes.Term.Epoch == a.Epoch-1)
}

// isForcePending: a FORCE was ordered, and not sent yet.
func isForcePending(op *ag.Operation) bool {
	return op != nil && op.Kind == ag.OperationForced && op.Phase == ag.PhaseFencing
}

// mayHoldMore: a FORCE has lost something, or may have, and this replica has not caught up since:
// what is missed may be on it, and nowhere else.
func (v *view) mayHoldMore(r *ag.Replica) bool {
	switch {
	case v.omits("I4"):
		return false
	case v.isUnchecked(r) && v.wasLeftBehindByForce(r), v.wasSuspendedByUnseenForce(r):
		return true
	case v.notesAreCurrent():
		return contains(v.authority.Notes.MayHoldMore, r.Name)
	case v.authority.Notes != nil && contains(v.authority.Notes.MayHoldMore, r.Name):
		return true
	}

	// Who has granted last did not know the notes, but has recorded who caught up since.
	return (v.historyHasForcedFailover() || len(v.input.Memory.History) >= maxHistory) && v.isNotKnownToFollow(r)
}

// isNotKnownToFollow: the record does not say that this replica has caught up with the last primary.
func (v *view) isNotKnownToFollow(r *ag.Replica) bool {
	return contains(v.authority.Stale, r.Name) || r.Mode == ag.ModeAsynchronous
}

// isUnchecked: there may have been a FORCE of which no note tells, and this replica has not followed since.
func (v *view) isUnchecked(r *ag.Replica) bool {
	if v.omits("unchecked") {
		return false
	}

	return v.whyRecordIsLost() != "" ||
		(v.authority.Notes != nil && contains(v.authority.Notes.Unchecked, r.Name)) ||
		(!v.notesAreCurrent() && v.isNotKnownToFollow(r))
}

// wasLeftBehindByForce: a copy of this replica is suspended by a FORCE, or is of another recovery fork
// than the primary's (FG 4.9). A copy that is not started shows no fork, and one that has not met the
// primary yet is not suspended.
func (v *view) wasLeftBehindByForce(r *ag.Replica) bool {
	return slices.ContainsFunc(r.Local.Databases, func(db ag.Database) bool {
		own := v.copyOnPrimary(db.Name)
		return isSuspendedByForce(r, db) || suspendReasonIsHidden(r, db) || ag.OtherFork(own, &db)
	})
}

// wasSuspendedByUnseenForce: a copy of this replica is suspended by a FORCE, and the present term began with none. A
// person has sent it before the operator promoted this primary.
func (v *view) wasSuspendedByUnseenForce(r *ag.Replica) bool {
	if !v.policy.External || v.wasForcedInThisEpoch() || v.omits("unchecked") {
		return false
	}

	return slices.ContainsFunc(r.Local.Databases, func(db ag.Database) bool {
		own := v.copyOnPrimary(db.Name)
		if own == nil || own.Suspended {
			return false
		}

		return (isSuspendedByForce(r, db) && (own.RecoveryFork == "" || own.RecoveryFork != db.RecoveryFork)) ||
			(suspendReasonIsHidden(r, db) && ag.OtherFork(own, &db))
	})
}

// isSuspendedByForce: the copy says so itself, or the primary says so of it.
func isSuspendedByForce(r *ag.Replica, db ag.Database) bool {
	if db.Suspended {
		return isSuspendedByFork(db) || db.SuspendReason == ""
	}

	return r.Remote != nil && slices.ContainsFunc(r.Remote.Databases, func(there ag.Database) bool {
		return there.Name == db.Name && there.Suspended && there.SuspendReason == ag.SuspendedByPartner
	})
}

// isSuspendedByFork: the reason of this suspended copy says that the primary's log has gone another way.
func isSuspendedByFork(db ag.Database) bool {
	return db.SuspendReason == ag.SuspendedByPartner ||
		db.SuspendReason == ag.SuspendedLogsDiffer ||
		db.SuspendReason == ag.SuspendedNoCommonLog
}

// suspendReasonIsHidden: a restart has replaced the reason of this suspended copy, which may have been a FORCE.
func suspendReasonIsHidden(r *ag.Replica, db ag.Database) bool {
	return db.Suspended && db.SuspendReason == ag.SuspendedBeforeRestart && !r.SuspendedForStop(db)
}

// copyOnPrimary is the primary's own copy of a database, or nil.
func (v *view) copyOnPrimary(name string) *ag.Database {
	if p := v.confirmedPrimary(); p != nil {
		return findDatabase(p.Local.Databases, name)
	}

	return nil
}

// wasForcedInThisEpoch: FORCE was sent in the present grant.
func (v *view) wasForcedInThisEpoch() bool {
	return v.authority.Noted() && v.authority.Notes.Term.Forced
}

// historyHasForcedFailover: the history tells of a FORCE onto another replica.
func (v *view) historyHasForcedFailover() bool {
	return slices.ContainsFunc(v.input.Memory.History, func(h ag.RoleChange) bool {
		return h.Kind == ag.ChangeForced && h.From != h.To
	})
}

// anotherMayHoldMore: some replica other than this one is on the list. Then the last primary, whichever it was, is
// promoted with FORCE, because that suspends all other copies before they follow it (FG 4.9).
func (v *view) anotherMayHoldMore(but string) bool {
	return v.authority.Notes != nil &&
		len(withoutName(v.authority.Notes.MayHoldMore, but)) > 0 &&
		!v.omits("I4") &&
		!v.omits("only forced")
}

// mustForce: this promotion is sent as FORCE.
func (v *view) mustForce(op *ag.Operation, to *ag.Replica) bool {
	return op.Kind == ag.OperationForced ||
		(v.policy.External && to.Name == v.authority.LastPrimary && v.anotherMayHoldMore(to.Name))
}

// isForceUnfinished: FORCE was sent to this replica in the present grant, and it has not been seen PRIMARY.
// It counts as the newest that may have been primary, and lacks commits all the same.
func (v *view) isForceUnfinished(name string) bool {
	return v.wasForcedInThisEpoch() &&
		v.authority.Holder.Replica == name &&
		v.authority.LastPrimary != name &&
		!v.omits("stays forced")
}

// promotionStatement is what promotes this replica under the next record, which notes a FORCE.
func (v *view) promotionStatement(op *ag.Operation, next *ag.Authority, to *ag.Replica) ag.Promote {
	force := v.mustForce(op, to)
	if force {
		v.noteForce(next, to)
	}

	return v.failoverStatement(to, next.Epoch, force, op.Kind != ag.OperationForced)
}

// followingWouldOverwrite: if this replica followed the primary now, nothing would suspend its copies first, and
// their end would be undone. A server without any database, as after a rebuild, has nothing to undo.
func (v *view) followingWouldOverwrite(r *ag.Replica) bool {
	empty := isReachable(r) &&
		len(r.Local.UserDatabases) == 0 &&
		!slices.ContainsFunc(r.Local.Databases, func(db ag.Database) bool { return db.State != ag.DatabaseUnknown })

	return v.policy.External && v.mayHoldMore(r) && !empty && !v.wasForcedInThisEpoch() && !v.omits("only forced")
}

// carryNotes carries the notes into the next record: their term is that of the grant.
func (v *view) carryNotes(next *ag.Authority) {
	if !v.notesAreCurrent() || next.Notes == nil || isForcePending(next.Operation) {
		return
	}

	next.Notes = next.Notes.Clone()
	if next.Notes.Term.Epoch != next.Epoch {
		next.Notes.Term = ag.Term{Epoch: next.Epoch}
	}
}

// noteForce notes a promotion that is sent as FORCE. It may lose what the others hold, unless the target
// is the last primary itself: then only a person's other choice may hold more, or a replica that has never
// followed it: this FORCE would hide the marks of an earlier one that was not seen.
func (v *view) noteForce(next *ag.Authority, to *ag.Replica) {
	last := to.Name == v.authority.LastPrimary && len(v.authority.MaybePrimary) <= len(v.authority.Manual)
	next.Notes = v.buildNotes(next.Epoch, func(r *ag.Replica) bool {
		_, chosen := v.recordedManualPromotion(r.Name)

		return r.Name != to.Name &&
			(!last || chosen || v.mayHoldMore(r) || (v.policy.External && contains(v.authority.Stale, r.Name)))
	})
	next.Notes.Term.Forced = true
}

// buildNotes are notes with those replicas that may hold more. Of the others, the unchecked ones stay so.
func (v *view) buildNotes(epoch int64, more func(*ag.Replica) bool) *ag.Notes {
	n := &ag.Notes{Term: ag.Term{Epoch: epoch}}
	for i := range v.snapshot.Replicas {
		switch r := &v.snapshot.Replicas[i]; {
		case r.Mode == ag.ModeConfigurationOnly:
		case more(r):
			n.MayHoldMore = append(n.MayHoldMore, r.Name)
		case v.isUnchecked(r):
			n.Unchecked = append(n.Unchecked, r.Name)
		}
	}

	return n
}

// notesUnderPrimary are the notes under this primary: who follows it, and the primary itself, holds nothing
// that anybody misses.
func (v *view) notesUnderPrimary(p *ag.Replica) *ag.Notes {
	n := v.buildNotes(v.authority.Epoch, func(r *ag.Replica) bool {
		return r.Name != p.Name && v.mayHoldMore(r) && !v.followsPrimary(r)
	})
	n.Unchecked = slices.DeleteFunc(n.Unchecked, func(name string) bool {
		return name == p.Name || v.followsPrimary(v.snapshot.Find(name))
	})
	n.Term.Forced = v.wasForcedInThisEpoch()

	return n
}

// followsPrimary: every copy of this replica follows the primary. What it held beyond that is undone.
func (v *view) followsPrimary(r *ag.Replica) bool {
	if r.Mode == ag.ModeSynchronous {
		return v.hasCaughtUp(r)
	}

	if !isReachable(r) ||
		r.Local.Role != ag.RoleSecondary ||
		r.Remote == nil ||
		!r.Remote.Connected ||
		len(r.Remote.Databases) == 0 {
		return false
	}

	for _, db := range r.Remote.Databases {
		if (db.Sync != ag.SyncSynchronizing && db.Sync != ag.SyncSynchronized) || db.Suspended || !db.Joined {
			return false
		}
	}

	for _, db := range r.Local.Databases {
		if db.Suspended {
			return false
		}
	}

	return true
}
