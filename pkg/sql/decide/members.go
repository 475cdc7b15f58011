package decide

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The Lease record keeps three facts about a replica, which this file reads and updates:
//
//   - Rule.Set has the data volume on which a synchronous replica counts in an election.
//   - Sequences has the highest sequence number that the replica has had.
//   - Stale lists the replica if it was or may have been primary, was absent from an election, or was left behind by
//     a forced or manual failover, and has not caught up since.

// recordedPVC returns the UID of the replica's data PVC in the commit rule, and whether the rule has the replica.
func (v *view) recordedPVC(name string) (string, bool) {
	for _, member := range v.authority.CommitRule.Members {
		if member.Replica == name {
			return member.PVCUID, true
		}
	}

	return "", false
}

// recordedSequence returns the highest sequence number that the Lease records for the replica, or 0.
func (v *view) recordedSequence(name string) int64 {
	for _, recorded := range v.authority.Sequences {
		if recorded.Replica == name {
			return recorded.Sequence
		}
	}

	return 0
}

// highestSequences returns the recorded sequence numbers, raised to the trusted numbers of this snapshot.
func (v *view) highestSequences() []ag.ReplicaSequence {
	sequences := append([]ag.ReplicaSequence(nil), v.authority.Sequences...)

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if replica.Mode == ag.ModeAsynchronous || !v.respondsWithTrustedSequence(replica) {
			continue
		}

		// A number above the primary's comes from a manual promotion. The earlier number is kept, because only that one
		// tells whether the replica had every commit.
		if v.isOfAnotherPromotion(replica) {
			continue
		}

		found := false

		for j := range sequences {
			if sequences[j].Replica == replica.Name {
				sequences[j].Sequence = max(sequences[j].Sequence, replica.Local.Sequence)
				found = true
			}
		}

		if !found {
			sequences = append(sequences, ag.ReplicaSequence{Replica: replica.Name, Sequence: replica.Local.Sequence})
		}
	}

	return sequences
}

// lowerRecordedSequence returns a copy of the list with the replica's present sequence number, even if that is lower
// than the recorded one. Callers use it for the primary and for replicas that have caught up with it. A higher number
// from a discarded configuration no longer matters for those.
func lowerRecordedSequence(list []ag.ReplicaSequence, replica *ag.Replica) []ag.ReplicaSequence {
	sequences := append([]ag.ReplicaSequence(nil), list...)
	for i := range sequences {
		if sequences[i].Replica == replica.Name && replica.Local.Sequence > 0 {
			sequences[i].Sequence = replica.Local.Sequence
		}
	}

	return sequences
}

// hasCaughtUp reports whether the replica is a synchronous secondary whose copies the present primary all sees as
// SYNCHRONIZED.
func (v *view) hasCaughtUp(replica *ag.Replica) bool {
	if replica.Mode != ag.ModeSynchronous || !isRespondingSecondary(replica) {
		return false
	}

	if !v.isThisReplica(replica) || replica.Local.Sequence <= 0 {
		return false
	}

	// The group should have databases, and the primary sees none of them on this replica.
	if replica.SeenByPrimary != nil && len(replica.SeenByPrimary.Databases) == 0 && len(v.policy.Databases) > 0 {
		return false
	}

	return v.isReportedSynchronized(replica)
}

func isRespondingSecondary(replica *ag.Replica) bool {
	return isReachable(replica) && replica.Local.Role == ag.RoleSecondary
}

// markAllStaleExcept marks every other synchronous replica as stale in the next record. After a forced failover, none
// of them may count until it has caught up with the new primary.
func (v *view) markAllStaleExcept(next *ag.Authority, primary *ag.Replica) {
	for _, name := range v.authority.CommitRule.Names() {
		if name != primary.Name && !v.omits(ag.RuleForceMakesOthersStale) {
			next.StaleReplicas = withName(next.StaleReplicas, name)
		}
	}
}

// markAbsentStale marks the synchronous replicas that took no part in the election as stale in the next record, so that
// they count in no election until they have caught up. An absent replica may have more log of the old primary than the
// winner. It could then win the next election, although it lacks the winner's new commits.
func (v *view) markAbsentStale(next *ag.Authority, winner *ag.Replica) {
	// No replica is ahead of a primary that is promoted again.
	if v.isOnlyPossiblePrimary(winner.Name) || v.omits(ag.RuleAbsentBecomesStale) {
		return
	}

	for _, name := range v.authority.CommitRule.Names() {
		if name != winner.Name && !v.respondsOnOwnVolume(v.snapshot.Find(name)) {
			next.StaleReplicas = withName(next.StaleReplicas, name)
		}
	}
}

// markRivalsStale marks synchronous replicas as stale when a manually promoted primary is accepted without an election.
// Only a replica whose sequence number is seen to be from an earlier promotion is spared. Any other may have its number
// from another manual promotion, and would win the next election without the commits of this primary.
func (v *view) markRivalsStale(next *ag.Authority, primary *ag.Replica) {
	// External means clusterType EXTERNAL, as opposed to NONE.
	if !v.policy.IsClusterTypeExternal {
		return
	}

	for _, name := range withoutName(v.authority.CommitRule.Names(), primary.Name) {
		replica := v.snapshot.Find(name)

		isOfEarlierPromotion := v.respondsOnOwnVolume(replica) &&
			promotionCount(replica.Local.Sequence) < promotionCount(primary.Local.Sequence)
		if !isOfEarlierPromotion {
			next.StaleReplicas = withName(next.StaleReplicas, name)
		}
	}
}
