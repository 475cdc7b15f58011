package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// This file detects a PRIMARY that was replaced without learning of it, when no Lease is left to say so.

// ShowsLaterPromotion reports whether a replica of the primary's group shows a promotion that may be later than the
// primary's. A replica whose server does not respond does so if it held the Lease last.
func ShowsLaterPromotion(snapshot ag.Snapshot, primary *ag.Replica) bool {
	return slices.ContainsFunc(snapshot.Replicas, func(replica ag.Replica) bool {
		if !isReachable(&replica) {
			return slices.Contains(lastKnownHolders(snapshot), replica.Name)
		}

		if replica.Local.GroupID != primary.Local.GroupID {
			return false
		}

		lead := promotionCount(replica.Local.Sequence) - promotionCount(primary.Local.Sequence)

		return lead > 0 || (lead == 0 && wasPrimaryOnAnotherFork(&replica, primary))
	})
}

// lastKnownHolders returns the holders of the Lease in the highest epoch that an instance manager remembers. They
// differ if a recreated Lease has reused the epoch of an unreachable replica.
func lastKnownHolders(snapshot ag.Snapshot) []string {
	var highestEpoch int64

	holdersByEpoch := map[int64][]string{}

	for i := range snapshot.Replicas {
		if manager := snapshot.Replicas[i].Manager; manager.Reach == ag.ReachOK {
			highestEpoch = max(highestEpoch, manager.HighestEpoch)
			holdersByEpoch[manager.HighestEpoch] = append(holdersByEpoch[manager.HighestEpoch], manager.LastHolder)
		}
	}

	return holdersByEpoch[highestEpoch]
}

// wasPrimaryOnAnotherFork reports whether the replica names itself as the primary, and has a database on another
// recovery fork than the primary's. One of the two was forced then, and the forks do not show which.
func wasPrimaryOnAnotherFork(replica, primary *ag.Replica) bool {
	return replica.IsPrimaryInOwnConfiguration() &&
		slices.ContainsFunc(replica.Local.Databases, func(db ag.Database) bool {
			return ag.AreOnDifferentForks(&db, findDatabase(primary.Local.Databases, db.Name))
		})
}

// mayHaveSuccessor reports whether this primary may have been replaced. The successor may have commits that it lacks,
// and may still be writing if it does not respond.
func (v *view) mayHaveSuccessor(primary *ag.Replica) bool {
	// A forced failover needs no vote, so no replica that responds may know of it.
	forced := v.forcedByLastChange()
	wasLeftBehind := forced != "" && forced != primary.Name

	return wasLeftBehind || ShowsLaterPromotion(v.snapshot, primary)
}

// forcedByLastChange returns the target of the newest completed role change in the status if it was forced, or "".
func (v *view) forcedByLastChange() string {
	history := v.previousMemory.History

	last := slices.IndexFunc(history, func(change ag.RoleChange) bool { return change.Result == ag.ChangeDone })
	if last < 0 || history[last].Kind != ag.ChangeForced {
		return ""
	}

	return history[last].To
}

// refuseIfReplaced returns a refusal if the Lease was recreated without a primary, and this PRIMARY may have a
// successor. A person must then choose between it and the best of the others.
func (v *view) refuseIfReplaced(primary *ag.Replica) refusal {
	if len(v.possiblePrimaries()) > 0 || !v.mayHaveSuccessor(primary) {
		return refusal{}
	}

	// A person's choice of a running PRIMARY does not raise its sequence number, so the rejected replica still leads.
	wasChosen := v.forcedByLastChange() == primary.Name

	if refused := v.refuseIfForked(); refused.applies() && !wasChosen {
		return refused
	}

	doubt := "the Lease was lost, and " + primary.Name + " is PRIMARY, but may have been replaced"

	others := slices.DeleteFunc(v.replicasWorthForcing(), func(r *ag.Replica) bool { return r.Name == primary.Name })
	if len(others) == 0 {
		return newRefusal("R12", "%s; bring back the other replicas, or keep it%s", doubt, v.forceAdvice(primary.Name))
	}

	rival := slices.MaxFunc(others, ag.CompareReplicas)
	if wasChosen {
		return v.refuseUntilChosen(primary.Name, rival.Name,
			"%s; the last recorded failover chose it, so keep it unless %s was promoted since", doubt, rival.Name)
	}

	return v.refuseUntilChosen(rival.Name, primary.Name, "%s", doubt)
}
