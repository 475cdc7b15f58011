package decide

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// This file detects promotions of which the Lease record knows nothing. Such a promotion may have been a FORCE that
// lost commits, so a person must choose the primary.

// whyPersonMustChoose returns why a person must choose the primary after a manual promotion, or no refusal. An election
// passes nil. Before the operator accepts a replica that is PRIMARY already, it passes that replica.
func (v *view) whyPersonMustChoose(seenPrimary *ag.Replica) refusal {
	if refused := v.whyPrimaryIsDisputed(); !refused.isZero() {
		return refused
	}

	return v.refuseAfterUnseenPromotion(seenPrimary)
}

// refuseAfterUnseenPromotion returns a refusal if a manual promotion that the operator did not see may
// have lost commits.
//
// Every replica that has followed the promoted one has its configuration, so it is no longer known which one was
// promoted. If one of them had fallen behind the last primary before, that one may have been forced. It then lacks what
// the last primary has acknowledged since, and its followers have rolled that back. If seenPrimary is not nil, only
// that replica is suspected.
func (v *view) refuseAfterUnseenPromotion(seenPrimary *ag.Replica) refusal {
	if !v.policy.External || len(v.authority.Manual) > 0 || v.omits(ag.RuleUnseenPromotionBlocksElection) {
		return refusal{}
	}

	lastName := v.authority.LastPrimary
	if lastName == "" {
		return v.refuseIfForcedUnrecorded()
	}

	// highestKnown is the highest sequence number of any primary that the record knows.
	highestKnown := v.recordedSequence(lastName)

	for _, name := range v.possiblePrimaries() {
		replica := v.snapshot.Find(name)

		switch {
		case isReachable(replica):
			highestKnown = max(highestKnown, replica.Local.Sequence)
		case name != lastName:
			return refusal{} // A later number may come from the recorded promotion of this unreachable replica.
		}
	}

	finalSequence := v.finalSequenceOfLastPrimary(seenPrimary)

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if seenPrimary != nil && seenPrimary.Name != replica.Name {
			continue
		}

		if !v.showsUnseenPromotion(replica, highestKnown, finalSequence) || !v.hadFallenBehind(replica, finalSequence) {
			continue
		}

		doubt := "a replica was promoted manually, and the operator did not see which one; if it was " + replica.Name
		if seenPrimary != nil {
			doubt = "it had fallen behind before; if it was forced"
		}

		alternative := v.closestToLastPrimary(v.snapshot.Find(lastName), finalSequence)

		return v.refuseUntilChosen(replica.Name, alternative, "%s, it lacks what %s has acknowledged", doubt, lastName)
	}

	return refusal{}
}

// finalSequenceOfLastPrimary returns the highest sequence number that the last primary is known to have reached by
// itself. Its present number does not count if it has that from following seenPrimary, which may be nil.
func (v *view) finalSequenceOfLastPrimary(seenPrimary *ag.Replica) int64 {
	recorded := v.recordedSequence(v.authority.LastPrimary)

	last := v.snapshot.Find(v.authority.LastPrimary)
	if !isReachable(last) {
		return recorded
	}

	if seenPrimary != nil && last.Local.Sequence >= seenPrimary.Local.Sequence {
		return recorded
	}

	return max(recorded, last.Local.Sequence)
}

// showsUnseenPromotion reports whether a synchronous replica that is not stale has a configuration from a promotion
// that the Lease record does not know.
func (v *view) showsUnseenPromotion(replica *ag.Replica, highestKnown, finalSequence int64) bool {
	if replica.Mode != ag.ModeSynchronous || !v.respondsWithTrustedSequence(replica) {
		return false
	}

	if v.sequenceIsExplained(replica) || slices.Contains(v.authority.Stale, replica.Name) {
		return false
	}

	if promotionCount(replica.Local.Sequence) > promotionCount(highestKnown) {
		return true
	}

	// A replica that had missed the last promotion gets no higher count by its own. But it calls itself the primary.
	return replica.Local.Sequence >= finalSequence &&
		replica.IsPrimaryInOwnConfiguration() &&
		!slices.Contains(v.possiblePrimaries(), replica.Name)
}

