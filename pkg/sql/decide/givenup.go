package decide

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// ruleGivenUp ends what may still be under way of a promotion that was given up: a
// FAILOVER that was accepted can take effect long after another replica was promoted, and
// take the others' votes with it. Beside a primary that writes it claims the pass.
func ruleGivenUp(v *view, d *draft) bool {
	if v.primary() == nil || v.auth.Operation != nil {
		return false
	}

	return v.endGivenUp(d)
}

// endGivenUp takes one such replica offline, as soon as it can be reached, and records it.
func (v *view) endGivenUp(d *draft) bool {
	if d.swapped || d.disrupted {
		return false
	}

	for i, g := range v.auth.GivenUp {
		r := v.snap.Find(g.Run.Replica)
		if v.givenUpEnded(g) ||
			!certainlyRun(r, g.Run) ||
			!notPrimary(r) ||
			sameRun(r, v.auth.Holder) ||
			v.stillFencing(g) {
			continue
		}

		next := v.auth.Clone()
		next.GivenUp[i].Ended = true
		d.do(ag.TakeOffline{Replica: r.Name, Why: "its promotion was given up"})
		d.do(ag.Swap{Next: next, Why: r.Name + " is offline: no FAILOVER is under way there"})
		d.soon("%s to come back", r.Name)

		return true
	}

	return false
}

// givenUpEnded: nothing of it is under way any more. Another run of the same pod, or
// another pod, means another process: it comes up RESOLVING (FG 0.3 no. 2).
func (v *view) givenUpEnded(g ag.GivenUp) bool {
	if g.Ended || v.dead(g.Run) != "" {
		return true
	}

	r := v.snap.Find(g.Run.Replica)

	return reached(r) &&
		r.Manager.Reach == ag.ReachOK &&
		r.Manager.Nonce != "" &&
		r.Manager.Nonce != g.Run.Nonce &&
		r.Manager.HasVolumeLock
}

// stillFencing: the grant is in unfenced, where phase fencing ends it; its FAILOVER may not have expired.
func (v *view) stillFencing(g ag.GivenUp) bool {
	for _, u := range v.auth.Unfenced {
		if u.Epoch == g.Epoch {
			return true
		}
	}

	return false
}

// settleGivenUp brings the entries up to date: which have ended, with which number, and
// which are over.
func (v *view) settleGivenUp(p *ag.Replica, list []ag.GivenUp) (next []ag.GivenUp, changed bool) {
	level := v.level(p)
	for _, g := range list {
		r := v.snap.Find(g.Run.Replica)
		if level && r != nil && v.caughtUp(r) {
			changed = true
			continue
		}

		if g.After == 0 && v.givenUpEnded(g) && reached(r) && r.Local.Sequence > 0 {
			g.Ended = true
			g.After = r.Local.Sequence
			changed = true
		}

		next = append(next, g)
	}

	return next, changed
}

// level: no replica that votes has a number above the primary's, and all of them say so.
func (v *view) level(p *ag.Replica) bool {
	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		if r.Mode != ag.ModeAsynchronous && (!reached(r) || r.Local.Sequence > p.Local.Sequence) {
			return false
		}
	}

	return true
}
