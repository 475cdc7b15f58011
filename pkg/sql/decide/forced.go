package decide

import (
	"cmp"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// canBeForced reports whether the replica can be the target of a forced failover.
func (v *view) canBeForced(replica *ag.Replica) bool {
	return v.whyCannotForce(replica).isNone()
}

// whyCannotForce returns why the target cannot be promoted even with data loss, or no refusal.
func (v *view) whyCannotForce(target *ag.Replica) refusal {
	switch {
	case target == nil:
		return newRefusal("R12", "it is not in the spec")
	case target.Mode == ag.ModeConfigurationOnly:
		return newRefusal("R12", "it is %s", modeText(target.Mode))
	case !isReachable(target):
		return newRefusal("R12", "%s", unreachableText(target))
	case !v.isExpectedServer(target):
		return v.whyNotExpectedServer(target)
	case target.Fenced:
		return newRefusal("R12", "it is fenced")
	case runOf(target).IsEmpty():
		return newRefusal("R12", "its instance manager does not answer: no run can be granted the Lease")
	}

	for _, db := range target.Local.Databases {
		if db.IsUndoing() {
			return newRefusal("R12", "database %s is %s: forcing it now can leave it unable to start (FG 4.9)",
				db.Name, db.Sync)
		}

		if !isInGroup(target, db.Name) {
			return newRefusal("R12",
				"its copy of database %s does not belong to the group: it would be PRIMARY without that database",
				db.Name)
		}
	}

	return refusal{}
}

// isInGroup reports whether the replica's copy of a database belongs to the group. A copy does not while it is being
// seeded, or after the group was dropped on the replica and the copy has not joined again (FG 1.7).
func isInGroup(replica *ag.Replica, database string) bool {
	for _, db := range replica.Local.UserDatabases {
		if db.Name == database {
			return db.InGroup
		}
	}

	return false
}

// startForcedFailover begins a forced failover by granting the Lease to the target. There is no election, because a
// person or the allowDataLoss policy has accepted the data loss. The promotion follows in a later pass, when the old
// primary is fenced. request is nil if the policy has decided.
func (v *view) startForcedFailover(d *draft, target *ag.Replica, cause string, request *ag.Request) verdict {
	const targetSealSuffices = true // Only the target's instance manager must stop confirming the old primary.

	grant := grantOptions{to: target}
	if v.proofOfDeath(v.authority.Holder) != "" {
		grant.proofAgainstHolder = ag.ProofDeath
	}

	timeLimit := v.timing.FailoverWait() + recoverySlackSeconds*second
	next := v.grantLease(grant)
	next.Operation = v.newOperation(
		ag.OperationForced, ag.PhaseFencing, v.authority.LastPrimary, target.Name, cause, timeLimit, request,
	)

	d.addAction(v.sealManagers(target, next.Epoch, targetSealSuffices))
	d.addAction(ag.Swap{
		Next:   next,
		Why:    "force " + target.Name + ": " + cause,
		Result: runningResult(next.Operation),
	})
	d.addEvent(ag.EventWarning, ag.EventGranted, "Forcing %s to primary; what it lacks is lost: %s", target.Name, cause)

	// Warn if the old primary is cut off together with replicas that let it keep writing.
	if why := v.whyHolderMayStillWrite(); why != "" {
		d.addEvent(ag.EventWarning, ag.ReasonTwoPrimaries,
			"While it is cut off, %s, beside %s: stop its server or its node to end that", why, target.Name)
	}

	d.checkAgainSoon("the fence")

	return claimPass
}

// restartInterruptedForce starts a forced failover again, after it was interrupted and its target has now
// won an election. A plain FAILOVER would lose the same commits, but would neither suspend the other
// copies nor record the loss.
func (v *view) restartInterruptedForce(d *draft, target *ag.Replica, request *ag.Request) verdict {
	cause := "the forced failover to " + target.Name + " was interrupted"

	// A person's request that gets here has asked for a failover without data loss, so it is refused.
	if request != nil {
		return d.answerRequest(request, ResultRefused, ag.ReasonNoSafeCandidate,
			"%s", explainf("%s, and cannot be finished without data loss", cause).with(v.forceTo(target.Name)))
	}

	if refused := v.whyCannotForce(target); refused.applies() {
		d.addExplainedBlock(ag.ReasonNoSafeCandidate, refused.rule, target.Name,
			explainf("%s, and cannot be finished: %s", cause, refused.why).
				with(instruct("Bring back %s. The forced failover then continues", target.Name), v.lastResortSteps()))

		return claimPass
	}

	return v.startForcedFailover(d, target, cause, nil /* no request */)
}

// continueForcedFencing takes the next step in the fencing phase of a forced failover. It promotes the target once no
// earlier holder of the Lease can write. Unlike a normal failover, it holds no election and does not wait for the
// secondaries to leave the old primary.
func (v *view) continueForcedFencing(d *draft, op *ag.Operation) verdict {
	const targetSealSuffices = true

	target := v.snapshot.Find(op.Target)
	// The target cannot be forced now, or has restarted since it got the Lease. Wait for it until the deadline.
	if refused := v.whyCannotForce(target); refused.applies() || !isCertainlyInRun(target, v.authority.Holder) {
		if v.isOverdue(op) {
			return v.cancelForcedFailover(d, op, target, cmp.Or(refused.why, "the target restarted"))
		}

		d.reportFinding(op.Target, ag.SymptomNone, "%s", cmp.Or(refused.why, "it restarted"))
		d.checkAgainSoon("%s to be ready", op.Target)

		return claimPass
	}

	// Each of the following steps returns true if it has acted or must wait, which ends this pass.
	if v.recordManualForceBeforeFence(d, op, target) {
		return claimPass
	}

	fences := v.fencesOfOldHolders()
	// A requested force is canceled if a replica can be promoted without data loss by now.
	if v.takeOldPrimaryOffline(d, fences, target.Name) || v.cancelUnneededForce(d, op) {
		return claimPass
	}

	if v.awaitFence(d, fences) {
		return claimPass
	}

	return v.sendPromotion(d, op, target, targetSealSuffices, fences)
}

// forceIfPolicyAllows starts a forced failover if the allowDataLoss policy calls for one, and reports whether it did.
// This is the only way in which the operator accepts data loss by itself. The group must have been unable to commit for
// the whole grace period (forceFailoverGracePeriodSeconds).
func (v *view) forceIfPolicyAllows(d *draft) bool {
	if !v.policy.AllowDataLoss || v.previousMemory.BlockedSince.IsZero() {
		return false
	}

	// Automatic failover is off, and the operation may promote no replica but the last primary.
	if op := v.authority.Operation; op != nil && v.mayOnlyRepromote(op) {
		return false
	}

	// A person must choose if an earlier forced failover has left the replicas with different data.
	if v.awaitChoiceOfHistory(d) {
		return false
	}

	// One second is added, because the status stores times in whole seconds.
	gracePeriod := v.policy.ForceAfter + second
	if remaining := gracePeriod - v.now.Sub(v.lastPossibleCommit(d)); remaining > 0 {
		d.checkAgainIn(remaining, "the grace period before a forced failover")
		return false
	}

	// Some replica has not reported its databases yet, and may turn out to have every commit.
	if v.snapshot.IsPartial() {
		d.checkAgainSoon("the replicas with slow views, which may make a loss unnecessary")
		return false
	}

	if why := v.whyHolderMayStillWrite(); why != "" {
		d.addBlock(ag.ReasonOldPrimaryNotFenced, "R22", v.authority.Holder.Replica,
			"no replica is forced to primary: %s", why)

		return false
	}

	target := v.chooseReplicaToForce(d)
	if target == nil {
		return false
	}

	cause := "allowDataLoss: no replica could be promoted without data loss for " +
		humanize.Duration(v.policy.ForceAfter)

	v.startForcedFailover(d, target, cause, nil /* no request */)

	return true
}

// chooseReplicaToForce returns the replica whose forced promotion loses the fewest commits, or nil. It skips a replica
// that may lose more than maxReplicationLagSeconds allows, and adds a block that says so.
func (v *view) chooseReplicaToForce(d *draft) *ag.Replica {
	var best *ag.Replica

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if v.policyOf(replica.Name) == nil || !v.canBeForced(replica) || v.laterPrimaryThan(replica) != "" {
			continue
		}

		// The newest primary lacks no commit, so neither the limit nor a comparison is needed.
		if v.wasNewestPrimary(replica) {
			return replica
		}

		if why := v.whyLossExceedsLimit(replica); why != "" {
			d.addBlock(ag.ReasonDataLossNotBounded, noSafetyRule, replica.Name, "it is not forced: %s", why)
			continue
		}

		if best == nil || v.losesLess(replica, best) {
			best = replica
		}
	}

	return best
}

