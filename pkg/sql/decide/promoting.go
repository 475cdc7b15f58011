package decide

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// promoting: FAILOVER was, or may have been, sent to the target.
func (v *view) promoting(d *draft, op *ag.Operation) bool {
	t := v.snap.Find(v.auth.Holder.Replica)
	if v.dead(v.auth.Holder) != "" {
		v.headless(d)
	} else {
		d.d.Memory.HeadlessSince = time.Time{} // it may be PRIMARY and write, unseen
	}

	if isPrimary(t) && sameRun(t, v.auth.Holder) {
		return v.arrived(d, op, t)
	}

	answer := v.answerOf(t)
	refused := v.refusedPromotion(t)
	if refused != "" {
		d.block(ag.ReasonPromotionRefused, "", t.Name,
			"%s. Remove the cause, and the operator tries again. The server's log has details: %s",
			refused, v.commands().Logs())
	}

	switch {
	case answer != nil && answer.Msg == ag.MsgNotSynchronized && notPrimary(t):
		return v.giveBack(d, op, t)
	case v.dead(v.auth.Holder) != "":
		return v.failAway(d, op, "the target's run has ended: "+v.dead(v.auth.Holder), ag.ProofDeath)
	case v.endGivenUp(d): // an earlier target that is back must not take the votes
		return true
	case v.inPhase() < v.statementsExpired():
		d.wait(v.statementsExpired()-v.inPhase(), "%s to become PRIMARY", v.auth.Holder.Replica)
		return true
	case v.outOfTime(op):
		v.countTimeout(d)
		v.failAway(d, op, "it did not become PRIMARY in time", ag.ProofNone)

		if d.swapped || !v.worthRepeating(t, answer) {
			return true
		}
	case v.late(op) && v.orderedMeanwhile(op) != nil && v.withoutTarget().electAfter(op).winner == "":
		return v.requestForced(d, v.orderedMeanwhile(op), nil)
	case answer != nil && answer.Accepted && v.cameAndWent(t):
		return v.failAway(d, op, "it was promoted and has gone offline again", ag.ProofNone)
	case v.failoverPending() || (answer != nil && (answer.Accepted || v.inDoubt(answer))) || t == nil || !notPrimary(t):
		text := "FAILOVER was sent and it is not PRIMARY yet: it recovers, or waits for a majority to take " +
			"its configuration" + v.silentOnes()
		if v.inPhase() < promotionPatience {
			d.find(v.auth.Holder.Replica, ag.SymptomNone, "%s", text)
		} else {
			d.block(ag.ReasonPromotionPending, "", v.auth.Holder.Replica, "%s", text)
		}

		d.soon("%s to become PRIMARY", v.auth.Holder.Replica)

		return true
	}

	return v.promoteAgain(d, op, t)
}

// refusedPromotion is the error with which the target has refused FAILOVER in this epoch, or nothing. Msg 41142 has
// rules of its own, and the other exceptions say that an earlier FAILOVER works.
func (v *view) refusedPromotion(t *ag.Replica) string {
	a := v.answerOf(t)
	if a == nil || a.Kind != ag.ErrMsg || !notPrimary(t) || v.failoverPending() ||
		a.Msg == ag.MsgNotSynchronized || a.Msg == ag.MsgFailoverPending || a.Msg == ag.MsgAlreadyPrimary {
		return ""
	}

	why := fmt.Sprintf("SQL Server refuses the promotion (Msg %d): %s",
		a.Msg, strings.TrimRight(humanize.Shorten(a.Message, 300), "."))
	if !online(t) {
		why = notOnlineText(t) + ", and " + why
	}

	return why
}

// worthRepeating: no other replica can be elected, and the cause of the last failure may have gone since. Its election
// still holds, unless a person has promoted another replica.
func (v *view) worthRepeating(t *ag.Replica, a *ag.Promotion) bool {
	return a != nil &&
		!a.Accepted &&
		elapsed(a.At, v.now) >= promotionPatience &&
		notPrimary(t) &&
		!v.failoverPending() &&
		certainlyRun(t, v.auth.Holder) &&
		t.Local.Sequence == v.recordedSequence(t.Name) &&
		len(v.auth.ByHand) == 0 &&
		!v.overtaken(t.Local.Sequence)
}

// cameAndWent: the promotion has raised the target's number (FG 5.1), and no failover is pending there. It was
// PRIMARY between two looks, and does not become so again by itself.
func (v *view) cameAndWent(t *ag.Replica) bool {
	before := v.recordedSequence(t.Name)
	return notPrimary(t) && t.Local.OperationalState == ag.OperationalOffline && before > 0 && t.Local.Sequence > before
}

