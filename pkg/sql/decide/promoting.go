package decide

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// continuePromoting: FAILOVER was, or may have been, sent to the target.
func (v *view) continuePromoting(d *draft, op *ag.Operation) bool {
	t := v.snapshot.Find(v.authority.Holder.Replica)
	if v.proofOfDeath(v.authority.Holder) != "" {
		v.noteNoPrimary(d)
	} else {
		d.result.Memory.HeadlessSince = time.Time{} // it may be PRIMARY and write, unseen
	}

	if isPrimary(t) && mayBeRun(t, v.authority.Holder) {
		return v.confirmNewPrimary(d, op, t)
	}

	answer := v.promotionResponse(t)
	refused := v.promotionError(t)
	if refused != "" {
		d.addBlock(ag.ReasonPromotionRefused, "", t.Name,
			"%s. Remove the cause, and the operator tries again. The server's log has details: %s",
			refused, v.commands().Logs())
	}

	switch {
	case answer != nil && answer.Msg == ag.MsgNotSynchronized && hasOtherRole(t):
		return v.revokeRefusedTarget(d, op, t)
	case v.proofOfDeath(v.authority.Holder) != "":
		return v.abandonTarget(d, op, "the target's run has ended: "+v.proofOfDeath(v.authority.Holder), ag.ProofDeath)
	case v.endAbandonedPromotion(d): // an earlier target that is back must not take the votes
		return true
	case v.timeInPhase() < v.statementExpiry():
		d.checkAgainIn(v.statementExpiry()-v.timeInPhase(), "%s to become PRIMARY", v.authority.Holder.Replica)
		return true
	case v.promotionIsOutOfTime(op):
		v.countTimeout(d)
		v.abandonTarget(d, op, "it did not become PRIMARY in time", ag.ProofNone)

		if d.swapped || !v.isWorthRepeating(t, answer) {
			return true
		}
	case v.isLate(op) && v.forceRequestedMeanwhile(op) != nil && v.withStaleTarget().electNextTarget(op).winner == "":
		return v.startRequestedForce(d, v.forceRequestedMeanwhile(op), nil)
	case answer != nil && answer.Accepted && v.wasBrieflyPrimary(t):
		return v.abandonTarget(d, op, "it was promoted and has gone offline again", ag.ProofNone)
	case v.isFailoverPending() ||
		(answer != nil && (answer.Accepted || v.mayStillBeExecuting(answer))) ||
		t == nil ||
		!hasOtherRole(t):
		text := "FAILOVER was sent and it is not PRIMARY yet: it recovers, or waits for a majority to take " +
			"its configuration" + v.unreachableVotersText()
		if v.timeInPhase() < promotionTimeout {
			d.reportFinding(v.authority.Holder.Replica, ag.SymptomNone, "%s", text)
		} else {
			d.addBlock(ag.ReasonPromotionPending, "", v.authority.Holder.Replica, "%s", text)
		}

		d.checkAgainSoon("%s to become PRIMARY", v.authority.Holder.Replica)

		return true
	}

	return v.promoteAgain(d, op, t)
}

// promotionError is the error with which the target has refused FAILOVER in this epoch, or nothing. Msg 41142 has
// rules of its own, and the other exceptions say that an earlier FAILOVER works.
func (v *view) promotionError(t *ag.Replica) string {
	a := v.promotionResponse(t)
	if a == nil || a.Kind != ag.ErrMsg || !hasOtherRole(t) || v.isFailoverPending() ||
		a.Msg == ag.MsgNotSynchronized || a.Msg == ag.MsgFailoverPending || a.Msg == ag.MsgAlreadyPrimary {
		return ""
	}

	why := fmt.Sprintf("SQL Server refuses the promotion (Msg %d): %s",
		a.Msg, strings.TrimRight(humanize.Shorten(a.Message, 300), "."))
	if !allDatabasesOnline(t) {
		why = notOnlineText(t) + ", and " + why
	}

	return why
}

// isWorthRepeating: no other replica can be elected, and the cause of the last failure may have gone since. Its
// election still holds, unless a person has promoted another replica.
func (v *view) isWorthRepeating(t *ag.Replica, a *ag.Promotion) bool {
	return a != nil &&
		!a.Accepted &&
		timeBetween(a.At, v.now) >= promotionTimeout &&
		hasOtherRole(t) &&
		!v.isFailoverPending() &&
		isCertainlyRun(t, v.authority.Holder) &&
		t.Local.Sequence == v.recordedSequence(t.Name) &&
		len(v.authority.Manual) == 0 &&
		!v.hasUnknownLaterPromotion(t.Local.Sequence)
}

// wasBrieflyPrimary: the promotion has raised the target's number (FG 5.1), and no failover is pending there. It was
// PRIMARY between two looks, and does not become so again by itself.
func (v *view) wasBrieflyPrimary(t *ag.Replica) bool {
	before := v.recordedSequence(t.Name)

	return hasOtherRole(t) &&
		t.Local.OperationalState == ag.OperationalOffline &&
		before > 0 &&
		t.Local.Sequence > before
}

