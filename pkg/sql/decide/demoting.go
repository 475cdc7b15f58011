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
	p := v.holder()
	next := v.auth.Clone()
	next.Operation = v.newOperation(kind, ag.PhaseDemoting, p.Name, target, cause, limit, req)
	d.do(ag.Swap{
		Next:   next,
		Why:    fmt.Sprintf("%s from %s to %s: %s", kind, p.Name, target, cause),
		Result: v.running(next.Operation),
	})
	d.event(ag.EventNormal, ag.EventRequested, "Switching over from %s to %s: %s%s",
		p.Name, target, cause, outsideGroup(p))
	v.demote(d, p, "planned move to "+target)

	return true
}

func demoteReason(op *ag.Operation) string {
	if renewing(op) {
		return "to be promoted again"
	}

	return "planned move to " + op.Target
}

// demote takes the label away and then takes the primary offline. What is known of the label may be
// seconds old: it goes also where none is seen, and is not set in the same pass.
func (v *view) demote(d *draft, p *ag.Replica, why string) {
	d.label(p.Name, ag.RoleUnknown)
	d.do(ag.TakeOffline{Replica: p.Name, Why: why, Guard: ag.Guard{Role: ag.RolePrimary}})
	d.soon("%s to be offline", p.Name)
}

// demoting: the old primary is being taken offline; it still holds the Lease.
func (v *view) demoting(d *draft, op *ag.Operation) bool {
	p := v.holder()
	t := v.snap.Find(op.Target)
	switch st := v.standing(); {
	case st == holderDead:
		return v.cancel(d, op, "the primary's run has ended: "+v.dead(v.auth.Holder))
	case st == holderWriting && v.overdue(op):
		return v.cancel(d, op, "the primary was not offline in time")
	case st == holderWriting:
		if x := v.plannedRefusal(t); !x.none() && !renewing(op) {
			return v.cancel(d, op, fmt.Sprintf("%s: %s: %s", op.Target, x.rule, x.why))
		}

		v.demote(d, p, demoteReason(op))

		return true
	case st == holderNotPrimary && sameRun(p, v.auth.Holder) && renewing(op):
		return v.renew(d, op, p)
	case st == holderNotPrimary && sameRun(p, v.auth.Holder):
		return v.handOver(d, op, p, t)
	case v.overdue(op):
		return v.cancel(d, op, "the primary did not answer in time")
	}

	d.find(v.auth.Holder.Replica, ag.SymptomNone, "%s", reachText(p))
	d.soon("%s to answer", v.auth.Holder.Replica)

	return true
}

