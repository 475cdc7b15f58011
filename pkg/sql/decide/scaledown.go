package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/scaling"
)

// ruleScaleDown switches over from a primary that is to be removed, once the replicas that stay are synchronized.
func ruleScaleDown(v *view, d *draft) bool {
	p := v.primary()
	if p == nil || !v.pol.Leaves(p.Name) || !online(p) {
		return false
	}

	g := scaling.Group{Policy: v.pol, Memory: v.in.Memory, Snapshot: v.snap, Authority: v.auth, Primary: p}
	if g.Next().Step != scaling.SwitchOver {
		return false
	}

	target := v.targetAmong(func(r *ag.Replica) bool { return !v.pol.Leaves(r.Name) && staying(r) && !r.Upgrades(p) })
	if target == "" || !v.pol.External {
		d.findNoSuccessor(p.Name, v.noSuccessor())
		return false
	}

	if why := v.unsettled(p, v.snap.Find(target)); why != "" {
		d.findNoSuccessor(p.Name, "the switchover waits: "+why)
		return false
	}

	// A switchover that was aborted is not repeated at once, and neither follows one directly upon a failover.
	if h := v.in.Memory.History; len(h) > 0 && (h[0].Kind != ag.ChangePlanned || h[0].Result != ag.ChangeDone) {
		if left := v.pol.MinBetween - elapsed(v.in.Memory.LastRoleChangeAt, v.now); left > 0 {
			d.wait(left, "minTimeBetweenFailoversSeconds before the switchover to %s", target)
			return false
		}
	}

	return v.startSwitchover(d, ag.OperationSwitchover, target, p.Name+" is being removed from the group",
		v.pol.SwitchoverMax, nil)
}

// noSuccessor says why no replica that stays takes over by itself: the command for one that can on
// request, or the rule that refuses each.
func (v *view) noSuccessor() string {
	why := "no replica that stays can take over now"
	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		if v.pol.Leaves(r.Name) {
			continue
		}

		x := v.plannedRefusal(r)
		switch {
		case !x.none():
		case r.Upgrades(v.holder()):
			x.why = "it runs a newer major version, from which there is no way back"
		case !staying(r):
			x.why = "its node " + r.Pod.Node + " is being drained"
		default:
			return r.Name + " takes over only on request: " + v.commands().FailoverTo(r.Name)
		}

		why += "; " + r.Name + ": " + ag.RefusalText(x.rule, x.why)
	}

	return why
}

// outOfCommits refuses a replica that is being removed and is no longer synchronous by its own configuration. It stays
// in the recorded set until R17, but commits do not wait for it.
func (v *view) outOfCommits(r *ag.Replica) refusal {
	if c := r.Lists(r.Name); v.pol.Leaves(r.Name) && c != nil && c.Mode != ag.ModeSynchronous && !v.returns(r) {
		return refuse("R12", "it is being removed, and commits no longer wait for it")
	}

	return refusal{}
}

// formerWitness refuses a witness that may have been removed. The others change the configuration without it then, so
// its sequence number does not show that a secondary has fallen behind.
func (v *view) formerWitness(w *ag.Replica) refusal {
	omitted := slices.ContainsFunc(v.snap.Replicas, func(r ag.Replica) bool {
		return reached(&r) && r.Local.Sequence >= w.Local.Sequence && r.Omits(w.Name)
	})
	if (omitted || v.in.Memory.Returning(w.Name)) && !v.without("former witness") {
		return refuse("R13", "it is being removed or added, and has no vote")
	}

	return refusal{}
}

// outdated reports whether the replica may have a volume from before its removal: it returns, and its configuration is
// older than the last primary's recorded one. No block suggests forcing such a replica.
func (v *view) outdated(r *ag.Replica) bool {
	last := v.recordedSequence(v.auth.LastPrimary)
	return v.in.Memory.Returning(r.Name) && !v.auth.Rule.Has(r.Name) && (last == 0 || r.Local.Sequence < last)
}

// removedBefore reports whether the newest configuration, which is the holder's if there is one, does not
// have this replica.
// A recreated record leaves it out: it is new, or its volume is from before its removal.
func (v *view) removedBefore(r, holder *ag.Replica) bool {
	if holder == nil {
		holder = scaling.Newest(v.snap)
	}

	return holder != nil && holder.Name != r.Name && holder.Omits(r.Name)
}