// promotionTimeout is how long a promotion may take before it is called blocked: slow
// ones took up to 25 s (FG 4.6).
const promotionTimeout = 30 * time.Second

// mayStillBeExecuting: no answer came to FAILOVER in time. The server may be carrying it out: it waits for
// copies that still recover. Sent again at once it would begin again from the start; but a server may also have
// dropped it with its session, so that it is not awaited forever.
func (v *view) mayStillBeExecuting(answer *ag.Promotion) bool {
	return answer.Kind == ag.ErrTimeout && timeBetween(answer.At, v.now) < v.doubledPerAttempt(promotionTimeout)
}

// unreachableVotersText names the replicas that do not answer, whose vote may be what is missing.
func (v *view) unreachableVotersText() string {
	s := ""
	for i := range v.snapshot.Replicas {
		if r := &v.snapshot.Replicas[i]; !isReachable(r) && r.Mode != ag.ModeAsynchronous {
			s += " " + r.Name
		}
	}

	if s == "" {
		return ""
	}

	return "; not answering:" + s
}

// statementExpiry is when every FAILOVER of this phase has taken effect or expired: it
// is sent at most q after the swap, and expires q after it was sent.
func (v *view) statementExpiry() time.Duration { return 2*v.timing.Q + v.timing.M }

// promotionResponse is what FAILOVER was answered in this epoch, if it was.
func (v *view) promotionResponse(t *ag.Replica) *ag.Promotion {
	p := v.input.Memory.Promotion
	if p == nil || t == nil || p.Replica != t.Name || p.Epoch != v.authority.Epoch {
		return nil
	}

	return p
}

// promoteAgain: the statement did not reach the server, or expired, or failed for
// another reason than 41142. A new swap comes first, so that q starts again.
func (v *view) promoteAgain(d *draft, op *ag.Operation, t *ag.Replica) bool {
	if !isCertainlyRun(t, v.authority.Holder) {
		return v.abandonTarget(d, op, "the target restarted", ag.ProofNone)
	}

	if a := v.promotionResponse(t); a != nil && timeBetween(a.At, v.now) < v.statementExpiry() {
		d.checkAgainIn(v.statementExpiry()-timeBetween(a.At, v.now), "the last FAILOVER on %s to expire", t.Name)
		return true
	}

	next := v.authority.Clone()
	what := "promote " + t.Name + " again"
	if v.promotionError(t) != "" {
		what = fmt.Sprintf("%s refused the promotion (Msg %d); trying again", t.Name, v.promotionResponse(t).Msg)
	}

	// a repetition is no progress, and gets no further line
	if n := len(op.Steps) - 1; n > 0 && op.Steps[n].What == what {
		next.Operation.Steps = next.Operation.Steps[:n]
	}

	next.Operation = v.withStep(next.Operation, ag.PhasePromoting, "%s", what)
	d.addAction(ag.Swap{Next: next, Why: "promote " + t.Name + " again"})
	d.addAction(v.failoverStatement(t, v.authority.Epoch, v.mustForce(op, t), op.Kind != ag.OperationForced))
	d.checkAgainSoon("%s to become PRIMARY", t.Name)

	return true
}

// extendDeadline gives an operation that continues in another way the time for it.
func (v *view) extendDeadline(op, next *ag.Operation) {
	spent := max(timeBetween(op.StartedAt, v.now), v.timeSince(v.watch.OperationSeen))
	next.Deadline = next.StartedAt.Add(spent + v.timing.D() + recoverySlack*second)
}

// confirmNewPrimary: the target is PRIMARY; it is published at once if all its databases are ONLINE.
func (v *view) confirmNewPrimary(d *draft, op *ag.Operation, t *ag.Replica) bool {
	if allDatabasesOnline(t) {
		return v.finishOperation(d, op, t)
	}

	next := v.withConfirmedPrimary(t)
	next.Operation = v.withStep(op, ag.PhasePublishing, "%s is PRIMARY", t.Name)
	if v.isOverdue(op) {
		v.extendDeadline(op, next.Operation)
	}

	d.addAction(ag.Swap{Next: next, Why: t.Name + " is PRIMARY, its databases are not ONLINE yet"})
	d.checkAgainSoon("the databases of %s to be ONLINE", t.Name)

	return true
}

// continuePublishing: PRIMARY was seen; the operation ends when it serves clients, or at
// its deadline: a primary that is up is not taken away for a database that is not.
func (v *view) continuePublishing(d *draft, op *ag.Operation) bool {
	t := v.snapshot.Find(v.authority.Holder.Replica)
	switch {
	case isPrimary(t) &&
		mayBeRun(t, v.authority.Holder) &&
		(v.isServing(t) || lostDatabase(t) != "" || v.isOverdue(op)):
		return v.finishOperation(d, op, t)
	case isPrimary(t) && mayBeRun(t, v.authority.Holder):
		d.reportFinding(t.Name, ag.SymptomNone, "database %s is not ONLINE yet",
			cmp.Or(recoveringDatabase(t), badDatabase(t)))
		d.checkAgainSoon("the databases of %s to be ONLINE", t.Name)

		return true
	case hasOtherRole(t) || v.proofOfDeath(v.authority.Holder) != "" || v.isLate(op):
		return v.cancelOperation(d, op, cmp.Or(v.authority.Holder.Replica, "the target")+" is no longer PRIMARY")
	}

	d.checkAgainSoon("%s to answer", v.authority.Holder.Replica)

	return true
}

