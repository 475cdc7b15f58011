package decide

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// startSwitchover begins every planned change of the primary. It records the operation in the Lease, removes the
// primary's role label and takes the primary offline. The operation is overdue after limit.
func (v *view) startSwitchover(
	d *draft,
	kind ag.OperationKind,
	target, cause string,
	limit time.Duration,
	request *ag.Request,
) verdict {
	primary := v.leaseHolder()

	next := v.authority.Clone()
	next.Operation = v.newOperation(kind, ag.PhaseDemoting, primary.Name, target, cause, limit, request)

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

// demoteReason says why the operation takes the primary offline.
func demoteReason(op *ag.Operation) string {
	if isSelfPromotion(op) {
		return "to be promoted again"
	}

	return "planned move to " + op.Target
}

// demotePrimary removes the primary's role label and then takes the primary offline.
func demotePrimary(d *draft, primary *ag.Replica, why string) {
	// The snapshot of the label may be seconds old, so it is removed even if none is seen. This also keeps later rules
	// from setting it in the same pass.
	d.setLabel(primary.Name, ag.RoleUnknown)
	d.addAction(ag.TakeOffline{Replica: primary.Name, Why: why, Guard: ag.Guard{Role: ag.RolePrimary}})
	d.checkAgainSoon("%s to be offline", primary.Name)
}

// continueDemoting takes the next step in the first phase of a switchover. The old primary still holds the Lease and is
// being taken offline.
func (v *view) continueDemoting(d *draft, op *ag.Operation) verdict {
	oldPrimary := v.leaseHolder()
	target := v.snapshot.Find(op.Target)

	state := v.holderState()
	// Another role counts as offline only if the container may still be the one that was granted the Lease.
	isOffline := state == holderNotPrimary && mayBeRun(oldPrimary, v.authority.Holder)

	switch {
	case state == holderDead:
		return v.cancelOperation(d, op, "the primary's run has ended: "+v.proofOfDeath(v.authority.Holder))
	case state == holderWriting && v.isOverdue(op):
		return v.cancelOperation(d, op, "the primary was not offline in time")
	case state == holderWriting:
		// The primary still writes, so check the target again before interrupting it. A primary that is only to be
		// promoted again (a self-promotion) is its own target, and need not pass this check.
		if refused := v.whyNoSwitchoverTo(target); refused.applies() && !isSelfPromotion(op) {
			return v.cancelOperation(d, op, fmt.Sprintf("%s: %s: %s", op.Target, refused.rule, refused.why))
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
			// Remember when the old primary was first seen offline, and compare again in a later pass.
			if d.nextWatch.OldPrimaryOfflineSince == 0 {
				d.nextWatch.OldPrimaryOfflineSince = v.input.Clock.Ended
			}

			d.checkAgainSoon("%s and %s to be compared once more", oldPrimary.Name, target.Name)

			return claimPass
		}
	}

	if obstacle != "" {
		if substitute := v.substituteTarget(op, oldPrimary); substitute != nil {
			return v.changeTarget(d, op, substitute, obstacle)
		}

		return v.abortSwitchover(d, op, oldPrimary, obstacle)
	}

	// Only clusterType EXTERNAL aborts an overdue switchover. With clusterType NONE there is no lease to give back to
	// the old primary, so the switchover continues.
	if v.isOverdue(op) && v.policy.IsClusterTypeExternal {
		return v.abortSwitchover(d, op, oldPrimary, "the time for the move is over")
	}

	// An open fence means that an even earlier holder of the Lease may still write. The promotion must wait.
	if _, isOpen := longestOpenFence(v.fencesOfOldHolders()); isOpen {
		return v.continueAsFailover(d, op, target)
	}

	return v.promoteSwitchoverTarget(d, op, oldPrimary, target)
}

// abortSwitchover promotes the old primary again, which is offline and has never lost the Lease.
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
	// The old deadline may have passed, so the promotion gets a new one, counted from now.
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
	next := v.grantLease(grantOptions{to: target, previousEndedBy: ag.ProofDemoted, planned: true})
	next.UnfencedGrants = nil
	next.CommitRule = v.weakerCommitRule(target)
	// The target may be PRIMARY from now on. It goes to the end of the list, where the newest one belongs.
	next.MaybePrimary = append(withoutName(next.MaybePrimary, target.Name), target.Name)
	next.Operation = v.withStep(op, ag.PhasePromoting,
		"%s is offline; %s has every commit (configuration %d); promoting %s",
		oldPrimary.Name, target.Name, target.Local.Sequence, target.Name)
	next.Operation.SequenceBefore = v.sequenceBeforePromotion(op, target)

	const reliesOnLastPrimary, force, lossless = false, false, true

	// The order matters. First the instance managers agree to stop confirming earlier holders (the seal, R22). Only if
	// enough of them agree is the Lease record changed, and FAILOVER comes last.
	d.addAction(v.sealManagers(target, next.Epoch, reliesOnLastPrimary))
	d.addAction(ag.Swap{Next: next, Why: oldPrimary.Name + " is offline and " + target.Name + " has every commit"})
	d.addAction(v.failoverStatement(target, next.Epoch, force, lossless))
	d.addEvent(ag.EventNormal, ag.EventPromoted, "Promoting %s (epoch %d)", target.Name, next.Epoch)
	d.checkAgainSoon("%s to become PRIMARY", target.Name)

	return claimPass
}

