package decide

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The files manual*.go handle a manual promotion: a person runs FAILOVER on a synchronized secondary
// (docs/internals/failover.md). The old primary may not notice. It stays PRIMARY and holds the Lease, and can keep
// committing with a third replica (FG 17.16).
//
// What the promoted replica has acknowledged is in no older copy. So the operator never marks it as stale: either it
// gets the Lease, or no replica is promoted until a person chooses.
//
// In these files, promoted is that replica, and entry is its ag.ManualPromotion in the Lease record.
// entry.SequenceBefore is the last sequence number at which the replica is known to have been synchronized, or 0.

// hasHigherSequenceThanPrimary reports whether the replica has a higher sequence number than the primary,
// while no role change is in progress. A secondary gets its number from the primary, so a higher one
// shows that another replica was promoted.
func (v *view) hasHigherSequenceThanPrimary(replica *ag.Replica) bool {
	primary := v.confirmedPrimary()
	if primary == nil || v.authority.Operation != nil || !v.policy.IsClusterTypeExternal {
		return false
	}

	return replica.Name != primary.Name && replica.Local.Sequence > primary.Local.Sequence
}

// hasUnrecordedPromotion reports whether a person has run FAILOVER on this replica, judging by its role and sequence
// number. Callers use it to find a manual promotion that the Lease does not record yet. A forced failover does not
// count.
func (v *view) hasUnrecordedPromotion(replica *ag.Replica) bool {
	if !v.policy.IsClusterTypeExternal || !v.authority.Exists {
		return false
	}

	// The replica's data must be trusted. And it must not be a former holder of the Lease, whose role and number may
	// come from a promotion by the operator.
	if !v.respondsOnOwnVolume(replica) || v.hasUnfencedGrant(replica.Name) {
		return false
	}

	holder := v.leaseHolder()
	if holder == nil || holder.Name == replica.Name || v.evidenceOfForce(replica) != "" {
		return false
	}

	holderSequence := v.recordedSequence(holder.Name)
	if isReachable(holder) {
		holderSequence = holder.Local.Sequence
	}

	// Part of a sequence number counts promotions, so a higher count than the holder has is the usual sign.
	isOfLaterPromotion := promotionCount(replica.Local.Sequence) > promotionCount(holderSequence)

	if slices.Contains(v.authority.StaleReplicas, replica.Name) {
		return v.staleReplicaLooksPromoted(replica, isOfLaterPromotion)
	}

	if isOfLaterPromotion {
		return true
	}

	// A promotion may leave that count unchanged (FG 11 no. 8). It then shows as a number that has risen above the
	// recorded one, on a replica that calls itself the primary.
	recorded := v.recordedSequence(replica.Name)
	hasSameCount := promotionCount(replica.Local.Sequence) == promotionCount(holderSequence)
	hasRisen := recorded > 0 && replica.Local.Sequence > recorded
	claimsPrimaryRole := isPrimary(replica) || replica.IsPrimaryInOwnConfiguration()

	return hasSameCount && hasRisen && claimsPrimaryRole
}

// staleReplicaLooksPromoted reports whether a person seems to have promoted a stale replica. Such a replica may have
// been primary earlier, so one sign is not enough.
//
// It needs two of these three: it is PRIMARY, its sequence number is from a later promotion than the Lease holder's
// (isOfLaterPromotion), and the primary marks it as synchronized.
func (v *view) staleReplicaLooksPromoted(replica *ag.Replica, isOfLaterPromotion bool) bool {
	// The signs may be the late effect of the operator's own FAILOVER.
	if v.hasAbandonedPromotion(replica.Name) {
		return false
	}

	if isPrimary(replica) && isOfLaterPromotion {
		return true
	}

	return v.isMarkedSynchronized(replica) && (isPrimary(replica) || isOfLaterPromotion)
}

