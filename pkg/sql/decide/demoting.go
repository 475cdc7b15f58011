package decide

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// startSwitchover begins a planned change of the primary. It records the operation in the Lease, removes the primary's
// role label and takes the primary offline. request is nil if the operator acts by itself.
func (v *view) startSwitchover(
	d *draft,
	kind ag.OperationKind,
	target, cause string,
	timeLimit time.Duration,
	request *ag.Request,
) verdict {
	primary := v.leaseHolder()

	next := v.authority.Clone()
	next.Operation = v.newOperation(kind, ag.PhaseDemoting, primary.Name, target, cause, timeLimit, request)
	next.Operation.Evicted = v.isEviction(primary, cause)

	d.addAction(ag.Swap{
		Next:   next,
		Why:    fmt.Sprintf("%s from %s to %s: %s", kind, primary.Name, target, cause),
		Result: runningResult(next.Operation),
	})
	d.addEvent(ag.EventNormal, ag.EventRequested, "Switching over from %s to %s: %s%s",
		primary.Name, target, cause, ungroupedDatabasesText(primary))
	demotePrimary(d, primary, "planned move to "+target)

	return claimPass
}

// demoteReason returns why the operation takes the primary offline, as text for people.
func demoteReason(op *ag.Operation) string {
	if isSelfPromotion(op) {
		return "to be promoted again"
	}

	return "planned move to " + op.Target
}

// demotePrimary removes the primary's role label, so that the write Service stops routing to it, and then takes the
// primary offline.
func demotePrimary(d *draft, primary *ag.Replica, why string) {
	// RoleUnknown removes the label. The snapshot may be seconds old, so this is done even if it shows no label. It
	// also keeps later rules from setting the label in this pass.
	d.setLabel(primary.Name, ag.RoleUnknown)
	d.addAction(ag.TakeOffline{Replica: primary.Name, Why: why, Guard: ag.Guard{Role: ag.RolePrimary}})
	d.checkAgainSoon("%s to be offline", primary.Name)
}

// continueDemoting takes the next step in the first phase of a switchover, in which the old primary is taken offline.
// Once it is offline, the promotion follows. The switchover is canceled if the old primary dies or time runs out.
func (v *view) continueDemoting(d *draft, op *ag.Operation) verdict {
	oldPrimary := v.leaseHolder()
	target := v.snapshot.Find(op.Target)

	state := v.holderState()
	// The old primary is offline if it reports another role, and has not been seen to restart.
	isOffline := state == holderNotPrimary && mayStillBeInRun(oldPrimary, v.authority.Holder)

	switch {
	case state == holderDead:
		return v.cancelOperation(d, op, "the primary's run has ended: "+v.proofOfDeath(v.authority.Holder))
	case state == holderWriting && v.isOverdue(op):
		return v.cancelOperation(d, op, "the primary was not offline in time")
	case state == holderWriting:
		// The primary still writes, so check the target again before interrupting it. In a self-promotion, the primary
		// is taken offline only to be promoted again. It is then its own target, and needs no check.
		if refused := v.whySwitchoverIsUnsafe(target); refused.applies() && !isSelfPromotion(op) {
			return v.cancelOperation(d, op, op.Target+": "+refused.why)
		}

		demotePrimary(d, oldPrimary, demoteReason(op))

		return claimPass
	case isOffline && isSelfPromotion(op):
		return v.completeSelfPromotion(d, op, oldPrimary)
	case isOffline:
		return v.completeSwitchover(d, op, oldPrimary, target)
	case v.isOverdue(op):
		return v.cancelOperation(d, op, "the primary did not answer in time")
	}

	// The state of the old primary is unknown, and there is time left to wait for it.
	d.reportFinding(v.authority.Holder.Replica, ag.SymptomNone, "%s", unreachableText(oldPrimary))
	d.checkAgainSoon("%s to answer", v.authority.Holder.Replica)

	return claimPass
}