// handOver: the old primary is confirmed offline. R20 reads both again: the target must
// hold all that the old primary has acknowledged. Otherwise the old primary, which never
// lost the Lease, is promoted again.
func (v *view) handOver(d *draft, op *ag.Operation, p, t *ag.Replica) bool {
	why := v.unfit(t)
	if why == "" {
		why = v.incomplete(t, p)
		if why != "" && !v.readOffline() {
			if d.d.Watch.Offline == 0 {
				d.d.Watch.Offline = v.in.Clock.Ended
			}

			d.soon("%s and %s to be compared once more", p.Name, t.Name)

			return true
		}
	}

	if why != "" {
		if other := v.substituteTarget(op, p); other != nil {
			return v.changeTarget(d, op, other, why)
		}
	}

	if why == "" && v.overdue(op) && !v.pol.External {
		why = "" // without a Lease there is nothing to give back: go on
	} else if why == "" && v.overdue(op) {
		why = "the time for the move is over"
	}

	if why != "" {
		if v.awaitEarlier(d, p) {
			return true
		}

		next := v.auth.Clone()
		next.Unfenced = nil
		next.Operation = v.step(op, ag.PhasePromoting, "%s; %s is promoted again", why, p.Name)
		next.Operation.Before = 0
		next.Operation.Aborted = why
		next.Operation.Target = p.Name
		next.Operation.Deadline = next.Operation.StartedAt.Add(elapsed(op.StartedAt, v.now) + recoverySlack*second)
		f := v.statement(op, &next, p)
		d.do(ag.Swap{Next: next, Why: why + "; " + p.Name + " is promoted again"})
		d.do(f)
		d.event(ag.EventWarning, ag.EventAborted, "Switchover to %s aborted: %s; promoting %s again",
			op.Target, why, p.Name)
		d.soon("%s to become PRIMARY", p.Name)

		return true
	}

	if _, open := v.openFences(v.fences()); open {
		return v.toFencing(d, op, t)
	}

	next := v.grant(grant{to: t, previous: ag.ProofDemoted, planned: true})
	next.Unfenced, next.Rule = nil, v.weaker(t)
	next.MaybePrimary = append(less(next.MaybePrimary, t.Name), t.Name)
	next.Operation = v.step(op, ag.PhasePromoting,
		"%s is offline; %s has every commit (configuration %d); promoting %s", p.Name, t.Name, t.Local.Sequence, t.Name)
	next.Operation.Before = v.before(op, t)
	d.do(v.seal(t, next.Epoch, false))
	d.do(ag.Swap{Next: next, Why: p.Name + " is offline and " + t.Name + " has every commit"})
	d.do(v.failoverStatement(t, next.Epoch, false, true))
	d.event(ag.EventNormal, ag.EventPromoted, "Promoting %s (epoch %d)", t.Name, next.Epoch)
	d.soon("%s to become PRIMARY", t.Name)

	return true
}

// substituteTarget returns a replica that has every commit of a primary that is about to stop, or nil. Promoting that
// primary again would only add a second outage. A target that a person has chosen is never replaced.
func (v *view) substituteTarget(op *ag.Operation, primary *ag.Replica) *ag.Replica {
	whyLeaving, _ := v.leaving(primary)
	if op.Kind != ag.OperationHandover || whyLeaving == "" || v.overdue(op) {
		return nil
	}

	planned := v.snap.Find(op.Target)

	for _, r := range v.secondaries(primary) {
		mayTakeOver := r.Mode == ag.ModeSynchronous && v.mayWin(r, false).none()
		unplannedUpgrade := r.Upgrades(primary) && (planned == nil || r.Upgrades(planned))

		if mayTakeOver && !unplannedUpgrade && v.incomplete(r, primary) == "" {
			return r
		}
	}

	return nil
}

// changeTarget records another target for the operation. The next pass compares it with the old primary again.
func (v *view) changeTarget(d *draft, op *ag.Operation, target *ag.Replica, why string) bool {
	why += "; " + target.Name + " takes over instead"

	next := v.auth.Clone()
	next.Operation = v.step(op, ag.PhaseDemoting, "%s", why)
	next.Operation.Target = target.Name

	d.do(ag.Swap{Next: next, Why: why})
	d.soon("%s to take over", target.Name)

	return true
}

// awaitEarlier: the old primary is to be promoted again, and an earlier holder than it is
// not fenced yet. FAILOVER waits for that (R9).
func (v *view) awaitEarlier(d *draft, p *ag.Replica) bool {
	fences := v.fences()
	return v.offlineOld(d, fences, p.Name) || v.awaitFence(d, fences)
}

// toFencing: an earlier holder is not fenced yet; the switchover continues as a failover does.
func (v *view) toFencing(d *draft, op *ag.Operation, t *ag.Replica) bool {
	next := v.grant(grant{to: t, previous: ag.ProofDemoted, planned: true})
	next.Operation = v.step(op, ag.PhaseFencing, "%s nominated; an earlier holder is not fenced yet", t.Name)
	d.do(v.seal(t, next.Epoch, false))
	d.do(ag.Swap{Next: next, Why: t.Name + " nominated; an earlier holder is not fenced yet"})
	d.soon("the fence")

	return true
}