// wasNewestPrimary reports whether the replica is the most recent one that was or may have been primary, and still has
// its data. Such a replica lacks no commit, so forcing it loses nothing.
func (v *view) wasNewestPrimary(replica *ag.Replica) bool {
	if !v.isNewestPossiblePrimary(replica.Name) || v.hasUnknownLaterPromotion(replica.Local.Sequence) {
		return false
	}

	return v.isAsynchronousOrOnOwnVolume(replica) && !v.trailsAfterUnfinishedForce(replica)
}

// trailsAfterUnfinishedForce reports whether the replica's forced promotion seems never to have happened, and another
// replica is a better choice: it can be forced, has more transaction log, and its configuration is not older.
func (v *view) trailsAfterUnfinishedForce(target *ag.Replica) bool {
	// Only a forced failover promotes an asynchronous replica. That still holds when the Lease's notes are lost.
	isUnconfirmedAsynchronous := target.Mode == ag.ModeAsynchronous &&
		target.Name != v.authority.LastPrimary && target.Name != v.lastConfirmedPrimary()
	if !isUnconfirmedAsynchronous && !v.isForceUnfinished(target.Name) {
		return false
	}

	return slices.ContainsFunc(v.replicasWorthForcing(), func(other *ag.Replica) bool {
		isAhead := isStrictlyBehind(target, other) && target.Local.Sequence <= other.Local.Sequence
		return isAhead && v.isAsynchronousOrOnOwnVolume(other)
	})
}

