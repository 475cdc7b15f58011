package decide

import (
	"cmp"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ruleTwoPrimaries: a replica says PRIMARY and does not hold the Lease. Beside a holder
// that is, or may be, PRIMARY it is taken offline; where it is alone it is followed if
// the rules allow, else shown. One of a later promotion than the holder's is a person's
// choice (byhand.go). Nothing is discarded.
func ruleTwoPrimaries(v *view, d *draft) bool {
	strays := v.primariesWithoutLease()
	if len(strays) == 0 {
		return v.settleManualPromotion(d)
	}

	if v.areHandledByFencing(strays) || v.restartedDuringDemotion(strays) {
		return false
	}

	if claimed, known := v.handleManualPrimaries(d, strays); known {
		return claimed
	}

	st := v.holderState()
	if len(strays) == 1 && st != holderWriting && v.holderIsNotPrimary(st) {
		return v.acceptManualPrimary(d, strays[0])
	}

	x := v.primaryToDemote(strays)
	if x == nil {
		d.addBlock(ag.ReasonTwoPrimaries, "", "",
			"%d replicas report PRIMARY with equal sequence numbers and none holds the Lease: "+
				"take the wrong one offline manually", len(strays))

		return true
	}

	if !contains(v.authority.Stale, x.Name) && v.authority.Exists {
		next := v.authority.Clone()
		next.Stale = withName(next.Stale, x.Name)
		d.addAction(ag.Swap{Next: next, Why: x.Name + " reports PRIMARY without the Lease: stale"})
	}

	v.demotePrimaryWithoutLease(d, x)

	return true
}

func (v *view) demotePrimaryWithoutLease(d *draft, x *ag.Replica) {
	d.setLabel(x.Name, ag.RoleUnknown)
	d.reportFinding(x.Name, ag.SymptomStalePrimary, "it reports PRIMARY but does not hold the Lease (holder: %s)",
		cmp.Or(v.authority.Holder.Replica, "none"))
	d.addAction(ag.TakeOffline{
		Replica: x.Name,
		Why:     "it is PRIMARY without the Lease",
		Guard:   ag.Guard{Role: ag.RolePrimary},
	})
	d.addEvent(ag.EventWarning, ag.EventDemoted,
		"%s reports PRIMARY but does not hold the Lease: it is taken offline, no data is discarded", x.Name)
	d.checkAgainSoon("%s to be offline", x.Name)
}

// areHandledByFencing: the operation in flight deals with them: earlier holders in phase
// fencing, and any replica that says PRIMARY where one of those is not known.
func (v *view) areHandledByFencing(strays []*ag.Replica) bool {
	op := v.authority.Operation
	if op == nil || op.Phase != ag.PhaseFencing {
		return false
	}

	for _, r := range strays {
		if !v.isUnfenced(r.Name) && !v.hasUnknownHolder() {
			return false
		}
	}

	return true
}

// restartedDuringDemotion reports whether the primary of a switchover has restarted and is PRIMARY again, as it is
// with clusterType NONE. The switchover is then canceled first, so that this replica is followed. If it were taken
// offline instead, only a forced failover could give the group a primary.
func (v *view) restartedDuringDemotion(strays []*ag.Replica) bool {
	op := v.authority.Operation
	if op == nil || op.Phase != ag.PhaseDemoting || v.policy.External {
		return false
	}

	return len(strays) == 1 && strays[0].Name == v.authority.Holder.Replica && v.holderState() == holderDead
}

// holderIsNotPrimary: the holder is known not to be PRIMARY, so that a stray cannot be the second one.
func (v *view) holderIsNotPrimary(st primaryState) bool {
	return v.authority.Operation == nil && (st == holderNone || st == holderDead || st == holderNotPrimary)
}

// primaryToDemote among strays: all of them beside a holder; among several alone, the lowest
// sequence number. A tie has none.
func (v *view) primaryToDemote(strays []*ag.Replica) *ag.Replica {
	if len(strays) == 1 {
		return strays[0]
	}

	if v.holderState() == holderWriting {
		return strays[0]
	}

	lowest := strays[0]
	tie := false
	for _, r := range strays[1:] {
		switch {
		case r.Local.Sequence < lowest.Local.Sequence:
			lowest = r
			tie = false
		case r.Local.Sequence == lowest.Local.Sequence:
			tie = true
		}
	}

	if tie {
		return nil
	}

	return lowest
}

// acceptManualPrimary: a person's own FAILOVER made this replica PRIMARY, and the holder is not. It
// gets the Lease where R12 and R13 allow.
func (v *view) acceptManualPrimary(d *draft, x *ag.Replica) bool {
	forced := v.evidenceOfForce(x)
	if !v.policy.External && v.isCompleteLastPrimary(x) {
		forced = "" // FORCE is the only statement there, and the operator's own promotions leave the same traces
	}

	confirmed := v.input.Request != nil && v.input.Request.Kind == requestFailover && v.input.Request.AllowDataLoss &&
		v.input.Request.Target == x.Name && v.input.Request.ID != v.input.Memory.HandledRequest
	r := v.whyNotAccepted(x)
	switch q := v.pendingForceRequest(); {
	case q != nil && q.Target != x.Name && (forced != "" || !r.isZero()):
		// The person keeps another replica. This one is stale, so that its copies are kept, and is taken offline first.
		v.withRecord(func(a *ag.Authority) { a.Stale = withName(a.Stale, x.Name) }).startRequestedForce(d, q, nil)
		return true
	case runOf(x).Zero():
		d.addBlock(ag.ReasonPrimaryNotFollowed, "R12", x.Name,
			"it was promoted manually, and its instance manager does not answer")

		return true
	case confirmed:
	case forced != "":
		d.addBlock(ag.ReasonForcedByHand, "R12", x.Name, "it was forced to PRIMARY manually (%s); to confirm it%s",
			forced, v.forceAdvice(x.Name))

		return v.markOthersStale(d, x)
	case !r.isZero():
		way := ""
		if !x.Fenced && !contains(r.forceTargets, x.Name) {
			way = "; to follow it all the same" + v.forceAdvice(x.Name)
		}

		d.addBlock(ag.ReasonPrimaryNotFollowed, r.rule, x.Name, "it was promoted manually and is not followed: %s%s",
			r.why, way)

		return true
	}

	g := grantOptions{to: x, previousEndedBy: ag.ProofDemoted}
	if v.proofOfDeath(v.authority.Holder) != "" {
		g.previousEndedBy = ag.ProofDeath
	}

	next := v.grantLease(g)
	next.Operation = nil
	next.LastPrimary, next.MaybePrimary, next.Stale = x.Name, nil, withoutName(next.Stale, x.Name)
	next.Manual = nil
	v.markRivalsStale(&next, x)

	cause := "manual FAILOVER"
	if x.Name == v.authority.LastPrimary {
		cause = "it restarted and came back PRIMARY" // CLUSTER_TYPE = NONE (FG 4.1)
	}

	op := &ag.Operation{
		Kind:      ag.OperationFailover,
		From:      v.authority.LastPrimary,
		Target:    x.Name,
		Cause:     cause,
		StartedAt: v.now,
	}
	c := v.historyEntry(op, x.Name, ag.ChangeDone, next.Epoch)

	c.Kind = ag.ChangeManual
	var res *ag.Result
	if confirmed {
		c.Kind = ag.ChangeForced
		c.RequestID = v.input.Request.ID
		v.markAllStaleExcept(&next, x)
		v.noteForce(&next, x)
		res = &ag.Result{
			ID:          v.input.Request.ID,
			Kind:        requestFailover,
			Target:      x.Name,
			Result:      ResultDone,
			Message:     x.Name + " is primary",
			CompletedAt: v.now,
		}
	}

	if c.From == c.To && !confirmed {
		c = nil // the primary is the one that it was
	}

	d.addAction(ag.Swap{Next: next, Why: x.Name + " is PRIMARY and is followed: " + cause, Change: c, Result: res})
	d.addEvent(ag.EventNormal, ag.EventPublished, "%s is PRIMARY and is followed: %s (epoch %d)",
		x.Name, cause, next.Epoch)
	d.checkAgainSoon("the labels")

	return true
}

// whyNotAccepted is R12 and R13 for a replica that is PRIMARY already.
func (v *view) whyNotAccepted(x *ag.Replica) refusal {
	if v.isCompleteLastPrimary(x) {
		return refusal{}
	}

	if r := v.whyNotCounted(x); !r.isZero() {
		return r
	}

	if r := v.whyPersonMustChoose(x); !r.isZero() {
		return r
	}

	if x.Fenced {
		return newRefusal("R12", "it is fenced")
	}

	n := 0
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if r.Mode != ag.ModeSynchronous || !v.whyNotCounted(r).isZero() {
			continue
		}

		n++

		if r.Local.Sequence > x.Local.Sequence {
			return newRefusal("R12", "the sequence number of %s is %d, above its %d",
				r.Name, r.Local.Sequence, x.Local.Sequence)
		}
	}

	_, wx := v.countedWitness()
	if needed, ok := v.hasQuorum(n, wx.isZero()); !ok {
		return newRefusal("R13", "no quorum: %d of %d required replicas available", n, needed)
	}

	return refusal{}
}

