package decide

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// ruleAbandonedPromotions stops any FAILOVER statement that the operator has sent and then stopped waiting for. Such a
// statement can take effect long after another replica was promoted, and disturb that primary. The rule acts only while
// the group has a primary and no role change is in progress.
func ruleAbandonedPromotions(v *view, d *draft) verdict {
	if v.confirmedPrimary() == nil || v.authority.Operation != nil {
		return tryNextRule
	}

	if v.endAbandonedPromotion(d) {
		return claimPass
	}

	return tryNextRule
}

// endAbandonedPromotion finds a replica on which an abandoned FAILOVER may still be running, and takes that replica
// offline to stop the statement. It records that in the Lease, and reports whether it found such a replica.
func (v *view) endAbandonedPromotion(d *draft) bool {
	// A pass may have only one change of the Lease and one disruptive action, and this step needs both.
	if d.writesLease || d.hasDisruptiveAction {
		return false
	}

	for i, abandoned := range v.authority.AbandonedPromotions {
		if v.abandonedPromotionHasEnded(abandoned) || v.isStillBeingFenced(abandoned) {
			continue
		}

		target := v.snapshot.Find(abandoned.Run.Replica)

		// The target must still be in the run that received the FAILOVER, and respond with a role other than PRIMARY.
		// It must not have been granted the Lease again.
		canTakeOffline := isCertainlyInRun(target, abandoned.Run) &&
			respondsAsNonPrimary(target) &&
			!mayStillBeInRun(target, v.authority.Holder)
		if !canTakeOffline {
			continue
		}

		next := v.authority.Clone()
		next.AbandonedPromotions[i].Ended = true

		d.addAction(ag.TakeOffline{Replica: target.Name, Why: "its promotion was given up"})
		d.addAction(ag.Swap{Next: next, Why: target.Name + " is offline: no FAILOVER is under way there"})
		d.checkAgainSoon("%s to come back", target.Name)

		return true
	}

	return false
}

// abandonedPromotionHasEnded reports whether a FAILOVER that the operator has abandoned can no longer take effect. That
// is so if the Lease says so, or if the container that received the statement has stopped.
func (v *view) abandonedPromotionHasEnded(abandoned ag.AbandonedPromotion) bool {
	if abandoned.Ended || v.proofOfDeath(abandoned.Run) != "" {
		return true
	}

	target := v.snapshot.Find(abandoned.Run.Replica)
	if !isReachable(target) {
		return false
	}

	// The instance manager draws a new nonce at each start. After a restart, SQL Server is RESOLVING (FG 0.3 no. 2).
	isAnotherRun := hasKnownNonce(target.Manager) && target.Manager.Nonce != abandoned.Run.Nonce

	// Only one run can hold the lock on the data volume. If the new run holds it, the old run has stopped.
	return isAnotherRun && target.Manager.HasVolumeLock
}

// isStillBeingFenced reports whether a failover still has to prove that the target of an abandoned promotion cannot
// write. The FAILOVER on that target may not have expired yet, and it is left to the fencing phase to stop it.
func (v *view) isStillBeingFenced(abandoned ag.AbandonedPromotion) bool {
	for _, grant := range v.authority.UnfencedGrants {
		if grant.Epoch == abandoned.Epoch {
			return true
		}
	}

	return false
}

// updateAbandonedPromotions returns the abandoned promotions to keep in the Lease, and whether any entry has changed.
//
// An abandoned promotion is a FAILOVER whose result the operator did not wait for. It may have raised a replica's
// sequence number above the primary's. The entry is kept so that this is not mistaken for a manual promotion.
func (v *view) updateAbandonedPromotions(
	primary *ag.Replica,
	recorded []ag.AbandonedPromotion,
) (kept []ag.AbandonedPromotion, changed bool) {
	primaryHasHighestSequence := v.noVoterIsAhead(primary)

	for _, abandoned := range recorded {
		target := v.snapshot.Find(abandoned.Run.Replica)
		// Drop the entry once there is no higher sequence number left to explain.
		if primaryHasHighestSequence && target != nil && v.hasCaughtUp(target) {
			changed = true
			continue
		}

		// Once the FAILOVER can no longer take effect, store the target's final sequence number. SequenceAfter is 0
		// until then.
		reportsSequence := isReachable(target) && target.Local.Sequence > 0
		if abandoned.SequenceAfter == 0 && v.abandonedPromotionHasEnded(abandoned) && reportsSequence {
			abandoned.Ended = true
			abandoned.SequenceAfter = target.Local.Sequence
			changed = true
		}

		kept = append(kept, abandoned)
	}

	return kept, changed
}

// noVoterIsAhead reports whether all synchronous replicas and the witness respond, and none has a higher sequence
// number than the primary.
func (v *view) noVoterIsAhead(primary *ag.Replica) bool {
	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if replica.Mode == ag.ModeAsynchronous {
			continue
		}

		if !isReachable(replica) || replica.Local.Sequence > primary.Local.Sequence {
			return false
		}
	}

	return true
}