// hadFallenBehind reports whether the Lease shows that the last primary had continued without this replica. Either the
// replica's recorded sequence number is below the last primary's final one, or it was left out at that very number.
func (v *view) hadFallenBehind(replica *ag.Replica, finalSequence int64) bool {
	recorded := v.recordedSequence(replica.Name)
	if recorded <= 0 {
		return false
	}

	if recorded == finalSequence {
		return replica.Local.Sequence > recorded && v.wasLeftOut(replica.Name)
	}

	return recorded < finalSequence
}

// refuseIfForcedUnrecorded returns a refusal if the Lease record knows no last primary, and a replica may have been
// forced. That replica lacks commits that others have, and they lack what it has acknowledged since, whatever the
// sequence numbers say.
func (v *view) refuseIfForcedUnrecorded() refusal {
	if refused := v.refuseIfForked(); !refused.isZero() {
		return refused
	}

	newest := v.synchronousReplicaWithNewestConfiguration()
	if newest == nil {
		return refusal{}
	}

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		isAsynchronous := replica.Mode == ag.ModeAsynchronous

		// To rule out a FORCE, even the replicas that an election can do without must respond.
		isOptionalInElection := isAsynchronous || (replica.Mode == ag.ModeSynchronous && v.witnessReplica() != nil)
		if isOptionalInElection && !isReachable(replica) {
			refused := newRefusal("R12",
				"%s does not answer, and may have been forced to primary last: its return ends this; without it, "+
					"%s has the newest configuration%s",
				replica.Name, newest.Name, v.forceAdvice(newest.Name))
			refused.forceTargets = []string{newest.Name}

			return refused
		}

		if len(v.authority.MaybePrimary) == 0 && haveSameSequenceAsPrimary(replica, newest) {
			return v.refuseUntilChosen(newest.Name, replica.Name,
				"%s and %s each say that they were primary last, and their sequence numbers are equal",
				newest.Name, replica.Name)
		}

		if !isAsynchronous || !v.whyNotTrusted(replica).isZero() || v.sequenceIsExplained(replica) {
			continue
		}

		// Only a FORCE can promote an asynchronous replica.
		if promotionCount(replica.Local.Sequence) > promotionCount(newest.Local.Sequence) {
			return v.refuseUntilChosen(replica.Name, newest.Name,
				"%s is asynchronous and was primary last, after a forced failover", replica.Name)
		}
	}

	return refusal{}
}

// synchronousReplicaWithNewestConfiguration considers only replicas that respond, and returns nil if none does.
func (v *view) synchronousReplicaWithNewestConfiguration() *ag.Replica {
	var newest *ag.Replica

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if replica.Mode != ag.ModeSynchronous || !isReachable(replica) {
			continue
		}

		if newest == nil || ag.CompareReplicas(replica, newest) > 0 {
			newest = replica
		}
	}

	return newest
}

// haveSameSequenceAsPrimary reports whether two replicas have each, as primary, created a configuration with the same
// sequence number. Their log positions do not tell which one was committed, because a former primary may show the
// position of its slowest secondary.
func haveSameSequenceAsPrimary(a, b *ag.Replica) bool {
	bothWerePrimary := a.IsPrimaryInOwnConfiguration() && b.IsPrimaryInOwnConfiguration()
	return a.Name != b.Name && a.Local.Sequence == b.Local.Sequence && bothWerePrimary
}

// refuseIfForked returns a refusal if the copies of a database are on two recovery forks.
func (v *view) refuseIfForked() refusal {
	database, sides := v.snapshot.Forked()
	if database == "" {
		return refusal{}
	}

	return v.refuseUntilChosen(sides[0][0], sides[1][0],
		"one of %s and %s was forced to primary, and each has commits in database %s that the other lacks",
		strings.Join(sides[0], ", "), strings.Join(sides[1], ", "), database)
}

// closestToLastPrimary returns the name of the last primary. If that is unreachable, it prefers a replica that counts
// and has the last primary's final configuration.
func (v *view) closestToLastPrimary(last *ag.Replica, finalSequence int64) string {
	if isReachable(last) {
		return v.authority.LastPrimary
	}

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if replica.Local.Sequence == finalSequence && v.whyNotCounted(replica).isZero() {
			return replica.Name
		}
	}

	return v.authority.LastPrimary
}
