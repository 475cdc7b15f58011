package decide

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ruleAuthority recreates a Lease that proves nothing, because it is missing, is older than one that was seen before,
// or belongs to another custom resource (R4). It claims every pass until that is done.
//
// It waits until it is clear which replica may write: either exactly one replica reports PRIMARY, or all synchronous
// replicas report another role. Only a request for a forced failover ends the wait for a missing replica.
func ruleAuthority(v *view, d *draft) bool {
	why := v.whyRecordIsLost()
	if why == "" {
		return false
	}

	var holder *ag.Replica

	switch primaries := v.replicasInPrimaryRole(); len(primaries) {
	case 0:
		// A replica that does not respond may be the primary.
		if missing := v.replicaWithUnknownRole(); missing != "" && !v.canForceWithoutRecord() {
			d.addBlock(ag.ReasonAuthorityLost, "R4", missing,
				"%s, and no PRIMARY is seen while %s does not respond%s", why, missing, v.lostRecordAdvice(missing))

			return true
		}
	case 1:
		holder = primaries[0]
		if runOf(holder).Zero() {
			d.addBlock(ag.ReasonAuthorityLost, "R4", holder.Name,
				"%s, and the instance manager of the PRIMARY does not respond", why)

			return true
		}
	default:
		d.addBlock(ag.ReasonAuthorityLost, "R4", "",
			"%s, and %d replicas report PRIMARY: take one of them offline manually", why, len(primaries))

		return true
	}

	d.addAction(ag.Swap{Next: v.recreatedRecord(holder), Why: "recreated: " + why})
	d.addEvent(ag.EventWarning, ag.ReasonAuthorityLost, "The record of who may write was recreated: %s", why)
	d.checkAgainSoon("the new record")

	return true
}

// canForceWithoutRecord reports whether a person has requested a forced failover that can begin under a recreated Lease
// record. That record lists the unknown holder as unfenced, so the promotion waits for the whole failover wait.
func (v *view) canForceWithoutRecord() bool {
	// The loss cannot be measured, so a request that limits it does not qualify.
	request := v.pendingForceRequest()
	if request == nil || request.MaxLossSeconds != 0 {
		return false
	}

	// An unknown holder cannot be proven dead, so waiting must be able to fence it.
	if !v.canFenceByWaiting() {
		return false
	}

	return v.withRecreatedRecord().whyCannotForce(v.snapshot.Find(request.Target)).isZero()
}

// canFenceByWaiting reports whether the group has a working write lease, so that the failover wait stops a primary.
func (v *view) canFenceByWaiting() bool { return v.policy.External && !v.authority.NoWriteLease }

// withRecreatedRecord returns the view as it would be after the Lease record was recreated without a holder.
func (v *view) withRecreatedRecord() *view {
	return v.withRecord(func(a *ag.Authority) { *a = v.recreatedRecord(nil) })
}

// lostRecordAdvice tells a person what to do while the Lease is lost and the named replica does not respond.
func (v *view) lostRecordAdvice(missing string) string {
	text := "; bring back " + missing + ": that unblocks this without data loss"

	recreated := v.withRecreatedRecord()
	if v.canFenceByWaiting() {
		if best := recreated.mostCompleteReplica(); best != nil {
			return text + "; if it cannot come back, make sure that it is stopped and force a failover" +
				recreated.forceAdvice(best.Name)
		}
	}

	return text + "; if its volume is lost, start it with an empty one"
}

// whyRecordIsLost returns why the Lease proves nothing, or "". It must exist, belong to this custom resource, and be no
// older than any Lease that was seen before (R4).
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

		if manager.HighestEpoch > v.authority.Epoch || manager.HighestRule > v.authority.Rule.Number {
			return fmt.Sprintf(
				"the Lease (epoch %d, rule %d) is older than what the manager of %s has seen (epoch %d, rule %d)",
				v.authority.Epoch, v.authority.Rule.Number, replica.Name, manager.HighestEpoch, manager.HighestRule,
			)
		}
	}

	return v.whyRecordLooksRestored()
}

// whyRecordLooksRestored returns a reason if the Lease record counts fewer swaps than an instance manager or a
// controller has seen, and otherwise "". This detects a backup from an earlier moment of the same epoch (R4).
func (v *view) whyRecordLooksRestored() string {
	if v.omits(ag.RuleOlderLeaseProvesNothing) || v.omits(ag.RuleFewerSwapsMeanOlderLease) {
		return ""
	}

	// A record without a count was written by a release that did not count.
	seen := max(v.snapshot.HighestSwaps(), v.input.Memory.Swaps)
	if v.authority.Swaps <= 0 || v.authority.Swaps >= seen {
		return ""
	}

	return fmt.Sprintf("the Lease is of an earlier moment: it has change no. %d of its record, and no. %d was seen",
		v.authority.Swaps, seen)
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
// The record assumes the least. Its counters are above all that were seen. Its commit rule has all synchronous replicas
// and k = 0, so that all of them must count in an election. If there is a holder, all others are stale.
func (v *view) recreatedRecord(holder *ag.Replica) ag.Authority {
	epoch, ruleNumber := v.highestEpochAndRuleSeen()
	next := ag.Authority{
		Exists:       true,
		Version:      v.authority.Version,
		AGUID:        v.policy.UID,
		Epoch:        epoch + 1,
		Swaps:        max(v.authority.Swaps, v.snapshot.HighestSwaps(), v.input.Memory.Swaps),
		Rule:         ag.CommitRule{Number: ruleNumber + 1},
		NoWriteLease: v.authority.NoWriteLease,
	}

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if replica.Mode != ag.ModeSynchronous || v.wasRemovedBefore(replica, holder) {
			continue
		}

		next.Rule.Set = append(next.Rule.Set, ag.Member{Replica: replica.Name, PVCUID: replica.Pod.PVCUID})
		if holder != nil && replica.Name != holder.Name {
			next.Stale = append(next.Stale, replica.Name)
		}
	}

	// The notes were lost too. After a forced failover, any replica but the primary may hold the lost commits.
	next.Notes = v.buildNotes(next.Epoch, func(replica *ag.Replica) bool {
		return v.historyHasForcedFailover() && (holder == nil || replica.Name != holder.Name)
	})

	if holder == nil {
		// The unknown holder of the lost Lease may still have a valid write lease.
		next.Unfenced = []ag.Grant{{Epoch: next.Epoch - 1, TakenAt: v.now, Promoted: true}}
		return next
	}

	next.Holder = runOf(holder)
	next.LastPrimary = holder.Name
	next.GroupID = holder.Local.GroupID
	next.Notes.Unchecked = withoutName(next.Notes.Unchecked, holder.Name)

	return next
}

// highestEpochAndRuleSeen returns the highest epoch and the highest number of a commit rule that are known to the
// Lease, a responding instance manager or the history of role changes.
func (v *view) highestEpochAndRuleSeen() (epoch, ruleNumber int64) {
	epoch = v.authority.Epoch
	ruleNumber = v.authority.Rule.Number

	for i := range v.snapshot.Replicas {
		if manager := v.snapshot.Replicas[i].Manager; manager.Reach == ag.ReachOK {
			epoch = max(epoch, manager.HighestEpoch, manager.SealedEpoch)
			ruleNumber = max(ruleNumber, manager.HighestRule)
		}
	}

	for _, change := range v.input.Memory.History {
		epoch = max(epoch, change.Epoch)
	}

	return epoch, ruleNumber
}