// unfit is why the target cannot be promoted at all.
func (v *view) unfit(t *ag.Replica) string {
	if t == nil {
		return "the target is not in the spec"
	}

	if x := v.answers(t); !x.none() {
		return fmt.Sprintf("%s: %s", t.Name, x.why)
	}

	if x := v.mayWin(t, true); !x.none() {
		return fmt.Sprintf("%s: %s", t.Name, x.why)
	}

	return ""
}

// readOffline: every replica was read after the old primary was seen to be offline. In the pass
// that sees it first, the others may have been read before that.
func (v *view) readOffline() bool {
	return v.watch.Offline > 0 && v.in.Clock.Began >= v.watch.Offline
}

// incomplete is R20: why the target may lack something that the old primary has acknowledged.
func (v *view) incomplete(t, p *ag.Replica) string {
	if v.without("R20") {
		return ""
	}

	if t.Local.Sequence != p.Local.Sequence {
		return fmt.Sprintf("R20: the sequence number of %s is %d, that of %s is %d",
			t.Name, t.Local.Sequence, p.Name, p.Local.Sequence)
	}

	if t.Behind(p) && !(v.readOffline() && v.holdsAcknowledged(t, p)) {
		return fmt.Sprintf("R20: %s is behind %s in some database", t.Name, p.Name)
	}

	// What the old primary says of its own log may be no more than the slowest secondary has. With
	// CLUSTER_TYPE = NONE the server refuses no target for that.
	if o := v.aheadOf(t, p); o != "" && !v.pol.External {
		return fmt.Sprintf("R20: %s is behind %s in some database", t.Name, o)
	}

	return ""
}

// holdsAcknowledged: the end of the old primary's log may be of commits that no client was told of, or
// of OFFLINE itself. Each one that was acknowledged is on k secondaries: the target has them all
// when it is behind none of so many that one of those k must be among them.
func (v *view) holdsAcknowledged(t, p *ag.Replica) bool {
	return len(v.secondaries(p)) >= v.auth.Rule.AnswersNeeded() && v.aheadOf(t, p) == ""
}

// aheadOf names a synchronous secondary of the old primary that holds more than the target.
func (v *view) aheadOf(t, p *ag.Replica) string {
	for _, r := range v.secondaries(p) {
		if r.Name != t.Name && t.Behind(r) {
			return r.Name
		}
	}

	return ""
}

// secondaries are the synchronous replicas beside the old primary whose numbers count.
func (v *view) secondaries(p *ag.Replica) []*ag.Replica {
	var out []*ag.Replica
	for i := range v.snap.Replicas {
		if r := &v.snap.Replicas[i]; r.Name != p.Name && v.answers(r).none() {
			out = append(out, r)
		}
	}

	return out
}

// plannedRefusal is why a live primary would not be moved to this replica: the same as
// for a failover, and it must be synchronized in the primary's own view.
func (v *view) plannedRefusal(t *ag.Replica) refusal {
	if t == nil {
		return refuse("R12", "it is not in the spec")
	}

	if x := v.answers(t); !x.none() {
		return x
	}

	if x := v.mayWin(t, true); !x.none() {
		return x
	}

	if x := v.disputed(); !x.none() {
		return x
	}

	return v.notSynchronized(t)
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

// notSynchronized: what the primary says about the replica's copies.
func (v *view) notSynchronized(t *ag.Replica) refusal { return notSynchronizedWith(v.holder(), t) }

func notSynchronizedWith(p, t *ag.Replica) refusal {
	switch {
	case t.Remote == nil:
		return refuse("R12", "the primary does not report it as synchronized")
	case !t.Remote.Connected:
		return refuse("R12", "it is not connected to the primary")
	case len(t.Remote.Databases) == 0 && hasDatabases(p):
		return refuse("R12",
			"the primary does not show its copies there: with clusterType NONE SQL Server 2022 CU10 and CU11 and "+
				"2019 CU24 hide them; a later update shows them")
	}

	for _, db := range t.Remote.Databases {
		if db.Sync != ag.SyncSynchronized {
			return refuse("R12", "database %s is %s", db.Name, cmp.Or(string(db.Sync), "in an unknown state"))
		}
	}

	return refusal{}
}
