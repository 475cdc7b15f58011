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

// mayHaveBeenPrimary reports whether a former holder of the Lease, which grant describes, was or may have been PRIMARY.
// A replica that got the Lease but was never sent FAILOVER was not. grant.Promoted means that FAILOVER
// may have been sent.
func (v *view) mayHaveBeenPrimary(grant ag.Grant) bool {
	name := grant.Run.Replica
	return grant.MayBePromoted || name == v.authority.LastPrimary || slices.Contains(v.authority.MaybePrimary, name)
}

// wasFailoverSentToHolder reports whether the role change in progress may have sent FAILOVER to the Lease holder. The
// statement is sent in phase promoting, which phase publishing follows.
func (v *view) wasFailoverSentToHolder() bool {
	op := v.authority.Operation
	return op != nil && (op.Phase == ag.PhasePromoting || op.Phase == ag.PhasePublishing)
}

// wasPromotedUnderRecord reports whether the Lease record shows that the operator may have sent FAILOVER to this
// replica: as a former holder of the Lease (Unfenced), in a promotion that was abandoned, or as the present holder.
func (v *view) wasPromotedUnderRecord(name string) bool {
	for _, grant := range v.authority.UnfencedGrants {
		if grant.MayBePromoted && grant.Run.Replica == name {
			return true
		}
	}

	return v.hasAbandonedPromotion(name) || (v.wasFailoverSentToHolder() && v.authority.Holder.Replica == name)
}

// isUnfenced reports whether the replica is listed as a former holder of the Lease that must be proven unable to write.
// It stays in that list until the next promotion, even if the proof exists already.
func (v *view) isUnfenced(name string) bool {
	return slices.ContainsFunc(v.authority.UnfencedGrants, func(grant ag.Grant) bool {
		return grant.Run.Replica == name
	})
}

// hasUnknownHolder reports whether an unidentified former holder of the Lease may still write. When a lost Lease is
// recreated, that holder is listed in Unfenced with an empty Run (the identity of its container).
func (v *view) hasUnknownHolder() bool {
	return slices.ContainsFunc(v.authority.UnfencedGrants, func(grant ag.Grant) bool { return grant.Run.IsEmpty() })
}

// hasAbandonedPromotion reports whether the Lease still records an abandoned promotion of this replica. If the replica
// becomes PRIMARY, that may be the late effect of the operator's FAILOVER, and not a person's choice.
func (v *view) hasAbandonedPromotion(name string) bool {
	return slices.ContainsFunc(v.authority.AbandonedPromotions, func(abandoned ag.AbandonedPromotion) bool {
		return abandoned.Run.Replica == name
	})
}

// sequenceIsExplained reports whether the replica's configuration sequence number can come from a promotion that the
// operator itself began and then abandoned.
//
// Such a number is harmless. Every earlier Lease holder was fenced before the present one was promoted, so no commit
// was acknowledged under that configuration. A person must judge any other origin, such as a manual FAILOVER.
func (v *view) sequenceIsExplained(replica *ag.Replica) bool {
	for _, abandoned := range v.authority.AbandonedPromotions {
		// After is the number that the abandoned target ended with (0 if unknown), so it explains any number up to it.
		if abandoned.SequenceAfter >= replica.Local.Sequence {
			return true
		}

		// The target has not come back to report its number. Its promotion can have raised the count of promotions,
		// which is part of the number, by one at most (FG 5.1).
		outcomeIsUnknown := abandoned.SequenceAfter == 0 && !isReachable(v.snapshot.Find(abandoned.Run.Replica))
		if outcomeIsUnknown && promotionCount(replica.Local.Sequence) <= promotionCount(abandoned.SequenceBefore)+1 {
			return true
		}
	}

	return false
}

// recordedManualPromotion returns the Lease's entry for a manual promotion of this replica, if there is one.
func (v *view) recordedManualPromotion(name string) (ag.ManualPromotion, bool) {
	for _, manual := range v.authority.ManualPromotions {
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
	next.StaleReplicas = withoutName(next.StaleReplicas, primary.Name)
	next.AbandonedPromotions = withoutAbandonedPromotion(next.AbandonedPromotions, primary.Name)
	next.Sequences = v.highestSequences()

	return next
}

// undoPromotion removes a promotion that never took effect from the Lease record. remaining is record.MaybePrimary (the
// replicas that may have been primary since the last known one) without the target of that promotion.
func undoPromotion(record *ag.Authority, remaining []string) {
	// The target had to stay in the list, so there is nothing to undo.
	if len(remaining) == len(record.MaybePrimary) {
		return
	}

	record.MaybePrimary = remaining

	// The previous primary was marked stale only because it was to be replaced, and that has not happened.
	newest := record.LastPrimary
	if len(remaining) > 0 {
		newest = remaining[len(remaining)-1]
	}

	record.StaleReplicas = withoutName(record.StaleReplicas, newest)
}

// withoutVoidPromotion returns record.MaybePrimary (the replicas that may have been primary since the last known one)
// without the entry for a promotion of target that never took effect. The newest replica that remains again counts as
// having every commit. In doubt, the list is returned unchanged.
func withoutVoidPromotion(record *ag.Authority, op *ag.Operation, target string) []string {
	list := record.MaybePrimary

	// op.Before, the target's sequence number before the promotion, is set only if the target cannot have been primary
	// earlier. All its entries can then go.
	if op.SequenceBefore > 0 {
		return withoutName(list, target)
	}

	last := len(list) - 1
	if op.Kind == ag.OperationForced || last < 0 || list[last] != target {
		return list
	}

	// The target may have been primary earlier, and that must stay on record. So its last entry is removed only if
	// LastPrimary or another entry still names it.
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

// openManualPromotions returns the manual promotions (a person's FAILOVER in T-SQL) that are not settled yet, and the
// names of the promoted replicas. One is settled once its replica is this primary, or has caught up with this primary.
func (v *view) openManualPromotions(primary *ag.Replica) (entries []ag.ManualPromotion, names []string) {
	for _, manual := range v.authority.ManualPromotions {
		replica := v.snapshot.Find(manual.Replica)
		if manual.Replica != primary.Name && (replica == nil || !v.hasCaughtUp(replica)) {
			entries = append(entries, manual)
			names = append(names, manual.Replica)
		}
	}

	return entries, names
}