// isMarkedSynchronized reports whether the primary's configuration marks every database on this replica as synchronized
// (is_failover_ready). As long as it does, the primary has acknowledged no commit that the replica lacks.
func (v *view) isMarkedSynchronized(replica *ag.Replica) bool {
	primary := v.confirmedPrimary()
	if primary == nil || replica.SeenByPrimary == nil || len(primary.Local.Databases) == 0 {
		return false
	}

	for _, db := range primary.Local.Databases {
		if remote := findDatabase(replica.SeenByPrimary.Databases, db.Name); remote == nil || !remote.FailoverReady {
			return false
		}
	}

	return true
}

// handleManualPrimaries deals with replicas that are PRIMARY without the Lease, if a person has promoted one of them
// with T-SQL. With one such replica, it takes the next step toward making it the primary. With several, it asks a
// person to choose.
//
// handled is false if the caller must deal with them: none was promoted manually, or the holder of the Lease is no
// longer PRIMARY.
func (v *view) handleManualPrimaries(d *draft, primariesWithoutLease []*ag.Replica) (result verdict, handled bool) {
	index := slices.IndexFunc(primariesWithoutLease, func(replica *ag.Replica) bool {
		_, isRecorded := v.recordedManualPromotion(replica.Name)
		return isRecorded || v.hasUnrecordedPromotion(replica)
	})
	if index < 0 {
		return tryNextRule, false
	}

	promoted := primariesWithoutLease[index]
	if len(primariesWithoutLease) > 1 {
		d.addExplainedBlock(ag.ReasonTwoPrimaries, noSafetyRule, promoted.Name,
			explainf("%d replicas report PRIMARY without the Lease, one of them in a later promotion",
				len(primariesWithoutLease)).with(suggest(StepToKeepOnePrimary(v.policy, primariesWithoutLease))))

		return claimPass, true
	}

	if v.holderIsNotPrimary(v.holderState()) {
		return tryNextRule, false
	}

	return v.handleManualPrimaryBesideHolder(d, promoted), true
}

// handleManualPrimaryBesideHolder takes the next step for a replica that a person has made PRIMARY with T-SQL, while
// another replica holds the Lease. The first pass records the promotion. Later passes resolve a conflict with a role
// change in progress, or else decide which of the two stays primary.
func (v *view) handleManualPrimaryBesideHolder(d *draft, promoted *ag.Replica) verdict {
	holderName := v.authority.Holder.Replica

	if _, isRecorded := v.recordedManualPromotion(promoted.Name); !isRecorded {
		v.recordManualPromotion(d, promoted, "was promoted manually, in a later promotion than that of "+holderName)
		d.addEvent(ag.EventWarning, ag.ReasonTwoPrimaries, "%s was promoted manually; %s still holds the Lease",
			promoted.Name, holderName)

		return claimPass
	}

	if op := v.authority.Operation; op != nil {
		switch op.Phase {
		case ag.PhaseDemoting:
			return v.cancelOperation(d, op, promoted.Name+" was promoted manually")
		case ag.PhaseFencing:
			// The election is repeated afterwards, and this replica has the highest sequence number in it.
			d.addAction(ag.TakeOffline{
				Replica: promoted.Name,
				Why:     "it was promoted manually while another replica is being promoted",
				Guard:   ag.Guard{Role: ag.RolePrimary},
			})
			d.checkAgainSoon("%s to be offline", promoted.Name)

			return claimPass
		case ag.PhasePromoting, ag.PhasePublishing, ag.PhaseCreating:
			// In these phases, the operation continues.
		}

		return tryNextRule
	}

	// An unreachable holder may still be writing, and cannot be compared with the promoted replica.
	if v.holderState() != holderWriting {
		d.addExplainedBlock(ag.ReasonPrimaryNotFollowed, "R9", promoted.Name,
			explainf("it was promoted manually while %s may still be the primary (%s)",
				holderName, unreachableText(v.leaseHolder())).with(instruct("Bring back %s", holderName)))

		return tryNextRule
	}

	return v.yieldToManualPrimary(d, promoted)
}

