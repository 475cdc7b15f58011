package decide

import (
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// This file handles a manual promotion: a person runs FAILOVER on a synchronized secondary
// (docs/adr/0018-failover-by-hand.md). The old primary may not notice. It stays PRIMARY and holds the Lease, but
// commits nothing, because its secondaries follow the promoted replica.
//
// What the promoted replica has acknowledged is in no older copy. So the operator never marks it as stale: either it
// gets the Lease, or no replica is promoted until a person chooses.
//
// Below, promoted is that replica, and entry is its ag.ManualPromotion in the Lease record. entry.Before is the
// sequence number of the last configuration in which it is known to have been synchronized, or 0.

// isOfAnotherPromotion reports whether the replica has a higher sequence number than the confirmed primary while no
// operation is in progress. It cannot have that number from the primary, so another promotion has taken place.
func (v *view) isOfAnotherPromotion(replica *ag.Replica) bool {
	primary := v.confirmedPrimary()
	if primary == nil || v.authority.Operation != nil || !v.policy.IsClusterTypeExternal {
		return false
	}

	return replica.Name != primary.Name && replica.Local.Sequence > primary.Local.Sequence
}

// hasUnrecordedPromotion reports whether a person has run FAILOVER on this replica, and the Lease record does not know
// of it yet. The replica must be on its recorded volume. It must not be an earlier holder that awaits fencing, or show
// signs of a forced failover. External means clusterType EXTERNAL, as opposed to NONE.
func (v *view) hasUnrecordedPromotion(replica *ag.Replica) bool {
	if !v.policy.IsClusterTypeExternal || !v.authority.Exists {
		return false
	}

	if !v.respondsOnOwnVolume(replica) || v.isUnfenced(replica.Name) {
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

	isOfLaterPromotion := promotionCount(replica.Local.Sequence) > promotionCount(holderSequence)

	// A stale replica may have been primary earlier, which would explain its role or its number. So it needs two of
	// three signs: it is PRIMARY, its number is of a later promotion, and the primary marks it as synchronized.
	if slices.Contains(v.authority.StaleReplicas, replica.Name) {
		if v.hasAbandonedPromotion(replica.Name) {
			return false
		}

		if isPrimary(replica) && isOfLaterPromotion {
			return true
		}

		return v.isMarkedSynchronized(replica) && (isPrimary(replica) || isOfLaterPromotion)
	}

	if isOfLaterPromotion {
		return true
	}

	// Sequence numbers may not tell promotions apart (FG 11 no. 8). The sign is then that the replica's number has
	// risen above the recorded one, and that the replica calls itself the primary.
	recorded := v.recordedSequence(replica.Name)
	hasSameCount := promotionCount(replica.Local.Sequence) == promotionCount(holderSequence)
	hasRisen := recorded > 0 && replica.Local.Sequence > recorded
	claimsPrimaryRole := isPrimary(replica) || replica.IsPrimaryInOwnConfiguration()

	return hasSameCount && hasRisen && claimsPrimaryRole
}

// isMarkedSynchronized reports whether the confirmed primary's configuration marks every copy on this replica as
// synchronized (sys.dm_hadr_database_replica_cluster_states.is_failover_ready). For as long as it does, the primary
// has acknowledged nothing without the replica.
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

// handleManualPrimaries takes the next step if one of the primaries without the Lease was promoted manually. It first
// records the promotion, and in a later pass lets the holder yield to that replica if this is safe.
//
// handled is false if ruleTwoPrimaries must decide by itself, because no replica was promoted manually, or because the
// holder is known not to be PRIMARY.
func (v *view) handleManualPrimaries(d *draft, withoutLease []*ag.Replica) (result verdict, handled bool) {
	index := slices.IndexFunc(withoutLease, func(replica *ag.Replica) bool {
		_, isRecorded := v.recordedManualPromotion(replica.Name)
		return isRecorded || v.hasUnrecordedPromotion(replica)
	})
	if index < 0 {
		return tryNextRule, false
	}

	promoted := withoutLease[index]
	if len(withoutLease) > 1 {
		d.addBlock(ag.ReasonTwoPrimaries, "", promoted.Name,
			"%d replicas report PRIMARY without the Lease, one of them in a later promotion: "+
				"take the wrong one offline manually", len(withoutLease))

		return claimPass, true
	}

	if v.holderIsNotPrimary(v.holderState()) {
		return tryNextRule, false
	}

	return v.handleManualPrimaryBesideHolder(d, promoted), true
}

// handleManualPrimaryBesideHolder takes the next step for a manually promoted PRIMARY while the holder may be PRIMARY
// too, or an operation is in progress.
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
		}

		return tryNextRule // In the other phases, the operation continues.
	}

	if v.holderState() != holderWriting {
		d.addBlock(ag.ReasonPrimaryNotFollowed, "R9", promoted.Name,
			"it was promoted manually while %s holds the Lease: %s", holderName, unreachableText(v.leaseHolder()))

		return tryNextRule
	}

	return v.yieldToManualPrimary(d, promoted)
}