// substituteTarget returns another target for a handover whose planned target cannot take over, or nil. A handover
// moves the role away from a primary that is about to stop, so promoting that primary again would only add a second
// outage. The substitute must have every commit. A target that a person has chosen is never replaced.
func (v *view) substituteTarget(op *ag.Operation, primary *ag.Replica) *ag.Replica {
	whyStopping, _ := v.whyPrimaryIsStopping(primary)
	if op.Kind != ag.OperationHandover || whyStopping == "" || v.isOverdue(op) {
		return nil
	}

	planned := v.snapshot.Find(op.Target)

	for _, replica := range v.countedSecondaries(primary) {
		mayTakeOver := replica.Mode == ag.ModeSynchronous && v.canWinAutomatically(replica)
		// Promoting a newer major version upgrades the databases for good. That is acceptable only if the planned
		// target would have done the same.
		unplannedUpgrade := replica.Upgrades(primary) && (planned == nil || replica.Upgrades(planned))

		if mayTakeOver && !unplannedUpgrade && v.whyTargetIsIncomplete(replica, primary) == "" {
			return replica
		}
	}

	return nil
}

// canWinAutomatically reports whether the operator may choose this replica by itself.
func (v *view) canWinAutomatically(replica *ag.Replica) bool {
	return v.whyCannotWinAutomatically(replica).isNone()
}

// whyCannotWinAutomatically returns why the operator may not choose this replica by itself, or a zero refusal.
func (v *view) whyCannotWinAutomatically(replica *ag.Replica) refusal {
	return v.whyCannotWin(replica, false)
}

// whyCannotWinOnRequest returns why not even a person may choose this replica, or a zero refusal. Unlike the operator,
// a person may choose a replica with failoverMode Manual.
func (v *view) whyCannotWinOnRequest(replica *ag.Replica) refusal {
	return v.whyCannotWin(replica, true)
}

// changeTarget records another target for the operation. The next pass compares it with the old primary again.
func (v *view) changeTarget(d *draft, op *ag.Operation, target *ag.Replica, why string) verdict {
	why += "; " + target.Name + " takes over instead"

	next := v.authority.Clone()
	next.Operation = v.withStep(op, ag.PhaseDemoting, "%s", why)
	next.Operation.Target = target.Name

	d.addAction(ag.Swap{Next: next, Why: why})
	d.checkAgainSoon("%s to take over", target.Name)

	return claimPass
}

// awaitEarlierHolders reports whether the old primary must wait before it is promoted again. It must wait until every
// earlier holder of the Lease is proven unable to write (R9). An earlier holder that still reports PRIMARY is taken
// offline.
func (v *view) awaitEarlierHolders(d *draft, oldPrimary *ag.Replica) bool {
	fences := v.fencesOfOldHolders()
	return v.takeOldPrimaryOffline(d, fences, oldPrimary.Name) || v.awaitFence(d, fences)
}