// isLate: the operation, or its present phase, has taken longer than it may. One that was extended is given all its
// time again by a controller that has just come.
func (v *view) isLate(op *ag.Operation) bool {
	return v.isOverdue(op) || v.timeInPhase() >= v.timing.D()+recoverySlack*second
}

// revokeRefusedTarget: 41142 proves that the target never was primary. It gives the office back;
// the next candidate is chosen only if its number equals the highest.
func (v *view) revokeRefusedTarget(d *draft, op *ag.Operation, t *ag.Replica) bool {
	w := v.withRecord(func(a *ag.Authority) { undoPromotion(a, withoutVoidPromotion(a, op, t.Name)) })

	b := w.holdElection(electionOptions{requestedByPerson: op.RequestID != "", onlyLastPrimary: v.mayOnlyRepromote(op)})
	why := t.Name + " answered FAILOVER with Msg 41142: it is not synchronized"
	if b.winner == "" || b.winner == t.Name {
		next := w.authority.Clone()
		next.Holder = ag.Run{}
		next.Operation = nil
		next.Epoch++
		d.addAction(ag.Swap{Next: next, Why: why, Result: v.failedResult(op, why)})
		v.blockOnElection(d, b)
		d.checkAgainSoon("the next election")

		return true
	}

	return w.nominateNextTarget(d, op, b, why, ag.ProofRefused)
}

// abandonTarget is R21: giving a target up is a failover away from it. It may have been
// primary, so that it is stale, and unfenced until proven; then the election decides.
func (v *view) abandonTarget(d *draft, op *ag.Operation, why string, proof ag.Proof) bool {
	t := v.authority.Holder.Replica

	w := v.withStaleTarget()
	b := w.electNextTarget(op)
	if v.omits("R21") {
		b.winner = op.From
	}

	if b.winner == "" && op.Kind == ag.OperationForced {
		// What was ordered has failed, and no other replica can be elected: a person, or the
		// policy, may order again. The office stays where it is.
		return v.cancelOperation(d, op, why)
	}

	if q := v.forceRequestedMeanwhile(op); b.winner == "" && q != nil {
		return v.startRequestedForce(d, q, nil)
	}

	if b.winner == "" {
		v.blockOnElection(d, b)

		if v.forceByPolicy(d) {
			return true
		}

		d.reportFinding(t, ag.SymptomNone, "%s", why)
		d.checkAgainSoon("another candidate, or %s to become PRIMARY", t)

		return true
	}

	return w.nominateNextTarget(d, op, b, why, proof)
}

// withStaleTarget is the view in which the next candidate must win: without the numbers of the target that is given up.
func (v *view) withStaleTarget() *view {
	return v.withRecord(func(a *ag.Authority) { a.Stale = withName(a.Stale, a.Holder.Replica) })
}

func (v *view) electNextTarget(op *ag.Operation) election {
	return v.holdElection(electionOptions{
		requestedByPerson: op.RequestID != "",
		avoid:             v.authority.Holder.Replica,
		onlyLastPrimary:   v.mayOnlyRepromote(op) && !v.otherTargetRequested(op),
	})
}

// withRecord is a view with another record, for an election under it.
func (v *view) withRecord(change func(*ag.Authority)) *view {
	w := *v
	w.authority = v.authority.Clone()
	change(&w.authority)

	return &w
}

// nominateNextTarget passes the Lease on after a failed promotion.
func (v *view) nominateNextTarget(d *draft, op *ag.Operation, b election, why string, proof ag.Proof) bool {
	to := v.snapshot.Find(b.winner)
	next := v.grantLease(grantOptions{to: to, previousEndedBy: proof, planned: proof == ag.ProofRefused})
	if v.omits("R21") {
		next.Unfenced = nil
		next.Abandoned = nil
	}

	next.Operation = v.withStep(op, ag.PhaseFencing, "%s; %s nominated", why, to.Name)
	next.Operation.Aborted = why
	next.Operation.Target = to.Name
	v.extendDeadline(op, next.Operation)
	d.addAction(v.sealManagers(to, next.Epoch, b.reliesOnLastPrimary))
	d.addAction(ag.Swap{Next: next, Why: why + "; " + to.Name + " nominated"})
	d.addEvent(ag.EventWarning, ag.EventAborted, "%s; %s is nominated", why, to.Name)
	d.checkAgainSoon("the grant to %s", to.Name)

	return true
}
