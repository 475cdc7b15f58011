package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The Lease record remembers each grant and promotion for as long as it matters:
//
//	Holder, Epoch   the present grant
//	Unfenced        revoked grants, until the next promotion, by which time each of them is proven fenced
//	Abandoned       promotions that were sent and abandoned, until no replica has a sequence number from them
//	Manual          promotions that a person has run, until no commit of theirs can be missing elsewhere
//	LastPrimary     the last replica that was seen to be primary
//	MaybePrimary    the replicas that may have been primary since, the newest last
//
// Each list drops its entries at a different moment, so one grant can be in several lists or in none. This file has
// the rules' questions about these lists, and the changes that must keep several of them consistent.

// possiblePrimaries returns the last primary and the replicas that may have been primary since, the newest last.
func (v *view) possiblePrimaries() []string {
	return append(withName(nil, v.authority.LastPrimary), v.authority.MaybePrimary...)
}

// isOnlyPossiblePrimary reports whether the replica is the last primary, and no promotion has been sent since.
func (v *view) isOnlyPossiblePrimary(name string) bool {
	return name == v.authority.LastPrimary && len(v.authority.MaybePrimary) == 0
}

// isNewestPossiblePrimary reports whether the replica is the newest one that was or may have been primary.
func (v *view) isNewestPossiblePrimary(name string) bool {
	primaries := v.possiblePrimaries()
	return len(primaries) > 0 && primaries[len(primaries)-1] == name
}

// mayHaveBeenPrimary reports whether the run of a revoked grant was or may have been PRIMARY. A mere nominee was not.
func (v *view) mayHaveBeenPrimary(grant ag.Grant) bool {
	name := grant.Run.Replica
	return grant.Promoted || name == v.authority.LastPrimary || slices.Contains(v.authority.MaybePrimary, name)
}

// wasFailoverSentToHolder reports whether the operation has reached the phases that begin with the holder's FAILOVER.
func (v *view) wasFailoverSentToHolder() bool {
	op := v.authority.Operation
	return op != nil && (op.Phase == ag.PhasePromoting || op.Phase == ag.PhasePublishing)
}

// wasPromotedUnderRecord reports whether the Lease record shows that the operator has sent FAILOVER to this replica,
// under a revoked grant or under the present one.
func (v *view) wasPromotedUnderRecord(name string) bool {
	for _, grant := range v.authority.Unfenced {
		if grant.Promoted && grant.Run.Replica == name {
			return true
		}
	}

	return v.hasAbandonedPromotion(name) || (v.wasFailoverSentToHolder() && v.authority.Holder.Replica == name)
}

// isUnfenced reports whether the replica has lost the Lease, and no promotion has followed yet.
func (v *view) isUnfenced(name string) bool {
	return slices.ContainsFunc(v.authority.Unfenced, func(grant ag.Grant) bool { return grant.Run.Replica == name })
}

// hasUnknownHolder reports whether an unfenced grant names no run, because its Lease was lost.
func (v *view) hasUnknownHolder() bool {
	return slices.ContainsFunc(v.authority.Unfenced, func(grant ag.Grant) bool { return grant.Run.Zero() })
}

// hasAbandonedPromotion reports whether the Lease still records an abandoned promotion of this replica. If the replica
// becomes PRIMARY, that may be the late effect of the operator's FAILOVER, and not a person's choice.
func (v *view) hasAbandonedPromotion(name string) bool {
	return slices.ContainsFunc(v.authority.Abandoned, func(abandoned ag.AbandonedPromotion) bool {
		return abandoned.Run.Replica == name
	})
}

