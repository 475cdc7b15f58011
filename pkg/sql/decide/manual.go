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
// Below, promoted is that replica, and entry is its ag.ManualPromotion in the Lease record.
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
		d.addBlock(ag.ReasonTwoPrimaries, noSafetyRule, promoted.Name,
			"%d replicas report PRIMARY without the Lease, one of them in a later promotion: "+
				"take the wrong one offline manually", len(primariesWithoutLease))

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
		d.addBlock(ag.ReasonPrimaryNotFollowed, "R9", promoted.Name,
			"it was promoted manually while %s holds the Lease: %s", holderName, unreachableText(v.leaseHolder()))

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

// findEndedManualPromotion returns a replica that a person has promoted with T-SQL, and that lost the role again before
// the operator saw it. That happens when its write lease expires. The result is nil if there is no such replica, or if
// it cannot be identified safely.
func (v *view) findEndedManualPromotion() *ag.Replica {
	if len(v.authority.ManualPromotions) > 0 {
		return nil // A manual promotion is recorded already.
	}

	// SequenceAfter is 0 while the outcome of an abandoned promotion is unknown.
	for _, abandoned := range v.authority.AbandonedPromotions {
		if abandoned.SequenceAfter == 0 {
			return nil // The operator's own abandoned FAILOVER may still explain a higher sequence number.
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

	return v.suspectWithAllCommits(suspects)
}

// suspectWithAllCommits picks a replica to treat as manually promoted, when it is unknown which of several suspects
// was. It returns one that is behind none of the others, and so has every commit.
//
// The result is nil unless the primary marks all suspects as synchronized, and no other replica can have been promoted.
func (v *view) suspectWithAllCommits(suspects []*ag.Replica) *ag.Replica {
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

// showsEndedManualPromotion reports whether the replica shows traces of a manual promotion that is over. The replica is
// synchronous and RESOLVING, has a higher sequence number than the primary, and no promotion in the Lease explains that
// number.
func (v *view) showsEndedManualPromotion(replica *ag.Replica) bool {
	if replica.Mode != ag.ModeSynchronous || !isReachable(replica) || replica.Local.Role != ag.RoleResolving {
		return false
	}

	if !v.hasHigherSequenceThanPrimary(replica) || v.recordedSequence(replica.Name) <= 0 {
		return false
	}

	return v.hasUnrecordedPromotion(replica) && !v.sequenceFitsAbandonedPromotion(replica)
}

// noOtherWasPromoted reports whether a manual promotion can only have happened on one of the suspects. Every other
// synchronous secondary must respond on its recorded volume, with a sequence number that is not above the primary's.
func (v *view) noOtherWasPromoted(suspects []*ag.Replica) bool {
	for _, name := range v.authority.CommitRule.Names() {
		replica := v.snapshot.Find(name)
		if name == v.authority.Holder.Replica || slices.Contains(suspects, replica) {
			continue
		}

		if !v.respondsOnOwnVolume(replica) || v.hasHigherSequenceThanPrimary(replica) {
			return false
		}
	}

	return true
}

// manualFailoverGracePeriod is how long an election waits after a running holder has lost its role
// without an operation.
// A person's FAILOVER may be in progress on another replica, and that does not show until it has taken effect.
const manualFailoverGracePeriod = 3 * second

// remainingWaitForManualFailover returns how much longer an election waits after the holder of the Lease has lost its
// role without restarting. A person's FAILOVER on another replica may be the cause, and needs a moment to show. Zero or
// less means no wait.
func (v *view) remainingWaitForManualFailover(state primaryState, roleLostAt time.Time) time.Duration {
	if state != holderNotPrimary ||
		!v.policy.IsClusterTypeExternal ||
		!mayStillBeInRun(v.leaseHolder(), v.authority.Holder) {
		return 0
	}

	return manualFailoverGracePeriod - timeBetween(roleLostAt, v.now)
}

// handleEndedManualPromotion handles a replica that a person has promoted with T-SQL and that has lost the role again,
// while the holder of the Lease is still PRIMARY. That replica may have commits that the holder lacks.
//
// The promotion is recorded first. In a later pass the holder is taken offline, so that those commits are kept. If that
// is not safe, people are told why.
func (v *view) handleEndedManualPromotion(d *draft) verdict {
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
		if !respondsAsNonPrimary(promoted) || !v.mayBeAheadOfHolder(promoted) {
			continue
		}

		why := v.whyHolderDoesNotYield(promoted, entry)
		if why == "" {
			return v.yieldToManualPrimary(d, promoted)
		}

		d.reportFinding(promoted.Name, ag.SymptomNone,
			"it was promoted manually, and may have commits that %s lacks: %s", holderName, why)

		// A person must choose if the sequence numbers cannot settle it, or if the holder has no secondary to commit
		// with.
		if v.mayHaveHiddenCommits(promoted) || v.noSecondaryIsConnected(v.leaseHolder()) {
			d.addBlock(ag.ReasonTwoPrimaries, "R12", promoted.Name,
				"it was promoted manually, and following %s would discard commits that it may have "+
					"acknowledged (%s): %s",
				holderName, why, v.chooseHistoryAdvice(promoted.Name, holderName))
		}
	}

	return tryNextRule
}

// mayBeAheadOfHolder reports whether a manually promoted replica may have commits that the holder of the Lease lacks.
// That is so if its sequence number is higher, or if the numbers cannot tell which of the two was promoted later.
func (v *view) mayBeAheadOfHolder(promoted *ag.Replica) bool {
	return v.hasHigherSequenceThanPrimary(promoted) || v.mayHaveHiddenCommits(promoted)
}

// chooseHistoryAdvice tells a person how to choose between two replicas that may each have commits which the other
// lacks. It gives the command that forces a failover to either one, or only to the second if the first cannot be
// forced.
func (v *view) chooseHistoryAdvice(firstName, secondName string) string {
	firstReplica := v.snapshot.Find(firstName)
	secondReplica := v.snapshot.Find(secondName)

	if isReachable(firstReplica) {
		refused := v.whyCannotForce(firstReplica)
		if refused.applies() && v.canBeForced(secondReplica) {
			return fmt.Sprintf("%s cannot be promoted now (%s); to keep %s, and lose the commits that only %s has: %s",
				firstName, refused.why, secondName, firstName, v.commands().ForceFailover(secondName))
		}
	}

	substitute := ""
	if !isReachable(secondReplica) {
		secondName += " when it is back"
		substitute = v.otherHistoryAdvice("; if that cannot come back, ", firstName)
	}

	return "choose which replica to keep; commits that only the other one has are lost: " +
		advice.WithAlternativeTarget(v.commands().ForceFailover(firstName), secondName) + substitute
}

// otherHistoryAdvice names a running replica that a forced failover has separated from this one, or returns "". It may
// have all commits of a primary that never returns. The text begins with prefix.
func (v *view) otherHistoryAdvice(prefix, name string) string {
	database, sides := v.snapshot.FindForkedDatabase()
	if database == "" {
		return ""
	}

	for _, side := range sides {
		newest := side[0]
		if !slices.Contains(side, name) && v.canBeForced(v.snapshot.Find(newest)) {
			return fmt.Sprintf(
				"%s%s has another history than %s, and can be kept instead: %s",
				prefix, newest, name, v.commands().ForceFailover(newest),
			)
		}
	}

	return ""
}

// refuseUntilChosen returns a refusal to promote any replica until a person chooses between the two named ones. Its
// text is the formatted reason, followed by the commands for a forced failover to either of them.
func (v *view) refuseUntilChosen(firstName, secondName, format string, args ...any) refusal {
	return refusal{
		rule:         "R12",
		why:          fmt.Sprintf(format, args...) + ": " + v.chooseHistoryAdvice(firstName, secondName),
		forceTargets: []string{firstName, secondName},
	}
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

// yieldToManualPrimary decides whether the holder of the Lease gives way to a replica that a person has promoted with
// T-SQL. There are three outcomes.
//
// If giving way is safe, the holder is taken offline, and a later pass grants the Lease to the promoted replica. If the
// holder may have committed without that replica, the replica is taken offline instead. Otherwise a block is reported,
// and the operator waits.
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

	// The holder may have committed alone if its configuration has changed since the promoted replica was last
	// synchronized.
	holderHasContinued := holder.Local.Sequence > entry.SequenceBefore &&
		!v.isProvenToHaveAllCommitsOf(promoted, holder.Name, entry)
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

// whyHolderDoesNotYield returns why the holder of the Lease must not give way to a manually promoted replica, or "" if
// it may (R13).
//
// The promoted replica must be able to take the Lease, and have every commit that the holder has acknowledged. And so
// many secondaries must follow it that the holder can no longer commit.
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
	// Either check proves that the promoted replica has every commit of the holder.
	if !keptConfigurationSince(holder, entry) && !v.isProvenToHaveAllCommitsOf(promoted, holder.Name, entry) {
		return fmt.Sprintf("%s has continued without it (sequence number %d, that of %s was %d)",
			holder.Name, holder.Local.Sequence, promoted.Name, entry.SequenceBefore)
	}

	followers := 0

	for _, name := range withoutName(v.authority.CommitRule.Names(), holder.Name) {
		if replica := v.snapshot.Find(name); isReachable(replica) && followsManualPrimary(replica, promoted, holder) {
			followers++
		}
	}

	// The holder must lose as many secondaries as an old primary does in a failover.
	if needed := v.promisesNeeded(); followers < needed {
		return fmt.Sprintf("%d of %d needed synchronous replicas follow it", followers, needed)
	}

	return ""
}

// keptConfigurationSince reports whether the old primary's configuration is unchanged since the manually promoted
// replica was last synchronized. A primary changes its configuration before it commits without a synchronized
// secondary. So an unchanged one proves that the promoted replica lacks no commit.
func keptConfigurationSince(oldPrimary *ag.Replica, entry ag.ManualPromotion) bool {
	// SequenceBefore is 0 if the replica is not known to have been synchronized.
	return entry.SequenceBefore != 0 && oldPrimary.Local.Sequence == entry.SequenceBefore
}

// followsManualPrimary reports whether the replica has left the holder of the Lease for a manually promoted replica.
// The promoted replica's configuration must be newer than the holder's, and the replica must have received it.
func followsManualPrimary(replica, promoted, holder *ag.Replica) bool {
	// The upper 32 bits of a sequence number count promotions. Compare that count if it tells the two primaries apart,
	// and otherwise the whole numbers.
	if promotionCount(promoted.Local.Sequence) > promotionCount(holder.Local.Sequence) {
		return promotionCount(replica.Local.Sequence) >= promotionCount(promoted.Local.Sequence)
	}

	return promoted.Local.Sequence > holder.Local.Sequence && replica.Local.Sequence >= promoted.Local.Sequence
}

// isPrimaryDisputed reports whether no replica may be elected, because a manually promoted replica and an earlier
// primary may each have commits that the other lacks.
func (v *view) isPrimaryDisputed() bool {
	return v.whyPrimaryIsDisputed().applies()
}

// whyPrimaryIsDisputed returns why no replica may be elected after a manual promotion, or a zero refusal. Elections
// resume once each manually promoted replica is proven to have every commit of the primaries before it.
func (v *view) whyPrimaryIsDisputed() refusal {
	for _, entry := range v.authority.ManualPromotions {
		promoted := v.snapshot.Find(entry.Replica)
		if target := v.earlierTargetThatMayBeAhead(promoted, entry); target != "" {
			return v.refuseUntilChosen(entry.Replica, target,
				"%s was promoted manually while %s was being promoted, which may have acknowledged "+
					"commits that it lacks",
				entry.Replica, target)
		}

		// The last primary needs no comparison with itself.
		if entry.Replica == v.authority.LastPrimary {
			continue
		}

		if refused := v.whyDisputedWithLastPrimary(promoted, entry); refused.applies() {
			return refused
		}
	}

	return refusal{}
}

// whyDisputedWithLastPrimary returns why a manually promoted replica may lack commits of the last primary. It tries
// several proofs that the replica has them all, and returns a zero refusal as soon as one holds.
//
// entry is what the Lease records about the manual promotion. Its OrderIsUnknown is set if the replica's sequence
// number did not show the promotion. The numbers then cannot tell which of the two primaries is the later one.
func (v *view) whyDisputedWithLastPrimary(promoted *ag.Replica, entry ag.ManualPromotion) refusal {
	if refused := v.whyNotOnOwnVolume(promoted); refused.applies() {
		return newRefusal("R12", "%s was promoted manually, and what it has acknowledged may be on it alone: %s",
			entry.Replica, refused.why)
	}

	lastName := v.authority.LastPrimary
	lastPrimary := v.snapshot.Find(lastName)

	// First proof: the last primary has died, and the replica was synchronized in its last recorded configuration.
	if v.lastPrimaryIsDead() && entry.SequenceBefore >= v.recordedSequence(lastName) && !entry.OrderIsUnknown {
		return refusal{}
	}

	if isPrimary(lastPrimary) {
		return newRefusal("R12", "%s was promoted manually beside %s, which is PRIMARY", entry.Replica, lastName)
	}

	// If the sequence numbers do not show the manual promotion, an election could choose the last primary and discard
	// the promoted replica's commits.
	lastMayWinElection := v.countsInElection(lastPrimary) && lastPrimary.Local.Sequence >= promoted.Local.Sequence
	if lastMayWinElection && entry.OrderIsUnknown && !lastPrimaryHasFollowed(lastPrimary, promoted, entry) {
		return v.refuseUntilChosen(entry.Replica, lastName,
			"%s was promoted manually beside %s, and their sequence numbers (%d and %d) do not tell which "+
				"is the later one",
			entry.Replica, lastName, promoted.Local.Sequence, lastPrimary.Local.Sequence)
	}

	// Second proof: the last primary had too few other secondaries to commit without the replica.
	if v.isProvenToHaveAllCommitsOf(promoted, lastName, entry) {
		return refusal{}
	}

	// The Lease records no volume for an asynchronous replica, so its response can prove nothing.
	if isReachable(lastPrimary) && lastPrimary.Mode == ag.ModeAsynchronous {
		return v.refuseUntilChosen(entry.Replica, lastName,
			"%s was promoted manually beside %s, and each may have acknowledged what the other lacks",
			entry.Replica, lastName)
	}

	// The remaining proofs need the last primary's own data.
	if refused := v.whyNotOnOwnVolume(lastPrimary); refused.applies() {
		return newRefusal("R12",
			"%s was promoted manually beside %s, which must respond first, "+
				"because it may have continued to write: %s",
			entry.Replica, lastName, refused.why)
	}

	// The last primary has become the replica's secondary, or has never changed its configuration to commit without it.
	if lastPrimaryHasFollowed(lastPrimary, promoted, entry) || keptConfigurationSince(lastPrimary, entry) {
		return refusal{}
	}

	return v.refuseUntilChosen(entry.Replica, lastName,
		"%s was promoted manually beside %s, and each may have acknowledged what the other lacks%s",
		entry.Replica, lastName, v.missingEvidenceText(promoted, lastName))
}

// earlierTargetThatMayBeAhead returns the name of a replica that may have commits which the manually promoted replica
// lacks, or "". It checks only the replicas to which the operator had sent FAILOVER before the manual promotion. Such a
// target may have been primary briefly, without being recorded as the last primary.
func (v *view) earlierTargetThatMayBeAhead(promoted *ag.Replica, entry ag.ManualPromotion) string {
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
		if wasManual || v.isProvenToHaveAllCommitsOf(promoted, name, entry) {
			continue
		}

		// The target is cleared only if its log can be compared, and the promoted replica is not behind it.
		target := v.snapshot.Find(name)
		if !v.respondsOnOwnVolume(target) || promoted.IsBehind(target) || positionsAreIncomparable(promoted, target) {
			return name
		}
	}

	return ""
}

// isProvenToHaveAllCommitsOf reports whether the manually promoted replica is proven to have every commit that the old
// primary has acknowledged.
//
// Each commit waits for a required number of secondaries. If the old primary had fewer than that besides the promoted
// replica, every commit needed the promoted replica.
func (v *view) isProvenToHaveAllCommitsOf(promoted *ag.Replica, oldPrimaryName string, entry ag.ManualPromotion) bool {
	requiredSecondaries := int(v.authority.CommitRule.RequiredSecondaries)
	if oldPrimary := v.snapshot.Find(oldPrimaryName); isReachable(oldPrimary) {
		requiredSecondaries = min(requiredSecondaries, int(oldPrimary.Local.RequiredToCommit))
	}

	otherReplicas := withoutName(withoutName(v.authority.CommitRule.Names(), oldPrimaryName), promoted.Name)
	if len(otherReplicas) < requiredSecondaries && v.countsInElection(promoted) {
		return true // The group has too few other replicas.
	}

	// There are enough other replicas, so count those that can really have committed with the old primary. That needs a
	// sequence number that is certainly from before the manual promotion.
	if entry.SequenceBefore <= 0 || !sequenceShowsPromotion(promoted, entry) {
		return false
	}

	return len(v.possibleCommitPartners(promoted, oldPrimaryName, entry)) < requiredSecondaries
}

// sequenceShowsPromotion reports whether the replica's sequence number shows its manual promotion. Part of the number
// counts promotions, and that count must have risen since the number in the Lease entry.
func sequenceShowsPromotion(promoted *ag.Replica, entry ag.ManualPromotion) bool {
	return promotionCount(promoted.Local.Sequence) > promotionCount(entry.SequenceBefore)
}

// possibleCommitPartners returns the synchronous replicas with which the old primary may have committed without the
// manually promoted replica.
//
// To commit without that replica, the old primary first had to change its configuration (FG 5.1). So a partner has a
// higher sequence number than the promoted replica had while it was synchronized. A replica whose number cannot be
// checked counts too.
func (v *view) possibleCommitPartners(promoted *ag.Replica, oldPrimaryName string, entry ag.ManualPromotion) []string {
	var partners []string

	for _, name := range v.authority.CommitRule.Names() {
		if name == oldPrimaryName || name == promoted.Name {
			continue
		}

		replica := v.snapshot.Find(name)
		if !v.respondsOnOwnVolume(replica) || replica.Local.Sequence > entry.SequenceBefore {
			partners = append(partners, name)
		}
	}

	return partners
}

// missingEvidenceText names the other replicas that do not respond with trusted data. They might show whether the old
// primary has committed without the manually promoted replica. The text is appended to a message.
func (v *view) missingEvidenceText(promoted *ag.Replica, oldPrimaryName string) string {
	text := ""

	for _, name := range v.authority.CommitRule.Names() {
		if name == oldPrimaryName || name == promoted.Name {
			continue
		}

		if refused := v.whyNotOnOwnVolume(v.snapshot.Find(name)); refused.applies() {
			text += fmt.Sprintf(", and %s, which might tell, does not count as an answer (%s)", name, refused.why)
		}
	}

	return text
}

// lastPrimaryHasFollowed reports whether the last primary has become a secondary of the manually promoted replica. It
// then has the same sequence number, and each of its databases is on the same recovery fork, the branch of the log that
// began with the promotion.
func lastPrimaryHasFollowed(lastPrimary, promoted *ag.Replica, entry ag.ManualPromotion) bool {
	if lastPrimary.Local.Sequence != promoted.Local.Sequence || len(promoted.Local.Databases) == 0 {
		return false
	}

	// Equal numbers prove something only if the number is known to come from the manual promotion.
	if entry.SequenceBefore <= 0 || !sequenceShowsPromotion(promoted, entry) {
		return false
	}

	for _, db := range promoted.Local.Databases {
		copyOnLastPrimary := findDatabase(lastPrimary.Local.Databases, db.Name)
		if copyOnLastPrimary == nil || db.RecoveryFork == "" || copyOnLastPrimary.RecoveryFork != db.RecoveryFork {
			return false
		}
	}

	return true
}

// lastPrimaryIsDead reports whether the last primary still holds the Lease, is proven to have stopped, and has not come
// back.
func (v *view) lastPrimaryIsDead() bool {
	return v.authority.Holder.Replica == v.authority.LastPrimary &&
		v.proofOfDeath(v.authority.Holder) != "" &&
		!isReachable(v.snapshot.Find(v.authority.LastPrimary))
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
