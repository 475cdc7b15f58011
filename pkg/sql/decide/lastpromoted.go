package decide

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// This file finds the last primary without the Lease (R23), from the volumes and the role changes in the status.

// knownTerm is a term that a volume or the status records.
type knownTerm struct {
	ag.Term
	// isConfirmed is false if the replica is only known to have been nominated. It may have been promoted then.
	isConfirmed bool
}

// knownTerms lists terms in no order, and may repeat one.
type knownTerms []knownTerm

// collectTerms returns the terms that the role changes and the responding instance managers record.
func collectTerms(snapshot ag.Snapshot, history []ag.RoleChange) knownTerms {
	var terms knownTerms

	for _, change := range history {
		// The first entry of a status that was lost names any replica on which the group was found.
		if change.Result == ag.ChangeDone && change.Kind != ag.ChangeBootstrap {
			term := ag.Term{Epoch: change.Epoch, Primary: change.To, At: change.CompletedAt}
			terms = append(terms, knownTerm{Term: term, isConfirmed: true})
		}
	}

	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]
		if replica.Manager.Reach != ag.ReachOK {
			continue
		}

		terms = append(terms, knownTerm{Term: replica.Manager.Term, isConfirmed: true})

		for _, epoch := range replica.Manager.Nominations() {
			terms = append(terms, knownTerm{Term: ag.Term{Epoch: epoch, Primary: replica.Name}})
		}

		terms = append(terms,
			knownTerm{Term: ag.Term{Epoch: replica.Manager.HighestEpoch, Primary: lastHolderSeenBy(replica)}})
	}

	confirmed := slices.Clone(terms)

	return slices.DeleteFunc(terms, func(term knownTerm) bool {
		confirms := func(other knownTerm) bool {
			return other.isConfirmed && other.Epoch == term.Epoch && other.Primary == term.Primary
		}

		return term.Epoch == 0 || term.Primary == "" || (!term.isConfirmed && slices.ContainsFunc(confirmed, confirms))
	})
}

// lastHolderSeenBy returns the holder of the Lease in the highest epoch that the replica has seen, or "". An instance
// manager before 0.6.0 tells only whether that is its own run.
func lastHolderSeenBy(replica *ag.Replica) string {
	if replica.Manager.LastHolder == "" && replica.Manager.GrantedAgo > 0 {
		return replica.Name
	}

	return replica.Manager.LastHolder
}

// newest returns the term with the highest epoch among those that pass the filter, or the zero value.
func (terms knownTerms) newest(filter func(knownTerm) bool) knownTerm {
	var newest knownTerm

	for _, term := range terms {
		if filter(term) && cmp.Or(cmp.Compare(term.Epoch, newest.Epoch), term.At.Compare(newest.At)) > 0 {
			newest = term
		}
	}

	return newest
}

// LastPromoted returns the replica that the volumes record as promoted last, or "".
func LastPromoted(snapshot ag.Snapshot) string { return collectTerms(snapshot, nil).lastPromoted() }

// lastPromoted returns the replica that was, or may have been, promoted last, or "".
func (terms knownTerms) lastPromoted() string {
	return terms.newest(func(knownTerm) bool { return true }).Primary
}

// termOf returns the newest term whose history the replica is known to have: the one on its volume, or a later one of
// its own. A nomination counts while the replica is PRIMARY.
func (terms knownTerms) termOf(replica *ag.Replica) knownTerm {
	return terms.newest(func(term knownTerm) bool {
		isOwn := term.Primary == replica.Name && (term.isConfirmed || isPrimary(replica))
		return isOwn || term.Term == replica.Manager.Term
	})
}

// possiblyLaterTerm returns the newest term that may have commits after the replica's own term, or the zero value.
func (terms knownTerms) possiblyLaterTerm(replica *ag.Replica) knownTerm {
	own := terms.termOf(replica)

	return terms.newest(func(term knownTerm) bool {
		if !term.competesWith(own, replica) {
			return false
		}

		byEpoch, byTime := term.isLaterThan(own)

		// The contact rules out a successor, unless the machine was paused together with its clocks.
		if replica.Manager.Contact == ag.ContactUnbroken {
			return byEpoch && byTime
		}

		return byEpoch || byTime
	})
}

