package decide

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/repair"
)

// whyCopiesAreNeeded returns why the replica's database copies must not be discarded, or "". No automatic step may
// discard what could be the only copy of an acknowledged commit (I4).
//
// Normally the primary has every such commit. There are two exceptions: a forced failover has left the replica behind,
// or the replica may have been promoted manually.
func (v *view) whyCopiesAreNeeded(replica, primary *ag.Replica) string {
	if v.omits(ag.RuleKeepLostCommits) {
		return ""
	}

	if v.mayHoldLostCommits(replica) {
		return fmt.Sprintf("another replica was forced to primary, and what that has lost may be on %s alone. "+
			"When you need nothing on it: %s",
			replica.Name, v.commands().Reinit(replica.Name))
	}

	if replica.Mode == ag.ModeConfigurationOnly && replica.Local.Sequence <= v.recordedSequence(replica.Name) {
		// A witness has no data, and its sequence number is recorded. It is ahead only because of a forced failover.
		return ""
	}

	// A promotion raises the sequence number. If the replica's number is above the primary's, and no FAILOVER of the
	// operator accounts for that, a person may have promoted the replica.
	isUnexplainedAhead := repair.IsAheadOfPrimary(replica, primary) && !v.sequenceIsExplained(replica)
	if isUnexplainedAhead && !v.wroteNothingMissingOn(replica, primary) {
		return fmt.Sprintf("no promotion of the record explains its configuration (sequence number %d, "+
			"the primary's %d): it may have been promoted manually, and hold what the primary does not. "+
			"If you need nothing on it: %s. To keep it instead%s",
			replica.Local.Sequence, primary.Local.Sequence,
			v.commands().Reinit(replica.Name), v.forceAdvice(replica.Name))
	}

	return ""
}

// wroteNothingMissingOn reports whether the primary is proven to have every commit that the replica ahead may have
// acknowledged. That replica has a later configuration than the primary, so it may have been a primary itself.
//
// Its commits would have waited for RequiredToCommit secondaries. So either of two facts is enough: the present primary
// was always one of those secondaries, or there were too few secondaries for any commit to be acknowledged.
func (v *view) wroteNothingMissingOn(ahead, primary *ag.Replica) bool {
	if ahead.Mode == ag.ModeAsynchronous {
		return false // As a primary, an asynchronous replica waits for no secondary (FG 4.8).
	}

	_, promotedManually := v.recordedManualPromotion(ahead.Name)
	if !promotedManually && v.allCommitsWaitedFor(ahead, primary) {
		return true
	}

	return v.countPossibleFollowersOf(ahead, primary) < int(ahead.Local.RequiredToCommit)
}

// countPossibleFollowersOf returns how many synchronous replicas may have been secondaries of the replica ahead, whose
// configuration is later than the primary's. A replica is counted unless something shows that it never had that
// configuration.
func (v *view) countPossibleFollowersOf(ahead, primary *ag.Replica) int {
	sequenceBefore := v.recordedSequence(ahead.Name)
	if sequenceBefore > primary.Local.Sequence {
		sequenceBefore = 0 // The recorded number is not from before the replica got ahead.
	}

	// Had the primary followed that configuration, its own promotion would have raised its sequence number above it. A
	// lower number therefore shows that the primary did not follow.
	primaryIsEarlier := promotionCount(primary.Local.Sequence) > 0 && primary.Local.Sequence < ahead.Local.Sequence

	followers := 0
	ruledOut := 0

	for _, name := range v.authority.CommitRule.Names() {
		member := v.snapshot.Find(name)
		isTrusted := v.respondsOnOwnVolume(member)

		switch {
		case name == ahead.Name:
			// A replica is not its own secondary.
		case name == primary.Name && primaryIsEarlier && isTrusted:
			// The primary did not follow, as explained above.
		case !isTrusted:
			followers++ // It is unreachable or its data cannot be trusted, so it may have followed.
		case promotionCount(member.Local.Sequence) < promotionCount(ahead.Local.Sequence),
			member.Local.Sequence <= sequenceBefore:
			ruledOut++ // Its configuration is from before the other replica got ahead (FG 5.1).
		default:
			followers++
		}
	}

	if ahead.Mode == ag.ModeConfigurationOnly && ruledOut == 0 && followers > 0 {
		// A witness cannot have been the primary of that configuration. So one of the counted replicas was the
		// primary, and not a secondary.
		followers--
	}

	return followers
}

// allCommitsWaitedFor reports whether every commit on the replica ahead had to wait for the present primary. The
// replica ahead has a later configuration than the primary. That configuration must make commits wait for all other
// synchronous replicas, and list the primary as one of them.
//
// If the primary is still on its recorded volume, it has all those commits: it had them before its promotion, and has
// followed no other replica since.
func (v *view) allCommitsWaitedFor(ahead, primary *ag.Replica) bool {
	synchronous := 0
	includesPrimary := false

	for _, configured := range ahead.Local.ConfiguredReplicas {
		if configured.Mode == ag.ModeSynchronous {
			synchronous++
			includesPrimary = includesPrimary || isSameServer(configured.Server, primary.Name)
		}
	}

	// The configuration and the Lease may list different replicas. The larger number makes the stricter test.
	secondaries := max(synchronous, len(v.authority.CommitRule.Members)) - 1
	waitsForAll := ahead.Mode == ag.ModeSynchronous &&
		secondaries > 0 &&
		int(ahead.Local.RequiredToCommit) >= secondaries

	return waitsForAll && includesPrimary && v.respondsOnOwnVolume(primary)
}
