package decide

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// startSwitchover is the one path of every planned move: the operation is recorded, the
// label goes, the primary is taken offline.
func (v *view) startSwitchover(
	d *draft,
	kind ag.OperationKind,
	target, cause string,
	limit time.Duration,
	req *ag.Request,
) bool {
	p := v.leaseHolder()
	next := v.authority.Clone()
	next.Operation = v.newOperation(kind, ag.PhaseDemoting, p.Name, target, cause, limit, req)
	d.addAction(ag.Swap{
		Next:   next,
		Why:    fmt.Sprintf("%s from %s to %s: %s", kind, p.Name, target, cause),
		Result: v.runningResult(next.Operation),
	})
	d.addEvent(ag.EventNormal, ag.EventRequested, "Switching over from %s to %s: %s%s",
		p.Name, target, cause, ungroupedDatabasesText(p))
	v.demotePrimary(d, p, "planned move to "+target)

	return true
}

func demoteReason(op *ag.Operation) string {
	if isSelfPromotion(op) {
		return "to be promoted again"
	}

	return "planned move to " + op.Target
}

// demotePrimary takes the label away and then takes the primary offline. What is known of the label may be
// seconds old: it goes also where none is seen, and is not set in the same pass.
func (v *view) demotePrimary(d *draft, p *ag.Replica, why string) {
	d.setLabel(p.Name, ag.RoleUnknown)
	d.addAction(ag.TakeOffline{Replica: p.Name, Why: why, Guard: ag.Guard{Role: ag.RolePrimary}})
	d.checkAgainSoon("%s to be offline", p.Name)
}

// continueDemoting: the old primary is being taken offline; it still holds the Lease.
func (v *view) continueDemoting(d *draft, op *ag.Operation) bool {
	p := v.leaseHolder()
	t := v.snapshot.Find(op.Target)
	switch st := v.holderState(); {
	case st == holderDead:
		return v.cancelOperation(d, op, "the primary's run has ended: "+v.proofOfDeath(v.authority.Holder))
	case st == holderWriting && v.isOverdue(op):
		return v.cancelOperation(d, op, "the primary was not offline in time")
	case st == holderWriting:
		if x := v.whyNoSwitchoverTo(t); !x.isZero() && !isSelfPromotion(op) {
			return v.cancelOperation(d, op, fmt.Sprintf("%s: %s: %s", op.Target, x.rule, x.why))
		}

		v.demotePrimary(d, p, demoteReason(op))

		return true
	case st == holderNotPrimary && mayBeRun(p, v.authority.Holder) && isSelfPromotion(op):
		return v.completeSelfPromotion(d, op, p)
	case st == holderNotPrimary && mayBeRun(p, v.authority.Holder):
		return v.completeSwitchover(d, op, p, t)
	case v.isOverdue(op):
		return v.cancelOperation(d, op, "the primary did not answer in time")
	}

	d.reportFinding(v.authority.Holder.Replica, ag.SymptomNone, "%s", unreachableText(p))
	d.checkAgainSoon("%s to answer", v.authority.Holder.Replica)

	return true
}

