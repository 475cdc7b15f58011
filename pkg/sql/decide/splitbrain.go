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
	strays := v.strays()
	if len(strays) == 0 {
		return v.settleByHand(d)
	}

	if v.knownToOperation(strays) || v.restartedDuringDemotion(strays) {
		return false
	}

	if claimed, known := v.chosenByHand(d, strays); known {
		return claimed
	}

	st := v.standing()
	if len(strays) == 1 && st != holderWriting && v.holderIsOut(st) {
		return v.follow(d, strays[0])
	}

	x := v.loser(strays)
	if x == nil {
		d.block(ag.ReasonTwoPrimaries, "", "",
			"%d replicas report PRIMARY with equal sequence numbers and none holds the Lease: "+
				"take the wrong one offline manually", len(strays))

		return true
	}

	if !contains(v.auth.Stale, x.Name) && v.auth.Exists {
		next := v.auth.Clone()
		next.Stale = with(next.Stale, x.Name)
		d.do(ag.Swap{Next: next, Why: x.Name + " reports PRIMARY without the Lease: stale"})
	}

	v.demoteStray(d, x)

	return true
}

func (v *view) demoteStray(d *draft, x *ag.Replica) {
	d.label(x.Name, ag.RoleUnknown)
	d.find(x.Name, ag.SymptomStalePrimary, "it reports PRIMARY but does not hold the Lease (holder: %s)",
		cmp.Or(v.auth.Holder.Replica, "none"))
	d.do(ag.TakeOffline{Replica: x.Name, Why: "it is PRIMARY without the Lease", Guard: ag.Guard{Role: ag.RolePrimary}})
	d.event(ag.EventWarning, ag.EventDemoted,
		"%s reports PRIMARY but does not hold the Lease: it is taken offline, no data is discarded", x.Name)
	d.soon("%s to be offline", x.Name)
}

// knownToOperation: the operation in flight deals with them: earlier holders in phase
// fencing, and any replica that says PRIMARY where one of those is not known.
func (v *view) knownToOperation(strays []*ag.Replica) bool {
	op := v.auth.Operation
	if op == nil || op.Phase != ag.PhaseFencing {
		return false
	}

	for _, r := range strays {
		if !v.unfenced(r.Name) && !v.unknownHolder() {
			return false
		}
	}

	return true
}

// restartedDuringDemotion reports whether the primary of a switchover has restarted and is PRIMARY again, as it is
// with clusterType NONE. The switchover is then canceled first, so that this replica is followed. If it were taken
// offline instead, only a forced failover could give the group a primary.
func (v *view) restartedDuringDemotion(strays []*ag.Replica) bool {
	op := v.auth.Operation
	if op == nil || op.Phase != ag.PhaseDemoting || v.pol.External {
		return false
	}

	return len(strays) == 1 && strays[0].Name == v.auth.Holder.Replica && v.standing() == holderDead
}

// holderIsOut: the holder is known not to be PRIMARY, so that a stray cannot be the second one.
func (v *view) holderIsOut(st standing) bool {
	return v.auth.Operation == nil && (st == holderNone || st == holderDead || st == holderNotPrimary)
}

