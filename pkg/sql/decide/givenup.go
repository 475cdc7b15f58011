package decide

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// ruleAbandonedPromotions ends what may still be under way of a promotion that was given up: a
// FAILOVER that was accepted can take effect long after another replica was promoted, and
// take the others' votes with it. Beside a primary that writes it claims the pass.
func ruleAbandonedPromotions(v *view, d *draft) bool {
	if v.confirmedPrimary() == nil || v.authority.Operation != nil {
		return false
	}

	return v.endAbandonedPromotion(d)
}

// endAbandonedPromotion takes one such replica offline, as soon as it can be reached, and records it.
func (v *view) endAbandonedPromotion(d *draft) bool {
	if d.swapped || d.disrupted {
		return false
	}

	for i, g := range v.authority.Abandoned {
		r := v.snapshot.Find(g.Run.Replica)
		if v.abandonedPromotionHasEnded(g) ||
			!isCertainlyRun(r, g.Run) ||
			!hasOtherRole(r) ||
			mayBeRun(r, v.authority.Holder) ||
			v.isStillBeingFenced(g) {
			continue
		}

		next := v.authority.Clone()
		next.Abandoned[i].Ended = true
		d.addAction(ag.TakeOffline{Replica: r.Name, Why: "its promotion was given up"})
		d.addAction(ag.Swap{Next: next, Why: r.Name + " is offline: no FAILOVER is under way there"})
		d.checkAgainSoon("%s to come back", r.Name)

		return true
	}

	return false
}

// abandonedPromotionHasEnded: nothing of it is under way any more. Another run of the same pod, or
// another pod, means another process: it comes up RESOLVING (FG 0.3 no. 2).
func (v *view) abandonedPromotionHasEnded(g ag.AbandonedPromotion) bool {
	if g.Ended || v.proofOfDeath(g.Run) != "" {
		return true
	}

	r := v.snapshot.Find(g.Run.Replica)

	return isReachable(r) &&
		r.Manager.Reach == ag.ReachOK &&
		r.Manager.Nonce != "" &&
		r.Manager.Nonce != g.Run.Nonce &&
		r.Manager.HasVolumeLock
}

// isStillBeingFenced: the grant is in unfenced, where phase fencing ends it; its FAILOVER may not have expired.
func (v *view) isStillBeingFenced(g ag.AbandonedPromotion) bool {
	for _, u := range v.authority.Unfenced {
		if u.Epoch == g.Epoch {
			return true
		}
	}

	return false
}

// updateAbandonedPromotions brings the entries up to date: which have ended, with which number, and
// which are over.
func (v *view) updateAbandonedPromotions(
	p *ag.Replica,
	list []ag.AbandonedPromotion,
) (next []ag.AbandonedPromotion, changed bool) {
	level := v.noVoterIsAhead(p)
	for _, g := range list {
		r := v.snapshot.Find(g.Run.Replica)
		if level && r != nil && v.hasCaughtUp(r) {
			changed = true
			continue
		}

		if g.After == 0 && v.abandonedPromotionHasEnded(g) && isReachable(r) && r.Local.Sequence > 0 {
			g.Ended = true
			g.After = r.Local.Sequence
			changed = true
		}

		next = append(next, g)
	}

	return next, changed
}

// noVoterIsAhead: no replica that votes has a number above the primary's, and all of them say so.
func (v *view) noVoterIsAhead(p *ag.Replica) bool {
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if r.Mode != ag.ModeAsynchronous && (!isReachable(r) || r.Local.Sequence > p.Local.Sequence) {
			return false
		}
	}

	return true
}
