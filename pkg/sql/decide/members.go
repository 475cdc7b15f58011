package decide

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// Of each member the record keeps the volume on which it counts as an answer (Rule.Set), the highest
// number that it has had (Sequences), and whether it is stale: it was, or may have been, primary, was absent
// from an election, or was left behind by a FORCE, and has not caught up since.

func (v *view) recordedPVC(name string) (string, bool) {
	for _, m := range v.auth.Rule.Set {
		if m.Replica == name {
			return m.PVCUID, true
		}
	}

	return "", false
}

func (v *view) recordedSequence(name string) int64 {
	for _, s := range v.auth.Sequences {
		if s.Replica == name {
			return s.Sequence
		}
	}

	return 0
}

// sequences are the highest numbers ever recorded, with those of this snapshot.
func (v *view) sequences() []ag.ReplicaSequence {
	out := append([]ag.ReplicaSequence(nil), v.auth.Sequences...)
	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		if r.Mode == ag.ModeAsynchronous || !reached(r) || !v.identity(r).none() || v.beyond(r) {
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

// reachedNumber lowers what is recorded for a replica that is synchronized with the primary:
// with what the primary has seen of it, a higher number of its past, which it had from
// another configuration, says nothing any more.
func reachedNumber(list []ag.ReplicaSequence, r *ag.Replica) []ag.ReplicaSequence {
	out := append([]ag.ReplicaSequence(nil), list...)
	for i := range out {
		if out[i].Replica == r.Name && r.Local.Sequence > 0 {
			out[i].Sequence = r.Local.Sequence
		}
	}

	return out
}

// caughtUp: the primary has seen every copy of this synchronous replica SYNCHRONIZED
// under itself.
func (v *view) caughtUp(r *ag.Replica) bool {
	if r.Mode != ag.ModeSynchronous ||
		!reached(r) ||
		r.Local.Role != ag.RoleSecondary ||
		!v.itself(r).none() ||
		r.Local.Sequence <= 0 {
		return false
	}

	if r.Remote != nil && len(r.Remote.Databases) == 0 && len(v.pol.Databases) > 0 {
		return false
	}

	return v.notSynchronized(r).none()
}

// staleButFor: after FORCE none of the others counts until it has caught up.
func (v *view) staleButFor(next *ag.Authority, p *ag.Replica) {
	for _, name := range v.auth.Rule.Names() {
		if name != p.Name && !v.without("all stale") {
			next.Stale = with(next.Stale, name)
		}
	}
}

// staleAbsent: a member that has no part in the election may have followed an earlier primary further than
// the winner. Its number and its log would win the next election, without the winner's commits. No replica is
// ahead of a primary that succeeds itself.
func (v *view) staleAbsent(next *ag.Authority, to *ag.Replica) {
	if (to.Name == v.auth.LastPrimary && len(v.auth.MaybePrimary) == 0) || v.without("absent") {
		return
	}

	for _, name := range v.auth.Rule.Names() {
		if name != to.Name && !v.answersOwnVolume(v.snap.Find(name)).none() {
			next.Stale = with(next.Stale, name)
		}
	}
}

// staleRivals: a person's promotion had no election. A member whose number is not seen to be of an earlier
// promotion may have it from another manual one, and would win without the commits of this primary.
func (v *view) staleRivals(next *ag.Authority, p *ag.Replica) {
	for _, name := range v.auth.Rule.Names() {
		r := v.snap.Find(name)
		if v.pol.External &&
			name != p.Name &&
			(!v.answersOwnVolume(r).none() || r.Local.Sequence>>32 >= p.Local.Sequence>>32) {
			next.Stale = with(next.Stale, name)
		}
	}
}