// promotionPatience is how long a promotion may take before it is called blocked: slow
// ones took up to 25 s (FG 4.6).
const promotionPatience = 30 * time.Second

// inDoubt: no answer came to FAILOVER in time. The server may be carrying it out: it waits for
// copies that still recover. Sent again at once it would begin again from the start; but a server may also have
// dropped it with its session, so that it is not awaited forever.
func (v *view) inDoubt(answer *ag.Promotion) bool {
	return answer.Kind == ag.ErrTimeout && elapsed(answer.At, v.now) < v.doubled(promotionPatience)
}

// silentOnes names the replicas that do not answer, whose vote may be what is missing.
func (v *view) silentOnes() string {
	s := ""
	for i := range v.snap.Replicas {
		if r := &v.snap.Replicas[i]; !reached(r) && r.Mode != ag.ModeAsynchronous {
			s += " " + r.Name
		}
	}

	if s == "" {
		return ""
	}

	return "; not answering:" + s
}

// statementsExpired is when every FAILOVER of this phase has taken effect or expired: it
// is sent at most q after the swap, and expires q after it was sent.
func (v *view) statementsExpired() time.Duration { return 2*v.tm.Q + v.tm.M }

// answerOf is what FAILOVER was answered in this epoch, if it was.
func (v *view) answerOf(t *ag.Replica) *ag.Promotion {
	p := v.in.Memory.Promotion
	if p == nil || t == nil || p.Replica != t.Name || p.Epoch != v.auth.Epoch {
		return nil
	}

	return p
}

// promoteAgain: the statement did not reach the server, or expired, or failed for
// another reason than 41142. A new swap comes first, so that q starts again.
func (v *view) promoteAgain(d *draft, op *ag.Operation, t *ag.Replica) bool {
	if !certainlyRun(t, v.auth.Holder) {
		return v.failAway(d, op, "the target restarted", ag.ProofNone)
	}

	if a := v.answerOf(t); a != nil && elapsed(a.At, v.now) < v.statementsExpired() {
		d.wait(v.statementsExpired()-elapsed(a.At, v.now), "the last FAILOVER on %s to expire", t.Name)
		return true
	}

	next := v.auth.Clone()
	what := "promote " + t.Name + " again"
	if v.refusedPromotion(t) != "" {
		what = fmt.Sprintf("%s refused the promotion (Msg %d); trying again", t.Name, v.answerOf(t).Msg)
	}

	// a repetition is no progress, and gets no further line
	if n := len(op.Steps) - 1; n > 0 && op.Steps[n].What == what {
		next.Operation.Steps = next.Operation.Steps[:n]
	}

	next.Operation = v.step(next.Operation, ag.PhasePromoting, "%s", what)
	d.do(ag.Swap{Next: next, Why: "promote " + t.Name + " again"})
	d.do(v.failoverStatement(t, v.auth.Epoch, v.mustForce(op, t), op.Kind != ag.OperationForced))
	d.soon("%s to become PRIMARY", t.Name)

	return true
}

// extend gives an operation that continues in another way the time for it.
func (v *view) extend(op, next *ag.Operation) {
	spent := max(elapsed(op.StartedAt, v.now), v.since(v.watch.OperationSeen))
	next.Deadline = next.StartedAt.Add(spent + v.tm.D() + recoverySlack*second)
}

// arrived: the target is PRIMARY; it is published at once if all its databases are ONLINE.
func (v *view) arrived(d *draft, op *ag.Operation, t *ag.Replica) bool {
	if online(t) {
		return v.finish(d, op, t)
	}

	next := v.confirmed(t)
	next.Operation = v.step(op, ag.PhasePublishing, "%s is PRIMARY", t.Name)
	if v.overdue(op) {
		v.extend(op, next.Operation)
	}

	d.do(ag.Swap{Next: next, Why: t.Name + " is PRIMARY, its databases are not ONLINE yet"})
	d.soon("the databases of %s to be ONLINE", t.Name)

	return true
}

