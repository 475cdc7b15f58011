package decide

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/repair"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// A self-promotion takes the primary offline and promotes it again. It loses no data, and gives the primary a newer
// configuration, which can unblock its commits.

const (
	// configurationCommitTimeout is how long a change of the group's configuration may wait for a quorum before it
	// counts as stuck (FG 5.4).
	configurationCommitTimeout = 60 * second
	// selfPromotionTimeout is the shorter limit that applies right after a self-promotion. A change that waits this
	// long again shows that the self-promotion has not helped.
	selfPromotionTimeout = 10 * second
	// followTimeout is how long a replica that was passed over may take to follow the primary after it was told to.
	followTimeout = 30 * second
	// selfPromotionPause is the pause after the first self-promotion that has not helped. It doubles with each further
	// one.
	selfPromotionPause = 5 * time.Minute
	// maxSelfPromotions is how many self-promotions the operator tries in a row.
	maxSelfPromotions = 3
	// selfPromotionWindow is how long a self-promotion counts toward that limit and that pause.
	selfPromotionWindow = 2 * time.Hour
	// repairStepsBeforeSelfPromotion is how many repair steps are tried first on a replica that does not follow. By
	// then it was re-seated, and its endpoint and the primary's were restarted once.
	repairStepsBeforeSelfPromotion = repair.StepsThroughFirstRound
)

// ruleSelfPromotion promotes the primary again if its commits are blocked, because a change of the configuration has no
// quorum or because its secondaries do not follow it. The primary acknowledges nothing then, so nothing is lost.
//
// A self-promotion helps in two cases. With two replicas and k = 0 recorded, it needs no other replica (FG 11 no. 34).
// And where a majority responds but does not follow, the primary may have learned of a later promotion and no longer
// trust its own. In all other cases the rule only reports the block, with the command that ends it.
func ruleSelfPromotion(v *view, d *draft) bool {
	primary := v.confirmedPrimary()
	if primary == nil || !v.policy.External {
		return false
	}

	rolesAreUnsettled := v.authority.Operation != nil || len(v.authority.Unfenced) > 0 || v.manualPromotionIsOpen()
	if rolesAreUnsettled {
		return false
	}

	cause, whyItHelps := v.causeForSelfPromotion(primary)
	if cause == "" {
		if v.waitsAfterSelfPromotion(primary) {
			v.reportBlockedCommits(d, primary, fmt.Sprintf(
				"a configuration change is waiting for quorum again, and promoting it %s has not helped",
				timesMoreText(v.recentSelfPromotions()),
			))
		}

		return false
	}

	if whyItHelps == "" || !v.policy.AutoFailover {
		v.reportBlockedCommits(d, primary, cause)
		return false
	}

	if v.holdBackSelfPromotion(d, primary, cause) {
		return false
	}

	return v.startSelfPromotion(d, primary, ag.OperationSwitchover, cause+": "+whyItHelps, nil)
}

// causeForSelfPromotion returns what blocks the primary's commits, or "". whyItHelps says why a self-promotion can end
// that, and is "" if it cannot.
func (v *view) causeForSelfPromotion(primary *ag.Replica) (cause, whyItHelps string) {
	unfollowingMajority := v.unfollowingMajorityText(primary)

	if v.configurationCommitIsStuck(primary) {
		cause = fmt.Sprintf("a configuration change has waited for quorum for more than %s",
			humanize.Duration(configurationCommitTimeout))

		return cause, cmp.Or(v.whySelfPromotionNeedsNoOther(), unfollowingMajority)
	}

	if unfollowingMajority != "" && v.noSecondaryIsConnected(primary) {
		cause = fmt.Sprintf("no secondary follows, and commits wait (k=%d)", primary.Local.RequiredToCommit)
		return cause, unfollowingMajority
	}

	if v.passedOverReplicaDoesNotFollow(primary) {
		whyItHelps = cmp.Or(unfollowingMajority, v.whySelfPromotionCanSucceed(primary))
		if whyItHelps != "" {
			cause = "replicas that were promoted manually, or not chosen in a forced failover, never follow, " +
				"and may have told it of later configuration changes"

			return cause, whyItHelps
		}
	}

	return "", ""
}

