package decide

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// recoverySlackSeconds is how many seconds an operation may take beyond the failover wait. It covers the passes and the
// recovery of the databases, which took up to 25 s in slow promotions (FG 4.6).
const recoverySlackSeconds = 60

// startFailover begins a failover to the winner of the first election. The winner is only nominated: it gets the Lease,
// but is not promoted yet. The election is repeated before any replica is promoted (R10).
func (v *view) startFailover(
	d *draft,
	elected election,
	kind ag.OperationKind,
	cause string,
	request *ag.Request,
) verdict {
	// Unless a person asks for it, an unreachable holder loses the Lease only because it has stopped renewing it.
	forMissedRenewals := v.holderState() == holderUnreachable && request == nil

	return v.nominateWinner(d, elected, kind, cause, request, forMissedRenewals)
}

// nominateWinner gives the Lease to the winner without promoting it yet, and records an operation in the fencing phase.
// With forMissedRenewals, that write fails if the present holder renews the Lease in the meantime.
func (v *view) nominateWinner(
	d *draft,
	elected election,
	kind ag.OperationKind,
	cause string,
	request *ag.Request,
	forMissedRenewals bool,
) verdict {
	winner := v.snapshot.Find(elected.winner)
	// The winner was already sent a forced FAILOVER and may lack commits, so this is no lossless failover.
	if v.isForceUnfinished(winner.Name) {
		return v.finishForced(d, winner, request)
	}

	grant := grantOptions{to: winner, forMissedRenewals: forMissedRenewals}
	if v.proofOfDeath(v.authority.Holder) != "" {
		grant.previousEndedBy = ag.ProofDeath
	}

	timeLimit := v.timing.FailoverWait() + recoverySlackSeconds*second // D is the failover wait.
	next := v.grantLease(grant)
	next.Operation = v.newOperation(
		kind, ag.PhaseFencing, v.authority.LastPrimary, winner.Name, cause, timeLimit, request,
	)

	// The seal tells the instance managers to stop confirming the old primary. It comes first: if too few accept it,
	// the Lease is not written (R22).
	d.addAction(v.sealManagers(winner, next.Epoch, elected.reliesOnLastPrimary))
	d.addAction(ag.Swap{
		Next:           next,
		Why:            fmt.Sprintf("%s nominated: %s", winner.Name, cause),
		RenewalsMatter: forMissedRenewals,
		Result:         runningResult(next.Operation),
	})
	d.addEvent(ag.EventWarning, ag.EventGranted, "Nominated %s: %s", winner.Name, cause)
	d.checkAgainSoon("the grant to %s", winner.Name)

	return claimPass
}

// continueFencing takes the next step of a failover whose nominee holds the Lease and is not promoted yet. The nominee
// is promoted in the first pass in which it wins the election again (R10), every earlier holder is proven unable to
// write (R8, R9), and enough secondaries have stopped following the old primary (R11).
func (v *view) continueFencing(d *draft, op *ag.Operation) verdict {
	if op.Kind == ag.OperationForced {
		return v.continueForcedFencing(d, op)
	}

	// The failed target is looked up first, because the next line can remove it from the record.
	failedTarget := v.failedTarget(op)
	v = v.withoutIneffectivePromotions()

	// A fence is open while a former holder of the Lease may still write. With none open, there is no primary.
	fences := v.fencesOfOldHolders()
	if _, anyIsOpen := longestOpenFence(fences); !anyIsOpen {
		v.noteNoPrimary(d)
	}

	elected := v.repeatElection(op, failedTarget)

	noOtherReplicaWins := elected.winner == "" || elected.winner == v.authority.LastPrimary
	if noOtherReplicaWins && v.lastPrimaryIsBack() {
		return v.returnLease(d, op)
	}

	if premature := v.prematurePrimary(); premature != nil {
		return v.demotePrematurePrimary(d, op, premature)
	}

	if elected.winner == "" {
		return v.continueWithoutWinner(d, op, elected)
	}

	winner := v.snapshot.Find(elected.winner)
	// Another replica has won this time, or the nominee has restarted since it got the Lease.
	if elected.winner != v.authority.Holder.Replica || !isCertainlyRun(winner, v.authority.Holder) {
		return v.nominateAnother(d, op, elected, winner)
	}

	return v.fenceAndPromote(d, op, elected, fences)
}