// recordManualPromotion enters a manual promotion in the Lease record, and makes its replica the newest possible
// primary.
func (v *view) recordManualPromotion(d *draft, promoted *ag.Replica, why string) {
	next := v.authority.Clone()

	var entry ag.ManualPromotion

	switch {
	case v.isMarkedSynchronized(promoted):
		// The replica was synchronized in the primary's present configuration. So it has caught up, if it was stale.
		entry = manualPromotionAfter(promoted, v.confirmedPrimary().Local.Sequence)
		next.StaleReplicas = withoutName(next.StaleReplicas, promoted.Name)
	case slices.Contains(v.authority.StaleReplicas, promoted.Name):
		// A stale replica is not known to have been synchronized at any number.
		entry = manualPromotionAfter(promoted, 0)
	default:
		entry = v.manualPromotionOf(promoted)
	}

	next.ManualPromotions = append(next.ManualPromotions, entry)
	next.MaybePrimary = append(withoutName(next.MaybePrimary, promoted.Name), promoted.Name)

	d.addAction(ag.Swap{Next: next, Why: promoted.Name + " " + why})
	d.checkAgainSoon("the holder to be taken offline")
}

// manualPromotionOf returns the Lease entry for a replica that a person has promoted with T-SQL. entry.Before is the
// last sequence number at which the replica is known to have been synchronized, or 0.
func (v *view) manualPromotionOf(promoted *ag.Replica) ag.ManualPromotion {
	entry := manualPromotionAfter(promoted, v.recordedSequence(promoted.Name))

	// The primary had continued without this replica, so the recorded number does not prove it synchronized. The number
	// is cleared only now, because it was still needed above to tell which promotion came later.
	if v.wasLeftOut(promoted.Name) {
		entry.SequenceBefore = 0
	}

	return entry
}

// manualPromotionAfter returns the Lease entry for a replica that a person has promoted with T-SQL, and whose sequence
// number until then is given by before. The entry is Unordered if the present number shows no promotion since then. The
// numbers then cannot tell which of two primaries is the later one.
func manualPromotionAfter(promoted *ag.Replica, before int64) ag.ManualPromotion {
	entry := ag.ManualPromotion{Replica: promoted.Name, SequenceBefore: before}
	entry.OrderIsUnknown = !wasPromotedSince(promoted, entry)

	return entry
}