// completeSwitchover promotes the target once the old primary is confirmed offline. It compares both replicas again
// first, because the target must have every commit that the old primary has acknowledged (R20). If the target cannot
// take over, a substitute does, or the switchover is aborted.
func (v *view) completeSwitchover(d *draft, op *ag.Operation, oldPrimary, target *ag.Replica) verdict {
	obstacle := v.whyTargetIsUnfit(target)
	if obstacle == "" {
		obstacle = v.whyTargetIsIncomplete(target, oldPrimary)
		if obstacle != "" && !v.allReadAfterDemotion() {
			// The target may only seem to lack commits, because it was read before the old primary went offline.
			return v.compareAgainLater(d, oldPrimary, target)
		}
	}

	if obstacle != "" {
		if substitute := v.substituteTarget(op, oldPrimary); substitute != nil {
			return v.changeTarget(d, op, substitute, obstacle)
		}

		return v.abortSwitchover(d, op, oldPrimary, obstacle)
	}

	// An overdue switchover is aborted. With clusterType NONE it continues, because there is no write lease to give
	// back to the old primary.
	if v.isOverdue(op) && v.policy.IsClusterTypeExternal {
		return v.abortSwitchover(d, op, oldPrimary, "the time for the move is over")
	}

	// If an even earlier holder of the Lease may still write, the promotion must wait as in a failover.
	if _, isOpen := longestOpenFence(v.fencesOfOldHolders()); isOpen {
		return v.continueAsFailover(d, op, target)
	}

	return v.promoteSwitchoverTarget(d, op, oldPrimary, target)
}

// compareAgainLater postpones a switchover's comparison of the old primary and the target to another pass. It remembers
// when the old primary was first seen offline, so that this later pass can tell that its readings are newer.
func (v *view) compareAgainLater(d *draft, oldPrimary, target *ag.Replica) verdict {
	if d.nextWatch.OldPrimaryOfflineSince == 0 {
		d.nextWatch.OldPrimaryOfflineSince = v.input.Clock.Ended
	}

	d.checkAgainSoon("%s and %s to be compared once more", oldPrimary.Name, target.Name)

	return claimPass
}

// abortSwitchover ends a switchover whose target cannot take over, by promoting the old primary again. That primary is
// offline, but still holds the Lease. The function first waits until no earlier holder can write.
func (v *view) abortSwitchover(d *draft, op *ag.Operation, oldPrimary *ag.Replica, why string) verdict {
	if v.awaitEarlierHolders(d, oldPrimary) {
		return claimPass
	}

	next := v.authority.Clone()
	next.UnfencedGrants = nil // The check above has shown that no earlier holder can write.
	next.Operation = v.withStep(op, ag.PhasePromoting, "%s; %s is promoted again", why, oldPrimary.Name)
	next.Operation.SequenceBefore = 0 // The sequence number of a former primary does not show which commits it has.
	next.Operation.AbortReason = why
	next.Operation.Target = oldPrimary.Name
	// The old deadline may have passed, so the promotion gets a new one, counted from now. It is expressed as an offset
	// from StartedAt, because isOverdue uses only the difference between the two.
	next.Operation.Deadline = next.Operation.StartedAt.Add(
		timeBetween(op.StartedAt, v.now) + recoverySlackSeconds*second,
	)
	promotion := v.promotionStatement(op, &next, oldPrimary)

	d.addAction(ag.Swap{Next: next, Why: why + "; " + oldPrimary.Name + " is promoted again"})
	d.addAction(promotion)
	d.addEvent(ag.EventWarning, ag.EventAborted, "Switchover to %s aborted: %s; promoting %s again",
		op.Target, why, oldPrimary.Name)
	d.checkAgainSoon("%s to become PRIMARY", oldPrimary.Name)

	return claimPass
}