// withoutIneffectivePromotions returns a view whose Lease record omits each abandoned promotion that provably never
// took effect. Abandoning a promotion lists its target as a possible primary and as stale, in case the FAILOVER worked.
// If it did not, both entries are removed, so the target counts in elections again.
func (v *view) withoutIneffectivePromotions() *view {
	corrected := v

	for _, grant := range v.authority.UnfencedGrants {
		if corrected.isProvenNeverPrimary(grant) {
			corrected = corrected.withRecord(func(record *ag.Authority) {
				record.StaleReplicas = withoutName(record.StaleReplicas, grant.Run.Replica)
				undoPromotion(record, withoutName(record.MaybePrimary, grant.Run.Replica))
			})
		}
	}

	return corrected
}

// repeatElection holds the election again during the fencing phase. The old primary may have acknowledged more commits
// since the first election, so another replica may be the best now (R10). The replica named by avoid wins only if there
// is no other candidate.
func (v *view) repeatElection(op *ag.Operation, avoid string) election {
	elected := v.holdElection(electionOptions{
		requestedByPerson: op.RequestID != "",
		avoid:             avoid,
		prefer:            cmp.Or(v.prematureNominee(), v.restartedNominee(op)),
		onlyLastPrimary:   v.mayOnlyRepromote(op),
	})

	// Only tests take this branch. They keep the first winner, to show why the election is repeated.
	if v.omits(ag.RuleElectAgainAfterFence) {
		if target := v.snapshot.Find(op.Target); target != nil && !runOf(target).IsEmpty() {
			elected.winner = op.Target
		}
	}

	return elected
}

// continueWithoutWinner handles a repeated election that no replica wins. A person's request or the allowDataLoss
// policy can then force a failover. An operation that may only promote the last primary again is canceled. Otherwise
// the operation stays blocked.
func (v *view) continueWithoutWinner(d *draft, op *ag.Operation, elected election) verdict {
	if request := v.forceRequestedMeanwhile(op); request != nil {
		return v.startRequestedForce(d, request, nil)
	}

	if v.mayOnlyRepromote(op) {
		// No FAILOVER was sent in this epoch, so canceling is safe, and it lets a person choose another replica.
		return v.cancelOperation(d, op, elected.why)
	}

	blockOnElection(d, elected)
	v.forceByPolicy(d)

	return claimPass
}

// fenceAndPromote takes the next step toward promoting the replica that holds the Lease and has won the repeated
// election. It takes earlier holders offline. It collects promises, in which secondaries confirm that they no longer
// follow the old primary (R11). It waits until no earlier holder can write (R9), and then promotes.
func (v *view) fenceAndPromote(d *draft, op *ag.Operation, elected election, fences []fence) verdict {
	nominee := v.snapshot.Find(elected.winner)

	// Each of these returns true if it has added an action. The next pass continues from its effect.
	if v.takeOldPrimaryOffline(d, fences, nominee.Name) ||
		v.retractOffline(d, op) ||
		v.takeAbandonedTargetOffline(d, op, fences) {
		return claimPass
	}

	promises := v.checkPromises(nominee, fences)
	if !promises.areSufficient {
		if len(promises.toAsk) > 0 {
			v.requestPromises(d, op, promises)
			return claimPass
		}

		// All replicas that respond have promised, and they are too few.
		if request := v.forceRequestedMeanwhile(op); request != nil {
			return v.startRequestedForce(d, request, nil)
		}
	}

	// Too few promises are reported as a block only after this wait, in which missing replicas may return.
	if v.awaitFence(d, fences) {
		return claimPass
	}

	if !promises.areSufficient {
		d.addBlock(ag.ReasonPromiseMissing, "R11", "",
			"%s; bring back the others; if that is not possible, force a failover%s",
			promises.why, v.forceAdvice(nominee.Name))

		return claimPass
	}

	return v.sendPromotion(d, op, nominee, elected.reliesOnLastPrimary, fences)
}