// recordManualPromotion writes to the Lease that a person has promoted this replica with T-SQL, so that no later
// decision discards its commits. The entry has the last sequence number at which the replica was known to be
// synchronized.
func (v *view) recordManualPromotion(d *draft, promoted *ag.Replica, why string) {
	next := v.authority.Clone()

	var entry ag.ManualPromotion

	switch {
	case v.isMarkedSynchronized(promoted):
		// The primary still marks the replica as synchronized, so the replica is not stale either.
		entry = newManualPromotion(promoted, v.confirmedPrimary().Local.Sequence)
		next.StaleReplicas = withoutName(next.StaleReplicas, promoted.Name)
	case slices.Contains(v.authority.StaleReplicas, promoted.Name):
		// A stale replica is not known to have been synchronized at any number, which 0 stands for.
		entry = newManualPromotion(promoted, 0)
	default:
		entry = v.manualPromotionOf(promoted)
	}

	next.ManualPromotions = append(next.ManualPromotions, entry)
	next.MaybePrimary = append(withoutName(next.MaybePrimary, promoted.Name), promoted.Name)

	d.addAction(ag.Swap{Next: next, Why: promoted.Name + " " + why})
	d.checkAgainSoon("the holder to be taken offline")
}

// manualPromotionOf returns the Lease entry for a replica that a person has promoted with T-SQL. The entry's
// SequenceBefore is the last sequence number at which the replica is known to have been synchronized, or 0 if there is
// none.
func (v *view) manualPromotionOf(promoted *ag.Replica) ag.ManualPromotion {
	entry := newManualPromotion(promoted, v.recordedSequence(promoted.Name))

	// If the primary had already committed without this replica, the recorded number does not prove it synchronized.
	// The number is cleared only after newManualPromotion has used it to set OrderIsUnknown.
	if v.wasLeftOut(promoted.Name) {
		entry.SequenceBefore = 0
	}

	return entry
}

// newManualPromotion returns the Lease entry for a replica that a person has promoted with T-SQL. sequenceBefore is
// the replica's sequence number from before that.
//
// If the present number does not show the promotion, the entry says that the order is unknown: the numbers cannot tell
// which of two primaries is the later one.
func newManualPromotion(promoted *ag.Replica, sequenceBefore int64) ag.ManualPromotion {
	entry := ag.ManualPromotion{Replica: promoted.Name, SequenceBefore: sequenceBefore}
	entry.OrderIsUnknown = !sequenceShowsPromotion(promoted, entry)

	return entry
}

// mayBeAheadOfHolder reports whether a manually promoted replica may have commits that the holder of the Lease lacks.
// That is so if its sequence number is higher, or if the numbers cannot tell which of the two was promoted later.
func (v *view) mayBeAheadOfHolder(promoted *ag.Replica) bool {
	return v.hasHigherSequenceThanPrimary(promoted) || v.mayHaveHiddenCommits(promoted)
}

// chooseHistorySteps let a person choose between two replicas, each of which may have commits that the other lacks.
func (v *view) chooseHistorySteps(firstName, secondName string) steps {
	firstReplica := v.snapshot.Find(firstName)
	secondReplica := v.snapshot.Find(secondName)

	if isReachable(firstReplica) {
		refused := v.whyCannotForce(firstReplica)
		if refused.applies() && v.canBeForced(secondReplica) {
			action := fmt.Sprintf("Keep %s, because %s cannot be promoted now (%s)", secondName, firstName, refused.why)
			return v.keep(action, secondName)
		}
	}

	keepFirst := v.keep("Keep "+firstName, firstName)
	if isReachable(secondReplica) {
		return slices.Concat(keepFirst, v.keep("Keep "+secondName, secondName),
			v.otherForkSteps(firstName, secondName))
	}

	return slices.Concat(keepFirst, v.keep("Keep "+secondName+", when it is back", secondName),
		v.otherHistorySteps(firstName))
}