// continueAsFailover grants the Lease to the target of a switchover without promoting it yet, because an earlier holder
// may still write. The operation continues in phase fencing, as a failover does.
func (v *view) continueAsFailover(d *draft, op *ag.Operation, target *ag.Replica) verdict {
	next := v.grantLease(grantOptions{to: target, previousEndedBy: ag.ProofDemoted, planned: true})
	next.Operation = v.withStep(op, ag.PhaseFencing, "%s nominated; an earlier holder is not fenced yet", target.Name)

	const reliesOnLastPrimary = false

	// The instance managers must agree to stop confirming earlier holders (the seal, R22) before the Lease record
	// changes.
	d.addAction(v.sealManagers(target, next.Epoch, reliesOnLastPrimary))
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

// allReadAfterDemotion reports whether every replica was read after the old primary was seen offline. That is not so
// in the first pass that sees it offline, which may have read the other replicas earlier.
func (v *view) allReadAfterDemotion() bool {
	// Offline is when the old primary was first seen offline, or 0. Began is when the reads of this pass began.
	return v.watchSoFar.OldPrimaryOfflineSince > 0 && v.input.Clock.Began >= v.watchSoFar.OldPrimaryOfflineSince
}

// whyTargetIsIncomplete returns why the target may lack a commit that the old primary has acknowledged, or "" (R20).
func (v *view) whyTargetIsIncomplete(target, oldPrimary *ag.Replica) string {
	if v.omits(ag.RuleCompareAfterOffline) {
		return ""
	}

	if target.Local.Sequence != oldPrimary.Local.Sequence {
		return fmt.Sprintf("R20: the sequence number of %s is %d, that of %s is %d",
			target.Name, target.Local.Sequence, oldPrimary.Name, oldPrimary.Local.Sequence)
	}

	if target.Behind(oldPrimary) {
		// Being behind is harmless if no client was told of the commits at the end of the old primary's log.
		lacksOnlyUnacknowledgedLog := v.allReadAfterDemotion() && v.hasAcknowledgedCommits(target, oldPrimary)
		if !lacksOnlyUnacknowledgedLog {
			return fmt.Sprintf("R20: %s is behind %s in some database", target.Name, oldPrimary.Name)
		}
	}

	// With clusterType NONE (External is false), SQL Server does not refuse a target that is behind. The comparison
	// above can miss that, because the old primary may report the log position of its slowest secondary as its own. So
	// the target is compared with the other secondaries too.
	if ahead := v.secondaryAheadOf(target, oldPrimary); ahead != "" && !v.policy.IsClusterTypeExternal {
		return fmt.Sprintf("R20: %s is behind %s in some database", target.Name, ahead)
	}

	return ""
}

// hasAcknowledgedCommits reports whether the target has every acknowledged commit, even if the old primary has more
// log. The end of that log may hold commits that were never acknowledged, or records that taking the primary offline
// has written.
//
// Each acknowledged commit is on as many secondaries as the commit rule requires. If enough secondaries respond, at
// least one of them has the commit. A target that is behind none of them has the commit too.
func (v *view) hasAcknowledgedCommits(target, oldPrimary *ag.Replica) bool {
	enoughRespond := len(v.countedSecondaries(oldPrimary)) >= v.authority.CommitRule.ResponsesNeeded()
	return enoughRespond && v.secondaryAheadOf(target, oldPrimary) == ""
}

// secondaryAheadOf returns a synchronous secondary of the old primary that has more log than the target, or "".
func (v *view) secondaryAheadOf(target, oldPrimary *ag.Replica) string {
	for _, secondary := range v.countedSecondaries(oldPrimary) {
		if secondary.Name != target.Name && target.Behind(secondary) {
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

// whyNoSwitchoverTo returns why a running primary may not switch over to the target, or a zero refusal. The target
// must be a candidate as in a failover, and the primary must also report it as synchronized.
func (v *view) whyNoSwitchoverTo(target *ag.Replica) refusal {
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

	return v.whyNotSynchronized(target)
}

// hasDatabases reports whether any database of this server belongs to the group, even if SQL Server shows no state of
// its copies.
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

// isReportedSynchronized reports whether the holder of the Lease reports the replica as synchronized.
func (v *view) isReportedSynchronized(replica *ag.Replica) bool {
	return v.whyNotSynchronized(replica).isNone()
}

// whyNotSynchronized returns why the holder of the Lease does not report the replica as synchronized, or a zero
// refusal.
func (v *view) whyNotSynchronized(replica *ag.Replica) refusal {
	return whyNotSynchronizedWith(v.leaseHolder(), replica)
}

// whyNotSynchronizedWith returns why the primary does not report every copy of the replica as synchronized, or a zero
// refusal. The primary's report about the replica is in replica.Remote.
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
