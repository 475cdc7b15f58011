package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// This file decides whether a PRIMARY is still the current one, when no Lease is left to say so (R23).

// MayHaveSuccessor reports whether a PRIMARY without a Lease may have been replaced. The successor may have commits that
// it lacks, and may still be writing if it does not respond.
func MayHaveSuccessor(policy ag.Policy, snapshot ag.Snapshot, memory ag.Memory, primary *ag.Replica) bool {
	v := view{policy: policy, snapshot: snapshot, previousMemory: memory}
	return v.mayHaveSuccessor(primary)
}

// mayHaveSuccessor is [MayHaveSuccessor] for this pass. A primary is trusted if no later one is known, and either its
// contact with the API server was unbroken, or every replica that could have replaced it responds.
func (v *view) mayHaveSuccessor(primary *ag.Replica) bool {
	// Without a write lease, a person cannot end the wait for a missing replica.
	needsAllReplicas := v.hasGapInContact(primary) && v.canFenceByWaiting() &&
		!v.testOmits(ag.RuleLastPrimaryNeedsProof)

	return (needsAllReplicas && v.silentDataReplica() != "") ||
		v.laterPrimaryThan(primary) != "" ||
		v.showsLaterPromotion(primary)
}

// hasGapInContact reports whether the primary may have missed a grant to another replica. Its instance manager reports
// an unbroken contact again after each renewal, also of a restored Lease that it cannot tell from the current one. So
// the report does not count if the manager accepts the stored Lease, and has not seen every known change.
func (v *view) hasGapInContact(primary *ag.Replica) bool {
	if primary.Manager.Contact != ag.ContactUnbroken {
		return primary.Manager.Contact == ag.ContactBroken
	}

	stored, seen := v.input.Authority, primary.Manager.HighestChangeCount
	acceptsStoredLease := stored.Exists && seen <= stored.ChangeCount
	known := max(stored.ChangeCount, v.snapshot.HighestChangeCount(), v.previousMemory.HighestChangeCount)

	return acceptsStoredLease && seen < known
}

// silentDataReplica returns a replica that can be promoted, and whose server or instance manager does not respond. It
// returns "" if there is none.
func (v *view) silentDataReplica() string {
	for _, spec := range v.policy.Replicas {
		replica := v.snapshot.Find(spec.Name)
		if spec.Mode != ag.ModeConfigurationOnly && (!isReachable(replica) || replica.Manager.Reach != ag.ReachOK) {
			return spec.Name
		}
	}

	return ""
}

// showsLaterPromotion reports whether the server of another replica shows a promotion that may be later than the
// primary's. No volume records a failover that a person has run with T-SQL, or one among pods before 0.7.0.
func (v *view) showsLaterPromotion(primary *ag.Replica) bool {
	return slices.ContainsFunc(v.snapshot.Replicas, func(replica ag.Replica) bool {
		if !isReachable(&replica) || replica.Local.GroupID != primary.Local.GroupID {
			return false
		}

		lead := promotionCount(replica.Local.Sequence) - promotionCount(primary.Local.Sequence)

		return lead > 0 || (lead == 0 && wasPrimaryOnAnotherFork(&replica, primary))
	})
}

// wasPrimaryOnAnotherFork reports whether the replica names itself as the primary, and has a database on another
// recovery fork than the primary's. One of the two was forced then, and the forks do not show which.
func wasPrimaryOnAnotherFork(replica, primary *ag.Replica) bool {
	return replica.IsPrimaryInOwnConfiguration() &&
		slices.ContainsFunc(replica.Local.Databases, func(db ag.Database) bool {
			return ag.AreOnDifferentForks(&db, findDatabase(primary.Local.Databases, db.Name))
		})
}

// demoteReplacedPrimary takes a PRIMARY offline that is proven to be replaced, and reports whether there is one. Its
// secondaries would otherwise confirm it without end, and its open connections would keep committing.
func (v *view) demoteReplacedPrimary(d *draft) bool {
	for _, primary := range v.replicasInPrimaryRole() {
		if v.knownTerms().provenSuccessorOf(primary) != "" && !v.testOmits(ag.RuleLastPrimaryNeedsProof) {
			v.demotePrimaryWithoutLease(d, primary)
			return true
		}
	}

	return false
}

// refuseIfReplaced returns a refusal if the Lease was recreated without a primary, and this PRIMARY may have a
// successor. A person must then choose between it and the best of the others.
func (v *view) refuseIfReplaced(primary *ag.Replica) refusal {
	if len(v.possiblePrimaries()) > 0 || !v.mayHaveSuccessor(primary) {
		return refusal{}
	}

	if refused := v.refuseIfOfEarlierTerm(primary.Name); refused.applies() {
		return refused
	}

	if refused := v.refuseIfForked(); refused.applies() {
		return refused
	}

	doubt := "the Lease was lost, and " + primary.Name + " is PRIMARY, but may have been replaced"

	others := slices.DeleteFunc(v.replicasWorthForcing(), func(r *ag.Replica) bool { return r.Name == primary.Name })
	if len(others) == 0 {
		return newRefusal("R12", "%s", doubt).
			with(instruct("Bring back the other replicas"), v.force("Keep "+primary.Name, primary.Name))
	}

	return v.refuseUntilChosen(slices.MaxFunc(others, ag.CompareReplicas).Name, primary.Name, "%s", doubt)
}