// sequenceIsExplained reports whether the replica's sequence number comes from a promotion that the operator sent
// and abandoned. Every earlier holder was fenced before the present one was promoted, so no commit of
// that configuration was acknowledged. A person must judge any other origin, such as a manual FAILOVER.
func (v *view) sequenceIsExplained(replica *ag.Replica) bool {
	for _, abandoned := range v.authority.Abandoned {
		if abandoned.After >= replica.Local.Sequence {
			return true
		}

		// The target has not come back to report its number. One promotion raises the count by one (FG 5.1).
		outcomeIsUnknown := abandoned.After == 0 && !isReachable(v.snapshot.Find(abandoned.Run.Replica))
		if outcomeIsUnknown && promotionCount(replica.Local.Sequence) <= promotionCount(abandoned.Before)+1 {
			return true
		}
	}

	return false
}

// recordedManualPromotion returns the Lease's entry for a manual promotion of this replica, if there is one.
func (v *view) recordedManualPromotion(name string) (ag.ManualPromotion, bool) {
	for _, manual := range v.authority.Manual {
		if manual.Replica == name {
			return manual, true
		}
	}

	return ag.ManualPromotion{}, false
}

// withConfirmedPrimary returns the next Lease record after the holder was seen to be PRIMARY.
func (v *view) withConfirmedPrimary(primary *ag.Replica) ag.Authority {
	next := v.authority.Clone()
	next.LastPrimary = primary.Name
	next.MaybePrimary = nil
	next.Stale = withoutName(next.Stale, primary.Name)
	next.Abandoned = withoutAbandonedPromotion(next.Abandoned, primary.Name)
	next.Sequences = v.highestSequences()

	return next
}

// undoPromotion removes a promotion that never took effect from the record. remaining is MaybePrimary without it.
// The newest primary that remains is no longer stale: it became stale only because it was to be replaced, and that has
// not happened.
func undoPromotion(record *ag.Authority, remaining []string) {
	if len(remaining) == len(record.MaybePrimary) {
		return
	}

	record.MaybePrimary = remaining

	newest := record.LastPrimary
	if len(remaining) > 0 {
		newest = remaining[len(remaining)-1]
	}

	record.Stale = withoutName(record.Stale, newest)
}

// withoutVoidPromotion returns MaybePrimary as it was before a promotion of target that never took effect. The newest
// replica that remains again counts as having every commit.
func withoutVoidPromotion(record *ag.Authority, op *ag.Operation, target string) []string {
	list := record.MaybePrimary

	// Before is set only if the target cannot have been primary earlier.
	if op.Before > 0 {
		return withoutName(list, target)
	}

	last := len(list) - 1
	if op.Kind == ag.OperationForced || last < 0 || list[last] != target {
		return list
	}

	// The target may have been primary by an earlier promotion, and that must stay on record. It does if the target
	// is the last primary or is listed twice.
	if target == record.LastPrimary || slices.Contains(list[:last], target) {
		return list[:last]
	}

	return list // Release 0.1.0 listed each replica only once, so this entry may stand for both promotions.
}

// keepLastOccurrences returns the list with only the last occurrence of each name. In MaybePrimary the order matters:
// the newest entry is the replica that had every commit when the others could no longer write.
func keepLastOccurrences(list []string) []string {
	var kept []string

	for i, name := range list {
		if !slices.Contains(list[i+1:], name) {
			kept = append(kept, name)
		}
	}

	return kept
}

// withoutAbandonedPromotion returns a copy of the list without the entries of this replica.
func withoutAbandonedPromotion(list []ag.AbandonedPromotion, replica string) []ag.AbandonedPromotion {
	var kept []ag.AbandonedPromotion

	for _, abandoned := range list {
		if abandoned.Run.Replica != replica {
			kept = append(kept, abandoned)
		}
	}

	return kept
}

// openManualPromotions returns the recorded manual promotions of other replicas that have not caught up with this
// primary since, and the names of those replicas.
func (v *view) openManualPromotions(primary *ag.Replica) (entries []ag.ManualPromotion, names []string) {
	for _, manual := range v.authority.Manual {
		replica := v.snapshot.Find(manual.Replica)
		if manual.Replica != primary.Name && (replica == nil || !v.hasCaughtUp(replica)) {
			entries = append(entries, manual)
			names = append(names, manual.Replica)
		}
	}

	return entries, names
}