// promoteSwitchoverTarget grants the Lease to the target and sends it FAILOVER in the same pass. The caller has checked
// that the target has every commit, and that no earlier holder can write.
func (v *view) promoteSwitchoverTarget(d *draft, op *ag.Operation, oldPrimary, target *ag.Replica) verdict {
	// The old primary is offline and no earlier holder can write, so no grant is left to fence.
	next := v.grantLease(grantOptions{to: target, proofAgainstHolder: ag.ProofDemoted, isOrderly: true})
	next.UnfencedGrants = nil
	// The target will commit by its own configuration, which may require fewer secondaries than the recorded rule. The
	// Lease must not claim more copies of a commit than exist.
	next.CommitRule = v.weakerCommitRule(target)
	// The target may be PRIMARY from now on. It goes to the end of the list, where the newest one belongs.
	next.MaybePrimary = append(withoutName(next.MaybePrimary, target.Name), target.Name)
	next.Operation = v.withStep(op, ag.PhasePromoting,
		"%s is offline; %s has every commit (configuration %d); promoting %s",
		oldPrimary.Name, target.Name, target.Local.Sequence, target.Name)
	next.Operation.SequenceBefore = v.sequenceBeforePromotion(op, target)

	const (
		targetSealSuffices = false
		force              = false
		lossless           = true
	)

	// The order matters. The Lease is written only if enough instance managers accept the seal (R22), and FAILOVER is
	// sent only if the Lease was written.
	d.addAction(v.sealManagers(target, next.Epoch, targetSealSuffices))
	d.addAction(ag.Swap{Next: next, Why: oldPrimary.Name + " is offline and " + target.Name + " has every commit"})
	d.addAction(v.failoverStatement(target, next.Epoch, force, lossless))
	d.addEvent(ag.EventNormal, ag.EventPromoted, "Promoting %s (epoch %d)", target.Name, next.Epoch)
	d.checkAgainSoon("%s to become PRIMARY", target.Name)

	return claimPass
}

// substituteTarget returns another replica to take over when the planned target of a handover cannot, or nil. The
// substitute must have every commit.
//
// A handover moves the role away from a primary that is about to stop. Aborting it would promote that primary again,
// and cause a second outage. In any other switchover, the target is never replaced.
func (v *view) substituteTarget(op *ag.Operation, primary *ag.Replica) *ag.Replica {
	whyStopping, _ := v.whyPrimaryIsStopping(primary)
	if op.Kind != ag.OperationHandover || whyStopping == "" || v.isOverdue(op) {
		return nil
	}

	plannedTarget := v.snapshot.Find(op.Target)

	var substitutes []*ag.Replica

	for _, replica := range v.countedSecondaries(primary) {
		mayTakeOver := replica.Mode == ag.ModeSynchronous && v.canWinAutomatically(replica)
		// Promoting a newer major version upgrades the databases for good. That is acceptable only if the planned
		// target would have done the same.
		unplannedUpgrade := replica.WouldUpgradeDatabases(primary) &&
			(plannedTarget == nil || replica.WouldUpgradeDatabases(plannedTarget))

		if mayTakeOver && !unplannedUpgrade && v.whyTargetIsIncomplete(replica, primary) == "" {
			substitutes = append(substitutes, replica)
		}
	}

	if len(substitutes) == 0 {
		return nil
	}

	return preferIntact(substitutes, "" /* none to avoid */)[0]
}

// canWinAutomatically reports whether the operator may promote this replica without a person's request.
func (v *view) canWinAutomatically(replica *ag.Replica) bool {
	return v.whyCannotWinAutomatically(replica).isNone()
}

// whyCannotWinAutomatically returns why the operator may not promote this replica without a person's request, or a zero
// refusal.
func (v *view) whyCannotWinAutomatically(replica *ag.Replica) refusal {
	const requestedByPerson = false

	return v.whyCannotWin(replica, requestedByPerson)
}

// whyCannotWinOnRequest returns why this replica may not be promoted even if a person requests it, or a zero refusal.
// Unlike the operator, a person may choose a replica with failoverMode Manual.
func (v *view) whyCannotWinOnRequest(replica *ag.Replica) refusal {
	const requestedByPerson = true

	return v.whyCannotWin(replica, requestedByPerson)
}

// changeTarget records another target for a switchover in progress. The next pass checks that the new target has every
// commit of the old primary.
func (v *view) changeTarget(d *draft, op *ag.Operation, target *ag.Replica, why string) verdict {
	why += "; " + target.Name + " takes over instead"

	next := v.authority.Clone()
	next.Operation = v.withStep(op, ag.PhaseDemoting, "%s", why)
	next.Operation.Target = target.Name

	d.addAction(ag.Swap{Next: next, Why: why})
	d.checkAgainSoon("%s to take over", target.Name)

	return claimPass
}

