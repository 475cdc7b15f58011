package decide

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ruleAuthority is R4: a Lease that is missing, older than what a manager has seen, or of
// another custom resource is no proof for any process. It is recreated: epoch above all, k = 0
// over all synchronous replicas, every replica but the observed PRIMARY stale.
func ruleAuthority(v *view, d *draft) bool {
	why := v.whyRecordIsLost()
	if why == "" {
		return false
	}

	primaries := v.replicasInPrimaryRole()
	if len(primaries) > 1 {
		d.addBlock(ag.ReasonAuthorityLost, "R4", "",
			"%s, and %d replicas report PRIMARY: take one of them offline manually", why, len(primaries))

		return true
	}

	var holder *ag.Replica
	if len(primaries) == 1 {
		holder = primaries[0]
		if runOf(holder).Zero() {
			d.addBlock(ag.ReasonAuthorityLost, "R4", holder.Name,
				"%s, and the instance manager of the PRIMARY does not respond", why)

			return true
		}
	} else if missing := v.replicaWithUnknownRole(); missing != "" && !v.canForceWithoutRecord() {
		// No replica is seen as PRIMARY: one that is not seen may be.
		d.addBlock(ag.ReasonAuthorityLost, "R4", missing, "%s, and no PRIMARY is seen while %s does not respond%s",
			why, missing, v.lostRecordAdvice(missing))

		return true
	}

	next := v.recreatedRecord(holder)
	d.addAction(ag.Swap{Next: next, Why: "recreated: " + why})
	d.addEvent(ag.EventWarning, ag.ReasonAuthorityLost, "The record of who may write was recreated: %s", why)
	d.checkAgainSoon("the new record")

	return true
}

// canForceWithoutRecord: a person has ordered a FORCE that can be begun under a recreated record. That record
// lists the unknown holder as unfenced, so that the FORCE takes the full wait.
func (v *view) canForceWithoutRecord() bool {
	q := v.pendingForceRequest()

	return q != nil &&
		q.MaxLossSeconds == 0 &&
		v.canFenceByWaiting() &&
		v.withRecreatedRecord().whyCannotForce(v.snapshot.Find(q.Target)).isZero()
}

// canFenceByWaiting: time proves the end of a holder. Proof of death does not exist for one that is not known.
func (v *view) canFenceByWaiting() bool { return v.policy.External && !v.authority.NoWriteLease }

// withRecreatedRecord is the view under the record that would be recreated now.
func (v *view) withRecreatedRecord() *view {
	return v.withRecord(func(a *ag.Authority) { *a = v.recreatedRecord(nil) })
}

// lostRecordAdvice is the way out while the record is lost and this replica does not respond.
func (v *view) lostRecordAdvice(missing string) string {
	way := "; bring back " + missing + ": that unblocks this without data loss"
	if w := v.withRecreatedRecord(); v.canFenceByWaiting() && w.mostCompleteReplica() != nil {
		return way + "; if it cannot come back, make sure that it is stopped and force a failover" +
			w.forceAdvice(w.mostCompleteReplica().Name)
	}

	return way + "; if its volume is lost, start it with an empty one"
}

// whyRecordIsLost says why the Lease is no proof, or nothing.
func (v *view) whyRecordIsLost() string {
	switch {
	case !v.authority.Exists:
		return "the Lease is missing"
	case v.policy.UID != "" && v.authority.AGUID != v.policy.UID:
		return "the Lease is of another custom resource"
	}

	for i := range v.snapshot.Replicas {
		m := v.snapshot.Replicas[i].Manager
		if m.Reach != ag.ReachOK || v.omits("R4") {
			continue
		}

		if m.HighestEpoch > v.authority.Epoch || m.HighestRule > v.authority.Rule.Number {
			return fmt.Sprintf(
				"the Lease (epoch %d, rule %d) is older than what the manager of %s has seen (epoch %d, rule %d)",
				v.authority.Epoch, v.authority.Rule.Number, v.snapshot.Replicas[i].Name, m.HighestEpoch, m.HighestRule,
			)
		}
	}

	return v.whyRecordLooksRestored()
}

// whyRecordLooksRestored: fewer swaps have made the record than one that was seen, by a manager or by a
// controller, so that it is of an earlier moment of the same grant. One without a count was
// written by a release that did not count.
func (v *view) whyRecordLooksRestored() string {
	seen := max(v.snapshot.HighestSwaps(), v.input.Memory.Swaps)
	if v.authority.Swaps <= 0 || v.authority.Swaps >= seen || v.omits("R4") || v.omits("R4 swaps") {
		return ""
	}

	return fmt.Sprintf("the Lease is of an earlier moment: it has change no. %d of its record, and no. %d was seen",
		v.authority.Swaps, seen)
}

func (v *view) replicasInPrimaryRole() []*ag.Replica {
	var out []*ag.Replica
	for i := range v.snapshot.Replicas {
		if isPrimary(&v.snapshot.Replicas[i]) {
			out = append(out, &v.snapshot.Replicas[i])
		}
	}

	return out
}

// replicaWithUnknownRole is a synchronous replica that does not say its role.
func (v *view) replicaWithUnknownRole() string {
	for _, p := range v.policy.Replicas {
		if p.Mode == ag.ModeSynchronous && !isReachable(v.snapshot.Find(p.Name)) {
			return p.Name
		}
	}

	return ""
}

// recreatedRecord is the new record for the observed PRIMARY or, when every replica says
// that it is none, without a holder: then all of them must answer before one is promoted.
func (v *view) recreatedRecord(holder *ag.Replica) ag.Authority {
	next := ag.Authority{
		Exists:       true,
		Version:      v.authority.Version,
		AGUID:        v.policy.UID,
		Epoch:        v.authority.Epoch,
		NoWriteLease: v.authority.NoWriteLease,
	}

	next.Rule.Number = v.authority.Rule.Number
	next.Swaps = max(v.authority.Swaps, v.snapshot.HighestSwaps(), v.input.Memory.Swaps)
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if r.Manager.Reach == ag.ReachOK {
			next.Epoch = max(next.Epoch, r.Manager.HighestEpoch, r.Manager.SealedEpoch)
			next.Rule.Number = max(next.Rule.Number, r.Manager.HighestRule)
		}

		if r.Mode != ag.ModeSynchronous || v.wasRemovedBefore(r, holder) {
			continue
		}

		next.Rule.Set = append(next.Rule.Set, ag.Member{Replica: r.Name, PVCUID: r.Pod.PVCUID})
		if holder != nil && r.Name != holder.Name {
			next.Stale = append(next.Stale, r.Name)
		}
	}

	for _, h := range v.input.Memory.History {
		next.Epoch = max(next.Epoch, h.Epoch)
	}

	next.Epoch++

	next.Rule.Number++
	next.Notes = v.buildNotes(next.Epoch, func(r *ag.Replica) bool {
		return v.historyHasForcedFailover() && (holder == nil || r.Name != holder.Name)
	})
	if holder != nil {
		next.Holder = runOf(holder)
		next.LastPrimary = holder.Name
		next.GroupID = holder.Local.GroupID
		next.Notes.Unchecked = withoutName(next.Notes.Unchecked, holder.Name)

		return next
	}

	// The holder of the lost Lease may still have proof of it.
	next.Unfenced = []ag.Grant{{Epoch: next.Epoch - 1, TakenAt: v.now, Promoted: true}}

	return next
}
