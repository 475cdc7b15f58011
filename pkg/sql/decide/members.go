package decide

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// Of each member the record keeps the volume on which it counts as an answer (Rule.Set), the highest
// number that it has had (Sequences), and whether it is stale: it was, or may have been, primary, was absent
// from an election, or was left behind by a FORCE, and has not caught up since.

func (v *view) recordedPVC(name string) (string, bool) {
	for _, m := range v.authority.Rule.Set {
		if m.Replica == name {
			return m.PVCUID, true
		}
	}

	return "", false
}

func (v *view) recordedSequence(name string) int64 {
	for _, s := range v.authority.Sequences {
		if s.Replica == name {
			return s.Sequence
		}
	}

	return 0
}

// highestSequences are the highest numbers ever recorded, with those of this snapshot.
func (v *view) highestSequences() []ag.ReplicaSequence {
	out := append([]ag.ReplicaSequence(nil), v.authority.Sequences...)
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if r.Mode == ag.ModeAsynchronous ||
			!isReachable(r) ||
			!v.whyNotTrusted(r).isZero() ||
			v.isOfAnotherPromotion(r) {
			continue
		}

		found := false
		for j := range out {
			if out[j].Replica == r.Name {
				out[j].Sequence = max(out[j].Sequence, r.Local.Sequence)
				found = true
			}
		}

		if !found {
			out = append(out, ag.ReplicaSequence{Replica: r.Name, Sequence: r.Local.Sequence})
		}
	}

	return out
}

// lowerRecordedSequence lowers what is recorded for a replica that is synchronized with the primary:
// with what the primary has seen of it, a higher number of its past, which it had from
// another configuration, says nothing any more.
func lowerRecordedSequence(list []ag.ReplicaSequence, r *ag.Replica) []ag.ReplicaSequence {
	out := append([]ag.ReplicaSequence(nil), list...)
	for i := range out {
		if out[i].Replica == r.Name && r.Local.Sequence > 0 {
			out[i].Sequence = r.Local.Sequence
		}
	}

	return out
}

// hasCaughtUp: the primary has seen every copy of this synchronous replica SYNCHRONIZED
// under itself.
func (v *view) hasCaughtUp(r *ag.Replica) bool {
	if r.Mode != ag.ModeSynchronous ||
		!isReachable(r) ||
		r.Local.Role != ag.RoleSecondary ||
		!v.whyNotThisReplica(r).isZero() ||
		r.Local.Sequence <= 0 {
		return false
	}

	if r.Remote != nil && len(r.Remote.Databases) == 0 && len(v.policy.Databases) > 0 {
		return false
	}

	return v.whyNotSynchronized(r).isZero()
}

// markAllStaleExcept: after FORCE none of the others counts until it has caught up.
func (v *view) markAllStaleExcept(next *ag.Authority, p *ag.Replica) {
	for _, name := range v.authority.Rule.Names() {
		if name != p.Name && !v.omits("all stale") {
			next.Stale = withName(next.Stale, name)
		}
	}
}

// markAbsentStale: a member that has no part in the election may have followed an earlier primary further than
// the winner. Its number and its log would win the next election, without the winner's commits. No replica is
// ahead of a primary that succeeds itself.
func (v *view) markAbsentStale(next *ag.Authority, to *ag.Replica) {
	if (to.Name == v.authority.LastPrimary && len(v.authority.MaybePrimary) == 0) || v.omits("absent") {
		return
	}

	for _, name := range v.authority.Rule.Names() {
		if name != to.Name && !v.whyNotOnOwnVolume(v.snapshot.Find(name)).isZero() {
			next.Stale = withName(next.Stale, name)
		}
	}
}

// markRivalsStale: a person's promotion had no election. A member whose number is not seen to be of an earlier
// promotion may have it from another manual one, and would win without the commits of this primary.
func (v *view) markRivalsStale(next *ag.Authority, p *ag.Replica) {
	for _, name := range v.authority.Rule.Names() {
		r := v.snapshot.Find(name)
		if v.policy.External &&
			name != p.Name &&
			(!v.whyNotOnOwnVolume(r).isZero() || r.Local.Sequence>>32 >= p.Local.Sequence>>32) {
			next.Stale = withName(next.Stale, name)
		}
	}
}