// awaitEarlierHolders reports whether the old primary must wait before it is promoted again, because an earlier holder
// of the Lease may still write (R9). If such a holder reports PRIMARY, the function takes it offline.
func (v *view) awaitEarlierHolders(d *draft, oldPrimary *ag.Replica) bool {
	fences := v.fencesOfOldHolders()
	return v.takeOldPrimaryOffline(d, fences, oldPrimary.Name) || v.awaitFence(d, fences)
}

// continueAsFailover turns a switchover into a failover, because an earlier holder of the Lease may still write. The
// target gets the Lease now, but is promoted only after that holder is fenced.
func (v *view) continueAsFailover(d *draft, op *ag.Operation, target *ag.Replica) verdict {
	// The switchover has taken the old primary offline as planned (isOrderly). So that primary needs no fencing, and
	// does not become stale.
	next := v.grantLease(grantOptions{to: target, proofAgainstHolder: ag.ProofDemoted, isOrderly: true})
	next.Operation = v.withStep(op, ag.PhaseFencing, "%s nominated; an earlier holder is not fenced yet", target.Name)

	const targetSealSuffices = false

	// The instance managers must agree to stop confirming earlier holders (the seal, R22) before the Lease record
	// changes.
	d.addAction(v.sealManagers(target, next.Epoch, targetSealSuffices))
	d.addAction(ag.Swap{Next: next, Why: target.Name + " nominated; an earlier holder is not fenced yet"})
	d.checkAgainSoon("the fence")

	return claimPass
}

// whyTargetIsUnfit returns why the target cannot be promoted, whatever commits it has, or "".
func (v *view) whyTargetIsUnfit(target *ag.Replica) string {
	if target == nil {
		return "the target is not in the spec"
	}

	if refused := v.whyNotCounted(target); refused.applies() {
		return fmt.Sprintf("%s: %s", target.Name, refused.why)
	}

	if refused := v.whyCannotWinOnRequest(target); refused.applies() {
		return fmt.Sprintf("%s: %s", target.Name, refused.why)
	}

	return ""
}

// allReadAfterDemotion reports whether this pass began to read the replicas after the old primary was seen offline.
// Only then can their log positions be compared, because the old primary's log has stopped growing.
func (v *view) allReadAfterDemotion() bool {
	// OldPrimaryOfflineSince is 0 until a pass has seen the old primary offline.
	return v.watchSoFar.OldPrimaryOfflineSince > 0 && v.input.Clock.Began >= v.watchSoFar.OldPrimaryOfflineSince
}

// whyTargetIsIncomplete returns why the target may lack a commit that the old primary has acknowledged, or "" (R20).
func (v *view) whyTargetIsIncomplete(target, oldPrimary *ag.Replica) string {
	if v.testOmits(ag.RuleCompareAfterOffline) {
		return ""
	}

	if target.Local.Sequence != oldPrimary.Local.Sequence {
		return fmt.Sprintf("the sequence number of %s is %d, that of %s is %d",
			target.Name, target.Local.Sequence, oldPrimary.Name, oldPrimary.Local.Sequence)
	}

	if target.IsBehind(oldPrimary) {
		// Being behind is harmless if no client was told of the commits at the end of the old primary's log.
		lacksOnlyUnacknowledgedLog := v.allReadAfterDemotion() && v.hasAcknowledgedCommits(target, oldPrimary)
		if !lacksOnlyUnacknowledgedLog {
			return fmt.Sprintf("%s is behind %s in some database", target.Name, oldPrimary.Name)
		}
	}

	// The old primary may report the log position of its slowest secondary as its own, which hides a gap. With
	// clusterType NONE, SQL Server would not refuse such a target, so it is compared with the other secondaries too.
	if ahead := v.secondaryAheadOf(target, oldPrimary); ahead != "" && !v.policy.IsClusterTypeExternal {
		return fmt.Sprintf("%s is behind %s in some database", target.Name, ahead)
	}

	return ""
}

// hasAcknowledgedCommits reports whether the target has every acknowledged commit, even if the old primary has more
// transaction log. The end of that log may never have been acknowledged.
//
// Each acknowledged commit is also on some secondaries. If a quorum of the secondaries responds, at least one of them
// has it. A target that is behind none of them then has it too.
func (v *view) hasAcknowledgedCommits(target, oldPrimary *ag.Replica) bool {
	enoughRespond := len(v.countedSecondaries(oldPrimary)) >= v.authority.CommitRule.ResponsesNeeded()
	return enoughRespond && v.secondaryAheadOf(target, oldPrimary) == ""
}