// completeSwitchover: the old primary is confirmed offline. R20 reads both again: the target must
// hold all that the old primary has acknowledged. Otherwise the old primary, which never
// lost the Lease, is promoted again.
func (v *view) completeSwitchover(d *draft, op *ag.Operation, p, t *ag.Replica) bool {
	why := v.whyTargetIsUnfit(t)
	if why == "" {
		why = v.whyTargetIsIncomplete(t, p)
		if why != "" && !v.allReadAfterDemotion() {
			if d.result.Watch.Offline == 0 {
				d.result.Watch.Offline = v.input.Clock.Ended
			}

			d.checkAgainSoon("%s and %s to be compared once more", p.Name, t.Name)

			return true
		}
	}

	if why != "" {
		if other := v.substituteTarget(op, p); other != nil {
			return v.changeTarget(d, op, other, why)
		}
	}

	if why == "" && v.isOverdue(op) && !v.policy.External {
		why = "" // without a Lease there is nothing to give back: go on
	} else if why == "" && v.isOverdue(op) {
		why = "the time for the move is over"
	}

	if why != "" {
		if v.awaitEarlierHolders(d, p) {
			return true
		}

		next := v.authority.Clone()
		next.Unfenced = nil
		next.Operation = v.withStep(op, ag.PhasePromoting, "%s; %s is promoted again", why, p.Name)
		next.Operation.Before = 0
		next.Operation.Aborted = why
		next.Operation.Target = p.Name
		next.Operation.Deadline = next.Operation.StartedAt.Add(timeBetween(op.StartedAt, v.now) + recoverySlack*second)
		f := v.promotionStatement(op, &next, p)
		d.addAction(ag.Swap{Next: next, Why: why + "; " + p.Name + " is promoted again"})
		d.addAction(f)
		d.addEvent(ag.EventWarning, ag.EventAborted, "Switchover to %s aborted: %s; promoting %s again",
			op.Target, why, p.Name)
		d.checkAgainSoon("%s to become PRIMARY", p.Name)

		return true
	}

	if _, open := v.longestOpenFence(v.fencesOfOldHolders()); open {
		return v.continueAsFailover(d, op, t)
	}

	next := v.grantLease(grantOptions{to: t, previousEndedBy: ag.ProofDemoted, planned: true})
	next.Unfenced, next.Rule = nil, v.weakerCommitRule(t)
	next.MaybePrimary = append(withoutName(next.MaybePrimary, t.Name), t.Name)
	next.Operation = v.withStep(op, ag.PhasePromoting,
		"%s is offline; %s has every commit (configuration %d); promoting %s", p.Name, t.Name, t.Local.Sequence, t.Name)
	next.Operation.Before = v.sequenceBeforePromotion(op, t)
	d.addAction(v.sealManagers(t, next.Epoch, false))
	d.addAction(ag.Swap{Next: next, Why: p.Name + " is offline and " + t.Name + " has every commit"})
	d.addAction(v.failoverStatement(t, next.Epoch, false, true))
	d.addEvent(ag.EventNormal, ag.EventPromoted, "Promoting %s (epoch %d)", t.Name, next.Epoch)
	d.checkAgainSoon("%s to become PRIMARY", t.Name)

	return true
}

// substituteTarget returns a replica that has every commit of a primary that is about to stop, or nil. Promoting that
// primary again would only add a second outage. A target that a person has chosen is never replaced.
func (v *view) substituteTarget(op *ag.Operation, primary *ag.Replica) *ag.Replica {
	whyLeaving, _ := v.whyPrimaryIsStopping(primary)
	if op.Kind != ag.OperationHandover || whyLeaving == "" || v.isOverdue(op) {
		return nil
	}

	planned := v.snapshot.Find(op.Target)

	for _, r := range v.countedSecondaries(primary) {
		mayTakeOver := r.Mode == ag.ModeSynchronous && v.whyCannotWin(r, false).isZero()
		unplannedUpgrade := r.Upgrades(primary) && (planned == nil || r.Upgrades(planned))

		if mayTakeOver && !unplannedUpgrade && v.whyTargetIsIncomplete(r, primary) == "" {
			return r
		}
	}

	return nil
}

// changeTarget records another target for the operation. The next pass compares it with the old primary again.
func (v *view) changeTarget(d *draft, op *ag.Operation, target *ag.Replica, why string) bool {
	why += "; " + target.Name + " takes over instead"

	next := v.authority.Clone()
	next.Operation = v.withStep(op, ag.PhaseDemoting, "%s", why)
	next.Operation.Target = target.Name

	d.addAction(ag.Swap{Next: next, Why: why})
	d.checkAgainSoon("%s to take over", target.Name)

	return true
}

// awaitEarlierHolders: the old primary is to be promoted again, and an earlier holder than it is
// not fenced yet. FAILOVER waits for that (R9).
func (v *view) awaitEarlierHolders(d *draft, p *ag.Replica) bool {
	fences := v.fencesOfOldHolders()
	return v.takeOldPrimaryOffline(d, fences, p.Name) || v.awaitFence(d, fences)
}

// continueAsFailover: an earlier holder is not fenced yet; the switchover continues as a failover does.
func (v *view) continueAsFailover(d *draft, op *ag.Operation, t *ag.Replica) bool {
	next := v.grantLease(grantOptions{to: t, previousEndedBy: ag.ProofDemoted, planned: true})
	next.Operation = v.withStep(op, ag.PhaseFencing, "%s nominated; an earlier holder is not fenced yet", t.Name)
	d.addAction(v.sealManagers(t, next.Epoch, false))
	d.addAction(ag.Swap{Next: next, Why: t.Name + " nominated; an earlier holder is not fenced yet"})
	d.checkAgainSoon("the fence")

	return true
}

// whyTargetIsUnfit is why the target cannot be promoted at all.
func (v *view) whyTargetIsUnfit(t *ag.Replica) string {
	if t == nil {
		return "the target is not in the spec"
	}

	if x := v.whyNotCounted(t); !x.isZero() {
		return fmt.Sprintf("%s: %s", t.Name, x.why)
	}

	if x := v.whyCannotWin(t, true); !x.isZero() {
		return fmt.Sprintf("%s: %s", t.Name, x.why)
	}

	return ""
}

