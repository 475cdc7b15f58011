package decide

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// A term is the time in which one run of one server may be primary. The record keeps of each what
// still matters:
//
//	Holder, Epoch               the present one
//	Unfenced                    those that were taken away, until the next promotion: by then the end of each is proven
//	GivenUp                     those in which FAILOVER was sent in vain, until no replica has a number of it any more
//	ByHand                      those that a person has begun, until nothing can be missing elsewhere
//	LastPrimary, MaybePrimary   who was seen to be primary last, and who may have been since, the newest last
//
// Each of these lists ends at another moment, and one term may be in several of them, or in none. This
// file answers what the rules ask about terms, and changes the lists together where they must agree.

// possiblePrimaries are the last primary and those that may have been primary since, the newest last.
func (v *view) possiblePrimaries() []string {
	return append(withName(nil, v.authority.LastPrimary), v.authority.MaybePrimary...)
}

// mayHaveBeenPrimary: in this grant it was, or may have been, PRIMARY; a mere nominee was not.
func (v *view) mayHaveBeenPrimary(g ag.Grant) bool {
	return g.Promoted || g.Run.Replica == v.authority.LastPrimary || contains(v.authority.MaybePrimary, g.Run.Replica)
}

// wasPromotedUnderRecord: the record in force says that FAILOVER was sent to this replica under it.
func (v *view) wasPromotedUnderRecord(name string) bool {
	for _, g := range v.authority.Unfenced {
		if g.Promoted && g.Run.Replica == name {
			return true
		}
	}

	for _, g := range v.authority.Abandoned {
		if g.Run.Replica == name {
			return true
		}
	}

	op := v.authority.Operation

	return op != nil &&
		(op.Phase == ag.PhasePromoting || op.Phase == ag.PhasePublishing) &&
		v.authority.Holder.Replica == name
}

// isUnfenced: this replica lost the Lease, and no promotion has followed yet.
func (v *view) isUnfenced(name string) bool {
	for _, g := range v.authority.Unfenced {
		if g.Run.Replica == name {
			return true
		}
	}

	return false
}

// hasUnknownHolder: an earlier holder is not known, as its Lease was lost.
func (v *view) hasUnknownHolder() bool {
	for _, g := range v.authority.Unfenced {
		if g.Run.Zero() {
			return true
		}
	}

	return false
}

// hasAbandonedPromotion: a promotion of this replica was given up, and is not over. What it does now may
// be the late effect of a FAILOVER of ours, and no person's choice.
func (v *view) hasAbandonedPromotion(name string) bool {
	for _, g := range v.authority.Abandoned {
		if g.Run.Replica == name {
			return true
		}
	}

	return false
}

// sequenceIsExplained tells whether the replica's sequence number comes from a promotion that the operator sent
// and abandoned. Every earlier holder was fenced before the present one was promoted, so no commit of
// that configuration was acknowledged. A person must judge any other origin, such as a manual FAILOVER.
func (v *view) sequenceIsExplained(r *ag.Replica) bool {
	for _, g := range v.authority.Abandoned {
		switch {
		case g.After >= r.Local.Sequence:
			return true
		case g.After == 0 && !isReachable(v.snapshot.Find(g.Run.Replica)) && r.Local.Sequence>>32 <= g.Before>>32+1:
			return true // it has not come back to tell its number; one promotion raises the high word by one (FG 5.1)
		}
	}

	return false
}

func (v *view) recordedManualPromotion(name string) (ag.ManualPromotion, bool) {
	for _, e := range v.authority.Manual {
		if e.Replica == name {
			return e, true
		}
	}

	return ag.ManualPromotion{}, false
}

// withConfirmedPrimary is the record once this replica was seen PRIMARY as holder.
func (v *view) withConfirmedPrimary(t *ag.Replica) ag.Authority {
	next := v.authority.Clone()
	next.LastPrimary = t.Name
	next.MaybePrimary = nil
	next.Stale = withoutName(next.Stale, t.Name)
	next.Abandoned = withoutAbandonedPromotion(next.Abandoned, t.Name)
	next.Sequences = v.highestSequences()

	return next
}

// undoPromotion takes a void promotion out of the record: maybe is maybePrimary without it. The newest
// that was primary became stale only by being followed, which has not happened.
func undoPromotion(a *ag.Authority, maybe []string) {
	if len(maybe) == len(a.MaybePrimary) {
		return
	}

	a.MaybePrimary = maybe
	newest := a.LastPrimary
	if len(maybe) > 0 {
		newest = maybe[len(maybe)-1]
	}

	a.Stale = withoutName(a.Stale, newest)
}

// withoutVoidPromotion is maybePrimary as it was before a promotion that is void. The target may have been
// primary by an earlier one: then it stands there twice, or is the last primary. The newest of the
// others is complete again.
func withoutVoidPromotion(a *ag.Authority, op *ag.Operation, target string) []string {
	list := a.MaybePrimary
	n := len(list) - 1
	switch {
	case op.Before > 0:
		return withoutName(list, target)
	case op.Kind != ag.OperationForced &&
		n >= 0 &&
		list[n] == target &&
		(target == a.LastPrimary || contains(list[:n], target)):
		return list[:n]
	}

	return list // release 0.1.0 kept one place of each
}

// keepLastOccurrences keeps the last place of each replica in maybePrimary. The newest comes last: of several,
// it is the one that was complete when the others could no longer write.
func keepLastOccurrences(list []string) []string {
	var out []string
	for i, name := range list {
		if !contains(list[i+1:], name) {
			out = append(out, name)
		}
	}

	return out
}

func withoutAbandonedPromotion(list []ag.AbandonedPromotion, replica string) []ag.AbandonedPromotion {
	var out []ag.AbandonedPromotion
	for _, g := range list {
		if g.Run.Replica != replica {
			out = append(out, g)
		}
	}

	return out
}

// openManualPromotions are those that have not been seen SYNCHRONIZED under this primary since.
func (v *view) openManualPromotions(p *ag.Replica) (entries []ag.ManualPromotion, names []string) {
	for _, e := range v.authority.Manual {
		if r := v.snapshot.Find(e.Replica); e.Replica != p.Name && (r == nil || !v.hasCaughtUp(r)) {
			entries = append(entries, e)
			names = append(names, e.Replica)
		}
	}

	return entries, names
}
