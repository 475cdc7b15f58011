package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The notes (ag.Notes) are stored in the Lease beside its record. They list the replicas that may hold commits which a
// forced failover has lost, so that the operator discards nothing there until a person decides.
//
// A process of an older release can grant the Lease without updating the notes. So the notes name the epoch in which
// they were last updated (Notes.UpdatedInEpoch), and the functions here fall back on other evidence if
// that is an earlier one.

// notesAreCurrent reports whether the Lease's notes, which list the replicas that may hold lost commits, are up to
// date. Notes.UpdatedInEpoch.Epoch is the epoch of their last update, and must normally be the present one.
//
// While a forced failover is fencing, the previous epoch is accepted too. The notes are left in that epoch on purpose
// until the forced FAILOVER is sent. An older release could send it without updating the notes, and the old epoch then
// reveals that they are incomplete.
func (v *view) notesAreCurrent() bool {
	record := v.authority
	if record.HasCurrentNotes() {
		return true
	}

	return record.Notes != nil &&
		isForcePending(record.Operation) &&
		record.Notes.UpdatedInEpoch.Epoch == record.Epoch-1
}

// isForcePending reports whether the operation is a forced failover whose FORCE has not been sent yet.
func isForcePending(op *ag.Operation) bool {
	return op != nil && op.Kind == ag.OperationForced && op.Phase == ag.PhaseFencing
}

// mayHoldLostCommits reports whether the replica may be the only place with commits that a forced failover has lost.
// That lasts until the replica has caught up with the new primary.
func (v *view) mayHoldLostCommits(replica *ag.Replica) bool {
	if v.omits(ag.RuleKeepLostCommits) {
		return false
	}

	// The databases themselves can show a forced failover that the Lease's notes do not list.
	if (v.isUnchecked(replica) && v.wasLeftBehindByForce(replica)) || v.wasSuspendedByUnseenForce(replica) {
		return true
	}

	isListed := v.authority.Notes != nil && slices.Contains(v.authority.Notes.LostCommitHolders, replica.Name)
	if isListed || v.notesAreCurrent() {
		return isListed
	}

	// The notes are outdated, because an older release granted the Lease last. So every replica that has not caught up
	// is suspect if there was a forced failover. A full history may have dropped the entry of one.
	mayHaveForced := v.historyHasForcedFailover() || len(v.previousMemory.History) >= maxHistory

	return mayHaveForced && v.isNotKnownToFollow(replica)
}

// isNotKnownToFollow reports whether the replica may not have caught up with the last primary. The Lease record lists
// such a synchronous replica as stale. It does not track asynchronous replicas, so the result is always true for them.
func (v *view) isNotKnownToFollow(replica *ag.Replica) bool {
	return slices.Contains(v.authority.StaleReplicas, replica.Name) || replica.Mode == ag.ModeAsynchronous
}

// isUnchecked reports whether the replica may have been left behind by a forced failover that the Lease does not
// record. That is possible if the Lease was lost, or an older release did not update its notes on lost commits. It
// lasts until the replica follows a primary again.
func (v *view) isUnchecked(replica *ag.Replica) bool {
	if v.omits(ag.RuleDetectUnrecordedForce) {
		return false
	}

	if v.whyRecordIsLost() != "" {
		return true
	}

	isListed := v.authority.Notes != nil && slices.Contains(v.authority.Notes.UncheckedReplicas, replica.Name)

	return isListed || (!v.notesAreCurrent() && v.isNotKnownToFollow(replica))
}

// wasLeftBehindByForce reports whether a copy on the replica shows a sign of a forced failover: it is suspended for
// that reason or a hidden one, or is on another recovery fork than the primary's copy (FG 4.9). Either is enough,
// because a copy that has not started shows no fork, and one that has not connected to the primary is not suspended.
func (v *view) wasLeftBehindByForce(replica *ag.Replica) bool {
	return slices.ContainsFunc(replica.Local.Databases, func(db ag.Database) bool {
		onPrimary := v.copyOnPrimary(db.Name)

		return isSuspendedByForce(replica, db) ||
			suspendReasonIsHidden(replica, db) ||
			ag.AreOnDifferentForks(onPrimary, &db)
	})
}

// wasSuspendedByUnseenForce reports whether a forced failover that the operator did not see has suspended a database on
// the replica. If the operator has forced none in this epoch, a person must have done so before the present primary was
// promoted. External means clusterType EXTERNAL, as opposed to NONE.
func (v *view) wasSuspendedByUnseenForce(replica *ag.Replica) bool {
	if !v.policy.IsClusterTypeExternal || v.wasForcedInThisEpoch() || v.omits(ag.RuleDetectUnrecordedForce) {
		return false
	}

	return slices.ContainsFunc(replica.Local.Databases, func(db ag.Database) bool {
		// A copy that is suspended on the primary too is no sign of a FORCE.
		onPrimary := v.copyOnPrimary(db.Name)
		if onPrimary == nil || onPrimary.Suspended {
			return false
		}

		isOnSameFork := onPrimary.RecoveryFork != "" && onPrimary.RecoveryFork == db.RecoveryFork
		if isSuspendedByForce(replica, db) && !isOnSameFork {
			return true
		}

		return suspendReasonIsHidden(replica, db) && ag.AreOnDifferentForks(onPrimary, &db)
	})
}