// provenSuccessorOf returns the replica that has certainly replaced this primary, or "". The primary must still believe
// that it holds the Lease, because a person may have promoted any other one after the successor.
func (terms knownTerms) provenSuccessorOf(primary *ag.Replica) string {
	own := terms.termOf(primary)
	if primary.Manager.Reach != ag.ReachOK || primary.Manager.GrantedAgo == 0 {
		return ""
	}

	return terms.newest(func(term knownTerm) bool {
		_, byTime := term.isLaterThan(own)
		return term.competesWith(own, primary) && term.isConfirmed && term.Epoch > own.Epoch && byTime
	}).Primary
}

// competesWith reports whether the term is of the replica's group, and can have other commits than the replica's own.
func (t knownTerm) competesWith(own knownTerm, replica *ag.Replica) bool {
	isOfOtherGroup := t.GroupID != "" && replica.Local.GroupID != "" &&
		!strings.EqualFold(t.GroupID, replica.Local.GroupID)
	// Between two confirmed terms of one primary, another one may have begun a different history.
	addsNothing := t.Primary == own.Primary && (t.Epoch <= own.Epoch || !t.isConfirmed)

	return !isOfOtherGroup && !addsNothing && t.Primary != replica.Name
}

// isLaterThan reports whether the term may be later than the other one, by their epochs and by their times. Without
// both times, the epochs decide.
func (t knownTerm) isLaterThan(other knownTerm) (byEpoch, byTime bool) {
	byEpoch = t.Epoch >= other.Epoch
	if t.At.IsZero() || other.At.IsZero() {
		return byEpoch, byEpoch
	}

	return byEpoch, t.At.After(other.At) || (byEpoch && t.At.Equal(other.At))
}

// knownTerms returns the recorded terms, without the nominations that the recreated Lease shows to have had no effect.
// It lists the unknown holder of the lost Lease until the first FAILOVER is sent.
func (v *view) knownTerms() knownTerms {
	return slices.DeleteFunc(collectTerms(v.snapshot, v.previousMemory.History), func(term knownTerm) bool {
		return !term.isConfirmed && slices.ContainsFunc(v.authority.UnfencedGrants, func(grant ag.Grant) bool {
			return grant.Run.IsEmpty() && term.Epoch > grant.Epoch
		})
	})
}

// lastPromoted returns the replica that was promoted last, if the Lease does not say that. Otherwise it returns "".
func (v *view) lastPromoted() string {
	if len(v.possiblePrimaries()) > 0 {
		return ""
	}

	return v.knownTerms().lastPromoted()
}

// lastConfirmedPrimary is like lastPromoted, but ignores replicas that are only known to have been nominated.
func (v *view) lastConfirmedPrimary() string {
	if len(v.possiblePrimaries()) > 0 {
		return ""
	}

	return v.knownTerms().newest(func(term knownTerm) bool { return term.isConfirmed }).Primary
}

// laterPrimaryThan returns a replica that may have been primary after the one whose history this replica has, or "". It
// is always "" if the Lease names the last primary, and so lists the replicas that are stale.
func (v *view) laterPrimaryThan(replica *ag.Replica) string {
	if replica == nil || v.testOmits(ag.RuleLastPrimaryNeedsProof) {
		return ""
	}

	if v.authority.LastPrimary != "" || v.isNewestPossiblePrimary(replica.Name) {
		return ""
	}

	successor := v.replicaWithHistoryOf(v.knownTerms().possiblyLaterTerm(replica))
	if successor == nil {
		return ""
	}

	// A pod before 0.7.0 records no term, so its server must show that it has followed the successor.
	hasFollowed := replica.Manager.Term.Epoch == 0 && !isPrimary(replica) && isReachable(successor) &&
		replica.Local.Sequence <= successor.Local.Sequence && seemsToHaveFollowed(replica, successor)
	if hasFollowed {
		return ""
	}

	return successor.Name
}

