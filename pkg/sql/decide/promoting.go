package decide

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// continuePromoting takes the next step in phase promoting. The target holds the Lease, and FAILOVER was, or may have
// been, sent to it. If the target is PRIMARY by now, that is recorded. Otherwise the function waits, repeats FAILOVER
// or abandons the target.
func (v *view) continuePromoting(d *draft, op *ag.Operation) verdict {
	holder := v.authority.Holder
	target := v.snapshot.Find(holder.Replica)

	death := v.proofOfDeath(holder)
	if death != "" {
		v.noteNoPrimary(d)
	} else {
		d.nextMemory.NoPrimarySince = time.Time{} // The target may already be PRIMARY and write without being seen.
	}

	// The Lease was given to one lifetime of the container (a run), so the target must not have restarted since.
	if isPrimary(target) && mayBeRun(target, holder) {
		return v.confirmNewPrimary(d, op, target)
	}

	if why := v.promotionError(target); why != "" {
		d.addBlock(ag.ReasonPromotionRefused, "", target.Name,
			"%s. Remove the cause, and the operator tries again. The server's log has details: %s",
			why, v.commands().Logs())
	}

	response := v.promotionResponse(target)
	if response != nil && response.Msg == ag.MsgNotSynchronized && hasOtherRole(target) {
		return v.revokeRefusedTarget(d, op, target)
	}

	if death != "" {
		return v.abandonTarget(d, op, "the target's run has ended: "+death, ag.ProofDeath)
	}

	// An earlier target may have been abandoned with its FAILOVER unfinished. If it responds again, it is taken
	// offline, so that it cannot take the votes that the present target needs.
	if v.endAbandonedPromotion(d) {
		return claimPass
	}

	if v.timeInPhase() < v.statementExpiry() {
		d.checkAgainIn(v.statementExpiry()-v.timeInPhase(), "%s to become PRIMARY", holder.Replica)
		return claimPass
	}

	return v.handleUnfinishedPromotion(d, op, target, response)
}

// handleUnfinishedPromotion waits, repeats FAILOVER or abandons a target that is still not PRIMARY, although the first
// FAILOVER has taken effect or expired by now. response is the outcome of the last FAILOVER, or nil if it is unknown.
func (v *view) handleUnfinishedPromotion(
	d *draft,
	op *ag.Operation,
	target *ag.Replica,
	response *ag.Promotion,
) verdict {
	if v.promotionIsOutOfTime(op) {
		v.countTimeout(d)
		v.abandonTarget(d, op, "it did not become PRIMARY in time", ag.ProofNone)

		// abandonTarget plans a write of the Lease (a swap) only if it can proceed, as with another candidate.
		// Without one, the target keeps the Lease and may get another attempt.
		wasAbandoned := d.swapped
		if wasAbandoned || !v.isWorthRepeating(target, response) {
			return claimPass
		}

		return v.promoteAgain(d, op, target)
	}

	// A person's request for a forced failover ends a late promotion, unless another replica can be elected.
	if request := v.forceRequestedMeanwhile(op); request != nil && v.isLate(op) {
		if v.withStaleTarget().electNextTarget(op).winner == "" {
			return v.startRequestedForce(d, request, nil)
		}
	}

	wasAccepted := response != nil && response.Accepted
	if wasAccepted && v.wasBrieflyPrimary(target) {
		return v.abandonTarget(d, op, "it was promoted and has gone offline again", ag.ProofNone)
	}

	timedOutRecently := response != nil && v.mayStillBeExecuting(response)

	// FAILOVER is repeated only if the last one is not under way, and the target responds.
	mayBeUnderWay := v.isFailoverPending() || wasAccepted || timedOutRecently
	targetResponds := hasOtherRole(target)

	if mayBeUnderWay || !targetResponds {
		v.reportPendingPromotion(d)
		return claimPass
	}

	return v.promoteAgain(d, op, target)
}

// reportPendingPromotion tells people that the target is not PRIMARY yet: first as a finding, and as a block once the
// promotion takes unusually long.
func (v *view) reportPendingPromotion(d *draft) {
	target := v.authority.Holder.Replica
	text := "FAILOVER was sent and it is not PRIMARY yet: it recovers, or waits for a majority to take " +
		"its configuration" + v.unreachableVotersText()

	if v.timeInPhase() < promotionTimeout {
		d.reportFinding(target, ag.SymptomNone, "%s", text)
	} else {
		d.addBlock(ag.ReasonPromotionPending, "", target, "%s", text)
	}

	d.checkAgainSoon("%s to become PRIMARY", target)
}

// maxPromotionErrorLength limits how much of SQL Server's error message is quoted.
const maxPromotionErrorLength = 300

