package decide

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// ruleAbandonedPromotions ends abandoned promotions while the group has a confirmed primary and no operation. A
// FAILOVER that SQL Server has accepted can take effect long after another replica was promoted, and then draw the
// other replicas' votes away from the primary. The rule claims the pass if it takes a replica offline.
func ruleAbandonedPromotions(v *view, d *draft) bool {
	if v.confirmedPrimary() == nil || v.authority.Operation != nil {
		return false
	}

	return v.endAbandonedPromotion(d)
}

// endAbandonedPromotion takes one target of an abandoned promotion offline as soon as it responds, and records that in
// the Lease. It reports whether it did.
func (v *view) endAbandonedPromotion(d *draft) bool {
	if d.swapped || d.disrupted {
		return false
	}

	for i, abandoned := range v.authority.Abandoned {
		if v.abandonedPromotionHasEnded(abandoned) || v.isStillBeingFenced(abandoned) {
			continue
		}

		target := v.snapshot.Find(abandoned.Run.Replica)
		if !isCertainlyRun(target, abandoned.Run) || !hasOtherRole(target) || mayBeRun(target, v.authority.Holder) {
			continue
		}

		next := v.authority.Clone()
		next.Abandoned[i].Ended = true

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

	// Another run, in the same pod or a new one, has another SQL Server process, which starts as RESOLVING
	// (FG 0.3 no. 2).
	isAnotherRun := hasKnownNonce(target.Manager) && target.Manager.Nonce != abandoned.Run.Nonce

	return isAnotherRun && target.Manager.HasVolumeLock
}

// isStillBeingFenced reports whether the grant of an abandoned promotion is still listed as unfenced. Its FAILOVER may
// not have expired then, and the fencing phase is responsible for ending it.
func (v *view) isStillBeingFenced(abandoned ag.AbandonedPromotion) bool {
	for _, grant := range v.authority.Unfenced {
		if grant.Epoch == abandoned.Epoch {
			return true
		}
	}

	return false
}

// updateAbandonedPromotions returns the list of abandoned promotions for the next Lease record, and whether it differs.
// A promotion that has ended gets its target's final sequence number. It is dropped once its target has caught up with
// the primary, and no voter has a higher number that the entry would have to explain.
func (v *view) updateAbandonedPromotions(
	primary *ag.Replica,
	list []ag.AbandonedPromotion,
) (next []ag.AbandonedPromotion, changed bool) {
	primaryHasHighestSequence := v.noVoterIsAhead(primary)

	for _, abandoned := range list {
		target := v.snapshot.Find(abandoned.Run.Replica)
		if primaryHasHighestSequence && target != nil && v.hasCaughtUp(target) {
			changed = true
			continue
		}

		reportsSequence := isReachable(target) && target.Local.Sequence > 0
		if abandoned.After == 0 && v.abandonedPromotionHasEnded(abandoned) && reportsSequence {
			abandoned.Ended = true
			abandoned.After = target.Local.Sequence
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