// isAsynchronousOrOnOwnVolume reports whether the replica can be assumed to still have its data. A synchronous replica
// must respond with the volume that the Lease records for it. The Lease records no volume for an asynchronous replica,
// so that one always passes.
func (v *view) isAsynchronousOrOnOwnVolume(replica *ag.Replica) bool {
	return replica.Mode == ag.ModeAsynchronous || v.respondsOnOwnVolume(replica)
}

// lastPossibleCommit returns the latest moment at which any replica can have acknowledged a commit. The grace period
// before an automatic forced failover counts from then.
//
// It is at least the moment at which the group was found blocked. It is later if a primary may have kept writing
// unseen.
func (v *view) lastPossibleCommit(d *draft) time.Time {
	memory := &d.nextMemory
	op := v.authority.Operation
	latest := laterOf(v.previousMemory.BlockedSince, v.failsafeValidUntil())

	switch {
	case !memory.NoPrimarySince.IsZero():
		return laterOf(latest, memory.NoPrimarySince) // Since then there has certainly been no primary.
	case op != nil && op.Phase != ag.PhasePromoting:
		return v.now // A former holder of the Lease is not fenced yet, and may be writing now.
	case op != nil && len(op.Steps) > 0:
		latest = laterOf(latest, op.Steps[len(op.Steps)-1].At) // The operation's last step sent FAILOVER.
	}

	if v.holderState() != holderUnreachable {
		return latest
	}

	// An unreachable holder may have written for one failover wait after its last renewal.
	lastRenewal := v.now.Add(-v.timeSince(v.watchSoFar.RenewalSeenAt))

	// This process may have started after that renewal. The stored failure of the primary survives a restart, and can
	// show that the same renewal is older.
	failure := memory.PrimaryFailure
	if failure != nil && failure.RenewalStamp == v.authority.RenewalStamp && failure.Since.Before(lastRenewal) {
		lastRenewal = failure.Since // An earlier controller had already seen the same renewal then.
	}

	return laterOf(latest, lastRenewal.Add(v.timing.FailoverWait()))
}

