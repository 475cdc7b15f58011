package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// kept: the notes speak of the present grant. One that begins a FORCE leaves their term as it is:
// a process that does not know them may carry it out, and only then would they say too little.
func (v *view) kept() bool {
	a := v.auth
	return a.Noted() || (a.Notes != nil && forcing(a.Operation) && a.Notes.Term.Epoch == a.Epoch-1)
}

// forcing: a FORCE was ordered, and not sent yet.
func forcing(op *ag.Operation) bool {
	return op != nil && op.Kind == ag.OperationForced && op.Phase == ag.PhaseFencing
}

// mayHoldMore: a FORCE has lost something, or may have, and this replica has not caught up since:
// what is missed may be on it, and nowhere else.
func (v *view) mayHoldMore(r *ag.Replica) bool {
	switch {
	case v.without("I4"):
		return false
	case v.unchecked(r) && v.leftByForce(r), v.forcedUnseen(r):
		return true
	case v.kept():
		return contains(v.auth.Notes.MayHoldMore, r.Name)
	case v.auth.Notes != nil && contains(v.auth.Notes.MayHoldMore, r.Name):
		return true
	}

	// Who has granted last did not know the notes, but has recorded who caught up since.
	return (v.hasLost() || len(v.in.Memory.History) >= maxHistory) && v.notSeenFollowing(r)
}

// notSeenFollowing: the record does not say that this replica has caught up with the last primary.
func (v *view) notSeenFollowing(r *ag.Replica) bool {
	return contains(v.auth.Stale, r.Name) || r.Mode == ag.ModeAsynchronous
}

// unchecked: there may have been a FORCE of which no note tells, and this replica has not followed since.
func (v *view) unchecked(r *ag.Replica) bool {
	if v.without("unchecked") {
		return false
	}

	return v.lost() != "" ||
		(v.auth.Notes != nil && contains(v.auth.Notes.Unchecked, r.Name)) ||
		(!v.kept() && v.notSeenFollowing(r))
}

// leftByForce: a copy of this replica is suspended by a FORCE, or is of another recovery fork than the primary's
// (FG 4.9). A copy that is not started shows no fork, and one that has not met the primary yet is not suspended.
func (v *view) leftByForce(r *ag.Replica) bool {
	return slices.ContainsFunc(r.Local.Databases, func(db ag.Database) bool {
		own := v.onPrimary(db.Name)
		return suspendedByForce(r, db) || reasonHidden(r, db) || ag.OtherFork(own, &db)
	})
}

// forcedUnseen: a copy of this replica is suspended by a FORCE, and the present term began with none. A person has
// sent it before the operator promoted this primary.
func (v *view) forcedUnseen(r *ag.Replica) bool {
	if !v.pol.External || v.forcedTerm() || v.without("unchecked") {
		return false
	}

	return slices.ContainsFunc(r.Local.Databases, func(db ag.Database) bool {
		own := v.onPrimary(db.Name)
		if own == nil || own.Suspended {
			return false
		}

		return (suspendedByForce(r, db) && (own.RecoveryFork == "" || own.RecoveryFork != db.RecoveryFork)) ||
			(reasonHidden(r, db) && ag.OtherFork(own, &db))
	})
}

// suspendedByForce: the copy says so itself, or the primary says so of it.
func suspendedByForce(r *ag.Replica, db ag.Database) bool {
	if db.Suspended {
		return leftBehind(db) || db.SuspendReason == ""
	}

	return r.Remote != nil && slices.ContainsFunc(r.Remote.Databases, func(there ag.Database) bool {
		return there.Name == db.Name && there.Suspended && there.SuspendReason == ag.SuspendedByPartner
	})
}

// leftBehind: the reason of this suspended copy says that the primary's log has gone another way.
func leftBehind(db ag.Database) bool {
	return db.SuspendReason == ag.SuspendedByPartner ||
		db.SuspendReason == ag.SuspendedLogsDiffer ||
		db.SuspendReason == ag.SuspendedNoCommonLog
}

// reasonHidden: a restart has replaced the reason of this suspended copy, which may have been a FORCE.
func reasonHidden(r *ag.Replica, db ag.Database) bool {
	return db.Suspended && db.SuspendReason == ag.SuspendedBeforeRestart && !r.SuspendedForStop(db)
}

// onPrimary is the primary's own copy of a database, or nil.
func (v *view) onPrimary(name string) *ag.Database {
	if p := v.primary(); p != nil {
		return database(p.Local.Databases, name)
	}

	return nil
}

// forcedTerm: FORCE was sent in the present grant.
func (v *view) forcedTerm() bool { return v.auth.Noted() && v.auth.Notes.Term.Forced }

