package decide

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// A primary that has learned of a later promotion lets its commits wait forever, and no system view says why. The
// replica that told it may be gone before the operator has seen it. This file recognizes such a primary by its behavior
// alone: its commits wait for secondaries (a stall), although nothing that they need is missing.
//
// Lock waits and the primary's own log position are no evidence here. Sessions wait for locks on any healthy server,
// and a primary may report the position of its slowest secondary.

const (
	// unexplainedStallTimeout is how long a stall must last before commits count as blocked. It is three times the
	// default timeout after which SQL Server stops waiting for a lost secondary.
	unexplainedStallTimeout = 30 * second
	// minStallSightings is how many passes must have seen a commit wait. One pass can be mistaken, because it reads the
	// wait a moment before the state that explains it.
	minStallSightings = 2
)

// observeUnexplainedStall tracks a stall: commits wait on the primary, although nothing that they need is missing. It
// returns the updated record of the stall for the next pass, or the zero value if there is no stall.
// hasUnacknowledgedLog says that a secondary has not confirmed all of the primary's log.
func (v *view) observeUnexplainedStall(primary *ag.Replica, hasUnacknowledgedLog bool) ag.Stall {
	// A wait with a visible cause is no stall.
	waitsForQuorum := primary.Local.CommitPendingFor > 0
	lacksSecondaries := v.whyCommitsWait(primary).sentence != ""

	if waitsForQuorum || lacksSecondaries || hasUnacknowledgedLog {
		return ag.Stall{}
	}

	stall := v.ongoingStall(primary)

	// This pass counts as a sighting only if a commit is waiting now, and the end of that wait would be visible.
	progress, canSeeProgress := v.replicationProgress(primary)
	if primary.Local.CommitWait < slowCommitThreshold || !canSeeProgress {
		return stall
	}

	if stall.Sightings == 0 {
		stall = ag.Stall{Since: v.input.Clock.Ended, Progress: progress}
	}

	stall.Sightings = min(stall.Sightings+1, minStallSightings)

	return stall
}

// ongoingStall returns the stall that earlier passes saw, or the zero value if the primary has made progress since.
// A stall does not end merely because no commit waits now: the clients may have given up.
func (v *view) ongoingStall(primary *ag.Replica) ag.Stall {
	if progress, _ := v.replicationProgress(primary); progress != v.watchSoFar.Stall.Progress {
		return ag.Stall{}
	}

	return v.watchSoFar.Stall
}

// replicationProgress returns a fingerprint that changes whenever a waiting commit can have completed. It consists of
// the secondaries' log positions, which advance when they acknowledge a commit, and the primary's sequence number,
// which rises when it stops waiting for a lost secondary.
//
// isKnown is false if the primary does not show the log position of a connected secondary.
func (v *view) replicationProgress(primary *ag.Replica) (progress string, isKnown bool) {
	parts := []string{fmt.Sprint(primary.Local.Sequence)}

	for _, secondary := range v.connectedSynchronousSecondaries(primary) {
		if len(secondary.SeenByPrimary.Databases) == 0 {
			return "", false
		}

		for _, db := range secondary.SeenByPrimary.Databases {
			if db.HardenedLSN == "" {
				return "", false
			}

			parts = append(parts, secondary.Name+"/"+db.Name+"/"+db.HardenedLSN)
		}
	}

	slices.Sort(parts)

	return strings.Join(parts, " "), true
}

// commitsStallWithoutCause reports whether the primary's commits have waited for a long time without a visible cause. A
// primary behaves like that once it has learned that another replica was promoted after it.
func (v *view) commitsStallWithoutCause(primary *ag.Replica) bool {
	stall := v.ongoingStall(primary)
	return stall.Sightings >= minStallSightings && v.timeSince(stall.Since) >= unexplainedStallTimeout
}

// describeUnexplainedStall returns two texts for a primary whose commits wait without a visible cause. cause
// describes the problem. whyItHelps says why the operator may take the primary offline and promote it
// again, and is "" if a person must decide.
func (v *view) describeUnexplainedStall(primary *ag.Replica) (cause, whyItHelps string) {
	cause = fmt.Sprintf("commits have stalled for more than %s without a visible cause, "+
		"as they do after another replica was promoted manually", humanize.Duration(unexplainedStallTimeout))

	// The commits may wait for the disk of a connected secondary, which no promotion helps.
	if len(v.connectedSynchronousSecondaries(primary)) > 0 {
		return cause, ""
	}

	return cause, v.whySelfPromotionCanSucceed(primary)
}

// reportStallAfterManualPromotion tells a person how to unblock the primary's commits if a replica that was promoted
// manually no longer responds. Only that replica could show whether it has commits of its own.
func (v *view) reportStallAfterManualPromotion(d *draft, primary *ag.Replica) {
	standsStill := func(entry ag.Unacknowledged) bool { return v.timeSince(entry.Since) >= unexplainedStallTimeout }
	waitsForLog := v.watchSoFar.SlowCommitPassesLeft > 0 &&
		slices.ContainsFunc(v.watchSoFar.Unacknowledged, standsStill)

	cause, _ := v.causeForSelfPromotion(primary)
	if !v.policy.IsClusterTypeExternal || (cause == "" && !waitsForLog) {
		return
	}

	for _, entry := range v.authority.ManualPromotions {
		if !isReachable(v.snapshot.Find(entry.Replica)) {
			d.addExplainedBlock(ag.ReasonCommitPending, noSafetyRule, primary.Name,
				explainf("%s was promoted manually, and does not respond: commits are blocked until it is back",
					entry.Replica).with(
					instruct("Bring back %s", entry.Replica),
					v.keep("If it cannot come back, promote the current primary again", primary.Name)))

			return
		}
	}
}

// connectedSynchronousSecondaries returns the synchronous secondaries that the primary shows as connected.
func (v *view) connectedSynchronousSecondaries(primary *ag.Replica) []*ag.Replica {
	var connected []*ag.Replica

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if replica.Name != primary.Name && replica.Mode == ag.ModeSynchronous && isConnectedToPrimary(replica) {
			connected = append(connected, replica)
		}
	}

	return connected
}