// forceRequestedMeanwhile returns a new request for a failover with data loss that arrived during this operation, or
// nil. That is the request which the block suggests when no replica can be elected.
func (v *view) forceRequestedMeanwhile(op *ag.Operation) *ag.Request {
	request := v.input.Request
	if request == nil || request.Kind != requestFailover || !request.AllowDataLoss {
		return nil
	}

	if request.ID == op.RequestID || request.ID == v.previousMemory.HandledRequest {
		return nil
	}

	return request
}

// prematurePrimary returns a replica that is PRIMARY too early, during the fencing phase, or nil. Usually that is the
// nominee, which holds the Lease but has not been sent FAILOVER. If the Lease was lost and its holder is unknown, it
// can be any replica that is not listed as an earlier holder.
func (v *view) prematurePrimary() *ag.Replica {
	for _, primary := range v.replicasInPrimaryRole() {
		if isCertainlyRun(primary, v.authority.Holder) || (v.hasUnknownHolder() && !v.isUnfenced(primary.Name)) {
			return primary
		}
	}

	return nil
}

// prematureNominee returns the name of the nominee (the replica that holds the Lease and awaits promotion) in one
// special case, and otherwise "". The Lease was lost and recreated without a last primary, and the nominee was then
// found PRIMARY too early.
//
// The election prefers this nominee to an equal replica. If it were replaced, it would become stale and no longer
// count. But after a lost Lease, an election needs every replica to count.
func (v *view) prematureNominee() string {
	nominee := v.authority.Holder.Replica
	if v.authority.LastPrimary == "" && slices.Contains(v.authority.MaybePrimary, nominee) {
		return nominee
	}

	return ""
}

// demotePrematurePrimary takes a replica offline that is PRIMARY before the earlier holders are fenced. That discards
// nothing, and the next pass repeats the election.
//
// The replica may have acknowledged commits, so it is recorded as a possible primary and does not become stale.
func (v *view) demotePrematurePrimary(d *draft, op *ag.Operation, premature *ag.Replica) verdict {
	if premature.Name != v.authority.LastPrimary && !slices.Contains(v.authority.MaybePrimary, premature.Name) {
		next := v.authority.Clone()
		next.MaybePrimary = append(next.MaybePrimary, premature.Name)

		// After a lost Lease, the cause may be a late FAILOVER of the operator. Otherwise a person has sent it. The
		// replica's new sequence number then proves nothing, so the entry has the number from before.
		if !v.hasUnknownHolder() {
			next.ManualPromotions = append(next.ManualPromotions, v.manualPromotionOf(premature))
		}

		next.Operation = v.withStep(op, op.Phase,
			"%s is PRIMARY already; it is taken offline until the earlier holders are fenced", premature.Name)
		d.addAction(ag.Swap{Next: next, Why: premature.Name + " is PRIMARY before the earlier holders are fenced"})
	}

	demotePrimary(d, premature, "it is PRIMARY before the earlier holders are fenced")

	return claimPass
}

// failedTarget returns the replica whose promotion this operation has tried and aborted, or "". The election avoids it
// while there is another candidate.
func (v *view) failedTarget(op *ag.Operation) string {
	// Each promotion appends its target to MaybePrimary, so the last entry is the latest attempt.
	if op.AbortReason != "" && len(v.authority.MaybePrimary) > 0 {
		return v.authority.MaybePrimary[len(v.authority.MaybePrimary)-1]
	}

	return ""
}

// longestOpenFence returns the earlier holder that will take longest to be proven unable to write, and whether any
// still lacks that proof. A fence is the state of this proof for one holder, and is open until the proof exists.
func longestOpenFence(fences []fence) (fence, bool) {
	var longest fence
	found := false

	for _, current := range fences {
		if current.proof != ag.ProofNone {
			continue
		}

		// For an open fence, 0 does not mean that the wait is over. It means that no wait is long enough.
		waitingCannotHelp := current.remaining == 0
		if !found || current.remaining > longest.remaining || waitingCannotHelp {
			longest = current
			found = true
		}
	}

	return longest, found
}