// otherHistorySteps offer a replica that may have commits which the named one lacks, if there is one.
func (v *view) otherHistorySteps(name string) steps {
	if database, _ := v.snapshot.FindForkedDatabase(); database == "" {
		return v.moreLogSteps(name)
	}

	return v.otherForkSteps(name)
}

// otherForkSteps offer a replica that shares its recovery fork with none of the named ones, if there is one.
func (v *view) otherForkSteps(names ...string) steps {
	isNamed := func(name string) bool { return slices.Contains(names, name) }
	_, sides := v.snapshot.FindForkedDatabase()

	for _, side := range sides {
		newest := side[0]
		if !slices.ContainsFunc(side, isNamed) && v.canBeForced(v.snapshot.Find(newest)) {
			return v.keepInstead(newest, "has another history than "+strings.Join(names, " and "))
		}
	}

	return nil
}

// keepInstead offers one more replica to force. merit says what speaks for it.
func (v *view) keepInstead(name, merit string) steps {
	return v.keep("Keep "+name+", which "+merit, name)
}

// keep returns the step that chooses a replica's history. That loses the commits of every other history, including
// those of replicas that the choice does not name.
func (v *view) keep(action, name string) steps {
	return v.forceAtCost(action, name, "the commits that "+name+" lacks are lost")
}

// refuseUntilChosen returns a refusal to promote any replica until a person chooses between the two named ones. Its
// text is the formatted reason, followed by the commands for a forced failover to either of them.
func (v *view) refuseUntilChosen(firstName, secondName, format string, args ...any) refusal {
	refused := newRefusal("R12", format, args...)
	if last := v.lastPromoted(); last != "" {
		refused.why += "; the last known primary is " + last
	}

	targets := v.withLastPrimaryFirst(firstName, secondName)

	refused.forceTargets = targets
	refused = refused.with(v.chooseHistorySteps(targets[0], targets[1]))

	for _, name := range targets[2:] {
		refused = refused.with(v.keepInstead(name, "may have other commits"))
	}

	// A later nomination may have had no effect, and then this replica has the newest commits.
	if name := v.lastConfirmedPrimary(); !refused.steps.mayForce(name) && v.canBeForced(v.snapshot.Find(name)) {
		refused = refused.with(v.keepInstead(name, "is the last confirmed primary"))
		refused.forceTargets = append(refused.forceTargets, name)
	}

	return refused
}

// mayHaveHiddenCommits reports whether a manually promoted replica may have commits of its own, although its sequence
// number did not show the promotion (OrderIsUnknown). It applies while the replica is neither PRIMARY nor SECONDARY.
//
// Such a replica must not be repaired. As a secondary it would roll back those commits without any error (FG 4.8).
func (v *view) mayHaveHiddenCommits(replica *ag.Replica) bool {
	entry, isRecorded := v.recordedManualPromotion(replica.Name)
	if !isRecorded || !entry.OrderIsUnknown {
		return false
	}

	return respondsAsNonPrimary(replica) && replica.Local.Role != ag.RoleSecondary
}

// hasUnsettledManualPromotion reports whether any manually promoted replica may still have commits that the primary
// lacks. While that is so, ruleSelfPromotion does not promote the primary again. That would change the primary's
// sequence number, which is the evidence that decides between the two replicas.
func (v *view) hasUnsettledManualPromotion() bool {
	for _, entry := range v.authority.ManualPromotions {
		// A promotion is settled only if its replica responds, is not PRIMARY and is no longer ahead, as after a
		// rejoin.
		if promoted := v.snapshot.Find(entry.Replica); !respondsAsNonPrimary(promoted) ||
			v.mayBeAheadOfHolder(promoted) {
			return true
		}
	}

	return false
}