// secondaryAheadOf returns the name of a synchronous secondary that has more transaction log than the target, or "".
// The old primary is not compared.
func (v *view) secondaryAheadOf(target, oldPrimary *ag.Replica) string {
	for _, secondary := range v.countedSecondaries(oldPrimary) {
		if secondary.Name != target.Name && target.IsBehind(secondary) {
			return secondary.Name
		}
	}

	return ""
}

// countedSecondaries returns the synchronous replicas, other than the primary, that count in an election.
func (v *view) countedSecondaries(primary *ag.Replica) []*ag.Replica {
	var secondaries []*ag.Replica
	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if replica.Name != primary.Name && v.countsInElection(replica) {
			secondaries = append(secondaries, replica)
		}
	}

	return secondaries
}

// canSwitchOverTo reports whether a running primary may switch over to the target.
func (v *view) canSwitchOverTo(target *ag.Replica) bool {
	return v.whyNoSwitchoverTo(target).isNone()
}

// whyNoSwitchoverTo returns why a running primary may not switch over to the target, or a zero refusal.
func (v *view) whyNoSwitchoverTo(target *ag.Replica) refusal {
	if refused := v.whySwitchoverIsUnsafe(target); refused.applies() {
		return refused
	}

	return refuseDamagedTarget(target)
}

// whySwitchoverIsUnsafe returns why a switchover to the target could lose commits or the primary, or a zero refusal.
// The target must be a candidate as in a failover, and the primary must also report it as synchronized.
func (v *view) whySwitchoverIsUnsafe(target *ag.Replica) refusal {
	if target == nil {
		return newRefusal("R12", "it is not in the spec")
	}

	if refused := v.whyNotCounted(target); refused.applies() {
		return refused
	}

	if refused := v.whyCannotWinOnRequest(target); refused.applies() {
		return refused
	}

	if refused := v.whyPrimaryIsDisputed(); refused.applies() {
		return refused
	}

	if refused := refuseWithoutLeaseAccess(target); refused.applies() {
		return refused
	}

	return v.whyNotSynchronized(target)
}

// hasDatabases reports whether the group has any database on this replica. It checks two lists, because SQL Server may
// show a database as a member of the group and still show no replication state for it.
func hasDatabases(replica *ag.Replica) bool {
	if replica == nil {
		return false
	}

	for _, db := range replica.Local.UserDatabases {
		if db.InGroup {
			return true
		}
	}

	return len(replica.Local.Databases) > 0
}

// isReportedSynchronized reports whether the primary, which holds the Lease, sees every database on the replica as
// synchronized.
func (v *view) isReportedSynchronized(replica *ag.Replica) bool {
	return v.whyNotSynchronized(replica).isNone()
}

// whyNotSynchronized returns why the primary, which holds the Lease, does not see the replica as synchronized, or a
// zero refusal.
func (v *view) whyNotSynchronized(replica *ag.Replica) refusal {
	return whyNotSynchronizedWith(v.leaseHolder(), replica)
}

// whyNotSynchronizedWith returns why the primary does not see every database on the replica as synchronized, or a zero
// refusal.
func whyNotSynchronizedWith(primary, replica *ag.Replica) refusal {
	switch {
	case replica.SeenByPrimary == nil:
		return newRefusal("R12", "the primary does not report it as synchronized")
	case !replica.SeenByPrimary.Connected:
		return newRefusal("R12", "it is not connected to the primary")
	case len(replica.SeenByPrimary.Databases) == 0 && hasDatabases(primary):
		return newRefusal("R12",
			"the primary does not show its copies there: with clusterType NONE SQL Server 2022 CU10 and CU11 and "+
				"2019 CU24 hide them; a later update shows them")
	}

	for _, db := range replica.SeenByPrimary.Databases {
		if db.Sync != ag.SyncSynchronized {
			return newRefusal("R12", "database %s is %s", db.Name, cmp.Or(string(db.Sync), "in an unknown state"))
		}
	}

	return refusal{}
}