// awaitFence reports whether the promotion must wait, because an earlier holder may still be able to write (R9). If
// the failover wait will end that, it adds a finding. If waiting cannot, it adds a block.
func (v *view) awaitFence(d *draft, fences []fence) bool {
	open, found := longestOpenFence(fences)
	if !found {
		return false
	}

	replica := open.grant.Run.Replica
	// An earlier FAILOVER is still waiting on that server, and could make it PRIMARY later (R21).
	if v.abandonedFailoverWaits(open.grant) {
		v.blockOnAbandonedFailover(d, replica)
		return true
	}

	name := cmp.Or(replica, "an unknown holder")
	if open.remaining > 0 {
		d.reportFinding(replica, ag.SymptomNone, "R9: %s lost the Lease and is not fenced yet: %s", name, open.why)
		d.checkAgainExactlyIn(open.remaining, "the write lease of %s to end", name)

		return true
	}

	d.addBlock(ag.ReasonOldPrimaryNotFenced, "R9", replica, "%s lost the Lease and is not fenced: %s", name, open.why)
	d.checkAgainSoon("proof that %s has ended", name)

	return true
}

// takeOldPrimaryOffline takes an earlier holder offline that still reports PRIMARY, and reports whether there is one.
// Its new role in a later snapshot is the quickest proof that it cannot write.
func (v *view) takeOldPrimaryOffline(d *draft, fences []fence, nominee string) bool {
	for _, old := range fences {
		replica := v.snapshot.Find(old.grant.Run.Replica)
		if isPrimary(replica) && replica.Name != nominee {
			d.addAction(ag.TakeOffline{
				Replica: replica.Name,
				Why:     "it is PRIMARY and lost the Lease",
				Guard:   ag.Guard{Role: ag.RolePrimary},
			})
			d.checkAgainSoon("%s to be offline", replica.Name)

			return true
		}
	}

	return false
}

// lastPrimaryIsBack reports whether the last primary responds as the only PRIMARY and can be granted the Lease, and no
// other replica was told to become PRIMARY since.
func (v *view) lastPrimaryIsBack() bool {
	last := v.snapshot.Find(v.authority.LastPrimary)
	if !isPrimary(last) || runOf(last).IsEmpty() {
		return false
	}

	return len(v.authority.MaybePrimary) == 0 && len(v.replicasInPrimaryRole()) == 1
}

// offlineTimeout is how long the fencing phase tries to take an abandoned target offline that the failover wait has
// fenced already. That OFFLINE is tidy, but adds no safety. Missing promises become a block after the same time.
const offlineTimeout = 60 * second

// takeAbandonedTargetOffline takes the target of an abandoned promotion offline, to end a FAILOVER that may still be
// in progress there (R21), and records that in the Lease. It reports whether there is such a target.
func (v *view) takeAbandonedTargetOffline(d *draft, op *ag.Operation, fences []fence) bool {
	for i, old := range fences {
		if !v.isAbandonedTargetDueForOffline(old) {
			continue
		}

		target := old.grant.Run.Replica
		next := v.authority.Clone()
		next.UnfencedGrants[i].TakenOffline = true

		for j := range next.AbandonedPromotions {
			if next.AbandonedPromotions[j].Epoch == old.grant.Epoch {
				next.AbandonedPromotions[j].Ended = true
			}
		}

		next.Operation = v.withStep(op, op.Phase, "%s is offline: no FAILOVER is under way there", target)
		d.addAction(ag.TakeOffline{Replica: target, Why: "its promotion was given up"})
		d.addAction(ag.Swap{Next: next, Why: target + " is offline: no FAILOVER is under way there"})
		d.checkAgainSoon("the proof that %s is not PRIMARY", target)

		return true
	}

	return false
}

