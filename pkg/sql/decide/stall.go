package decide

import (
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// A primary that has learned of a later promotion lets its commits wait forever, and no system view says why. The
// replica that told it may be gone before the operator has seen it. This file recognizes such a primary by its behavior
// alone: its commits stall, and nothing that they need is missing.

const (
	// unexplainedStallTimeout is how long commits must be seen to stall without a visible cause before they count as
	// blocked. It is three times the default timeout after which SQL Server stops waiting for a lost secondary.
	unexplainedStallTimeout = 30 * second
	// stallRetention is how long a stall still counts after a pass last saw it. A stall is visible only while a client
	// waits, and clients pause between their attempts.
	stallRetention = time.Minute
)

// observeUnexplainedStall returns since when the primary's commits stall without a visible cause, for the next pass. It
// returns the zero value if they do not. hasUnacknowledgedLog says that a secondary has not confirmed all of the log.
func (v *view) observeUnexplainedStall(primary *ag.Replica, hasUnacknowledgedLog bool) ag.Stall {
	waitsForQuorum := primary.Local.CommitPendingFor > 0
	lacksSecondaries := v.whyCommitsWait(primary) != ""

	if waitsForQuorum || lacksSecondaries || hasUnacknowledgedLog {
		return ag.Stall{}
	}

	stall := v.ongoingStall(primary)
	if !commitIsStalled(primary, v.watch.SlowLog) {
		return stall
	}

	now := v.input.Clock.Ended
	if stall == (ag.Stall{}) {
		stall = ag.Stall{FirstSeen: now, Sequence: primary.Local.Sequence}
	}

	stall.LastSeen = now

	return stall
}

// ongoingStall returns the stall that earlier passes saw, or the zero value if the primary has made progress since.
func (v *view) ongoingStall(primary *ag.Replica) ag.Stall {
	stall := v.watch.Stall

	// A primary that has learned of a later promotion cannot change the group's configuration any more.
	if stall.Sequence != primary.Local.Sequence || v.timeSince(stall.LastSeen) > stallRetention {
		return ag.Stall{}
	}

	// A growing log usually means that commits complete. The exception is a commit that waits although no secondary is
	// connected: new clients then write to the log too, before their own commits stall.
	logHasGrown := v.watch.SlowLog != logEndsText(primary)
	waitsAlone := primary.Local.CommitWait >= slowCommitThreshold && !v.anySynchronousSecondaryIsConnected(primary)

	if logHasGrown && !waitsAlone {
		return ag.Stall{}
	}

	return stall
}

// commitsStallWithoutCause reports whether the primary's commits have stalled for so long without a visible cause that
// the primary has probably learned of a later promotion.
func (v *view) commitsStallWithoutCause(primary *ag.Replica) bool {
	stall := v.ongoingStall(primary)
	return stall.LastSeen-stall.FirstSeen >= unexplainedStallTimeout
}

// selfPromotionForStall is [view.causeForSelfPromotion] for commits that stall without a visible cause.
func (v *view) selfPromotionForStall(primary *ag.Replica) (cause, whyItHelps string) {
	cause = fmt.Sprintf("commits have stalled for more than %s without a visible cause, "+
		"as they do after another replica was promoted manually", humanize.Duration(unexplainedStallTimeout))

	// The commits may wait for the disk of a connected secondary, which no promotion helps. So a person decides.
	if v.anySynchronousSecondaryIsConnected(primary) {
		return cause, ""
	}

	return cause, v.whySelfPromotionCanSucceed(primary)
}

// anySynchronousSecondaryIsConnected reports whether the primary shows a synchronous secondary as connected.
func (v *view) anySynchronousSecondaryIsConnected(primary *ag.Replica) bool {
	return slices.ContainsFunc(v.snapshot.Replicas, func(replica ag.Replica) bool {
		return replica.Name != primary.Name && replica.Mode == ag.ModeSynchronous && isConnectedToPrimary(&replica)
	})
}