// findEndedManualPromotion returns a replica that was promoted manually and lost the role again before the operator saw
// it, for example because its write lease expired. It returns nil if there is none, or none that is safe to choose.
func (v *view) findEndedManualPromotion() *ag.Replica {
	if len(v.authority.ManualPromotions) > 0 {
		return nil
	}

	for _, abandoned := range v.authority.AbandonedPromotions {
		if abandoned.SequenceAfter == 0 {
			return nil // It is not known yet how far the operator's own promotion has come.
		}
	}

	// The replicas that followed the promoted one show the same signs. Only the promoted one calls itself the primary.
	var suspects []*ag.Replica

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if !v.showsEndedManualPromotion(replica) {
			continue
		}

		if replica.IsPrimaryInOwnConfiguration() {
			return replica
		}

		suspects = append(suspects, replica)
	}

	if len(suspects) == 1 {
		return suspects[0]
	}

	// It is not known which suspect was promoted. One of them can stand for it if two things hold: the primary marks
	// all of them as synchronized, and no replica outside the list can have been promoted. A suspect that is behind no
	// other one then has every commit.
	anyIsUnmarked := slices.ContainsFunc(suspects, func(r *ag.Replica) bool { return !v.isMarkedSynchronized(r) })
	if anyIsUnmarked || !v.noOtherWasPromoted(suspects) {
		return nil
	}

	for _, suspect := range suspects {
		if !isBehindAny(suspect, suspects) {
			return suspect
		}
	}

	return nil
}

// showsEndedManualPromotion reports whether a synchronous replica is RESOLVING with a configuration from a later
// promotion than the primary's, which no promotion in the Lease record explains.
func (v *view) showsEndedManualPromotion(replica *ag.Replica) bool {
	if replica.Mode != ag.ModeSynchronous || !isReachable(replica) || replica.Local.Role != ag.RoleResolving {
		return false
	}

	if !v.isOfAnotherPromotion(replica) || v.recordedSequence(replica.Name) <= 0 {
		return false
	}

	return v.hasUnrecordedPromotion(replica) && !v.sequenceIsExplained(replica)
}

// noOtherWasPromoted reports whether no synchronous replica besides the holder and the suspects can have been promoted.
// Each of them must respond on its recorded volume, with a configuration that is not newer than the primary's.
func (v *view) noOtherWasPromoted(suspects []*ag.Replica) bool {
	for _, name := range v.authority.CommitRule.Names() {
		replica := v.snapshot.Find(name)
		if name == v.authority.Holder.Replica || slices.Contains(suspects, replica) {
			continue
		}

		if !v.respondsOnOwnVolume(replica) || v.isOfAnotherPromotion(replica) {
			return false
		}
	}

	return true
}

// manualFailoverGracePeriod is how long an election waits after a running holder has lost its role
// without an operation.
// A person's FAILOVER may be in progress on another replica, and that does not show until it has taken effect.
const manualFailoverGracePeriod = 3 * second

// remainingWaitForManualFailover returns the rest of manualFailoverGracePeriod for a holder that has been in this state
// since the given time. The result is not positive if the election need not wait.
func (v *view) remainingWaitForManualFailover(state primaryState, since time.Time) time.Duration {
	if state != holderNotPrimary || !v.policy.IsClusterTypeExternal || !mayBeRun(v.leaseHolder(), v.authority.Holder) {
		return 0
	}

	return manualFailoverGracePeriod - timeBetween(since, v.now)
}

// settleManualPromotion handles a replica that a person promoted with T-SQL and that is no longer PRIMARY, while the
// holder of the Lease still is. If it is safe, the holder is taken offline all the same. Its secondaries have followed
// the promoted replica, and the commits of that replica must be kept.
func (v *view) settleManualPromotion(d *draft) verdict {
	if v.authority.Operation != nil || v.holderState() != holderWriting {
		return tryNextRule
	}

	holderName := v.authority.Holder.Replica

	if promoted := v.findEndedManualPromotion(); promoted != nil {
		v.recordManualPromotion(d, promoted,
			"was primary for a while after a manual promotion: its configuration is of a later promotion than that of "+
				holderName)

		return claimPass
	}

	for _, entry := range v.authority.ManualPromotions {
		promoted := v.snapshot.Find(entry.Replica)
		if !hasOtherRole(promoted) || !v.mayBeAheadOfHolder(promoted) {
			continue
		}

		why := v.whyHolderDoesNotYield(promoted, entry)
		if why == "" {
			return v.yieldToManualPrimary(d, promoted)
		}

		d.reportFinding(promoted.Name, ag.SymptomNone,
			"it was promoted manually, and may have commits that %s lacks: %s", holderName, why)

		if v.isContested(promoted) || v.noSecondaryIsConnected(v.leaseHolder()) {
			d.addBlock(ag.ReasonTwoPrimaries, "R12", promoted.Name,
				"it was promoted manually, and following %s would discard commits that it may have "+
					"acknowledged (%s): %s",
				holderName, why, v.chooseHistoryAdvice(promoted.Name, holderName))
		}
	}

	return tryNextRule
}

