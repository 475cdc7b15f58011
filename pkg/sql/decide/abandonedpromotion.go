package decide

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// ruleAbandonedPromotions stops any FAILOVER that the operator has sent and then abandoned. Such a statement can take
// effect long after another replica was promoted, and draw the other replicas' votes away from the primary. The rule
// acts only while the group has a confirmed primary and no role change is in progress.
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
	// A pass may change the Lease record once and have one disruptive action. This step needs both.
	if d.swapped || d.disrupted {
		return false
	}

	for i, abandoned := range v.authority.AbandonedPromotions {
		if v.abandonedPromotionHasEnded(abandoned) || v.isStillBeingFenced(abandoned) {
			continue
		}

		target := v.snapshot.Find(abandoned.Run.Replica)

		// Only the container lifetime (run) that received the FAILOVER can still be executing it. The target is left
		// alone if it is unreachable, is PRIMARY, or may hold the Lease again.
		canTakeOffline := isCertainlyRun(target, abandoned.Run) &&
			hasOtherRole(target) &&
			!mayBeRun(target, v.authority.Holder)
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

// abandonedPromotionHasEnded reports whether the FAILOVER of an abandoned promotion can no longer take effect.
func (v *view) abandonedPromotionHasEnded(abandoned ag.AbandonedPromotion) bool {
	if abandoned.Ended || v.proofOfDeath(abandoned.Run) != "" {
		return true
	}

	target := v.snapshot.Find(abandoned.Run.Replica)
	if !isReachable(target) {
		return false
	}

	// The nonce identifies one lifetime of the container (a run). A new run has a new SQL Server process, which starts
	// as RESOLVING (FG 0.3 no. 2).
	isAnotherRun := hasKnownNonce(target.Manager) && target.Manager.Nonce != abandoned.Run.Nonce

	// The lock on the data volume is exclusive. If the new run holds it, the old run no longer does.
	return isAnotherRun && target.Manager.HasVolumeLock
}

// isStillBeingFenced reports whether the Lease record still lists the target of an abandoned promotion as a former
// holder that may be able to write (Unfenced). The FAILOVER may not have expired then, and the fencing phase of a
// failover is responsible for stopping it.
func (v *view) isStillBeingFenced(abandoned ag.AbandonedPromotion) bool {
	for _, grant := range v.authority.UnfencedGrants {
		if grant.Epoch == abandoned.Epoch {
			return true
		}
	}

	return false
}

// updateAbandonedPromotions returns the list of abandoned promotions for the next Lease record, and whether the list
// has changed. An abandoned promotion is a FAILOVER whose result the operator did not wait for. Its entry explains why
// a replica may have a higher sequence number than the primary.
func (v *view) updateAbandonedPromotions(
	primary *ag.Replica,
	list []ag.AbandonedPromotion,
) (next []ag.AbandonedPromotion, changed bool) {
	primaryHasHighestSequence := v.noVoterIsAhead(primary)

	for _, abandoned := range list {
		target := v.snapshot.Find(abandoned.Run.Replica)
		// Drop the entry once there is no higher sequence number left to explain.
		if primaryHasHighestSequence && target != nil && v.hasCaughtUp(target) {
			changed = true
			continue
		}

		// Once the FAILOVER can no longer take effect, record the number that it has left. After is 0 until then.
		reportsSequence := isReachable(target) && target.Local.Sequence > 0
		if abandoned.SequenceAfter == 0 && v.abandonedPromotionHasEnded(abandoned) && reportsSequence {
			abandoned.Ended = true
			abandoned.SequenceAfter = target.Local.Sequence
			changed = true
		}

		next = append(next, abandoned)
	}

	return next, changed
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