// holdBackSelfPromotion limits how often a self-promotion that has not helped is repeated. It reports whether the next
// one must wait, or is not tried at all, and then adds a block.
func (v *view) holdBackSelfPromotion(d *draft, primary *ag.Replica, cause string) bool {
	attempts := v.recentSelfPromotions()
	if attempts == 0 {
		return false
	}

	pause := selfPromotionPause << (attempts - 1)

	remaining := pause - timeBetween(v.input.Memory.LastRoleChangeAt, v.now)
	if v.anyWasPassedOver(primary) {
		remaining = 0 // The next self-promotion is certain to help, so it need not wait.
	}

	hasAttemptsLeft := attempts < maxSelfPromotions
	if hasAttemptsLeft && remaining <= 0 {
		return false
	}

	v.reportBlockedCommits(d, primary,
		fmt.Sprintf("%s, and promoting it %s has not helped", cause, timesMoreText(attempts)))

	if hasAttemptsLeft {
		d.checkAgainIn(remaining, "the next attempt to promote %s again", primary.Name)
	}

	return true
}

// reportBlockedCommits adds a block that says what the primary's commits wait for, and which command ends the wait.
func (v *view) reportBlockedCommits(d *draft, primary *ag.Replica, cause string) {
	until := cmp.Or(v.missingVotersText(primary), "its secondaries follow it again")

	d.addBlock(ag.ReasonCommitPending, "", primary.Name,
		"%s: commits are blocked until %s%s. If they cannot come back, promote the current primary again, "+
			"which loses no data although it needs the flag: %s",
		cause, until, disconnectedText(v.policy, v.snapshot, primary), v.commands().ForceFailover(primary.Name))
}

func timesMoreText(n int) string {
	if n == 1 {
		return "once more"
	}

	return fmt.Sprintf("%d more times", n)
}

// configurationCommitIsStuck reports whether a change of the group's configuration has waited too long for a quorum.
func (v *view) configurationCommitIsStuck(primary *ag.Replica) bool {
	return primary.Local.CommitPendingFor >= configurationCommitTimeout
}

// waitsAfterSelfPromotion reports whether the primary has just been promoted again, and a change of the configuration
// waits for a quorum as it did before.
func (v *view) waitsAfterSelfPromotion(primary *ag.Replica) bool {
	justPromotedAgain := v.recentSelfPromotions() > 0 &&
		timeBetween(v.input.Memory.LastRoleChangeAt, v.now) < 2*configurationCommitTimeout

	return justPromotedAgain && primary.Local.CommitPendingFor >= selfPromotionTimeout
}

// acknowledgesNothing reports whether the primary's commits may be blocked in a way that a self-promotion can end. It
// covers every case in which [view.reportBlockedCommits] suggests that command, so that the request is accepted.
func (v *view) acknowledgesNothing(primary *ag.Replica) bool {
	if v.configurationCommitIsStuck(primary) || v.noSecondaryIsConnected(primary) {
		return true
	}

	return v.passedOverReplicaDoesNotFollow(primary) || v.waitsAfterSelfPromotion(primary)
}

// noSecondaryIsConnected reports whether the primary shows every synchronous secondary as disconnected, and that blocks
// its commits. It blocks them if they wait for a secondary, or if the primary may have learned of a later promotion.
func (v *view) noSecondaryIsConnected(primary *ag.Replica) bool {
	commitsNeedSecondary := primary.Local.RequiredToCommit >= 1
	if !commitsNeedSecondary && !v.mayKnowOfLaterPromotion(primary) {
		return false
	}

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]

		mayBeConnected := replica.Remote == nil || replica.Remote.Connected
		if replica.Name != primary.Name && replica.Mode == ag.ModeSynchronous && mayBeConnected {
			return false
		}
	}

	return true
}

// mayKnowOfLaterPromotion reports whether a replica may have told the primary of a later promotion, after which the
// primary's commits wait forever.
func (v *view) mayKnowOfLaterPromotion(primary *ag.Replica) bool {
	return slices.ContainsFunc(v.snapshot.Replicas, func(replica ag.Replica) bool {
		if !isReachable(&replica) {
			return false
		}

		// Only the Lease record still shows the later configuration of a replica that has rejoined since.
		wasAhead := v.recordedSequence(replica.Name) > primary.Local.Sequence

		return repair.IsAheadOfPrimary(&replica, primary) || wasAhead || v.currentReplicaCannotFollow(&replica, primary)
	})
}