// mayBeAheadOfHolder reports whether a manually promoted replica still has the configuration of that promotion, and so
// may have commits that the holder lacks.
func (v *view) mayBeAheadOfHolder(promoted *ag.Replica) bool {
	return v.isOfAnotherPromotion(promoted) || v.isContested(promoted)
}

// chooseHistoryAdvice tells a person how to choose between two replicas that may each have acknowledged commits which
// the other lacks.
func (v *view) chooseHistoryAdvice(first, other string) string {
	firstReplica := v.snapshot.Find(first)
	otherReplica := v.snapshot.Find(other)

	if isReachable(firstReplica) {
		refused := v.whyCannotForce(firstReplica)
		if refused.applies() && v.canBeForced(otherReplica) {
			return fmt.Sprintf("%s cannot be promoted now (%s); to keep %s, and lose the commits that only %s has: %s",
				first, refused.why, other, first, v.commands().ForceFailover(other))
		}
	}

	if !isReachable(otherReplica) {
		other += " when it is back"
	}

	return "choose which replica to keep; commits that only the other one has are lost: " +
		advice.OrTo(v.commands().ForceFailover(first), other)
}

// refuseUntilChosen returns a refusal that a person ends with a forced failover to one of two replicas.
func (v *view) refuseUntilChosen(first, other, format string, args ...any) refusal {
	return refusal{
		rule:         "R12",
		why:          fmt.Sprintf(format, args...) + ": " + v.chooseHistoryAdvice(first, other),
		forceTargets: []string{first, other},
	}
}

// isContested reports whether a manually promoted replica may have commits of its own that the sequence numbers do not
// reveal (entry.Unordered), and is now neither PRIMARY nor SECONDARY.
//
// Such a replica is not repaired until a proof settles the case. If it were made a secondary again, the primary would
// accept it without an error, and its own commits would be rolled back (FG 4.8).
func (v *view) isContested(replica *ag.Replica) bool {
	entry, isRecorded := v.recordedManualPromotion(replica.Name)
	if !isRecorded || !entry.OrderIsUnknown {
		return false
	}

	return hasOtherRole(replica) && replica.Local.Role != ag.RoleSecondary
}

// yieldToManualPrimary chooses between the holder of the Lease and a replica that a person has promoted with T-SQL. If
// it is safe, the holder is taken offline, and a later pass gives the Lease to the promoted replica. If the holder has
// continued without that replica, the replica is taken offline instead. Neither becomes stale. In any other case it
// reports a block and waits.
func (v *view) yieldToManualPrimary(d *draft, promoted *ag.Replica) verdict {
	holder := v.leaseHolder()
	entry, _ := v.recordedManualPromotion(promoted.Name)

	why := v.whyHolderDoesNotYield(promoted, entry)
	if why == "" {
		demotePrimary(d, holder, promoted.Name+" was promoted manually, and its secondaries follow it")
		d.addEvent(ag.EventWarning, ag.EventDemoted, "%s was promoted manually and is followed: %s is taken offline",
			promoted.Name, holder.Name)

		return claimPass
	}

	// entry.Before is the last sequence number at which the promoted replica was known to be synchronized. A higher
	// number on the holder means that it has changed its configuration since, and may have committed alone.
	holderHasContinued := holder.Local.Sequence > entry.SequenceBefore &&
		!v.acknowledgedNothingWithout(promoted, holder.Name, entry)
	if holderHasContinued {
		d.addBlock(ag.ReasonTwoPrimaries, "R12", promoted.Name,
			"it was promoted manually, and %s: it is taken offline, and what it has acknowledged is on it alone", why)
		d.addAction(ag.TakeOffline{
			Replica: promoted.Name,
			Why:     "it is PRIMARY without the Lease",
			Guard:   ag.Guard{Role: ag.RolePrimary},
		})
		d.checkAgainSoon("%s to be offline", promoted.Name)

		return claimPass
	}

	d.addBlock(ag.ReasonTwoPrimaries, "R13", promoted.Name,
		"it was promoted manually beside %s, which holds the Lease, and is not followed: %s", holder.Name, why)
	d.checkAgainSoon("the secondaries to follow one of them")

	return claimPass
}