// hasLost: the history tells of a FORCE onto another replica.
func (v *view) hasLost() bool {
	return slices.ContainsFunc(v.in.Memory.History, func(h ag.RoleChange) bool {
		return h.Kind == ag.ChangeForced && h.From != h.To
	})
}

// keepsMore: some replica other than this one is on the list. Then the last primary, whichever it was, is
// promoted with FORCE, because that suspends all other copies before they follow it (FG 4.9).
func (v *view) keepsMore(but string) bool {
	return v.auth.Notes != nil &&
		len(less(v.auth.Notes.MayHoldMore, but)) > 0 &&
		!v.without("I4") &&
		!v.without("only forced")
}

// mustForce: this promotion is sent as FORCE.
func (v *view) mustForce(op *ag.Operation, to *ag.Replica) bool {
	return op.Kind == ag.OperationForced || (v.pol.External && to.Name == v.auth.LastPrimary && v.keepsMore(to.Name))
}

// forceUnfinished: FORCE was sent to this replica in the present grant, and it has not been seen PRIMARY.
// It counts as the newest that may have been primary, and lacks commits all the same.
func (v *view) forceUnfinished(name string) bool {
	return v.forcedTerm() && v.auth.Holder.Replica == name && v.auth.LastPrimary != name && !v.without("stays forced")
}

// statement is what promotes this replica under the next record, which notes a FORCE.
func (v *view) statement(op *ag.Operation, next *ag.Authority, to *ag.Replica) ag.Promote {
	force := v.mustForce(op, to)
	if force {
		v.forces(next, to)
	}

	return v.failoverStatement(to, next.Epoch, force, op.Kind != ag.OperationForced)
}

// overwrites: if this replica followed the primary now, nothing would suspend its copies first, and
// their end would be undone. A server without any database, as after a rebuild, has nothing to undo.
func (v *view) overwrites(r *ag.Replica) bool {
	empty := reached(r) &&
		len(r.Local.UserDatabases) == 0 &&
		!slices.ContainsFunc(r.Local.Databases, func(db ag.Database) bool { return db.State != ag.DatabaseUnknown })

	return v.pol.External && v.mayHoldMore(r) && !empty && !v.forcedTerm() && !v.without("only forced")
}

// noted carries the notes into the next record: their term is that of the grant.
func (v *view) noted(next *ag.Authority) {
	if !v.kept() || next.Notes == nil || forcing(next.Operation) {
		return
	}

	next.Notes = next.Notes.Clone()
	if next.Notes.Term.Epoch != next.Epoch {
		next.Notes.Term = ag.Term{Epoch: next.Epoch}
	}
}

// forces notes a promotion that is sent as FORCE. It may lose what the others hold, unless the target
// is the last primary itself: then only a person's other choice may hold more, or a replica that has never
// followed it: this FORCE would hide the marks of an earlier one that was not seen.
func (v *view) forces(next *ag.Authority, to *ag.Replica) {
	last := to.Name == v.auth.LastPrimary && len(v.auth.MaybePrimary) <= len(v.auth.ByHand)
	next.Notes = v.list(next.Epoch, func(r *ag.Replica) bool {
		_, chosen := v.byHand(r.Name)

		return r.Name != to.Name &&
			(!last || chosen || v.mayHoldMore(r) || (v.pol.External && contains(v.auth.Stale, r.Name)))
	})
	next.Notes.Term.Forced = true
}

// list are notes with those replicas that may hold more. Of the others, the unchecked ones stay so.
func (v *view) list(epoch int64, more func(*ag.Replica) bool) *ag.Notes {
	n := &ag.Notes{Term: ag.Term{Epoch: epoch}}
	for i := range v.snap.Replicas {
		switch r := &v.snap.Replicas[i]; {
		case r.Mode == ag.ModeConfigurationOnly:
		case more(r):
			n.MayHoldMore = append(n.MayHoldMore, r.Name)
		case v.unchecked(r):
			n.Unchecked = append(n.Unchecked, r.Name)
		}
	}

	return n
}

// stillMore are the notes under this primary: who follows it, and the primary itself, holds nothing
// that anybody misses.
func (v *view) stillMore(p *ag.Replica) *ag.Notes {
	n := v.list(v.auth.Epoch, func(r *ag.Replica) bool { return r.Name != p.Name && v.mayHoldMore(r) && !v.follows(r) })
	n.Unchecked = slices.DeleteFunc(n.Unchecked, func(name string) bool {
		return name == p.Name || v.follows(v.snap.Find(name))
	})
	n.Term.Forced = v.forcedTerm()

	return n
}

// follows: every copy of this replica follows the primary. What it held beyond that is undone.
func (v *view) follows(r *ag.Replica) bool {
	if r.Mode == ag.ModeSynchronous {
		return v.caughtUp(r)
	}

	if !reached(r) ||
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