// currentReplicaCannotFollow reports whether a synchronous replica with the primary's current configuration stays
// RESOLVING after a whole round of repair steps, although it is not known to be cut off. After the Lease was lost, that
// is the only remaining sign that the replica once had the configuration of a later promotion.
func (v *view) currentReplicaCannotFollow(replica, primary *ag.Replica) bool {
	if !v.hadRoundOfRepairs(replica) || !v.isUnchecked(replica) {
		return false
	}

	isCurrent := replica.Mode == ag.ModeSynchronous && replica.Local.Sequence == primary.Local.Sequence

	return isCurrent && replica.Local.Role == ag.RoleResolving && !repair.IsCutOff(replica, primary)
}

// hadRoundOfRepairs reports whether the replica is still being repaired after the steps that precede a self-promotion.
func (v *view) hadRoundOfRepairs(replica *ag.Replica) bool {
	recovery := v.input.Memory.Recovery(replica.Name)
	return recovery != nil && recovery.Attempts >= repairStepsBeforeSelfPromotion
}

// whySelfPromotionNeedsNoOther returns why a self-promotion succeeds without any other replica, or "" if it needs one.
func (v *view) whySelfPromotionNeedsNoOther() string {
	if len(v.authority.Rule.Set) == 2 && v.witnessReplica() == nil && v.authority.Rule.K == 0 {
		return "with two replicas and no required secondary it needs no other replica"
	}

	return ""
}

// unfollowingMajorityText says how many replicas respond and still do not follow the primary after a round of repair
// steps. It returns "" unless they form a majority with the primary.
func (v *view) unfollowingMajorityText(primary *ag.Replica) string {
	doesNotFollow := func(replica *ag.Replica) bool {
		// A replica that was ahead of the primary counts at once. It has rejoined since, with the primary's number.
		return v.hadRoundOfRepairs(replica) || v.recordedSequence(replica.Name) > primary.Local.Sequence
	}

	return v.respondingMajorityText(primary, "%d of %d replicas answer and do not follow it", doesNotFollow)
}

// whySelfPromotionCanSucceed returns why a self-promotion would get the votes that it needs, or "". It does not matter
// whether the voters follow the primary now.
func (v *view) whySelfPromotionCanSucceed(primary *ag.Replica) string {
	if why := v.whySelfPromotionNeedsNoOther(); why != "" {
		return why
	}

	return v.respondingMajorityText(primary, "%d of %d replicas answer", func(*ag.Replica) bool { return true })
}

// respondingMajorityText counts the other voters that respond, would take part in a self-promotion and pass the filter.
// A voter that was passed over need not pass the filter. If they form a majority with the primary, it returns format
// filled with their number and the number of all other voters. Otherwise it returns "".
func (v *view) respondingMajorityText(primary *ag.Replica, format string, filter func(*ag.Replica) bool) string {
	others := 0
	responding := 0

	for _, voter := range v.votingReplicas() {
		if voter.Name == primary.Name {
			continue
		}

		others++

		if !hasOtherRole(voter) || voter.Local.Role == ag.RoleNone {
			continue
		}

		isNotAhead := voter.Local.Sequence <= primary.Local.Sequence
		if (isNotAhead && filter(voter)) || v.wasPassedOver(voter, primary) {
			responding++
		}
	}

	// The primary is a voter too, and votes for itself.
	majority := (others+1)/2 + 1
	if others == 0 || responding+1 < majority {
		return ""
	}

	return fmt.Sprintf(format, responding, others)
}

// wasPassedOver reports whether a person has chosen the primary over this replica, and the replica's configuration
// still looks newer. Two promotions that knew nothing of each other can have the same promotion count. The replica with
// more changes since then never follows the other one, until that one is promoted again.
func (v *view) wasPassedOver(replica, primary *ag.Replica) bool {
	// Asynchronous replicas and witnesses are never recorded as stale.
	mayBeLeftBehind := slices.Contains(v.authority.Stale, replica.Name) || replica.Mode != ag.ModeSynchronous
	samePromotionCount := promotionCount(replica.Local.Sequence) == promotionCount(primary.Local.Sequence)

	return mayBeLeftBehind && samePromotionCount && replica.Local.Sequence > primary.Local.Sequence
}

// anyWasPassedOver reports whether [view.wasPassedOver] holds for any replica. A self-promotion is certain to end that.
func (v *view) anyWasPassedOver(primary *ag.Replica) bool {
	return slices.ContainsFunc(v.snapshot.Replicas, func(r ag.Replica) bool { return v.wasPassedOver(&r, primary) })
}