// whyHolderDoesNotYield returns why the holder of the Lease must stay PRIMARY and not give way to a manually promoted
// replica, or "". The holder may give way if two things hold (R13). It has acknowledged no commit that the promoted
// replica lacks. And so many secondaries follow the promoted replica that the holder can no longer commit.
func (v *view) whyHolderDoesNotYield(promoted *ag.Replica, entry ag.ManualPromotion) string {
	if refused := v.whyNotCounted(promoted); refused.applies() {
		return refused.why
	}

	if promoted.Fenced {
		return "it is fenced"
	}

	if runOf(promoted).IsEmpty() {
		return "its instance manager does not answer"
	}

	holder := v.leaseHolder()
	if !keptConfigurationSince(holder, entry) && !v.acknowledgedNothingWithout(promoted, holder.Name, entry) {
		return fmt.Sprintf("%s has continued without it (sequence number %d, that of %s was %d)",
			holder.Name, holder.Local.Sequence, promoted.Name, entry.SequenceBefore)
	}

	followers := 0

	for _, name := range withoutName(v.authority.CommitRule.Names(), holder.Name) {
		if replica := v.snapshot.Find(name); isReachable(replica) && followsManualPrimary(replica, promoted, holder) {
			followers++
		}
	}

	if needed := v.promisesNeeded(); followers < needed {
		return fmt.Sprintf("%d of %d needed synchronous replicas follow it", followers, needed)
	}

	return ""
}

// keptConfigurationSince reports whether the old primary still has the configuration in which the manually promoted
// replica was last synchronized (entry.Before, or 0 if unknown). A primary changes its configuration before it commits
// without a synchronized secondary. So an unchanged number proves that the promoted replica lacks nothing.
func keptConfigurationSince(oldPrimary *ag.Replica, entry ag.ManualPromotion) bool {
	return entry.SequenceBefore != 0 && oldPrimary.Local.Sequence == entry.SequenceBefore
}

// followsManualPrimary reports whether the promoted replica's configuration is newer than the holder's, and the replica
// has that configuration or a later one. Promotion counts are compared if they tell the two primaries apart, and
// otherwise whole sequence numbers.
func followsManualPrimary(replica, promoted, holder *ag.Replica) bool {
	if promotionCount(promoted.Local.Sequence) > promotionCount(holder.Local.Sequence) {
		return promotionCount(replica.Local.Sequence) >= promotionCount(promoted.Local.Sequence)
	}

	return promoted.Local.Sequence > holder.Local.Sequence && replica.Local.Sequence >= promoted.Local.Sequence
}

// isPrimaryDisputed reports whether a recorded manual promotion forbids every election.
func (v *view) isPrimaryDisputed() bool {
	return v.whyPrimaryIsDisputed().applies()
}

// whyPrimaryIsDisputed returns why a recorded manual promotion forbids every election, or no refusal. It does so until
// the promoted replica is proven to have everything that the primaries before it have acknowledged.
func (v *view) whyPrimaryIsDisputed() refusal {
	for _, entry := range v.authority.ManualPromotions {
		promoted := v.snapshot.Find(entry.Replica)
		if target := v.targetPromotedBefore(promoted, entry); target != "" {
			return v.refuseUntilChosen(entry.Replica, target,
				"%s was promoted manually while %s was being promoted, which may have acknowledged "+
					"commits that it lacks",
				entry.Replica, target)
		}

		if entry.Replica == v.authority.LastPrimary {
			continue
		}

		if refused := v.whyDisputedWithLastPrimary(promoted, entry); refused.applies() {
			return refused
		}
	}

	return refusal{}
}