// loser among strays: all of them beside a holder; among several alone, the lowest
// sequence number. A tie has none.
func (v *view) loser(strays []*ag.Replica) *ag.Replica {
	if len(strays) == 1 {
		return strays[0]
	}

	if v.standing() == holderWriting {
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

// follow: a person's own FAILOVER made this replica PRIMARY, and the holder is not. It
// gets the Lease where R12 and R13 allow.
func (v *view) follow(d *draft, x *ag.Replica) bool {
	forced := v.forcedEvidence(x)
	if !v.pol.External && v.lacksNothing(x) {
		forced = "" // FORCE is the only statement there, and the operator's own promotions leave the same traces
	}

	confirmed := v.in.Request != nil && v.in.Request.Kind == requestFailover && v.in.Request.AllowDataLoss &&
		v.in.Request.Target == x.Name && v.in.Request.ID != v.in.Memory.HandledRequest
	r := v.followRefusal(x)
	switch q := v.orderedForce(); {
	case q != nil && q.Target != x.Name && (forced != "" || !r.none()):
		// The person keeps another replica. This one is stale, so that its copies are kept, and is taken offline first.
		v.after(func(a *ag.Authority) { a.Stale = with(a.Stale, x.Name) }).requestForced(d, q, nil)
		return true
	case runOf(x).Zero():
		d.block(ag.ReasonPrimaryNotFollowed, "R12", x.Name,
			"it was promoted manually, and its instance manager does not answer")

		return true
	case confirmed:
	case forced != "":
		d.block(ag.ReasonForcedByHand, "R12", x.Name, "it was forced to PRIMARY manually (%s); to confirm it%s",
			forced, v.force(x.Name))

		return v.staleOthers(d, x)
	case !r.none():
		way := ""
		if !x.Fenced && !contains(r.offers, x.Name) {
			way = "; to follow it all the same" + v.force(x.Name)
		}

		d.block(ag.ReasonPrimaryNotFollowed, r.rule, x.Name, "it was promoted manually and is not followed: %s%s",
			r.why, way)

		return true
	}

	g := grant{to: x, previous: ag.ProofDemoted}
	if v.dead(v.auth.Holder) != "" {
		g.previous = ag.ProofDeath
	}

	next := v.grant(g)
	next.Operation = nil
	next.LastPrimary, next.MaybePrimary, next.Stale = x.Name, nil, less(next.Stale, x.Name)
	next.ByHand = nil
	v.staleRivals(&next, x)

	cause := "manual FAILOVER"
	if x.Name == v.auth.LastPrimary {
		cause = "it restarted and came back PRIMARY" // CLUSTER_TYPE = NONE (FG 4.1)
	}

	op := &ag.Operation{
		Kind:      ag.OperationFailover,
		From:      v.auth.LastPrimary,
		Target:    x.Name,
		Cause:     cause,
		StartedAt: v.now,
	}
	c := v.change(op, x.Name, ag.ChangeDone, next.Epoch)

	c.Kind = ag.ChangeManual
	var res *ag.Result
	if confirmed {
		c.Kind = ag.ChangeForced
		c.RequestID = v.in.Request.ID
		v.staleButFor(&next, x)
		v.forces(&next, x)
		res = &ag.Result{
			ID:          v.in.Request.ID,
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

	d.do(ag.Swap{Next: next, Why: x.Name + " is PRIMARY and is followed: " + cause, Change: c, Result: res})
	d.event(ag.EventNormal, ag.EventPublished, "%s is PRIMARY and is followed: %s (epoch %d)",
		x.Name, cause, next.Epoch)
	d.soon("the labels")

	return true
}

// followRefusal is R12 and R13 for a replica that is PRIMARY already.
func (v *view) followRefusal(x *ag.Replica) refusal {
	if v.lacksNothing(x) {
		return refusal{}
	}

	if r := v.answers(x); !r.none() {
		return r
	}

	if r := v.mayBeForced(x); !r.none() {
		return r
	}

	if x.Fenced {
		return refuse("R12", "it is fenced")
	}

	n := 0
	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		if r.Mode != ag.ModeSynchronous || !v.answers(r).none() {
			continue
		}

		n++

		if r.Local.Sequence > x.Local.Sequence {
			return refuse("R12", "the sequence number of %s is %d, above its %d",
				r.Name, r.Local.Sequence, x.Local.Sequence)
		}
	}

	_, wx := v.witnessAnswers()
	if needed, ok := v.enough(n, wx.none()); !ok {
		return refuse("R13", "no quorum: %d of %d required replicas available", n, needed)
	}

	return refusal{}
}

// lacksNothing: it is the last primary itself, on its own volume, and complete by definition.
func (v *view) lacksNothing(x *ag.Replica) bool {
	last := v.lastOnOwnVolume(question{})
	return last != nil && last.Name == x.Name && len(v.auth.ByHand) == 0
}

// forcedEvidence: FORCE suspends the copies on the others (FG 4.9).
func (v *view) forcedEvidence(x *ag.Replica) string {
	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		if r.Name == x.Name {
			continue
		}

		for _, db := range r.Local.Databases {
			own := database(x.Local.Databases, db.Name)
			sameFork := own != nil && own.RecoveryFork != "" && own.RecoveryFork == db.RecoveryFork
			if (db.Suspended && leftBehind(db)) || (reasonHidden(r, db) && !sameFork) {
				return fmt.Sprintf("database %s on %s is suspended: %s", db.Name, r.Name, db.SuspendReason)
			}
		}
	}

	return ""
}

// staleOthers: a manual FORCE makes all others stale until it is confirmed.
func (v *view) staleOthers(d *draft, x *ag.Replica) bool {
	next := v.auth.Clone()
	v.staleButFor(&next, x)

	if len(next.Stale) != len(v.auth.Stale) {
		v.forces(&next, x)
		next.Notes.Term.Forced = false // that of the present grant did not begin so
		d.do(ag.Swap{Next: next, Why: x.Name + " was forced manually: the others are stale"})
	}

	return true
}
