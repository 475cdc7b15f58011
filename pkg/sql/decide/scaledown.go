package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/scaling"
)

// ruleScaleDown switches over from a primary that is to be removed, once the replicas that stay are synchronized.
func ruleScaleDown(v *view, d *draft) bool {
	primary := v.confirmedPrimary()
	if primary == nil || !v.policy.Leaves(primary.Name) || !allDatabasesOnline(primary) {
		return false
	}

	group := scaling.Group{
		Policy:    v.policy,
		Memory:    v.input.Memory,
		Snapshot:  v.snapshot,
		Authority: v.authority,
		Primary:   primary,
	}
	if group.NextRemovalStep().Step != scaling.SwitchOver {
		return false
	}

	target := v.targetAmong(func(r *ag.Replica) bool {
		return !v.policy.Leaves(r.Name) && nodeStays(r) && !r.Upgrades(primary)
	})
	if target == "" || !v.policy.External {
		d.reportNoSuccessor(primary.Name, v.whyNoSuccessor())
		return false
	}

	if why := v.whySwitchoverMustWait(primary, v.snapshot.Find(target)); why != "" {
		d.reportNoSuccessor(primary.Name, "the switchover waits: "+why)
		return false
	}

	// The switchover does not directly follow a failover or an aborted switchover.
	if history := v.input.Memory.History; len(history) > 0 {
		lastWasCleanSwitchover := history[0].Kind == ag.ChangePlanned && history[0].Result == ag.ChangeDone
		remaining := v.policy.MinBetween - timeBetween(v.input.Memory.LastRoleChangeAt, v.now)

		if !lastWasCleanSwitchover && remaining > 0 {
			d.checkAgainIn(remaining, "minTimeBetweenFailoversSeconds before the switchover to %s", target)
			return false
		}
	}

	return v.startSwitchover(d, ag.OperationSwitchover, target, primary.Name+" is being removed from the group",
		v.policy.SwitchoverMax, nil)
}

// whyNoSuccessor says why none of the replicas that stay takes over automatically. If one can take over on request, it
// gives the command for that. Otherwise it gives the reason for each replica.
func (v *view) whyNoSuccessor() string {
	why := "no replica that stays can take over now"

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if v.policy.Leaves(replica.Name) {
			continue
		}

		refused := v.whyNoSwitchoverTo(replica)
		if refused.isZero() {
			switch {
			case replica.Upgrades(v.leaseHolder()):
				refused.why = "it runs a newer major version, from which there is no way back"
			case !nodeStays(replica):
				refused.why = "its node " + replica.Pod.Node + " is being drained"
			default:
				return replica.Name + " takes over only on request: " + v.commands().FailoverTo(replica.Name)
			}
		}

		why += "; " + replica.Name + ": " + ag.RefusalText(refused.rule, refused.why)
	}

	return why
}

// refuseLeavingReplica refuses to promote a replica that is being removed and is no longer synchronous by its own
// configuration. The Lease lists it until it has left the group (R17), but commits do not wait for it.
func (v *view) refuseLeavingReplica(replica *ag.Replica) refusal {
	ownEntry := replica.FindConfigured(replica.Name)
	isNoLongerSynchronous := ownEntry != nil && ownEntry.Mode != ag.ModeSynchronous

	if v.policy.Leaves(replica.Name) && isNoLongerSynchronous && !v.wasLastPrimary(replica) {
		return newRefusal("R12", "it is being removed, and commits no longer wait for it")
	}

	return refusal{}
}

// refuseFormerWitness refuses to count a witness that may have been removed. The other replicas then change the
// configuration without it, so its sequence number does not show that a secondary has fallen behind.
func (v *view) refuseFormerWitness(witness *ag.Replica) refusal {
	missingInNewerConfiguration := slices.ContainsFunc(v.snapshot.Replicas, func(r ag.Replica) bool {
		return isReachable(&r) &&
			r.Local.Sequence >= witness.Local.Sequence &&
			r.IsMissingFromConfiguration(witness.Name)
	})

	mayHaveBeenRemoved := missingInNewerConfiguration || v.input.Memory.Returning(witness.Name)
	if mayHaveBeenRemoved && !v.omits(ag.RuleFormerWitnessHasNoVote) {
		return newRefusal("R13", "it is being removed or added, and has no vote")
	}

	return refusal{}
}

// mayHaveOutdatedVolume reports whether the replica is returning to the group, and may have a volume from before its
// removal. No block suggests forcing such a replica.
func (v *view) mayHaveOutdatedVolume(replica *ag.Replica) bool {
	isReturning := v.input.Memory.Returning(replica.Name) && !v.authority.Rule.Has(replica.Name)

	primarySequence := v.recordedSequence(v.authority.LastPrimary)
	mayHaveOlderConfiguration := primarySequence == 0 || replica.Local.Sequence < primarySequence

	return isReturning && mayHaveOlderConfiguration
}

// wasRemovedBefore reports whether the group's newest configuration lacks this replica, which is then new or has a
// volume from before its removal. A recreated Lease record leaves it out. holder is nil if there is no primary.
func (v *view) wasRemovedBefore(replica, holder *ag.Replica) bool {
	newest := holder
	if newest == nil {
		newest = scaling.FindNewestConfiguration(v.snapshot)
	}

	return newest != nil && newest.Name != replica.Name && newest.IsMissingFromConfiguration(replica.Name)
}
