package decide

import (
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/repair"
)

// whyCopiesAreNeeded returns why the replica's copies must not be discarded, or "". No automatic step may discard what
// could be the only copy of an acknowledged commit (I4). The primary has all such commits, unless there was a forced
// failover, or the replica has a later configuration that no promotion by the operator explains.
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

// wroteNothingMissingOn reports whether a replica whose configuration is later than the primary's is proven to have
// acknowledged no commit under that configuration that the primary lacks.
//
// Such a commit would have waited for as many secondaries as that configuration requires. So there are two proofs: the
// primary was one of those secondaries, or too few replicas can have followed for any commit to be acknowledged.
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

// countPossibleFollowersOf counts the synchronous replicas that may have been secondaries under the configuration of
// the replica that is ahead of the primary.
func (v *view) countPossibleFollowersOf(ahead, primary *ag.Replica) int {
	sequenceBefore := v.recordedSequence(ahead.Name)
	if sequenceBefore > primary.Local.Sequence {
		sequenceBefore = 0 // The recorded number is not from before the replica got ahead.
	}

	// If the primary had followed, its own promotion would be the later one.
	primaryIsEarlier := promotionCount(primary.Local.Sequence) > 0 && primary.Local.Sequence < ahead.Local.Sequence

	followers := 0
	ruledOut := 0

	for _, name := range v.authority.Rule.Names() {
		member := v.snapshot.Find(name)
		isTrusted := v.whyNotOnOwnVolume(member).isZero()

		switch {
		case name == ahead.Name:
		case name == primary.Name && primaryIsEarlier && isTrusted:
		case !isTrusted:
			followers++ // Nothing shows that it has not followed.
		case promotionCount(member.Local.Sequence) < promotionCount(ahead.Local.Sequence),
			member.Local.Sequence <= sequenceBefore:
			ruledOut++ // Its configuration is from before that promotion (FG 5.1).
		default:
			followers++
		}
	}

	if ahead.Mode == ag.ModeConfigurationOnly && ruledOut == 0 && followers > 0 {
		followers-- // A witness cannot have been the primary of that configuration, so one of these replicas was.
	}

	return followers
}

// allCommitsWaitedFor reports whether, under the configuration of the replica that is ahead, every commit waits for all
// other synchronous replicas, and the primary is one of them and still on its recorded volume. The primary then has
// every commit that was acknowledged there: it had them before its promotion, and has followed no other replica since.
func (v *view) allCommitsWaitedFor(ahead, primary *ag.Replica) bool {
	synchronous := 0
	includesPrimary := false

	for _, configured := range ahead.Local.Configured {
		if configured.Mode == ag.ModeSynchronous {
			synchronous++
			includesPrimary = includesPrimary || isSameServer(configured.Server, primary.Name)
		}
	}

	secondaries := max(synchronous, len(v.authority.Rule.Set)) - 1
	waitsForAll := ahead.Mode == ag.ModeSynchronous &&
		secondaries > 0 &&
		int(ahead.Local.RequiredToCommit) >= secondaries

	return waitsForAll && includesPrimary && v.whyNotOnOwnVolume(primary).isZero()
}
