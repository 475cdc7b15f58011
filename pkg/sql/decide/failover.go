package decide

import (
	"cmp"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// recoverySlack is what an operation may take beyond the full wait: passes, and the
// recovery of the databases, which took up to 25 s in slow promotions (FG 4.6).
const recoverySlack = 60

// startFailover is the first election and the grant to its winner: it chooses only whom
// to seal and to nominate (R10).
func (v *view) startFailover(d *draft, b election, kind ag.OperationKind, cause string, req *ag.Request) bool {
	// Without a person's word, the reason of a grant away from a silent holder is that its
	// renewals are missing: one more of them makes the swap fail.
	return v.nominateWinner(d, b, kind, cause, req, v.holderState() == holderUnreachable && req == nil)
}

// nominateWinner grants the Lease to the winner. With missed, a renewal by the holder in between cancels that.
func (v *view) nominateWinner(
	d *draft,
	b election,
	kind ag.OperationKind,
	cause string,
	req *ag.Request,
	missed bool,
) bool {
	to := v.snapshot.Find(b.winner)
	if v.isForceUnfinished(to.Name) {
		return v.finishForced(d, to, req)
	}

	g := grantOptions{to: to, forMissedRenewals: missed}
	if v.proofOfDeath(v.authority.Holder) != "" {
		g.previousEndedBy = ag.ProofDeath
	}

	next := v.grantLease(g)
	next.Operation = v.newOperation(
		kind, ag.PhaseFencing, v.authority.LastPrimary, to.Name, cause, v.timing.D()+recoverySlack*second, req,
	)
	d.addAction(v.sealManagers(to, next.Epoch, b.reliesOnLastPrimary))
	d.addAction(ag.Swap{
		Next:           next,
		Why:            fmt.Sprintf("%s nominated: %s", to.Name, cause),
		RenewalsMatter: g.forMissedRenewals,
		Result:         v.runningResult(next.Operation),
	})
	d.addEvent(ag.EventWarning, ag.EventGranted, "Nominated %s: %s", to.Name, cause)
	d.checkAgainSoon("the grant to %s", to.Name)

	return true
}

// continueFencing: the Lease was granted to a nominee; it is promoted when every earlier holder
// is proven unable to write, enough replicas have stopped following it, and a new
// reading elects the same one.
func (v *view) continueFencing(d *draft, op *ag.Operation) bool {
	if op.Kind == ag.OperationForced {
		return v.continueForcedFencing(d, op)
	}

	avoid := v.failedTarget(op)
	for _, g := range v.authority.Unfenced {
		if v.isProvenNeverPrimary(g) {
			// It was neither before this promotion: it became stale by being given up alone.
			v = v.withRecord(func(a *ag.Authority) {
				a.Stale = withoutName(a.Stale, g.Run.Replica)
				undoPromotion(a, withoutName(a.MaybePrimary, g.Run.Replica))
			})
		}
	}

	fences := v.fencesOfOldHolders()
	if _, open := v.longestOpenFence(fences); !open {
		v.noteNoPrimary(d)
	}

	b := v.holdElection(electionOptions{
		requestedByPerson: op.RequestID != "",
		avoid:             avoid,
		prefer:            cmp.Or(v.prematureNominee(), v.restartedNominee(op)),
		onlyLastPrimary:   v.mayOnlyRepromote(op),
	})
	if v.omits("R10") && v.snapshot.Find(op.Target) != nil && !runOf(v.snapshot.Find(op.Target)).Zero() {
		b.winner = op.Target
	}

	if b.winner == "" || b.winner == v.authority.LastPrimary {
		if v.lastPrimaryIsBack() {
			return v.returnLease(d, op)
		}
	}

	if r := v.prematurePrimary(); r != nil {
		return v.demotePrematurePrimary(d, op, r)
	}

	if b.winner == "" {
		if q := v.forceRequestedMeanwhile(op); q != nil {
			return v.startRequestedForce(d, q, nil)
		}

		if v.mayOnlyRepromote(op) {
			// no FAILOVER was sent in this grant, and a person may choose another replica
			return v.cancelOperation(d, op, b.why)
		}

		v.blockOnElection(d, b)
		v.forceByPolicy(d)

		return true
	}

	to := v.snapshot.Find(b.winner)
	if b.winner != v.authority.Holder.Replica || !isCertainlyRun(to, v.authority.Holder) {
		return v.nominateAnother(d, op, b, to)
	}

	if v.takeOldPrimaryOffline(d, fences, to.Name) ||
		v.retractOffline(d, op) ||
		v.takeAbandonedTargetOffline(d, op, fences) {
		return true
	}

	p := v.checkPromises(to, fences)
	if q := v.forceRequestedMeanwhile(op); q != nil && !p.kept && len(p.toAsk) == 0 {
		return v.startRequestedForce(d, q, nil) // all that respond have promised, and they are too few
	}

	if len(p.toAsk) > 0 && !p.kept {
		v.requestPromises(d, op, p)
		return true
	}

	if v.awaitFence(d, fences) {
		return true
	}

	if !p.kept {
		d.addBlock(ag.ReasonPromiseMissing, "R11", "",
			"%s; bring back the others; if that is not possible, force a failover%s", p.why, v.forceAdvice(to.Name))

		return true
	}

	return v.sendPromotion(d, op, to, b.reliesOnLastPrimary, fences)
}

// forceRequestedMeanwhile is a person's order that accepts data loss and came while this operation runs, or nil:
// the one that the block names where no replica can be elected.
func (v *view) forceRequestedMeanwhile(op *ag.Operation) *ag.Request {
	q := v.input.Request
	if q == nil ||
		q.Kind != requestFailover ||
		!q.AllowDataLoss ||
		q.ID == op.RequestID ||
		q.ID == v.input.Memory.HandledRequest {
		return nil
	}

	return q
}

// prematurePrimary is a replica that says PRIMARY while the earlier holders are being fenced, and is none
// of those that the record knows: the nominee itself; or, where the record was recreated and
// does not know who held the lost one, any.
func (v *view) prematurePrimary() *ag.Replica {
	for _, r := range v.replicasInPrimaryRole() {
		if isCertainlyRun(r, v.authority.Holder) || (v.hasUnknownHolder() && !v.isUnfenced(r.Name)) {
			return r
		}
	}

	return nil
}

// prematureNominee is the nominee under a record that was recreated without a holder, when it was found
// PRIMARY already. Another one that is no better is not taken in its place: it would
// become stale, and under such a record all must answer.
func (v *view) prematureNominee() string {
	if n := v.authority.Holder.Replica; v.authority.LastPrimary == "" && contains(v.authority.MaybePrimary, n) {
		return n
	}

	return ""
}

// demotePrematurePrimary: an earlier FAILOVER has taken effect late, one of a record that was lost; or,
// where every earlier holder is known, a person has sent one. What the replica has acknowledged
// counts, so that it is entered as a possible primary and does not become stale; as a
// person's choice its new number says nothing, and it is entered with the one before. Then it
// is taken offline, which discards nothing, and the election is held again.
func (v *view) demotePrematurePrimary(d *draft, op *ag.Operation, r *ag.Replica) bool {
	if r.Name != v.authority.LastPrimary && !contains(v.authority.MaybePrimary, r.Name) {
		next := v.authority.Clone()
		next.MaybePrimary = append(next.MaybePrimary, r.Name)
		if !v.hasUnknownHolder() {
			next.Manual = append(next.Manual, v.manualPromotionOf(r))
		}

		next.Operation = v.withStep(op, op.Phase,
			"%s is PRIMARY already; it is taken offline until the earlier holders are fenced", r.Name)
		d.addAction(ag.Swap{Next: next, Why: r.Name + " is PRIMARY before the earlier holders are fenced"})
	}

	v.demotePrimary(d, r, "it is PRIMARY before the earlier holders are fenced")

	return true
}

// failedTarget is the target of this operation that has been tried already and is not to be
// chosen again while there is another.
func (v *view) failedTarget(op *ag.Operation) string {
	if op.Aborted != "" && len(v.authority.MaybePrimary) > 0 {
		return v.authority.MaybePrimary[len(v.authority.MaybePrimary)-1]
	}

	return ""
}

// longestOpenFence finds the grant whose end is not proven, the one that takes longest.
func (v *view) longestOpenFence(fences []fence) (fence, bool) {
	var worst fence
	open := false
	for _, f := range fences {
		if f.proof == ag.ProofNone && (!open || f.remaining > worst.remaining || f.remaining == 0) {
			worst = f
			open = true
		}
	}

	return worst, open
}

// awaitFence: a grant whose end is not proven holds the promotion up. As long as time
// will prove it that is progress; when only a proof of death can, it is a block.
func (v *view) awaitFence(d *draft, fences []fence) bool {
	f, open := v.longestOpenFence(fences)
	if !open {
		return false
	}

	if v.abandonedFailoverWaits(f.grant) {
		v.blockOnAbandonedFailover(d, f.grant.Run.Replica)
		return true
	}

	name := cmp.Or(f.grant.Run.Replica, "an unknown holder")
	if f.remaining > 0 {
		d.reportFinding(f.grant.Run.Replica, ag.SymptomNone, "R9: %s lost the Lease and is not fenced yet: %s",
			name, f.why)
		d.checkAgainExactlyIn(f.remaining, "the write lease of %s to end", name)

		return true
	}

	d.addBlock(ag.ReasonOldPrimaryNotFenced, "R9", f.grant.Run.Replica, "%s lost the Lease and is not fenced: %s",
		name, f.why)
	d.checkAgainSoon("proof that %s has ended", name)

	return true
}

// takeOldPrimaryOffline takes an earlier holder that can be reached and still says PRIMARY offline:
// its answer in the next snapshot is the quickest proof.
func (v *view) takeOldPrimaryOffline(d *draft, fences []fence, candidate string) bool {
	for _, f := range fences {
		r := v.snapshot.Find(f.grant.Run.Replica)
		if r != nil && r.Name != candidate && isPrimary(r) {
			d.addAction(ag.TakeOffline{
				Replica: r.Name,
				Why:     "it is PRIMARY and lost the Lease",
				Guard:   ag.Guard{Role: ag.RolePrimary},
			})
			d.checkAgainSoon("%s to be offline", r.Name)

			return true
		}
	}

	return false
}

// lastPrimaryIsBack: the last primary is PRIMARY still, and no replica was told to become it since.
func (v *view) lastPrimaryIsBack() bool {
	last := v.snapshot.Find(v.authority.LastPrimary)

	return isPrimary(last) &&
		len(v.authority.MaybePrimary) == 0 &&
		!runOf(last).Zero() &&
		len(v.replicasInPrimaryRole()) == 1
}

// offlineTimeout is how long a promotion waits for OFFLINE on an earlier target whose time
// is over: it makes things tidier, and no safer.
const offlineTimeout = 60 * second

// takeAbandonedTargetOffline ends a FAILOVER that may still be under way on a target that was given up.
func (v *view) takeAbandonedTargetOffline(d *draft, op *ag.Operation, fences []fence) bool {
	for i, f := range fences {
		r := v.snapshot.Find(f.grant.Run.Replica)
		if (f.proof != ag.ProofNone && (f.proof != ag.ProofTime || v.timeInPhase() > offlineTimeout)) ||
			!f.grant.Promoted ||
			f.grant.Offline ||
			!isCertainlyRun(r, f.grant.Run) ||
			!hasOtherRole(r) ||
			v.timeSince(v.sightingOf(f.grant.Epoch).Seen) < v.statementExpiry() {
			continue
		}

		if v.abandonedFailoverWaits(f.grant) {
			continue
		}

		next := v.authority.Clone()
		next.Unfenced[i].Offline = true
		for j := range next.Abandoned {
			if next.Abandoned[j].Epoch == f.grant.Epoch {
				next.Abandoned[j].Ended = true
			}
		}

		next.Operation = v.withStep(op, op.Phase, "%s is offline: no FAILOVER is under way there", r.Name)
		d.addAction(ag.TakeOffline{Replica: r.Name, Why: "its promotion was given up"})
		d.addAction(ag.Swap{Next: next, Why: r.Name + " is offline: no FAILOVER is under way there"})
		d.checkAgainSoon("the proof that %s is not PRIMARY", r.Name)

		return true
	}

	return false
}

// returnLease: the office was given to a nominee, and no replica but the last primary, which
// is back and PRIMARY still, could be elected: it gets the Lease back.
func (v *view) returnLease(d *draft, op *ag.Operation) bool {
	last := v.snapshot.Find(v.authority.LastPrimary)
	g := grantOptions{to: last}
	if h := v.leaseHolder(); h != nil && isCertainlyRun(h, v.authority.Holder) && hasOtherRole(h) {
		g.previousEndedBy = ag.ProofDemoted
	}

	next := v.grantLease(g)
	next.Operation = nil
	next.Stale = withoutName(next.Stale, last.Name)
	d.addAction(ag.Swap{
		Next:   next,
		Why:    last.Name + " is PRIMARY still and gets the Lease back",
		Change: v.historyEntry(op, last.Name, ag.ChangeAborted, next.Epoch),
		Result: v.failedResult(op, "the last primary is back"),
	})
	d.checkAgainSoon("the next check")

	return true
}

// nominateAnother passes the Lease to another replica, or another run: fences that were
// proven stay proven.
func (v *view) nominateAnother(d *draft, op *ag.Operation, b election, to *ag.Replica) bool {
	g := grantOptions{to: to}
	switch h := v.leaseHolder(); {
	case v.proofOfDeath(v.authority.Holder) != "":
		g.previousEndedBy = ag.ProofDeath
	case h != nil && isCertainlyRun(h, v.authority.Holder) && hasOtherRole(h):
		// Never told to become PRIMARY in this grant: phase promoting was not reached.
		g.previousEndedBy = ag.ProofDemoted
	}

	next := v.grantLease(g)

	why := to.Name + " has the better numbers now"
	if to.Name == op.Target {
		why = to.Name + " is another run now"
	}

	next.Operation = v.withStep(op, ag.PhaseFencing, "%s: nominated", why)
	next.Operation.Target = to.Name
	d.addAction(v.sealManagers(to, next.Epoch, b.reliesOnLastPrimary))
	d.addAction(ag.Swap{Next: next, Why: why})
	d.checkAgainSoon("the grant to %s", to.Name)

	return true
}

// sendPromotion is the step into phase promoting, with its FAILOVER right behind it (R5).
func (v *view) sendPromotion(d *draft, op *ag.Operation, to *ag.Replica, lastPrimary bool, fences []fence) bool {
	if why := v.whySealsAreMissing(to, v.authority.Epoch, lastPrimary); why != "" {
		d.addAction(v.sealManagers(to, v.authority.Epoch, lastPrimary))
		d.addBlock(ag.ReasonManagersNotSealed, "R22", "", "%s", why)

		return true
	}

	next := v.authority.Clone()
	next.Unfenced = nil

	next.Manual = nil
	next.Rule = v.weakerCommitRule(to)
	if op.Kind == ag.OperationForced {
		// What the others hold beyond it is discarded, and what it lacks is lost: none of
		// them counts until it has caught up.
		v.markAllStaleExcept(&next, to)
	}

	v.markAbsentStale(&next, to)

	f := v.promotionStatement(op, &next, to)
	next.Sequences = v.highestSequences()
	if to.Name != next.LastPrimary || len(next.MaybePrimary) > 0 {
		next.MaybePrimary = append(keepLastOccurrences(next.MaybePrimary), to.Name)
	}

	next.Operation = v.withStep(op, ag.PhasePromoting, "promote %s%s", to.Name, fencedText(fences))
	next.Operation.Before = v.sequenceBeforePromotion(op, to)
	d.addAction(ag.Swap{Next: next, Why: "promote " + to.Name})
	d.addAction(f)
	d.addEvent(ag.EventNormal, ag.EventPromoted, "Promoting %s (epoch %d)", to.Name, v.authority.Epoch)
	d.checkAgainSoon("%s to become PRIMARY", to.Name)

	return true
}

// sequenceBeforePromotion is Operation.Before for a promotion of this replica.
func (v *view) sequenceBeforePromotion(op *ag.Operation, to *ag.Replica) int64 {
	if op.Kind == ag.OperationForced ||
		to.Name == v.authority.LastPrimary ||
		contains(v.authority.MaybePrimary, to.Name) {
		return 0
	}

	return to.Local.Sequence
}

// failoverStatement is FAILOVER on this replica. CLUSTER_TYPE = NONE knows only the
// forced form; a planned move has then been proven complete by the comparison of R20.
func (v *view) failoverStatement(to *ag.Replica, epoch int64, force, lossless bool) ag.Promote {
	return ag.Promote{
		Replica:  to.Name,
		Epoch:    epoch,
		Lease:    v.policy.LeaseFor(to),
		Force:    force || !v.policy.External,
		Lossless: lossless,
		Guard:    ag.Guard{Role: to.Local.Role, Sequence: to.Local.Sequence},
	}
}

func fencedText(fences []fence) string {
	s := ""
	for _, f := range fences {
		s += fmt.Sprintf("; %s fenced: %s", cmp.Or(f.grant.Run.Replica, "an unknown holder"), f.why)
	}

	return s
}

// blockOnElection says why no replica is promoted.
func (v *view) blockOnElection(d *draft, b election) {
	d.addBlock(b.reason, b.rule, "", "%s", b.why)

	for _, x := range b.refusals {
		d.reportFinding(x.replica, ag.SymptomNone, "%s: %s", x.rule, x.why)
	}
}
