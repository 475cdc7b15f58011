package decide

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Promotions of which the record knows nothing: a person chooses the primary then.

// whyPersonMustChoose is why a person must choose the primary, or nothing: a manual promotion may have been a FORCE
// that lost commits. Elections ask it with nil; a replica that is PRIMARY already is asked about before it is followed.
func (v *view) whyPersonMustChoose(seen *ag.Replica) refusal {
	if x := v.whyPrimaryIsDisputed(); !x.isZero() {
		return x
	}

	return v.refuseAfterUnseenPromotion(seen)
}

// refuseAfterUnseenPromotion is why no replica is elected after a manual promotion that was not seen, or nothing. Which
// one was promoted is not known any more: every replica that follows it has its configuration. If one
// of them had fallen behind the last primary before, it may be that one, and was forced: it lacks what
// the last primary has acknowledged since, and its followers have undone that.
func (v *view) refuseAfterUnseenPromotion(seen *ag.Replica) refusal {
	if !v.policy.External || len(v.authority.Manual) > 0 || v.omits("unseen") {
		return refusal{}
	}

	if v.authority.LastPrimary == "" {
		return v.refuseIfForcedUnrecorded()
	}

	last := v.snapshot.Find(v.authority.LastPrimary)

	ended := v.recordedSequence(v.authority.LastPrimary)
	highest := ended
	for _, name := range v.possiblePrimaries() {
		r := v.snapshot.Find(name)
		switch {
		case isReachable(r):
			highest = max(highest, r.Local.Sequence)
		case name != v.authority.LastPrimary:
			return refusal{} // the promotion may be its own
		}
	}

	if isReachable(last) && (seen == nil || last.Local.Sequence < seen.Local.Sequence) { // else it follows that one
		ended = max(ended, last.Local.Sequence)
	}

	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		before := v.recordedSequence(r.Name)
		// One that had missed the last promotion gets no later number by its own: it names itself, though.
		promoted := r.Local.Sequence>>32 > highest>>32 ||
			(r.Local.Sequence >= ended && r.NamesItself() && !contains(v.possiblePrimaries(), r.Name))
		lacked := before < ended || (before == ended && r.Local.Sequence > before && v.wasLeftOut(r.Name))
		if r.Mode == ag.ModeSynchronous &&
			isReachable(r) &&
			v.whyNotTrusted(r).isZero() &&
			!v.sequenceIsExplained(r) &&
			!contains(v.authority.Stale, r.Name) &&
			promoted &&
			before > 0 &&
			lacked &&
			(seen == nil || seen.Name == r.Name) {
			doubt := "a replica was promoted manually, and the operator did not see which one; if it was " + r.Name
			if seen != nil {
				doubt = "it had fallen behind before; if it was forced"
			}

			return v.refuseUntilChosen(r.Name, v.closestToLastPrimary(last, ended),
				"%s, it lacks what %s has acknowledged",
				doubt, v.authority.LastPrimary)
		}
	}

	return refusal{}
}

// refuseIfForcedUnrecorded: it is not known any more which replica was primary, and one was forced that lacked what
// others have. What it has acknowledged since they lack in turn, whatever the sequence numbers say. So those must
// answer that an election can do without: asynchronous replicas, and where a witness votes any.
func (v *view) refuseIfForcedUnrecorded() refusal {
	if x := v.refuseIfForked(); !x.isZero() {
		return x
	}

	var newest *ag.Replica
	for i := range v.snapshot.Replicas {
		if r := &v.snapshot.Replicas[i]; r.Mode == ag.ModeSynchronous &&
			isReachable(r) &&
			(newest == nil || ag.Newer(r, newest) > 0) {
			newest = r
		}
	}

	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if newest != nil &&
			!isReachable(r) &&
			(r.Mode == ag.ModeAsynchronous || (r.Mode == ag.ModeSynchronous && v.witnessReplica() != nil)) {
			x := newRefusal("R12",
				"%s does not answer, and may have been forced to primary last: its return ends this; without it, "+
					"%s has the newest configuration%s",
				r.Name, newest.Name, v.forceAdvice(newest.Name))
			x.forceTargets = []string{newest.Name}

			return x
		}

		if newest != nil && len(v.authority.MaybePrimary) == 0 && haveSameSequenceAsPrimary(r, newest) {
			return v.refuseUntilChosen(newest.Name, r.Name,
				"%s and %s each say that they were primary last, and their sequence numbers are equal",
				newest.Name, r.Name)
		}

		if newest != nil &&
			r.Mode == ag.ModeAsynchronous &&
			v.whyNotTrusted(r).isZero() &&
			!v.sequenceIsExplained(r) &&
			r.Local.Sequence>>32 > newest.Local.Sequence>>32 {
			return v.refuseUntilChosen(r.Name, newest.Name,
				"%s is asynchronous and was primary last, after a forced failover", r.Name)
		}
	}

	return refusal{}
}

// haveSameSequenceAsPrimary: two primaries have each made a configuration of this number. Their positions do not tell
// which was committed: a former primary may show that of its slowest secondary.
func haveSameSequenceAsPrimary(a, b *ag.Replica) bool {
	return a.Name != b.Name && a.Local.Sequence == b.Local.Sequence && a.NamesItself() && b.NamesItself()
}

// refuseIfForked: the copies of one database are of two recovery forks.
func (v *view) refuseIfForked() refusal {
	name, sides := v.snapshot.Forked()
	if name == "" {
		return refusal{}
	}

	return v.refuseUntilChosen(sides[0][0], sides[1][0],
		"one of %s and %s was forced to primary, and each has commits in database %s that the other lacks",
		strings.Join(sides[0], ", "), strings.Join(sides[1], ", "), name)
}

// closestToLastPrimary is the last primary, or where that is away one with its newest configuration.
func (v *view) closestToLastPrimary(last *ag.Replica, sequence int64) string {
	for i := range v.snapshot.Replicas {
		if r := &v.snapshot.Replicas[i]; !isReachable(last) &&
			r.Local.Sequence == sequence &&
			v.whyNotCounted(r).isZero() {
			return r.Name
		}
	}

	return v.authority.LastPrimary
}