// isSuspendedByForce reports whether the replica or the primary shows this copy as suspended in the way that a forced
// failover causes. A suspension without a reason counts too.
func isSuspendedByForce(replica *ag.Replica, db ag.Database) bool {
	if db.Suspended {
		return isSuspendedByFork(db) || db.SuspendReason == ""
	}

	if replica.SeenByPrimary == nil {
		return false
	}

	return slices.ContainsFunc(replica.SeenByPrimary.Databases, func(remote ag.Database) bool {
		return remote.Name == db.Name && remote.Suspended && remote.SuspendReason == ag.SuspendedByPartner
	})
}

// isSuspendedByFork reports whether the reason for a copy's suspension is that the primary's transaction log has
// diverged from the copy's.
func isSuspendedByFork(db ag.Database) bool {
	return db.SuspendReason == ag.SuspendedByPartner ||
		db.SuspendReason == ag.SuspendedLogsDiffer ||
		db.SuspendReason == ag.SuspendedNoCommonLog
}

// suspendReasonIsHidden reports whether a restart has replaced the reason for a copy's suspension, which may have been
// a forced failover. A copy that the instance manager suspended for that restart does not count.
func suspendReasonIsHidden(replica *ag.Replica, db ag.Database) bool {
	return db.Suspended && db.SuspendReason == ag.SuspendedBeforeRestart && !replica.SuspendedForStop(db)
}

// copyOnPrimary returns the confirmed primary's own copy of a database, or nil.
func (v *view) copyOnPrimary(name string) *ag.Database {
	if primary := v.confirmedPrimary(); primary != nil {
		return findDatabase(primary.Local.Databases, name)
	}

	return nil
}

// wasForcedInThisEpoch reports whether the operator has sent a forced FAILOVER to the present holder of the Lease.
// Notes.UpdatedInEpoch is what the Lease records about the present epoch.
func (v *view) wasForcedInThisEpoch() bool {
	return v.authority.HasCurrentNotes() && v.authority.Notes.UpdatedInEpoch.Forced
}

// historyHasForcedFailover reports whether the history of role changes has a forced failover to another replica.
func (v *view) historyHasForcedFailover() bool {
	return slices.ContainsFunc(v.previousMemory.History, func(change ag.RoleChange) bool {
		return change.Kind == ag.ChangeForced && change.From != change.To
	})
}

// anotherMayHoldLostCommits reports whether the notes say that a replica other than the named one may
// hold lost commits.
func (v *view) anotherMayHoldLostCommits(except string) bool {
	if v.omits(ag.RuleKeepLostCommits) || v.omits(ag.RuleLostCommitsFollowOnlyForced) {
		return false
	}

	return v.authority.Notes != nil && len(withoutName(v.authority.Notes.LostCommitHolders, except)) > 0
}

// mustForce reports whether the target's promotion is sent as FORCE.
//
// Apart from a forced failover, that is so if the last primary is promoted again while another replica may hold lost
// commits. FORCE suspends all other copies before they follow the primary, which preserves those commits (FG 4.9).
func (v *view) mustForce(op *ag.Operation, target *ag.Replica) bool {
	if op.Kind == ag.OperationForced {
		return true
	}

	return v.policy.IsClusterTypeExternal &&
		target.Name == v.authority.LastPrimary &&
		v.anotherMayHoldLostCommits(target.Name)
}

// isForceUnfinished reports whether FORCE was sent to this replica in this epoch, and it has not been seen PRIMARY yet.
// The replica then counts as the newest possible primary, although it lacks commits.
func (v *view) isForceUnfinished(name string) bool {
	isUnconfirmedHolder := v.authority.Holder.Replica == name && v.authority.LastPrimary != name
	return v.wasForcedInThisEpoch() && isUnconfirmedHolder && !v.omits(ag.RuleInterruptedForceStaysForced)
}

// promotionStatement returns the action that promotes the target. If that is a FORCE, it also updates the
// notes in next.
func (v *view) promotionStatement(op *ag.Operation, next *ag.Authority, target *ag.Replica) ag.Promote {
	force := v.mustForce(op, target)
	if force {
		v.noteForce(next, target)
	}

	// force and lossless can both be true: the last primary is sometimes forced only to suspend the other copies.
	lossless := op.Kind != ag.OperationForced

	return v.failoverStatement(target, next.Epoch, force, lossless)
}

