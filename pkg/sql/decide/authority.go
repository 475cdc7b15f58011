package decide

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ruleAuthority recreates the Lease record (the authority) if it cannot be trusted: the Lease is missing, is older than
// one that was seen before, or belongs to another custom resource (R4). It claims every pass until the record is
// recreated, so that no other rule acts meanwhile.
//
// The rule waits until it is clear which replica may write: either exactly one replica reports PRIMARY, or all
// synchronous replicas report another role. Only a request for a forced failover ends the wait for a missing replica.
func ruleAuthority(v *view, d *draft) verdict {
	why := v.whyRecordIsLost()
	if why == "" {
		return tryNextRule
	}

	var holder *ag.Replica

	switch primaries := v.replicasInPrimaryRole(); len(primaries) {
	case 0:
		// A replica that does not respond may be the primary.
		if missing := v.replicaWithUnknownRole(); missing != "" && !v.canForceWithoutRecord() {
			d.addBlock(ag.ReasonAuthorityLost, "R4", missing,
				"%s, and no PRIMARY is seen while %s does not respond%s", why, missing, v.lostRecordAdvice(missing))

			return claimPass
		}
	case 1:
		holder = primaries[0]
		// The Lease names one lifetime of the container (a run), which only the instance manager can identify.
		if runOf(holder).IsEmpty() {
			d.addBlock(ag.ReasonAuthorityLost, "R4", holder.Name,
				"%s, and the instance manager of the PRIMARY does not respond", why)

			return claimPass
		}
	default:
		d.addBlock(ag.ReasonAuthorityLost, "R4", "",
			"%s, and %d replicas report PRIMARY: take one of them offline manually", why, len(primaries))

		return claimPass
	}

	d.addAction(ag.Swap{Next: v.recreatedRecord(holder), Why: "recreated: " + why})
	d.addEvent(ag.EventWarning, ag.ReasonAuthorityLost, "The record of who may write was recreated: %s", why)
	d.checkAgainSoon("the new record")

	return claimPass
}

// canForceWithoutRecord reports whether a person has requested a forced failover that can begin although the Lease
// record is lost. The recreated record will assume that an unknown primary may still write. The promotion therefore
// waits until the write lease of that primary must have expired.
func (v *view) canForceWithoutRecord() bool {
	// Without the record the data loss cannot be measured, so a request with a limit on the loss does not qualify.
	request := v.pendingForceRequest()
	if request == nil || request.MaxLossSeconds != 0 {
		return false
	}

	// An unknown primary cannot be proven dead. Only the expiry of its write lease can stop it.
	if !v.canFenceByWaiting() {
		return false
	}

	return v.withRecreatedRecord().canBeForced(v.snapshot.Find(request.Target))
}

// canFenceByWaiting reports whether waiting is enough to stop an unreachable primary. That needs a working write lease:
// the timer in SQL Server after whose expiry a primary acknowledges no commit. A group with clusterType NONE (External
// is false) has no write lease.
func (v *view) canFenceByWaiting() bool {
	return v.policy.IsClusterTypeExternal && !v.authority.NoWriteLease
}

// withRecreatedRecord returns the view as it would be after the Lease record was recreated without a holder.
func (v *view) withRecreatedRecord() *view {
	return v.withRecord(func(a *ag.Authority) { *a = v.recreatedRecord(nil) })
}

// lostRecordAdvice tells a person what to do while the Lease is lost and the named replica does not respond.
func (v *view) lostRecordAdvice(missing string) string {
	text := "; bring back " + missing + ": that unblocks this without data loss"

	// A forced failover would run under the recreated record, so its target is chosen under that record. It is offered
	// only if waiting can stop the missing replica, which may be the primary.
	recreated := v.withRecreatedRecord()
	if v.canFenceByWaiting() {
		if best := recreated.mostCompleteReplica(); best != nil {
			return text + "; if it cannot come back, make sure that it is stopped and force a failover" +
				recreated.forceAdvice(best.Name)
		}
	}

	return text + "; if its volume is lost, start it with an empty one"
}

// whyRecordIsLost returns why the Lease record cannot be trusted, or "". The Lease must exist, belong to this custom
// resource, and be no older than any Lease that was seen before (R4).
func (v *view) whyRecordIsLost() string {
	switch {
	case !v.authority.Exists:
		return "the Lease is missing"
	case v.policy.UID != "" && v.authority.AGUID != v.policy.UID:
		return "the Lease is of another custom resource"
	}

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]

		manager := replica.Manager
		if manager.Reach != ag.ReachOK || v.omits(ag.RuleOlderLeaseProvesNothing) {
			continue
		}

		// The epoch and the number of the commit rule only grow. If an instance manager has seen a higher one, the
		// Lease has gone back in time.
		if manager.HighestEpoch > v.authority.Epoch || manager.HighestRule > v.authority.CommitRule.Number {
			return fmt.Sprintf(
				"the Lease (epoch %d, rule %d) is older than what the manager of %s has seen (epoch %d, rule %d)",
				v.authority.Epoch, v.authority.CommitRule.Number, replica.Name, manager.HighestEpoch,
				manager.HighestRule,
			)
		}
	}

	return v.whyRecordLooksRestored()
}