// publishing: PRIMARY was seen; the operation ends when it serves clients, or at
// its deadline: a primary that is up is not taken away for a database that is not.
func (v *view) publishing(d *draft, op *ag.Operation) bool {
	t := v.snap.Find(v.auth.Holder.Replica)
	switch {
	case isPrimary(t) && sameRun(t, v.auth.Holder) && (v.serving(t) || lostDatabase(t) != "" || v.overdue(op)):
		return v.finish(d, op, t)
	case isPrimary(t) && sameRun(t, v.auth.Holder):
		d.find(t.Name, ag.SymptomNone, "database %s is not ONLINE yet", cmp.Or(recovering(t), badDatabase(t)))
		d.soon("the databases of %s to be ONLINE", t.Name)

		return true
	case notPrimary(t) || v.dead(v.auth.Holder) != "" || v.late(op):
		return v.cancel(d, op, cmp.Or(v.auth.Holder.Replica, "the target")+" is no longer PRIMARY")
	}

	d.soon("%s to answer", v.auth.Holder.Replica)

	return true
}

// late: the operation, or its present phase, has taken longer than it may. One that was extended is given all its time
// again by a controller that has just come.
func (v *view) late(op *ag.Operation) bool {
	return v.overdue(op) || v.inPhase() >= v.tm.D()+recoverySlack*second
}

// giveBack: 41142 proves that the target never was primary. It gives the office back;
// the next candidate is chosen only if its number equals the highest.
func (v *view) giveBack(d *draft, op *ag.Operation, t *ag.Replica) bool {
	w := v.after(func(a *ag.Authority) { undo(a, withoutThis(a, op, t.Name)) })

	b := w.elect(question{planned: op.RequestID != "", again: v.onlyAgain(op)})
	why := t.Name + " answered FAILOVER with Msg 41142: it is not synchronized"
	if b.winner == "" || b.winner == t.Name {
		next := w.auth.Clone()
		next.Holder = ag.Run{}
		next.Operation = nil
		next.Epoch++
		d.do(ag.Swap{Next: next, Why: why, Result: v.failedResult(op, why)})
		v.blockBallot(d, b)
		d.soon("the next election")

		return true
	}

	return w.nominateAfter(d, op, b, why, ag.ProofRefused)
}

// failAway is R21: giving a target up is a failover away from it. It may have been
// primary, so that it is stale, and unfenced until proven; then the election decides.
func (v *view) failAway(d *draft, op *ag.Operation, why string, proof ag.Proof) bool {
	t := v.auth.Holder.Replica

	w := v.withoutTarget()
	b := w.electAfter(op)
	if v.without("R21") {
		b.winner = op.From
	}

	if b.winner == "" && op.Kind == ag.OperationForced {
		// What was ordered has failed, and no other replica can be elected: a person, or the
		// policy, may order again. The office stays where it is.
		return v.cancel(d, op, why)
	}

	if q := v.orderedMeanwhile(op); b.winner == "" && q != nil {
		return v.requestForced(d, q, nil)
	}

	if b.winner == "" {
		v.blockBallot(d, b)

		if v.forcedByPolicy(d) {
			return true
		}

		d.find(t, ag.SymptomNone, "%s", why)
		d.soon("another candidate, or %s to become PRIMARY", t)

		return true
	}

	return w.nominateAfter(d, op, b, why, proof)
}

// withoutTarget is the view in which the next candidate must win: without the numbers of the target that is given up.
func (v *view) withoutTarget() *view {
	return v.after(func(a *ag.Authority) { a.Stale = with(a.Stale, a.Holder.Replica) })
}

func (v *view) electAfter(op *ag.Operation) ballot {
	return v.elect(question{
		planned: op.RequestID != "",
		avoid:   v.auth.Holder.Replica,
		again:   v.onlyAgain(op) && !v.movedMeanwhile(op),
	})
}

// after is a view with another record, for an election under it.
func (v *view) after(change func(*ag.Authority)) *view {
	w := *v
	w.auth = v.auth.Clone()
	change(&w.auth)

	return &w
}

// nominateAfter passes the Lease on after a failed promotion.
func (v *view) nominateAfter(d *draft, op *ag.Operation, b ballot, why string, proof ag.Proof) bool {
	to := v.snap.Find(b.winner)
	next := v.grant(grant{to: to, previous: proof, planned: proof == ag.ProofRefused})
	if v.without("R21") {
		next.Unfenced = nil
		next.GivenUp = nil
	}

	next.Operation = v.step(op, ag.PhaseFencing, "%s; %s nominated", why, to.Name)
	next.Operation.Aborted = why
	next.Operation.Target = to.Name
	v.extend(op, next.Operation)
	d.do(v.seal(to, next.Epoch, b.lastPrimary))
	d.do(ag.Swap{Next: next, Why: why + "; " + to.Name + " nominated"})
	d.event(ag.EventWarning, ag.EventAborted, "%s; %s is nominated", why, to.Name)
	d.soon("the grant to %s", to.Name)

	return true
}
