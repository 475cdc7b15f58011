package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// This file detects a PRIMARY that was replaced without learning of it, when no Lease is left to say so.

// ShowsLaterPromotion reports whether a replica of the primary's group has the configuration of a later promotion.
func ShowsLaterPromotion(snapshot ag.Snapshot, primary *ag.Replica) bool {
	return slices.ContainsFunc(snapshot.Replicas, func(replica ag.Replica) bool {
		isOfSameGroup := isReachable(&replica) && replica.Local.GroupID == primary.Local.GroupID

		return isOfSameGroup && promotionCount(replica.Local.Sequence) > promotionCount(primary.Local.Sequence)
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