// replicaWithHistoryOf returns the primary of the term. If that was scaled away, it returns one of its followers, or nil.
func (v *view) replicaWithHistoryOf(term knownTerm) *ag.Replica {
	if primary := v.snapshot.Find(term.Primary); primary != nil || term.Primary == "" {
		return primary
	}

	for i := range v.snapshot.Replicas {
		if follower := &v.snapshot.Replicas[i]; follower.Manager.Term == term.Term {
			return follower
		}
	}

	return nil
}

// leadsByLaterPromotion reports whether only the other replica may lack a primary that the Lease has forgotten.
func (v *view) leadsByLaterPromotion(replica, other *ag.Replica) bool {
	return v.laterPrimaryThan(other) != "" && v.laterPrimaryThan(replica) == ""
}

// preferLastPrimarysHistory returns the replicas that lack no later primary's commits, or all if there is none.
func (v *view) preferLastPrimarysHistory(replicas []*ag.Replica) []*ag.Replica {
	mayLackLastPrimary := func(r *ag.Replica) bool { return v.laterPrimaryThan(r) != "" }
	if current := slices.DeleteFunc(slices.Clone(replicas), mayLackLastPrimary); len(current) > 0 {
		return current
	}

	return replicas
}

// withoutOvertaken leaves out the replica that was promoted last according to the records, if the servers show that
// the group has continued without it: it is not the primary of its own configuration, and most voters have a later
// one, with more log. Pods before 0.7.0 may have left no record of its successor.
func (v *view) withoutOvertaken(replicas []*ag.Replica) []*ag.Replica {
	last := v.snapshot.Find(v.lastPromoted())
	if !isReachable(last) || last.IsPrimaryInOwnConfiguration() || last.Manager.Term.Epoch > 0 {
		return replicas
	}

	sequenceOfMajority, _ := v.sequenceOfMajority()
	hasOvertaken := func(other *ag.Replica) bool {
		return other.Local.Sequence >= sequenceOfMajority && isStrictlyBehind(last, other)
	}

	if sequenceOfMajority <= last.Local.Sequence || !slices.ContainsFunc(replicas, hasOvertaken) {
		return replicas
	}

	return slices.DeleteFunc(slices.Clone(replicas), func(replica *ag.Replica) bool { return replica == last })
}

// withLastPrimaryFirst returns the replicas of a choice, beginning with one that has the history of the last primary if
// the Lease has forgotten that. It can be a third one, because a replica that has restarted may show no recovery fork.
func (v *view) withLastPrimaryFirst(firstName, secondName string) []string {
	last := v.lastPromoted()
	first, second := v.snapshot.Find(firstName), v.snapshot.Find(secondName)

	if last == "" || firstName == last {
		return []string{firstName, secondName}
	}

	if isReachable(second) && (secondName == last || v.leadsByLaterPromotion(second, first)) {
		return []string{secondName, firstName}
	}

	if best := v.mostCompleteReplica(); best != nil && v.leadsByLaterPromotion(best, first) {
		return []string{best.Name, firstName, secondName}
	}

	return []string{firstName, secondName}
}

// refuseIfOfEarlierTerm returns a refusal if the named replica may lack the commits of a later primary.
func (v *view) refuseIfOfEarlierTerm(name string) refusal {
	replica := v.snapshot.Find(name)

	successor := v.laterPrimaryThan(replica)
	if successor == "" {
		return refusal{}
	}

	// A secondary of the successor stands in for it if need be.
	alternative := successor
	if best := v.mostCompleteReplica(); !v.canBeForced(v.snapshot.Find(successor)) && best != nil && best != replica {
		alternative = best.Name
	}

	return v.refuseUntilChosen(alternative, name, "the Lease was lost, and %s may lack commits of %s", name, successor)
}