// promotionError returns the error with which the target has refused FAILOVER in this epoch, or "".
func (v *view) promotionError(target *ag.Replica) string {
	response := v.promotionResponse(target)

	serverReturnedError := response != nil && response.Kind == ag.ErrMsg
	// The error matters only while the target responds, is not PRIMARY, and is not carrying out a FAILOVER.
	if !serverReturnedError || !hasOtherRole(target) || v.isFailoverPending() {
		return ""
	}

	switch response.Msg {
	case ag.MsgNotSynchronized:
		return "" // revokeRefusedTarget handles Msg 41142.
	case ag.MsgFailoverPending, ag.MsgAlreadyPrimary:
		return "" // These errors say that an earlier FAILOVER is taking effect.
	}

	message := strings.TrimRight(humanize.Shorten(response.Message, maxPromotionErrorLength), ".")

	why := fmt.Sprintf("SQL Server refuses the promotion (Msg %d): %s", response.Msg, message)
	if !allDatabasesOnline(target) {
		why = notOnlineText(target) + ", and " + why
	}

	return why
}

// isWorthRepeating reports whether to send FAILOVER again to a target whose promotion has run out of time. The caller
// has found no other candidate. A repetition is worthwhile if the last FAILOVER failed long enough ago for the cause to
// have gone, and the target is still a safe choice.
func (v *view) isWorthRepeating(target *ag.Replica, response *ag.Promotion) bool {
	failedLongAgo := response != nil && !response.Accepted && timeBetween(response.At, v.now) >= promotionTimeout
	if !failedLongAgo {
		return false
	}

	canBePromoted := hasOtherRole(target) && !v.isFailoverPending() && isCertainlyRun(target, v.authority.Holder)
	if !canBePromoted {
		return false
	}

	// The target's election still holds, unless its configuration has changed or a person has promoted another replica.
	return target.Local.Sequence == v.recordedSequence(target.Name) &&
		len(v.authority.ManualPromotions) == 0 &&
		!v.hasUnknownLaterPromotion(target.Local.Sequence)
}

// wasBrieflyPrimary reports whether the target was PRIMARY between two passes and has gone offline since. It does not
// become PRIMARY again by itself. The sign is its sequence number, which a promotion raises (FG 5.1).
func (v *view) wasBrieflyPrimary(target *ag.Replica) bool {
	recorded := v.recordedSequence(target.Name)

	isOffline := hasOtherRole(target) && target.Local.OperationalState == ag.OperationalOffline
	sequenceHasRisen := recorded > 0 && target.Local.Sequence > recorded

	return isOffline && sequenceHasRisen
}

// promotionTimeout is how long a promotion may take before it is reported as blocked. Slow promotions took up to 25 s
// (FG 4.6).
const promotionTimeout = 30 * time.Second

// mayStillBeExecuting reports whether FAILOVER timed out so recently that the server may still be carrying it out, as
// it does while its copies recover. A repeated FAILOVER would start that work again. The wait is limited, because the
// server may also have dropped the statement with its session.
func (v *view) mayStillBeExecuting(response *ag.Promotion) bool {
	return response.Kind == ag.ErrTimeout && timeBetween(response.At, v.now) < v.doubledPerAttempt(promotionTimeout)
}

// unreachableVotersText returns the end of a message that names the unreachable voters, or "" if there are none. A
// promotion may be waiting for their votes.
func (v *view) unreachableVotersText() string {
	names := ""
	for _, voter := range v.votingReplicas() {
		if !isReachable(voter) {
			names += " " + voter.Name
		}
	}

	if names == "" {
		return ""
	}

	return "; not answering:" + names
}

// statementExpiry returns how long after a write of the Lease the FAILOVER that follows the write has certainly taken
// effect or expired. The statement timeout Q counts twice: FAILOVER is sent at most Q after the write, and expires Q
// after it was sent. M is the margin for clocks that run at different speeds.
func (v *view) statementExpiry() time.Duration {
	return 2*v.timing.StatementTimeout + v.timing.ClockMargin
}

// promotionResponse returns how the target responded to FAILOVER in this epoch, or nil if no response is known.
func (v *view) promotionResponse(target *ag.Replica) *ag.Promotion {
	response := v.previousMemory.Promotion
	if response == nil || target == nil {
		return nil
	}

	if response.Replica != target.Name || response.Epoch != v.authority.Epoch {
		return nil
	}

	return response
}