// failsafeValidUntil returns when the last failsafe confirmation of the Lease holder expires, or the zero time if there
// was none. Such a confirmation comes from another instance manager, and lets a primary keep writing without the API
// server. It counts even if the holder has died since.
func (v *view) failsafeValidUntil() time.Time {
	var until time.Time

	holderIsDead := v.holderState() == holderDead

	for i := range v.snapshot.Replicas {
		manager := v.snapshot.Replicas[i].Manager
		if manager.Reach != ag.ReachOK {
			continue
		}

		switch {
		case manager.HasConfirmedFailsafe():
			until = laterOf(until, v.now.Add(v.timing.ProofValidity-manager.LastFailsafeAgo))
		case !holderIsDead:
			// A manager forgets its confirmations when it restarts, so assume one just before its start. That is not
			// needed for a dead holder, whose death shows when it stopped writing.
			until = laterOf(until, v.now.Add(v.timing.ProofValidity-manager.StartedAgo))
		}
	}

	return until
}

// laterOf returns the later of two times.
func laterOf(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}

	return b
}

// whyHolderMayStillWrite returns why the present holder could keep writing even if it lost the Lease now, or "". A
// primary keeps writing while enough other instance managers confirm it. If the operator can reach neither the holder
// nor those managers, it cannot tell them to stop (R22).
func (v *view) whyHolderMayStillWrite() string {
	holder := v.authority.Holder
	if holder.IsEmpty() || v.holderState() != holderUnreachable || v.testOmits(ag.RuleAutomaticForceNeedsSeals) {
		return ""
	}

	var unreachable []string

	for _, name := range withoutName(v.authority.CommitRule.Names(), holder.Replica) {
		if replica := v.snapshot.Find(name); replica == nil || replica.Manager.Reach != ag.ReachOK {
			unreachable = append(unreachable, name)
		}
	}

	return v.whyFailsafeCanContinue(holder.Replica, unreachable)
}

// losesLess reports whether forcing the replica probably loses fewer commits than forcing the other replica. The first
// difference decides: being synchronous, having been primary or followed a later one, not being stale, a higher
// sequence number, and more transaction log.
func (v *view) losesLess(replica, other *ag.Replica) bool {
	isSynchronous := replica.Mode == ag.ModeSynchronous
	otherIsSynchronous := other.Mode == ag.ModeSynchronous

	if isSynchronous != otherIsSynchronous {
		return isSynchronous
	}

	if leads := v.leadsEvenIfStale(replica, other); leads || v.leadsEvenIfStale(other, replica) {
		return leads
	}

	// Staleness comes before the sequence number, which an abandoned promotion may have raised on a stale replica. It
	// is ignored if one of the two is the last primary, which becomes stale just by losing the Lease.
	isStale := slices.Contains(v.authority.StaleReplicas, replica.Name)
	otherIsStale := slices.Contains(v.authority.StaleReplicas, other.Name)
	eitherIsLastPrimary := v.authority.LastPrimary == replica.Name || v.authority.LastPrimary == other.Name

	if isStale != otherIsStale && !eitherIsLastPrimary {
		return otherIsStale
	}

	// Here either both replicas are synchronous, or neither is. The sequence numbers of asynchronous
	// replicas are not compared.
	if isSynchronous && replica.Local.Sequence != other.Local.Sequence {
		return replica.Local.Sequence > other.Local.Sequence
	}

	return isStrictlyBehind(other, replica)
}
