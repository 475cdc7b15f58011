package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/scaling"
)

// ruleScaleDown switches over from a primary that a scale-down will remove, once the replicas that stay are
// synchronized.
func ruleScaleDown(v *view, d *draft) verdict {
	primary := v.confirmedPrimary()
	if primary == nil || !v.policy.IsBeingRemoved(primary.Name) || !allDatabasesOnline(primary) {
		return tryNextRule
	}

	group := scaling.Group{
		Policy:    v.policy,
		Memory:    v.previousMemory,
		Snapshot:  v.snapshot,
		Authority: v.authority,
		Primary:   primary,
	}
	if group.NextRemovalStep().Step != scaling.SwitchOver {
		return tryNextRule
	}

	target := v.targetAmong(func(r *ag.Replica) bool {
		return !v.policy.IsBeingRemoved(r.Name) && nodeStays(r) && !r.Upgrades(primary)
	})
	// With clusterType NONE (not External), this switchover is never automatic.
	if target == "" || !v.policy.IsClusterTypeExternal {
		d.reportNoSuccessor(primary.Name, v.whyNoSuccessor())
		return tryNextRule
	}

	if why := v.whySwitchoverMustWait(primary, v.snapshot.Find(target)); why != "" {
		d.reportNoSuccessor(primary.Name, "the switchover waits: "+why)
		return tryNextRule
	}

	// After a failover or an aborted switchover, the minimum time between failovers must pass first. history[0] is the
	// newest role change.
	if history := v.previousMemory.History; len(history) > 0 {
		lastWasCleanSwitchover := history[0].Kind == ag.ChangePlanned && history[0].Result == ag.ChangeDone
		remaining := v.policy.MinTimeBetweenFailovers - timeBetween(v.previousMemory.LastRoleChangeAt, v.now)

		if !lastWasCleanSwitchover && remaining > 0 {
			d.checkAgainIn(remaining, "minTimeBetweenFailoversSeconds before the switchover to %s", target)
			return tryNextRule
		}
	}

	return v.startSwitchover(d, ag.OperationSwitchover, target, primary.Name+" is being removed from the group",
		v.policy.MaxSwitchoverDelay, nil)
}

// whyNoSuccessor says why none of the replicas that stay takes over automatically. If one can take over on request, it
// gives the command for that. Otherwise it gives the reason for each replica.
func (v *view) whyNoSuccessor() string {
	why := "no replica that stays can take over now"

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if v.policy.IsBeingRemoved(replica.Name) {
			continue
		}

		refused := v.whyNoSwitchoverTo(replica)
		// A switchover to this replica is allowed. What remains is why the operator does not choose it by itself.
		if refused.isNone() {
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

// refuseLeavingReplica refuses to promote a replica that a scale-down has already made asynchronous. The Lease lists it
// as synchronous until it has left the group (R17), but commits no longer wait for it, so it may lack some. The last
// primary is exempt, because it has every commit. A zero result means no objection.
func (v *view) refuseLeavingReplica(replica *ag.Replica) refusal {
	ownEntry := replica.FindConfigured(replica.Name)
	isNoLongerSynchronous := ownEntry != nil && ownEntry.Mode != ag.ModeSynchronous

	if v.policy.IsBeingRemoved(replica.Name) && isNoLongerSynchronous && !v.wasLastPrimary(replica) {
		return newRefusal("R12", "it is being removed, and commits no longer wait for it")
	}

	return refusal{}
}

// refuseFormerWitness refuses to count a witness toward the quorum if it may have been removed from the group. Such a
// witness misses later changes of the configuration. Its sequence number (the version of its configuration) then cannot
// reveal that a secondary has fallen behind. A zero result means no objection.
func (v *view) refuseFormerWitness(witness *ag.Replica) refusal {
	missingInNewerConfiguration := slices.ContainsFunc(v.snapshot.Replicas, func(r ag.Replica) bool {
		return isReachable(&r) &&
			r.Local.Sequence >= witness.Local.Sequence &&
			r.IsMissingFromConfiguration(witness.Name)
	})

	mayHaveBeenRemoved := missingInNewerConfiguration || v.previousMemory.MayHaveOldVolume(witness.Name)
	if mayHaveBeenRemoved && !v.omits(ag.RuleFormerWitnessHasNoVote) {
		return newRefusal("R13", "it is being removed or added, and has no vote")
	}

	return refusal{}
}

// mayHaveOutdatedVolume reports whether the replica was removed from the group, is being added again, and may still
// have its old volume. The operator never suggests a forced failover to such a replica.
func (v *view) mayHaveOutdatedVolume(replica *ag.Replica) bool {
	// authority.Rule lists the synchronous replicas in the Lease.
	isReturning := v.previousMemory.MayHaveOldVolume(replica.Name) && !v.authority.CommitRule.Has(replica.Name)

	// The sequence number is the version of the group's configuration. 0 means that none is recorded.
	primarySequence := v.recordedSequence(v.authority.LastPrimary)
	mayHaveOlderConfiguration := primarySequence == 0 || replica.Local.Sequence < primarySequence

	return isReturning && mayHaveOlderConfiguration
}

// wasRemovedBefore reports whether the group's newest configuration lacks this replica. The replica is then new, or has
// a volume from before its removal, so a recreated Lease record leaves it out. holder is the primary, whose
// configuration is the newest, or nil if there is no primary.
func (v *view) wasRemovedBefore(replica, holder *ag.Replica) bool {
	newest := holder
	if newest == nil {
		newest = scaling.FindNewestConfiguration(v.snapshot)
	}

	return newest != nil && newest.Name != replica.Name && newest.IsMissingFromConfiguration(replica.Name)
}