// whyDisputedWithLastPrimary returns why a manually promoted replica is not proven to have everything that the last
// primary has acknowledged, or no refusal. Each case that returns no refusal is one such proof.
func (v *view) whyDisputedWithLastPrimary(promoted *ag.Replica, entry ag.ManualPromotion) refusal {
	if refused := v.whyNotOnOwnVolume(promoted); refused.applies() {
		return newRefusal("R12", "%s was promoted manually, and what it has acknowledged may be on it alone: %s",
			entry.Replica, refused.why)
	}

	lastName := v.authority.LastPrimary
	last := v.snapshot.Find(lastName)

	// The last primary has died, and its last recorded configuration is one in which the promoted replica was
	// synchronized (entry.Before).
	if v.lastPrimaryIsDead() && entry.SequenceBefore >= v.recordedSequence(lastName) && !entry.OrderIsUnknown {
		return refusal{}
	}

	if isPrimary(last) {
		return newRefusal("R12", "%s was promoted manually beside %s, which is PRIMARY", entry.Replica, lastName)
	}

	// If the numbers do not show the manual promotion (entry.Unordered), an election could choose the last primary and
	// discard the promoted replica's commits.
	lastMayWinElection := v.countsInElection(last) && last.Local.Sequence >= promoted.Local.Sequence
	if lastMayWinElection && entry.OrderIsUnknown && !lastPrimaryHasFollowed(last, promoted, entry) {
		return v.refuseUntilChosen(entry.Replica, lastName,
			"%s was promoted manually beside %s, and their sequence numbers (%d and %d) do not tell which "+
				"is the later one",
			entry.Replica, lastName, promoted.Local.Sequence, last.Local.Sequence)
	}

	if v.acknowledgedNothingWithout(promoted, lastName, entry) {
		return refusal{}
	}

	// The remaining proofs need the last primary's own data.
	if refused := v.whyNotOnOwnVolume(last); refused.applies() {
		return newRefusal("R12",
			"%s was promoted manually beside %s, which must respond first, "+
				"because it may have continued to write: %s",
			entry.Replica, lastName, refused.why)
	}

	if lastPrimaryHasFollowed(last, promoted, entry) || keptConfigurationSince(last, entry) {
		return refusal{}
	}

	return v.refuseUntilChosen(entry.Replica, lastName,
		"%s was promoted manually beside %s, and each may have acknowledged what the other lacks%s",
		entry.Replica, lastName, v.missingEvidenceText(promoted, lastName))
}

// targetPromotedBefore returns the name of a replica that the operator had told to become PRIMARY before the manual
// promotion, and that may have acknowledged commits which the promoted replica lacks, or "". The Lease record does not
// name such a replica as the last primary yet.
func (v *view) targetPromotedBefore(promoted *ag.Replica, entry ag.ManualPromotion) string {
	if !isReachable(promoted) {
		return ""
	}

	// MaybePrimary is in the order of the promotions, so the entries before this position are the earlier ones.
	position := slices.Index(v.authority.MaybePrimary, promoted.Name)
	if position < 0 {
		return ""
	}

	for _, name := range v.authority.MaybePrimary[:position] {
		_, wasManual := v.recordedManualPromotion(name)
		if wasManual || v.acknowledgedNothingWithout(promoted, name, entry) {
			continue
		}

		target := v.snapshot.Find(name)
		if !v.respondsOnOwnVolume(target) || promoted.Behind(target) || positionsAreIncomparable(promoted, target) {
			return name
		}
	}

	return ""
}

// acknowledgedNothingWithout reports whether the manually promoted replica is proven to have every commit that
// oldPrimary has acknowledged. Each commit waits for a required number of secondaries. If fewer than that can have
// committed with oldPrimary besides the promoted replica, every commit needed the promoted replica.
func (v *view) acknowledgedNothingWithout(promoted *ag.Replica, oldPrimary string, entry ag.ManualPromotion) bool {
	required := int(v.authority.CommitRule.RequiredSecondaries)
	if old := v.snapshot.Find(oldPrimary); isReachable(old) {
		required = min(required, int(old.Local.RequiredToCommit))
	}

	others := withoutName(withoutName(v.authority.CommitRule.Names(), oldPrimary), promoted.Name)
	if len(others) < required && v.countsInElection(promoted) {
		return true // The group has too few other replicas.
	}

	// The next proof needs the replica's sequence number from before the manual promotion. entry.Before is certainly
	// such a number only if it is known and the present number is of a later promotion.
	if entry.SequenceBefore <= 0 || !wasPromotedSince(promoted, entry) {
		return false
	}

	return len(v.possibleCommitPartners(promoted, oldPrimary, entry)) < required
}