// isCompleteLastPrimary: it is the last primary itself, on its own volume, and complete by definition.
func (v *view) isCompleteLastPrimary(x *ag.Replica) bool {
	last := v.lastPrimaryOnOwnVolume(electionOptions{})
	return last != nil && last.Name == x.Name && len(v.authority.Manual) == 0
}

// evidenceOfForce: FORCE suspends the copies on the others (FG 4.9).
func (v *view) evidenceOfForce(x *ag.Replica) string {
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if r.Name == x.Name {
			continue
		}

		for _, db := range r.Local.Databases {
			own := findDatabase(x.Local.Databases, db.Name)
			sameFork := own != nil && own.RecoveryFork != "" && own.RecoveryFork == db.RecoveryFork
			if (db.Suspended && isSuspendedByFork(db)) || (suspendReasonIsHidden(r, db) && !sameFork) {
				return fmt.Sprintf("database %s on %s is suspended: %s", db.Name, r.Name, db.SuspendReason)
			}
		}
	}

	return ""
}

// markOthersStale: a manual FORCE makes all others stale until it is confirmed.
func (v *view) markOthersStale(d *draft, x *ag.Replica) bool {
	next := v.authority.Clone()
	v.markAllStaleExcept(&next, x)

	if len(next.Stale) != len(v.authority.Stale) {
		v.noteForce(&next, x)
		next.Notes.Term.Forced = false // that of the present grant did not begin so
		d.addAction(ag.Swap{Next: next, Why: x.Name + " was forced manually: the others are stale"})
	}

	return true
}
