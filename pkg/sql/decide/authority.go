package decide

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ruleAuthority is R4: a Lease that is missing, older than what a manager has seen, or of
// another custom resource is no proof for any process. It is recreated: epoch above all, k = 0
// over all synchronous replicas, every replica but the observed PRIMARY stale.
func ruleAuthority(v *view, d *draft) bool {
	why := v.lost()
	if why == "" {
		return false
	}

	primaries := v.primaries()
	if len(primaries) > 1 {
		d.block(ag.ReasonAuthorityLost, "R4", "",
			"%s, and %d replicas report PRIMARY: take one of them offline manually", why, len(primaries))

		return true
	}

	var holder *ag.Replica
	if len(primaries) == 1 {
		holder = primaries[0]
		if runOf(holder).Zero() {
			d.block(ag.ReasonAuthorityLost, "R4", holder.Name,
				"%s, and the instance manager of the PRIMARY does not respond", why)

			return true
		}
	} else if missing := v.unread(); missing != "" && !v.forcedWithoutRecord() {
		// No replica is seen as PRIMARY: one that is not seen may be.
		d.block(ag.ReasonAuthorityLost, "R4", missing, "%s, and no PRIMARY is seen while %s does not respond%s",
			why, missing, v.wayWithoutRecord(missing))

		return true
	}

	next := v.recreated(holder)
	d.do(ag.Swap{Next: next, Why: "recreated: " + why})
	d.event(ag.EventWarning, ag.ReasonAuthorityLost, "The record of who may write was recreated: %s", why)
	d.soon("the new record")

	return true
}

// forcedWithoutRecord: a person has ordered a FORCE that can be begun under a recreated record. That record
// lists the unknown holder as unfenced, so that the FORCE takes the full wait.
func (v *view) forcedWithoutRecord() bool {
	q := v.orderedForce()

	return q != nil &&
		q.MaxLossSeconds == 0 &&
		v.waitFences() &&
		v.withoutRecord().forcible(v.snap.Find(q.Target)).none()
}

// waitFences: time proves the end of a holder. Proof of death does not exist for one that is not known.
func (v *view) waitFences() bool { return v.pol.External && !v.auth.NoWriteLease }

// withoutRecord is the view under the record that would be recreated now.
func (v *view) withoutRecord() *view {
	return v.after(func(a *ag.Authority) { *a = v.recreated(nil) })
}

// wayWithoutRecord is the way out while the record is lost and this replica does not respond.
func (v *view) wayWithoutRecord(missing string) string {
	way := "; bring back " + missing + ": that unblocks this without data loss"
	if w := v.withoutRecord(); v.waitFences() && w.fullest() != nil {
		return way + "; if it cannot come back, make sure that it is stopped and force a failover" +
			w.force(w.fullest().Name)
	}

	return way + "; if its volume is lost, start it with an empty one"
}

// lost says why the Lease is no proof, or nothing.
func (v *view) lost() string {
	switch {
	case !v.auth.Exists:
		return "the Lease is missing"
	case v.pol.UID != "" && v.auth.AGUID != v.pol.UID:
		return "the Lease is of another custom resource"
	}

	for i := range v.snap.Replicas {
		m := v.snap.Replicas[i].Manager
		if m.Reach != ag.ReachOK || v.without("R4") {
			continue
		}

		if m.HighestEpoch > v.auth.Epoch || m.HighestRule > v.auth.Rule.Number {
			return fmt.Sprintf(
				"the Lease (epoch %d, rule %d) is older than what the manager of %s has seen (epoch %d, rule %d)",
				v.auth.Epoch, v.auth.Rule.Number, v.snap.Replicas[i].Name, m.HighestEpoch, m.HighestRule,
			)
		}
	}

	return v.restored()
}

// restored: fewer swaps have made the record than one that was seen, by a manager or by a
// controller, so that it is of an earlier moment of the same grant. One without a count was
// written by a release that did not count.
func (v *view) restored() string {
	seen := max(v.snap.HighestSwaps(), v.in.Memory.Swaps)
	if v.auth.Swaps <= 0 || v.auth.Swaps >= seen || v.without("R4") || v.without("R4 swaps") {
		return ""
	}

	return fmt.Sprintf("the Lease is of an earlier moment: it has change no. %d of its record, and no. %d was seen",
		v.auth.Swaps, seen)
}

func (v *view) primaries() []*ag.Replica {
	var out []*ag.Replica
	for i := range v.snap.Replicas {
		if isPrimary(&v.snap.Replicas[i]) {
			out = append(out, &v.snap.Replicas[i])
		}
	}

	return out
}

// unread is a synchronous replica that does not say its role.
func (v *view) unread() string {
	for _, p := range v.pol.Replicas {
		if p.Mode == ag.ModeSynchronous && !reached(v.snap.Find(p.Name)) {
			return p.Name
		}
	}

	return ""
}

// recreated is the new record for the observed PRIMARY or, when every replica says
// that it is none, without a holder: then all of them must answer before one is promoted.
func (v *view) recreated(holder *ag.Replica) ag.Authority {
	next := ag.Authority{
		Exists:       true,
		Version:      v.auth.Version,
		AGUID:        v.pol.UID,
		Epoch:        v.auth.Epoch,
		NoWriteLease: v.auth.NoWriteLease,
	}

	next.Rule.Number = v.auth.Rule.Number
	next.Swaps = max(v.auth.Swaps, v.snap.HighestSwaps(), v.in.Memory.Swaps)
	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		if r.Manager.Reach == ag.ReachOK {
			next.Epoch = max(next.Epoch, r.Manager.HighestEpoch, r.Manager.SealedEpoch)
			next.Rule.Number = max(next.Rule.Number, r.Manager.HighestRule)
		}

		if r.Mode != ag.ModeSynchronous || v.removedBefore(r, holder) {
			continue
		}

		next.Rule.Set = append(next.Rule.Set, ag.Member{Replica: r.Name, PVCUID: r.Pod.PVCUID})
		if holder != nil && r.Name != holder.Name {
			next.Stale = append(next.Stale, r.Name)
		}
	}

	for _, h := range v.in.Memory.History {
		next.Epoch = max(next.Epoch, h.Epoch)
	}

	next.Epoch++

	next.Rule.Number++
	next.Notes = v.list(next.Epoch, func(r *ag.Replica) bool {
		return v.hasLost() && (holder == nil || r.Name != holder.Name)
	})
	if holder != nil {
		next.Holder = runOf(holder)
		next.LastPrimary = holder.Name
		next.GroupID = holder.Local.GroupID
		next.Notes.Unchecked = less(next.Notes.Unchecked, holder.Name)

		return next
	}

	// The holder of the lost Lease may still have proof of it.
	next.Unfenced = []ag.Grant{{Epoch: next.Epoch - 1, TakenAt: v.now, Promoted: true}}

	return next
}