// followingWouldOverwrite reports whether the replica would discard commits that only it may have if it followed the
// primary now. Only a primary that was promoted with FORCE suspends the replica's copies before that happens.
func (v *view) followingWouldOverwrite(replica *ag.Replica) bool {
	// A server without any database, as after a rebuild, has nothing to discard.
	hasKnownState := func(db ag.Database) bool { return db.State != ag.DatabaseUnknown }
	isEmpty := isReachable(replica) &&
		len(replica.Local.UserDatabases) == 0 &&
		!slices.ContainsFunc(replica.Local.Databases, hasKnownState)

	if !v.policy.IsClusterTypeExternal || !v.mayHoldLostCommits(replica) || isEmpty {
		return false
	}

	return !v.wasForcedInThisEpoch() && !v.omits(ag.RuleLostCommitsFollowOnlyForced)
}

// carryNotes keeps the Lease's notes on lost commits valid in the next record, by setting their epoch
// (Notes.UpdatedInEpoch) to that record's. Outdated notes stay outdated. It also does nothing while a forced FAILOVER
// has yet to be sent: if an older release sends it, the old epoch reveals that the notes lack that loss.
func (v *view) carryNotes(next *ag.Authority) {
	if !v.notesAreCurrent() || next.Notes == nil || isForcePending(next.Operation) {
		return
	}

	next.Notes = next.Notes.Clone()
	if next.Notes.UpdatedInEpoch.Epoch != next.Epoch {
		next.Notes.UpdatedInEpoch = ag.EpochInfo{Epoch: next.Epoch}
	}
}

// noteForce notes in the next record that the target is promoted with FORCE, and which replicas may hold commits that
// are lost by it. Usually those are all others.
func (v *view) noteForce(next *ag.Authority, target *ag.Replica) {
	// MaybePrimary has every replica that was promoted since the last primary, and Manual those that a person promoted.
	onlyManualPromotionsSince := len(v.authority.MaybePrimary) <= len(v.authority.ManualPromotions)
	repromotesLastPrimary := target.Name == v.authority.LastPrimary && onlyManualPromotionsSince

	next.Notes = v.buildNotes(next.Epoch, func(replica *ag.Replica) bool {
		if replica.Name == target.Name {
			return false
		}

		if !repromotesLastPrimary {
			return true
		}

		// The last primary lacks nothing that its secondaries have. But a manually promoted replica may hold more. So
		// may a stale one: it may have been left behind by an unseen forced failover, whose signs this one hides.
		_, wasPromotedManually := v.recordedManualPromotion(replica.Name)
		hasNotFollowed := v.policy.IsClusterTypeExternal && slices.Contains(v.authority.StaleReplicas, replica.Name)

		return wasPromotedManually || v.mayHoldLostCommits(replica) || hasNotFollowed
	})
	next.Notes.UpdatedInEpoch.Forced = true
}

// buildNotes returns the Lease's notes on lost commits for this epoch. MayHoldMore lists the replicas for which
// mayHoldMore is true. Unchecked lists those of the others that an unrecorded forced failover may have left behind.
func (v *view) buildNotes(epoch int64, mayHoldMore func(*ag.Replica) bool) *ag.Notes {
	notes := &ag.Notes{UpdatedInEpoch: ag.EpochInfo{Epoch: epoch}}

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]

		switch {
		case replica.Mode == ag.ModeConfigurationOnly:
			continue // A witness has no databases.
		case mayHoldMore(replica):
			notes.LostCommitHolders = append(notes.LostCommitHolders, replica.Name)
		case v.isUnchecked(replica):
			notes.UncheckedReplicas = append(notes.UncheckedReplicas, replica.Name)
		}
	}

	return notes
}

// notesUnderPrimary returns the Lease's lists of replicas that may hold lost commits, updated for a working primary.
// The primary and the replicas that follow it are dropped, because they hold no commit that is missing elsewhere.
func (v *view) notesUnderPrimary(primary *ag.Replica) *ag.Notes {
	notes := v.buildNotes(v.authority.Epoch, func(replica *ag.Replica) bool {
		return replica.Name != primary.Name && v.mayHoldLostCommits(replica) && !v.followsPrimary(replica)
	})
	notes.UncheckedReplicas = slices.DeleteFunc(notes.UncheckedReplicas, func(name string) bool {
		return name == primary.Name || v.followsPrimary(v.snapshot.Find(name))
	})
	notes.UpdatedInEpoch.Forced = v.wasForcedInThisEpoch()

	return notes
}

// followsPrimary reports whether every copy on the replica receives the primary's transaction log. The replica has then
// rolled back whatever it had beyond that log.
func (v *view) followsPrimary(replica *ag.Replica) bool {
	if replica.Mode == ag.ModeSynchronous {
		return v.hasCaughtUp(replica)
	}

	if !isRespondingSecondary(replica) {
		return false
	}

	remote := replica.SeenByPrimary
	if remote == nil || !remote.Connected || len(remote.Databases) == 0 {
		return false
	}

	for _, db := range remote.Databases {
		receivesLog := db.Sync == ag.SyncSynchronizing || db.Sync == ag.SyncSynchronized
		if !receivesLog || db.Suspended || !db.Joined {
			return false
		}
	}

	return !slices.ContainsFunc(replica.Local.Databases, func(db ag.Database) bool { return db.Suspended })
}
