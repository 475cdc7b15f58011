package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A secondary is left out when the primary continues to commit without it. Usually its sequence number is then lower.
// But a secondary that was suspended or stopped on purpose still receives the configuration that leaves it out, and so
// has the newest number although it lacks commits. Only the mark is_failover_ready in that configuration shows this.
//
// An election needs the mark if only the witness responds besides the secondary, because no other replica then shows
// what the secondary lacks. It also needs the mark if the replicas that have more may not win, because log positions
// are compared only among the candidates.

// notFailoverReadyDatabase returns the name of a database that the replica's own configuration does not mark as
// synchronized (is_failover_ready), or "". The primary may have committed to that database without this replica.
func notFailoverReadyDatabase(replica *ag.Replica) string {
	for _, db := range replica.Local.Databases {
		if !db.FailoverReady {
			return db.Name
		}
	}

	return ""
}

// refuseNotFailoverReady returns the refusal to promote a replica whose own configuration does not mark one of its
// databases as synchronized.
func refuseNotFailoverReady(replica *ag.Replica) refusal {
	return newRefusal("R13",
		"SQL Server does not mark its database %s as synchronized (is_failover_ready), so it may lack commits",
		notFailoverReadyDatabase(replica))
}

// isLeftOut reports whether the primary may have committed without this replica. That needs two signs. The replica's
// own configuration does not mark it as synchronized. And one of the other replicas has more transaction log, was
// primary, or is marked as synchronized.
//
// Equal log positions do not clear the replica. They may be on different recovery forks, and a former primary may
// report the position of its slowest secondary.
func (v *view) isLeftOut(replica *ag.Replica, others []*ag.Replica) bool {
	if notFailoverReadyDatabase(replica) == "" {
		return false
	}

	return slices.ContainsFunc(others, func(other *ag.Replica) bool {
		if isStrictlyBehind(replica, other) {
			return true
		}

		// The remaining signs do not apply to the newest replica that was or may have been primary. It has every
		// commit, even if it is not marked as synchronized.
		if other.Name == replica.Name || v.isNewestPossiblePrimary(replica.Name) {
			return false
		}

		otherWasPrimary := slices.Contains(v.possiblePrimaries(), other.Name)
		otherIsMarked := notFailoverReadyDatabase(other) == "" && other.Local.Sequence >= replica.Local.Sequence

		return otherWasPrimary || otherIsMarked
	})
}

// leftOutReplicas returns the names of the replicas without which the primary has continued to commit. The Lease stores
// this list together with the given sequence numbers, and the two must match.
//
// So a replica is checked again only if it responds with exactly its listed number. For any other replica, the answer
// stored in the Lease is kept.
func (v *view) leftOutReplicas(sequences []ag.ReplicaSequence) []string {
	var names []string

	for _, recorded := range sequences {
		replica := v.snapshot.Find(recorded.Replica)
		responds := isReachable(replica) && v.isExpectedServer(replica)

		leftOut := v.wasLeftOut(recorded.Replica)
		if responds && replica.Local.Sequence == recorded.Sequence && len(replica.Local.Databases) > 0 {
			leftOut = notFailoverReadyDatabase(replica) != ""
		}

		if leftOut {
			names = append(names, recorded.Replica)
		}
	}

	return names
}

// noteLeftOut updates, in the next Lease record, the list of replicas without which the primary has continued to
// commit. The notes are cloned first, so that the present record stays unchanged.
func (v *view) noteLeftOut(next *ag.Authority) {
	next.Notes = next.Notes.Clone()
	if next.Notes != nil {
		next.Notes.LeftOut = v.leftOutReplicas(next.Sequences)
	}
}

// wasLeftOut reports whether the Lease says that the primary has continued to commit without this replica. The Lease
// stores this because a promotion overwrites the configuration that shows it.
func (v *view) wasLeftOut(name string) bool {
	return v.authority.Notes != nil &&
		slices.Contains(v.authority.Notes.LeftOut, name) &&
		!v.testOmits(ag.RuleLeftOutIsIncomplete)
}

// positionsAreIncomparable reports whether the transaction logs of two replicas cannot be compared. That is so if a
// database on the other replica shows no log position, or is on another recovery fork than on the first.
func positionsAreIncomparable(replica, other *ag.Replica) bool {
	return slices.ContainsFunc(other.Local.Databases, func(db ag.Database) bool {
		return db.HardenedLSN == "" || ag.AreOnDifferentForks(findDatabase(replica.Local.Databases, db.Name), &db)
	})
}