// promoteAgain repeats a FAILOVER that did not reach the server, expired, or failed with an error other than Msg 41142
// (not synchronized).
func (v *view) promoteAgain(d *draft, op *ag.Operation, target *ag.Replica) verdict {
	// The Lease was given to one lifetime of the container (a run), and is not valid for a restarted one.
	if !isCertainlyRun(target, v.authority.Holder) {
		return v.abandonTarget(d, op, "the target restarted", ag.ProofNone)
	}

	response := v.promotionResponse(target)
	if response != nil {
		if remaining := v.statementExpiry() - timeBetween(response.At, v.now); remaining > 0 {
			d.checkAgainIn(remaining, "the last FAILOVER on %s to expire", target.Name)
			return claimPass
		}
	}

	step := "promote " + target.Name + " again"
	if v.promotionError(target) != "" {
		step = fmt.Sprintf("%s refused the promotion (Msg %d); trying again", target.Name, response.Msg)
	}

	// A repetition is no progress, so it replaces an equal last line of the timeline instead of adding one.
	next := v.authority.Clone()
	if last := len(op.Steps) - 1; last > 0 && op.Steps[last].What == step {
		next.Operation.Steps = next.Operation.Steps[:last]
	}

	next.Operation = v.withStep(next.Operation, ag.PhasePromoting, "%s", step)
	lossless := op.Kind != ag.OperationForced

	// The Lease is written first, because FAILOVER may be sent only within timing.Q after such a write.
	d.addAction(ag.Swap{Next: next, Why: "promote " + target.Name + " again"})
	d.addAction(v.failoverStatement(target, v.authority.Epoch, v.mustForce(op, target), lossless))
	d.checkAgainSoon("%s to become PRIMARY", target.Name)

	return claimPass
}

// extendDeadline gives an operation the time of a whole failover from now on. op is the operation as recorded, and next
// is its updated copy, which gets the new deadline.
func (v *view) extendDeadline(op, next *ag.Operation) {
	// StartedAt may come from another controller's clock, and isOverdue counts on this process's own. The longer of the
	// two times leaves enough on both.
	spent := max(timeBetween(op.StartedAt, v.now), v.timeSince(v.watchSoFar.OperationSeenAt))
	next.Deadline = next.StartedAt.Add(spent + v.timing.FailoverWait() + recoverySlackSeconds*second)
}

// confirmNewPrimary records that the target has become PRIMARY. The operation ends at once if all of the target's
// databases are ONLINE, and otherwise enters phase publishing.
func (v *view) confirmNewPrimary(d *draft, op *ag.Operation, target *ag.Replica) verdict {
	if allDatabasesOnline(target) {
		return v.finishOperation(d, op, target)
	}

	next := v.withConfirmedPrimary(target)
	next.Operation = v.withStep(op, ag.PhasePublishing, "%s is PRIMARY", target.Name)
	if v.isOverdue(op) {
		v.extendDeadline(op, next.Operation)
	}

	d.addAction(ag.Swap{Next: next, Why: target.Name + " is PRIMARY, its databases are not ONLINE yet"})
	d.checkAgainSoon("the databases of %s to be ONLINE", target.Name)

	return claimPass
}

// continuePublishing takes the next step in phase publishing, in which the target was seen PRIMARY and its databases
// are coming ONLINE.
func (v *view) continuePublishing(d *draft, op *ag.Operation) verdict {
	holder := v.authority.Holder
	target := v.snapshot.Find(holder.Replica)

	if isPrimary(target) && mayBeRun(target, holder) {
		// The operation also finishes if a database is lost or time is up. A running primary does not lose its role
		// here because one database stays down.
		if v.isServing(target) || lostDatabase(target) != "" || v.isOverdue(op) {
			return v.finishOperation(d, op, target)
		}

		d.reportFinding(target.Name, ag.SymptomNone, "database %s is not ONLINE yet",
			cmp.Or(recoveringDatabase(target), failedDatabase(target)))
		d.checkAgainSoon("the databases of %s to be ONLINE", target.Name)

		return claimPass
	}

	// The target has lost the role, has died, or has not responded for too long.
	if hasOtherRole(target) || v.proofOfDeath(holder) != "" || v.isLate(op) {
		return v.cancelOperation(d, op, cmp.Or(holder.Replica, "the target")+" is no longer PRIMARY")
	}

	d.checkAgainSoon("%s to answer", holder.Replica)

	return claimPass
}

// isLate reports whether the operation is overdue, or its current phase alone has taken the time of a whole failover
// (timing.D plus some slack).
//
// The second limit matters after a change of the controller. The new controller starts the operation's whole allowance
// again, including every extension, so isOverdue alone could take very long.
func (v *view) isLate(op *ag.Operation) bool {
	return v.isOverdue(op) || v.timeInPhase() >= v.timing.FailoverWait()+recoverySlackSeconds*second
}