// whyRecordLooksRestored returns why the Lease seems to have been restored from a backup, or "" (R4). Swaps counts the
// changes of the Lease record. A count below one that an instance manager or a controller has seen reveals a backup,
// even if the epoch is the same.
func (v *view) whyRecordLooksRestored() string {
	if v.omits(ag.RuleOlderLeaseProvesNothing) || v.omits(ag.RuleFewerSwapsMeanOlderLease) {
		return ""
	}

	seen := max(v.snapshot.HighestChangeCount(), v.previousMemory.HighestChangeCount)
	hasCount := v.authority.ChangeCount > 0 // Older releases of the operator did not count.

	if !hasCount || v.authority.ChangeCount >= seen {
		return ""
	}

	return fmt.Sprintf("the Lease is of an earlier moment: it has change no. %d of its record, and no. %d was seen",
		v.authority.ChangeCount, seen)
}

// replicasInPrimaryRole returns the replicas that report PRIMARY, with or without the Lease.
func (v *view) replicasInPrimaryRole() []*ag.Replica {
	var primaries []*ag.Replica

	for i := range v.snapshot.Replicas {
		if replica := &v.snapshot.Replicas[i]; isPrimary(replica) {
			primaries = append(primaries, replica)
		}
	}

	return primaries
}

// replicaWithUnknownRole returns the name of a synchronous replica of the spec that does not respond, or "".
func (v *view) replicaWithUnknownRole() string {
	for _, spec := range v.policy.Replicas {
		if spec.Mode == ag.ModeSynchronous && !isReachable(v.snapshot.Find(spec.Name)) {
			return spec.Name
		}
	}

	return ""
}

// recreatedRecord returns the record that replaces a lost Lease. holder is the replica that reports PRIMARY, or nil.
//
// The record makes the most cautious assumptions. Its counters continue from the highest that were seen. Its commit
// rule lists all synchronous replicas and assumes that commits waited for no secondary (K is 0), so an election needs
// all of them. If there is a holder, the others are stale: they count in no election until they have caught up.
func (v *view) recreatedRecord(holder *ag.Replica) ag.Authority {
	epoch, ruleNumber := v.highestEpochAndRuleSeen()
	next := ag.Authority{
		Exists:  true,
		Version: v.authority.Version,
		AGUID:   v.policy.UID,
		Epoch:   epoch + 1,
		ChangeCount: max(
			v.authority.ChangeCount, v.snapshot.HighestChangeCount(), v.previousMemory.HighestChangeCount,
		),
		CommitRule:   ag.CommitRule{Number: ruleNumber + 1},
		NoWriteLease: v.authority.NoWriteLease,
	}

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if replica.Mode != ag.ModeSynchronous || v.wasRemovedBefore(replica, holder) {
			continue
		}

		next.CommitRule.Members = append(next.CommitRule.Members, ag.Member{
			Replica: replica.Name,
			PVCUID:  replica.Pod.PVCUID,
		})
		if holder != nil && replica.Name != holder.Name {
			next.StaleReplicas = append(next.StaleReplicas, replica.Name)
		}
	}

	// The notes list the replicas that may hold commits which a forced failover has lost. That list is gone too. So if
	// there was a forced failover, every replica but the primary is listed.
	next.Notes = v.buildNotes(next.Epoch, func(replica *ag.Replica) bool {
		return v.historyHasForcedFailover() && (holder == nil || replica.Name != holder.Name)
	})

	if holder == nil {
		// The unknown holder of the lost Lease may still be writing. Listing it as unfenced makes the next promotion
		// wait until its write lease has expired.
		next.UnfencedGrants = []ag.Grant{{Epoch: next.Epoch - 1, RevokedAt: v.now, MayBePromoted: true}}
		return next
	}

	// No former holder is listed as unfenced, because the only visible PRIMARY is taken to be the last holder. The
	// operator promotes a replica only after all earlier holders are fenced (R9), and an earlier holder is taken
	// offline or killed by its own instance manager (R7). So no unreachable replica can still write.
	//
	// This is not checked, and does not hold if a person has promoted the visible PRIMARY, or if an earlier holder has
	// stayed PRIMARY. An unreachable later or rival primary then writes until it learns of the new epoch or loses its
	// failsafe confirmations, and is stale although it may have commits that the new holder lacks.
	next.Holder = runOf(holder)
	next.LastPrimary = holder.Name
	next.GroupID = holder.Local.GroupID
	// Unchecked lists the replicas that an unrecorded forced failover may have left behind. The primary is not one of
	// them.
	next.Notes.UncheckedReplicas = withoutName(next.Notes.UncheckedReplicas, holder.Name)

	return next
}

// highestEpochAndRuleSeen returns the highest epoch and the highest number of a commit rule that are known to the
// Lease, a responding instance manager or the history of role changes.
func (v *view) highestEpochAndRuleSeen() (epoch, ruleNumber int64) {
	epoch = v.authority.Epoch
	ruleNumber = v.authority.CommitRule.Number

	for i := range v.snapshot.Replicas {
		if manager := v.snapshot.Replicas[i].Manager; manager.Reach == ag.ReachOK {
			epoch = max(epoch, manager.HighestEpoch, manager.SealedEpoch)
			ruleNumber = max(ruleNumber, manager.HighestRule)
		}
	}

	for _, change := range v.previousMemory.History {
		epoch = max(epoch, change.Epoch)
	}

	return epoch, ruleNumber
}
