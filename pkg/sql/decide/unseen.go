package decide

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Promotions of which the record knows nothing: a person chooses the primary then.

// mayBeForced is why a person must choose the primary, or nothing: a manual promotion may have been a FORCE that
// lost commits. Elections ask it with nil; a replica that is PRIMARY already is asked about before it is followed.
func (v *view) mayBeForced(seen *ag.Replica) refusal {
	if x := v.disputed(); !x.none() {
		return x
	}

	return v.unseen(seen)
}

// unseen is why no replica is elected after a manual promotion that was not seen, or nothing. Which
// one was promoted is not known any more: every replica that follows it has its configuration. If one
// of them had fallen behind the last primary before, it may be that one, and was forced: it lacks what
// the last primary has acknowledged since, and its followers have undone that.
func (v *view) unseen(seen *ag.Replica) refusal {
	if !v.pol.External || len(v.auth.ByHand) > 0 || v.without("unseen") {
		return refusal{}
	}

	if v.auth.LastPrimary == "" {
		return v.forcedLast()
	}

	last := v.snap.Find(v.auth.LastPrimary)

	ended := v.recordedSequence(v.auth.LastPrimary)
	highest := ended
	for _, name := range v.mayHaveWritten() {
		r := v.snap.Find(name)
		switch {
		case reached(r):
			highest = max(highest, r.Local.Sequence)
		case name != v.auth.LastPrimary:
			return refusal{} // the promotion may be its own
		}
	}

	if reached(last) && (seen == nil || last.Local.Sequence < seen.Local.Sequence) { // else it follows that one
		ended = max(ended, last.Local.Sequence)
	}

	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		before := v.recordedSequence(r.Name)
		// One that had missed the last promotion gets no later number by its own: it names itself, though.
		promoted := r.Local.Sequence>>32 > highest>>32 ||
			(r.Local.Sequence >= ended && r.NamesItself() && !contains(v.mayHaveWritten(), r.Name))
		lacked := before < ended || (before == ended && r.Local.Sequence > before && v.wasLeftOut(r.Name))
		if r.Mode == ag.ModeSynchronous &&
			reached(r) &&
			v.identity(r).none() &&
			!v.explained(r) &&
			!contains(v.auth.Stale, r.Name) &&
			promoted &&
			before > 0 &&
			lacked &&
			(seen == nil || seen.Name == r.Name) {
			doubt := "a replica was promoted manually, and the operator did not see which one; if it was " + r.Name
			if seen != nil {
				doubt = "it had fallen behind before; if it was forced"
			}

			return v.refuseUntilChosen(r.Name, v.closest(last, ended), "%s, it lacks what %s has acknowledged",
				doubt, v.auth.LastPrimary)
		}
	}

	return refusal{}
}

// forcedLast: it is not known any more which replica was primary, and one was forced that lacked what others
// have. What it has acknowledged since they lack in turn, whatever the sequence numbers say. So those must answer
// that an election can do without: asynchronous replicas, and where a witness votes any.
func (v *view) forcedLast() refusal {
	if x := v.forked(); !x.none() {
		return x
	}

	var newest *ag.Replica
	for i := range v.snap.Replicas {
		if r := &v.snap.Replicas[i]; r.Mode == ag.ModeSynchronous &&
			reached(r) &&
			(newest == nil || ag.Newer(r, newest) > 0) {
			newest = r
		}
	}

	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		if newest != nil &&
			!reached(r) &&
			(r.Mode == ag.ModeAsynchronous || (r.Mode == ag.ModeSynchronous && v.witness() != nil)) {
			x := refuse("R12",
				"%s does not answer, and may have been forced to primary last: its return ends this; without it, "+
					"%s has the newest configuration%s",
				r.Name, newest.Name, v.force(newest.Name))
			x.offers = []string{newest.Name}

			return x
		}

		if newest != nil && len(v.auth.MaybePrimary) == 0 && twins(r, newest) {
			return v.refuseUntilChosen(newest.Name, r.Name,
				"%s and %s each say that they were primary last, and their sequence numbers are equal",
				newest.Name, r.Name)
		}

		if newest != nil &&
			r.Mode == ag.ModeAsynchronous &&
			v.identity(r).none() &&
			!v.explained(r) &&
			r.Local.Sequence>>32 > newest.Local.Sequence>>32 {
			return v.refuseUntilChosen(r.Name, newest.Name,
				"%s is asynchronous and was primary last, after a forced failover", r.Name)
		}
	}

	return refusal{}
}

// twins: two primaries have each made a configuration of this number. Their positions do not tell which
// was committed: a former primary may show that of its slowest secondary.
func twins(a, b *ag.Replica) bool {
	return a.Name != b.Name && a.Local.Sequence == b.Local.Sequence && a.NamesItself() && b.NamesItself()
}

// forked: the copies of one database are of two recovery forks.
func (v *view) forked() refusal {
	name, sides := v.snap.Forked()
	if name == "" {
		return refusal{}
	}

	return v.refuseUntilChosen(sides[0][0], sides[1][0],
		"one of %s and %s was forced to primary, and each has commits in database %s that the other lacks",
		strings.Join(sides[0], ", "), strings.Join(sides[1], ", "), name)
}

// closest is the last primary, or where that is away one with its newest configuration.
func (v *view) closest(last *ag.Replica, sequence int64) string {
	for i := range v.snap.Replicas {
		if r := &v.snap.Replicas[i]; !reached(last) && r.Local.Sequence == sequence && v.answers(r).none() {
			return r.Name
		}
	}

	return v.auth.LastPrimary
}