// wasPromotedSince reports whether the replica's sequence number is from a later promotion than entry.Before.
func wasPromotedSince(promoted *ag.Replica, entry ag.ManualPromotion) bool {
	return promotionCount(promoted.Local.Sequence) > promotionCount(entry.SequenceBefore)
}

// possibleCommitPartners returns the synchronous replicas with which oldPrimary may have committed while leaving out
// the manually promoted replica. entry.Before is the last sequence number at which the promoted replica was
// synchronized. Leaving it out takes a newer configuration, so a partner has a higher number (FG 5.1). A replica whose
// number cannot be checked counts as a partner too.
func (v *view) possibleCommitPartners(promoted *ag.Replica, oldPrimary string, entry ag.ManualPromotion) []string {
	var partners []string

	for _, name := range v.authority.CommitRule.Names() {
		if name == oldPrimary || name == promoted.Name {
			continue
		}

		if replica := v.snapshot.Find(name); !v.respondsOnOwnVolume(replica) ||
			replica.Local.Sequence > entry.SequenceBefore {
			partners = append(partners, name)
		}
	}

	return partners
}

// missingEvidenceText names the replicas that might settle the dispute between the promoted replica and the old primary
// if they responded on their own volumes, as a suffix for a message.
func (v *view) missingEvidenceText(promoted *ag.Replica, oldPrimary string) string {
	text := ""

	for _, name := range v.authority.CommitRule.Names() {
		if name == oldPrimary || name == promoted.Name {
			continue
		}

		if refused := v.whyNotOnOwnVolume(v.snapshot.Find(name)); refused.applies() {
			text += fmt.Sprintf(", and %s, which might tell, does not count as an answer (%s)", name, refused.why)
		}
	}

	return text
}

// lastPrimaryHasFollowed reports whether the last primary has become a secondary of the promoted replica. It then has
// that replica's configuration, and each of its copies is on the recovery fork that began with the manual promotion.
func lastPrimaryHasFollowed(last, promoted *ag.Replica, entry ag.ManualPromotion) bool {
	if last.Local.Sequence != promoted.Local.Sequence || len(promoted.Local.Databases) == 0 {
		return false
	}

	if entry.SequenceBefore <= 0 || !wasPromotedSince(promoted, entry) {
		return false
	}

	for _, db := range promoted.Local.Databases {
		onLast := findDatabase(last.Local.Databases, db.Name)
		if onLast == nil || db.RecoveryFork == "" || onLast.RecoveryFork != db.RecoveryFork {
			return false
		}
	}

	return true
}

// lastPrimaryIsDead reports whether the last primary holds the Lease, its run is proven dead, and no
// newer run responds.
func (v *view) lastPrimaryIsDead() bool {
	return v.authority.Holder.Replica == v.authority.LastPrimary &&
		v.proofOfDeath(v.authority.Holder) != "" &&
		!isReachable(v.snapshot.Find(v.authority.LastPrimary))
}

// manualPromotionIsOpen reports whether a manually promoted replica may still be ahead of the primary. The primary's
// sequence number must then stay as it is, because the proofs in this file compare it. A replica that no longer has the
// configuration of its promotion, for example after a rejoin, does not count.
func (v *view) manualPromotionIsOpen() bool {
	for _, entry := range v.authority.ManualPromotions {
		if promoted := v.snapshot.Find(entry.Replica); !hasOtherRole(promoted) || v.mayBeAheadOfHolder(promoted) {
			return true
		}
	}

	return false
}