// passedOverReplicaDoesNotFollow reports whether a replica has not followed the primary for a while although it was
// told to, after it was passed over, or was promoted manually and has rejoined. It may have told the primary of its
// own sequence number. The primary then acknowledges nothing, although no system view shows that anything waits.
func (v *view) passedOverReplicaDoesNotFollow(primary *ag.Replica) bool {
	return slices.ContainsFunc(v.snapshot.Replicas, func(replica ag.Replica) bool {
		recovery := v.input.Memory.Recovery(replica.Name)
		if recovery == nil || timeBetween(recovery.Since, v.now) < followTimeout {
			return false
		}

		if v.wasPassedOver(&replica, primary) && recovery.Attempts > 0 {
			return true
		}

		_, promotedManually := v.recordedManualPromotion(replica.Name)

		return promotedManually && hasOtherRole(&replica) && v.hadRoundOfRepairs(&replica)
	})
}

// missingVotersText completes "commits are blocked until" with the voters that are not connected to the primary. It
// returns "" if all are connected.
func (v *view) missingVotersText(primary *ag.Replica) string {
	var missing []string
	for _, voter := range v.votingReplicas() {
		if voter.Name != primary.Name && !isConnectedToPrimary(voter) {
			missing = append(missing, voter.Name)
		}
	}

	if len(missing) == 0 {
		return ""
	}

	return "enough of " + strings.Join(missing, ", ") + " follow it again"
}

// isConnectedToPrimary reports whether the primary shows the replica as connected.
func isConnectedToPrimary(replica *ag.Replica) bool {
	return replica.Remote != nil && replica.Remote.Connected
}

// recentSelfPromotions counts how many of the newest role changes in a row were self-promotions of the last primary,
// within selfPromotionWindow.
func (v *view) recentSelfPromotions() int {
	count := 0
	for _, change := range v.input.Memory.History {
		keptPrimary := change.From == change.To && change.To == v.authority.LastPrimary
		isRecent := timeBetween(change.CompletedAt, v.now) <= selfPromotionWindow

		// An automatic change that keeps the primary is a failover after its restart, not a self-promotion.
		if !keptPrimary || change.Kind == ag.ChangeAutomatic || !isRecent {
			break
		}

		count++
	}

	return count
}

// startSelfPromotion records the operation and takes the primary offline, in order to promote it again. The primary
// keeps the Lease throughout.
func (v *view) startSelfPromotion(
	d *draft,
	primary *ag.Replica,
	kind ag.OperationKind,
	cause string,
	request *ag.Request,
) bool {
	name := primary.Name

	next := v.authority.Clone()
	next.Operation = v.newOperation(kind, ag.PhaseDemoting, name, name, cause, v.policy.SwitchoverMax, request)

	d.addAction(ag.Swap{
		Next:   next,
		Why:    fmt.Sprintf("%s is promoted again: %s", name, cause),
		Result: v.runningResult(next.Operation),
	})
	d.addEvent(ag.EventNormal, ag.EventRequested, "Promoting the current primary %s again: %s", name, cause)
	v.demotePrimary(d, primary, "to be promoted again")

	return true
}

// isSelfPromotion reports whether the operation's target is the replica that was the primary before it.
func isSelfPromotion(op *ag.Operation) bool { return op.From != "" && op.From == op.Target }

// completeSelfPromotion promotes the primary again once it is offline. No other replica was told to become PRIMARY
// meanwhile, so there is nothing to compare.
func (v *view) completeSelfPromotion(d *draft, op *ag.Operation, primary *ag.Replica) bool {
	if v.awaitEarlierHolders(d, primary) {
		return true
	}

	next := v.authority.Clone()
	next.Unfenced = nil
	next.Operation = v.withStep(op, ag.PhasePromoting, "%s is offline; promote it again", primary.Name)
	v.extendDeadline(op, next.Operation)

	// Only a replica that was promoted manually can have commits that the primary lacks.
	promotion := v.promotionStatement(op, &next, primary)
	promotion.Lossless = len(v.authority.Manual) == 0

	if op.Kind == ag.OperationForced {
		v.markAllStaleExcept(&next, primary)
		next.Manual = nil // A person has chosen the primary over the replicas that were promoted manually.
	}

	d.addAction(ag.Swap{Next: next, Why: primary.Name + " is offline and is promoted again"})
	d.addAction(promotion)
	d.addEvent(ag.EventNormal, ag.EventPromoted, "Promoting %s (epoch %d)", primary.Name, v.authority.Epoch)
	d.checkAgainSoon("%s to become PRIMARY", primary.Name)

	return true
}
