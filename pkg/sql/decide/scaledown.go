package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/scaling"
)

// ruleScaleDown switches over from a primary that is to be removed, once the replicas that stay are synchronized.
func ruleScaleDown(v *view, d *draft) bool {
	p := v.confirmedPrimary()
	if p == nil || !v.policy.Leaves(p.Name) || !allDatabasesOnline(p) {
		return false
	}

	g := scaling.Group{
		Policy:    v.policy,
		Memory:    v.input.Memory,
		Snapshot:  v.snapshot,
		Authority: v.authority,
		Primary:   p,
	}
	if g.Next().Step != scaling.SwitchOver {
		return false
	}

	target := v.targetAmong(func(r *ag.Replica) bool {
		return !v.policy.Leaves(r.Name) && nodeStays(r) && !r.Upgrades(p)
	})
	if target == "" || !v.policy.External {
		d.findNoSuccessor(p.Name, v.whyNoSuccessor())
		return false
	}

	if why := v.whySwitchoverMustWait(p, v.snapshot.Find(target)); why != "" {
		d.findNoSuccessor(p.Name, "the switchover waits: "+why)
		return false
	}

	// A switchover that was aborted is not repeated at once, and neither follows one directly upon a failover.
	if h := v.input.Memory.History; len(h) > 0 && (h[0].Kind != ag.ChangePlanned || h[0].Result != ag.ChangeDone) {
		if left := v.policy.MinBetween - timeBetween(v.input.Memory.LastRoleChangeAt, v.now); left > 0 {
			d.checkAgainIn(left, "minTimeBetweenFailoversSeconds before the switchover to %s", target)
			return false
		}
	}

	return v.startSwitchover(d, ag.OperationSwitchover, target, p.Name+" is being removed from the group",
		v.policy.SwitchoverMax, nil)
}

// whyNoSuccessor says why no replica that stays takes over by itself: the command for one that can on
// request, or the rule that refuses each.
func (v *view) whyNoSuccessor() string {
	why := "no replica that stays can take over now"
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if v.policy.Leaves(r.Name) {
			continue
		}

		x := v.whyNoSwitchoverTo(r)
		switch {
		case !x.isZero():
		case r.Upgrades(v.leaseHolder()):
			x.why = "it runs a newer major version, from which there is no way back"
		case !nodeStays(r):
			x.why = "its node " + r.Pod.Node + " is being drained"
		default:
			return r.Name + " takes over only on request: " + v.commands().FailoverTo(r.Name)
		}

		why += "; " + r.Name + ": " + ag.RefusalText(x.rule, x.why)
	}

	return why
}

// refuseLeavingReplica refuses a replica that is being removed and is no longer synchronous by its own configuration.
// It stays in the recorded set until R17, but commits do not wait for it.
func (v *view) refuseLeavingReplica(r *ag.Replica) refusal {
	if c := r.Lists(r.Name); v.policy.Leaves(r.Name) &&
		c != nil &&
		c.Mode != ag.ModeSynchronous &&
		!v.wasLastPrimary(r) {
		return newRefusal("R12", "it is being removed, and commits no longer wait for it")
	}

	return refusal{}
}

// refuseFormerWitness refuses a witness that may have been removed. The others change the configuration without it
// then, so its sequence number does not show that a secondary has fallen behind.
func (v *view) refuseFormerWitness(w *ag.Replica) refusal {
	omitted := slices.ContainsFunc(v.snapshot.Replicas, func(r ag.Replica) bool {
		return isReachable(&r) && r.Local.Sequence >= w.Local.Sequence && r.Omits(w.Name)
	})
	if (omitted || v.input.Memory.Returning(w.Name)) && !v.omits("former witness") {
		return newRefusal("R13", "it is being removed or added, and has no vote")
	}

	return refusal{}
}

// mayHaveOutdatedVolume reports whether the replica may have a volume from before its removal: it returns, and its
// configuration is older than the last primary's recorded one. No block suggests forcing such a replica.
func (v *view) mayHaveOutdatedVolume(r *ag.Replica) bool {
	last := v.recordedSequence(v.authority.LastPrimary)
	return v.input.Memory.Returning(r.Name) && !v.authority.Rule.Has(r.Name) && (last == 0 || r.Local.Sequence < last)
}

// wasRemovedBefore reports whether the newest configuration, which is the holder's if there is one, does not
// have this replica.
// A recreated record leaves it out: it is new, or its volume is from before its removal.
func (v *view) wasRemovedBefore(r, holder *ag.Replica) bool {
	if holder == nil {
		holder = scaling.Newest(v.snapshot)
	}

	return holder != nil && holder.Name != r.Name && holder.Omits(r.Name)
}