// allReadAfterDemotion: every replica was read after the old primary was seen to be offline. In the pass
// that sees it first, the others may have been read before that.
func (v *view) allReadAfterDemotion() bool {
	return v.watch.Offline > 0 && v.input.Clock.Began >= v.watch.Offline
}

// whyTargetIsIncomplete is R20: why the target may lack something that the old primary has acknowledged.
func (v *view) whyTargetIsIncomplete(t, p *ag.Replica) string {
	if v.omits("R20") {
		return ""
	}

	if t.Local.Sequence != p.Local.Sequence {
		return fmt.Sprintf("R20: the sequence number of %s is %d, that of %s is %d",
			t.Name, t.Local.Sequence, p.Name, p.Local.Sequence)
	}

	if t.Behind(p) && !(v.allReadAfterDemotion() && v.hasAcknowledgedCommits(t, p)) {
		return fmt.Sprintf("R20: %s is behind %s in some database", t.Name, p.Name)
	}

	// What the old primary says of its own log may be no more than the slowest secondary has. With
	// CLUSTER_TYPE = NONE the server refuses no target for that.
	if o := v.secondaryAheadOf(t, p); o != "" && !v.policy.External {
		return fmt.Sprintf("R20: %s is behind %s in some database", t.Name, o)
	}

	return ""
}

// hasAcknowledgedCommits: the end of the old primary's log may be of commits that no client was told of, or
// of OFFLINE itself. Each one that was acknowledged is on k secondaries: the target has them all
// when it is behind none of so many that one of those k must be among them.
func (v *view) hasAcknowledgedCommits(t, p *ag.Replica) bool {
	return len(v.countedSecondaries(p)) >= v.authority.Rule.AnswersNeeded() && v.secondaryAheadOf(t, p) == ""
}

// secondaryAheadOf names a synchronous secondary of the old primary that holds more than the target.
func (v *view) secondaryAheadOf(t, p *ag.Replica) string {
	for _, r := range v.countedSecondaries(p) {
		if r.Name != t.Name && t.Behind(r) {
			return r.Name
		}
	}

	return ""
}

// countedSecondaries are the synchronous replicas beside the old primary whose numbers count.
func (v *view) countedSecondaries(p *ag.Replica) []*ag.Replica {
	var out []*ag.Replica
	for i := range v.snapshot.Replicas {
		if r := &v.snapshot.Replicas[i]; r.Name != p.Name && v.whyNotCounted(r).isZero() {
			out = append(out, r)
		}
	}

	return out
}

// whyNoSwitchoverTo is why a live primary would not be moved to this replica: the same as
// for a failover, and it must be synchronized in the primary's own view.
func (v *view) whyNoSwitchoverTo(t *ag.Replica) refusal {
	if t == nil {
		return newRefusal("R12", "it is not in the spec")
	}

	if x := v.whyNotCounted(t); !x.isZero() {
		return x
	}

	if x := v.whyCannotWin(t, true); !x.isZero() {
		return x
	}

	if x := v.whyPrimaryIsDisputed(); !x.isZero() {
		return x
	}

	return v.whyNotSynchronized(t)
}

// hasDatabases: databases of this server belong to the group, whatever is said of their copies.
func hasDatabases(p *ag.Replica) bool {
	if p == nil {
		return false
	}

	for _, db := range p.Local.UserDatabases {
		if db.Grouped {
			return true
		}
	}

	return len(p.Local.Databases) > 0
}

// whyNotSynchronized: what the primary says about the replica's copies.
func (v *view) whyNotSynchronized(t *ag.Replica) refusal {
	return whyNotSynchronizedWith(v.leaseHolder(), t)
}

func whyNotSynchronizedWith(p, t *ag.Replica) refusal {
	switch {
	case t.Remote == nil:
		return newRefusal("R12", "the primary does not report it as synchronized")
	case !t.Remote.Connected:
		return newRefusal("R12", "it is not connected to the primary")
	case len(t.Remote.Databases) == 0 && hasDatabases(p):
		return newRefusal("R12",
			"the primary does not show its copies there: with clusterType NONE SQL Server 2022 CU10 and CU11 and "+
				"2019 CU24 hide them; a later update shows them")
	}

	for _, db := range t.Remote.Databases {
		if db.Sync != ag.SyncSynchronized {
			return newRefusal("R12", "database %s is %s", db.Name, cmp.Or(string(db.Sync), "in an unknown state"))
		}
	}

	return refusal{}
}