// isAbandonedTargetDueForOffline reports whether this earlier holder of the Lease should be taken offline now, to end a
// FAILOVER that the operator sent to it (grant.Promoted) and then abandoned. That is done once (grant.Offline), and
// only when the OFFLINE is sure to end the FAILOVER.
func (v *view) isAbandonedTargetDueForOffline(old fence) bool {
	// OFFLINE is needed while nothing proves that the target cannot write. If the failover wait has proven that,
	// OFFLINE only tidies up, and is tried for a limited time.
	isUseful := old.proof == ag.ProofNone || (old.proof == ag.ProofTime && v.timeInPhase() <= offlineTimeout)
	if !isUseful || !old.grant.MayBePromoted || old.grant.TakenOffline {
		return false
	}

	target := v.snapshot.Find(old.grant.Run.Replica)
	if !isCertainlyRun(target, old.grant.Run) || !hasOtherRole(target) {
		return false
	}

	// A FAILOVER that can still arrive, or that waits on the server, can take effect after the OFFLINE.
	statementHasExpired := v.timeSince(v.sightingOf(old.grant.Epoch).Seen) >= v.statementExpiry()

	return statementHasExpired && !v.abandonedFailoverWaits(old.grant)
}

// returnLease aborts the failover and grants the Lease back to the last primary, which responds again and is still
// PRIMARY. It is called only if no other replica wins the election.
func (v *view) returnLease(d *draft, op *ag.Operation) verdict {
	last := v.snapshot.Find(v.authority.LastPrimary)

	grant := grantOptions{to: last}
	if v.nomineeReportsOtherRole() {
		grant.previousEndedBy = ag.ProofDemoted
	}

	next := v.grantLease(grant)
	next.Operation = nil
	next.StaleReplicas = withoutName(next.StaleReplicas, last.Name)

	d.addAction(ag.Swap{
		Next:   next,
		Why:    last.Name + " is PRIMARY still and gets the Lease back",
		Change: v.historyEntry(op, last.Name, ag.ChangeAborted, next.Epoch),
		Result: v.failedResult(op, "the last primary is back"),
	})
	d.checkAgainSoon("the next check")

	return claimPass
}

// nomineeReportsOtherRole reports whether the run that holds the Lease responds and is not PRIMARY. In the fencing
// phase that proves that it cannot write, because it has not been sent FAILOVER under this grant.
func (v *view) nomineeReportsOtherRole() bool {
	nominee := v.leaseHolder()
	return isCertainlyRun(nominee, v.authority.Holder) && hasOtherRole(nominee)
}

// nominateAnother passes the Lease to the winner of the repeated election. The winner is another replica than the one
// that holds the Lease, or the same replica after a restart. Proofs that earlier holders cannot write are kept.
func (v *view) nominateAnother(d *draft, op *ag.Operation, elected election, winner *ag.Replica) verdict {
	grant := grantOptions{to: winner}
	switch {
	case v.proofOfDeath(v.authority.Holder) != "":
		grant.previousEndedBy = ag.ProofDeath
	case v.nomineeReportsOtherRole():
		grant.previousEndedBy = ag.ProofDemoted
	}

	why := winner.Name + " has the better numbers now"
	if winner.Name == op.Target {
		why = winner.Name + " is another run now"
	}

	next := v.grantLease(grant)
	next.Operation = v.withStep(op, ag.PhaseFencing, "%s: nominated", why)
	next.Operation.Target = winner.Name

	// The instance managers must stop confirming earlier holders before the Lease is written (R22).
	d.addAction(v.sealManagers(winner, next.Epoch, elected.reliesOnLastPrimary))
	d.addAction(ag.Swap{Next: next, Why: why})
	d.checkAgainSoon("the grant to %s", winner.Name)

	return claimPass
}

