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
			return replica.Name == lastKnownHolder(snapshot)
		}

		if replica.Local.GroupID != primary.Local.GroupID {
			return false
		}

		lead := promotionCount(replica.Local.Sequence) - promotionCount(primary.Local.Sequence)

		return lead > 0 || (lead == 0 && wasPrimaryOnAnotherFork(&replica, primary))
	})
}

// lastKnownHolder returns the replica with the newest grant of the Lease that an instance manager remembers, or "".
func lastKnownHolder(snapshot ag.Snapshot) string {
	var newest ag.ManagerStatus

	for i := range snapshot.Replicas {
		manager := snapshot.Replicas[i].Manager

		// In the same epoch, an instance manager of an older release names no holder.
		isInSameEpoch := manager.HighestEpoch == newest.HighestEpoch
		knowsMore := manager.HighestEpoch > newest.HighestEpoch || (isInSameEpoch && newest.LastHolder == "")

		if manager.Reach == ag.ReachOK && knowsMore {
			newest = manager
		}
	}

	return newest.LastHolder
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
	return ShowsLaterPromotion(v.snapshot, primary) || v.wasLeftBehindByLastChange(primary)
}

// wasLeftBehindByLastChange reports whether the newest role change in the status has forced another replica. That needs
// no vote, so no replica that responds may know of it.
func (v *view) wasLeftBehindByLastChange(primary *ag.Replica) bool {
	if len(v.previousMemory.History) == 0 {
		return false
	}

	last := v.previousMemory.History[0]

	return last.Kind == ag.ChangeForced && last.Result == ag.ChangeDone && last.To != primary.Name
}

// refuseIfReplaced returns a refusal if the Lease was recreated without a primary, and this PRIMARY may have a
// successor. A person must then choose between it and the best of the others.
func (v *view) refuseIfReplaced(primary *ag.Replica) refusal {
	if len(v.possiblePrimaries()) > 0 || !v.mayHaveSuccessor(primary) {
		return refusal{}
	}

	if refused := v.refuseIfForked(); refused.applies() {
		return refused
	}

	doubt := "the Lease was lost, and " + primary.Name + " is PRIMARY, but may have been replaced"

	others := slices.DeleteFunc(v.replicasWorthForcing(), func(r *ag.Replica) bool { return r.Name == primary.Name })
	if len(others) == 0 {
		return newRefusal("R12", "%s; bring back the other replicas, or keep it%s", doubt, v.forceAdvice(primary.Name))
	}

	return v.refuseUntilChosen(slices.MaxFunc(others, ag.CompareReplicas).Name, primary.Name, "%s", doubt)
}