// revokeRefusedTarget takes the Lease from a target that has refused FAILOVER with Msg 41142 (not synchronized), and
// gives it to another replica if one can be elected.
func (v *view) revokeRefusedTarget(d *draft, op *ag.Operation, target *ag.Replica) verdict {
	// The error proves that the promotion never took effect. So the election uses a Lease record without it.
	undone := v.withRecord(func(a *ag.Authority) { undoPromotion(a, withoutVoidPromotion(a, op, target.Name)) })
	why := target.Name + " answered FAILOVER with Msg 41142: it is not synchronized"

	// The target still counts in this election. Another replica wins only if its sequence number equals the highest.
	elected := undone.holdElection(electionOptions{
		requestedByPerson: op.RequestID != "",
		onlyLastPrimary:   v.mayOnlyRepromote(op),
	})
	if elected.winner != "" && elected.winner != target.Name {
		return undone.nominateNextTarget(d, op, elected, why, ag.ProofRefused)
	}

	// No other replica can take over, so the operation ends and leaves the Lease without a holder.
	next := undone.authority.Clone()
	next.Holder = ag.Run{}
	next.Operation = nil
	next.Epoch++

	d.addAction(ag.Swap{Next: next, Why: why, Result: v.failedResult(op, why)})
	blockOnElection(d, elected)
	d.checkAgainSoon("the next election")

	return claimPass
}

// abandonTarget tries to replace a target whose promotion has failed. The target may have been PRIMARY unseen, so it is
// treated like a failed primary (R21): it becomes stale, and its successor waits until it cannot write. proof is
// existing evidence of that, such as its death, or ProofNone.
//
// If no other replica can be elected or forced, the target keeps the Lease.
func (v *view) abandonTarget(d *draft, op *ag.Operation, why string, proof ag.Proof) verdict {
	withoutTarget := v.withStaleTarget()

	elected := withoutTarget.electNextTarget(op)
	if v.omits(ag.RuleFenceAbandonedTarget) {
		elected.winner = op.From // Only tests get here, to show what goes wrong without R21.
	}

	if elected.winner != "" {
		return withoutTarget.nominateNextTarget(d, op, elected, why, proof)
	}

	if op.Kind == ag.OperationForced {
		// The forced failover has failed. A person or the policy may start another one.
		return v.cancelOperation(d, op, why)
	}

	if request := v.forceRequestedMeanwhile(op); request != nil {
		return v.startRequestedForce(d, request, nil)
	}

	blockOnElection(d, elected)

	if v.forceByPolicy(d) {
		return claimPass
	}

	target := v.authority.Holder.Replica
	d.reportFinding(target, ag.SymptomNone, "%s", why)
	d.checkAgainSoon("another candidate, or %s to become PRIMARY", target)

	return claimPass
}

// withStaleTarget returns a copy of the view in which the operation's target, which holds the Lease, is marked stale. A
// stale replica does not count in elections. So in that view a successor need not match the target's sequence number.
func (v *view) withStaleTarget() *view {
	return v.withRecord(func(a *ag.Authority) { a.StaleReplicas = withName(a.StaleReplicas, a.Holder.Replica) })
}

// electNextTarget holds the election for the replica that replaces the operation's current target.
func (v *view) electNextTarget(op *ag.Operation) election {
	return v.holdElection(electionOptions{
		requestedByPerson: op.RequestID != "",
		avoid:             v.authority.Holder.Replica,
		onlyLastPrimary:   v.mayOnlyRepromote(op) && !v.otherTargetRequested(op),
	})
}

// withRecord returns a copy of the view with a changed Lease record, for example to hold an election under that record.
// It does not write the Lease.
func (v *view) withRecord(change func(*ag.Authority)) *view {
	changed := *v
	changed.authority = v.authority.Clone()
	change(&changed.authority)

	return &changed
}

// nominateNextTarget gives the Lease to the winner of the election that follows a failed promotion. The operation
// returns to phase fencing, where it waits until the previous target cannot write. proof is existing evidence of that,
// or ProofNone.
func (v *view) nominateNextTarget(d *draft, op *ag.Operation, elected election, why string, proof ag.Proof) verdict {
	target := v.snapshot.Find(elected.winner)

	// A target that has refused FAILOVER never was primary, so no replica becomes stale, as in a planned change.
	next := v.grantLease(grantOptions{to: target, previousEndedBy: proof, planned: proof == ag.ProofRefused})
	if v.omits(ag.RuleFenceAbandonedTarget) {
		next.UnfencedGrants = nil
		next.AbandonedPromotions = nil
	}

	next.Operation = v.withStep(op, ag.PhaseFencing, "%s; %s nominated", why, target.Name)
	next.Operation.AbortReason = why
	next.Operation.Target = target.Name
	v.extendDeadline(op, next.Operation)

	// The seal comes before the write of the Lease (R22). Sealed instance managers no longer confirm an earlier holder,
	// which could otherwise keep writing through the failsafe.
	d.addAction(v.sealManagers(target, next.Epoch, elected.reliesOnLastPrimary))
	d.addAction(ag.Swap{Next: next, Why: why + "; " + target.Name + " nominated"})
	d.addEvent(ag.EventWarning, ag.EventAborted, "%s; %s is nominated", why, target.Name)
	d.checkAgainSoon("the grant to %s", target.Name)

	return claimPass
}