// sendPromotion moves the operation to the promoting phase, and sends FAILOVER right after that write of the Lease,
// because the statement's expiry counts from the write (R5). The caller has made sure that no earlier holder can write.
//
// Enough instance managers must be sealed, which means that they no longer confirm an old primary (R22). If too few
// are, it seals them instead of promoting. With onlyOwnSeal, the target's manager is enough.
func (v *view) sendPromotion(d *draft, op *ag.Operation, target *ag.Replica, onlyOwnSeal bool, fences []fence) verdict {
	if why := v.whySealsAreMissing(target, v.authority.Epoch, onlyOwnSeal); why != "" {
		d.addAction(v.sealManagers(target, v.authority.Epoch, onlyOwnSeal))
		d.addBlock(ag.ReasonManagersNotSealed, "R22", "", "%s", why)

		return claimPass
	}

	next := v.authority.Clone()
	next.UnfencedGrants = nil
	next.ManualPromotions = nil
	next.CommitRule = v.weakerCommitRule(target)

	if op.Kind == ag.OperationForced {
		// The others may have commits that the target lacks and that are now lost. None of them counts until it has
		// caught up with the target.
		v.markAllStaleExcept(&next, target)
	}

	v.markAbsentStale(&next, target)

	promote := v.promotionStatement(op, &next, target)
	next.Sequences = v.highestSequences()

	if !v.isOnlyPossiblePrimary(target.Name) {
		next.MaybePrimary = append(keepLastOccurrences(next.MaybePrimary), target.Name)
	}

	// The new phase is written before FAILOVER is sent, so any controller knows that the target may be PRIMARY.
	next.Operation = v.withStep(op, ag.PhasePromoting, "promote %s%s", target.Name, fencedText(fences))
	next.Operation.SequenceBefore = v.sequenceBeforePromotion(op, target)

	d.addAction(ag.Swap{Next: next, Why: "promote " + target.Name})
	d.addAction(promote)
	d.addEvent(ag.EventNormal, ag.EventPromoted, "Promoting %s (epoch %d)", target.Name, v.authority.Epoch)
	d.checkAgainSoon("%s to become PRIMARY", target.Name)

	return claimPass
}

// sequenceBeforePromotion returns the value for Operation.SequenceBefore: the target's sequence number, which shows
// later whether the promotion took effect. It returns 0 if the target is forced or may have been primary before,
// because the number then tells nothing about the commits that the target has.
func (v *view) sequenceBeforePromotion(op *ag.Operation, target *ag.Replica) int64 {
	mayHaveBeenPrimary := target.Name == v.authority.LastPrimary ||
		slices.Contains(v.authority.MaybePrimary, target.Name)
	if op.Kind == ag.OperationForced || mayHaveBeenPrimary {
		return 0
	}

	return target.Local.Sequence
}

// failoverStatement returns the action that runs FAILOVER on the target, provided that its role and sequence number
// are still the observed ones. With clusterType NONE, SQL Server has only the forced form. A switchover still loses
// nothing then, because it has compared both replicas after the old primary went offline (R20).
func (v *view) failoverStatement(target *ag.Replica, epoch int64, force, lossless bool) ag.Promote {
	return ag.Promote{
		Replica:  target.Name,
		Epoch:    epoch,
		Lease:    v.policy.WriteLeaseFor(target),
		Force:    force || !v.policy.IsClusterTypeExternal,
		Lossless: lossless,
		Guard:    ag.Guard{Role: target.Local.Role, Sequence: target.Local.Sequence},
	}
}

// fencedText lists the proof for each earlier holder, as a suffix for a step of the operation.
func fencedText(fences []fence) string {
	text := ""
	for _, old := range fences {
		text += fmt.Sprintf("; %s fenced: %s", cmp.Or(old.grant.Run.Replica, "an unknown holder"), old.why)
	}

	return text
}

// blockOnElection reports why an election has no winner, with a block for the group and a finding for each refusal.
func blockOnElection(d *draft, elected election) {
	d.addBlock(elected.reason, elected.rule, "", "%s", elected.why)

	for _, refused := range elected.refusals {
		d.reportFinding(refused.replica, ag.SymptomNone, "%s: %s", refused.rule, refused.why)
	}
}
