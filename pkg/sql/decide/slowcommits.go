package decide

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ruleSlowCommits notes for the status whether the primary's commits wait too long for secondaries. It takes no action.
//
// A slow commit is still reported in the next pass. Otherwise the report would flicker when a client times out and
// retries, because the new wait is still short.
func ruleSlowCommits(v *view, d *draft) {
	const thisAndNextPass = 2

	d.nextWatch.SlowCommits = ag.SlowCommits{}

	primary := v.confirmedPrimary()
	if primary == nil {
		d.nextWatch.SlowCommitPassesLeft = 0
		d.nextWatch.Unacknowledged = nil
		d.nextWatch.Stall = ag.Stall{}

		return
	}

	// Track which secondaries owe an acknowledgment, and whether commits wait although none does.
	d.nextWatch.Unacknowledged = v.unacknowledgedCopies(primary)
	d.nextWatch.Stall = v.observeUnexplainedStall(primary, len(d.nextWatch.Unacknowledged) > 0)

	// A client may cancel its commit before any pass sees it wait. Two signs of that commit remain: log that a
	// secondary has not acknowledged, and locks that other sessions wait for.
	logIsOverdue := slices.ContainsFunc(d.nextWatch.Unacknowledged, func(entry ag.Unacknowledged) bool {
		return v.timeSince(entry.Since) >= slowCommitThreshold
	})
	lockWait := primary.Local.LockWait
	locksAreHeld := lockWait >= slowCommitThreshold || (lockWait > 0 && v.watchSoFar.SlowCommitPassesLeft > 0)

	switch {
	case commitIsStalled(primary, v.watchSoFar.LogEndsAtSlowCommit):
		d.nextWatch.SlowCommitPassesLeft = thisAndNextPass
		d.nextWatch.LogEndsAtSlowCommit = logEndsText(primary)
	case locksAreHeld && (logIsOverdue || isSuperseded(primary, v.snapshot)):
		d.nextWatch.SlowCommitPassesLeft = thisAndNextPass
	default:
		d.nextWatch.SlowCommitPassesLeft = max(v.watchSoFar.SlowCommitPassesLeft-1, 0)
	}

	if d.nextWatch.SlowCommitPassesLeft > 0 {
		d.nextWatch.SlowCommits = v.observeSlowCommits(primary)
	}

	// A commit may have been canceled before this process began to watch. Only a log that grows rules that out if no
	// secondary can show unacknowledged log, or if a replica that does not respond may have superseded the primary.
	foundAtWork := !v.watchSoFar.HasSeenPrimary && v.authority.Operation == nil
	mayHaveUnseenRival := slices.ContainsFunc(v.snapshot.Replicas, func(replica ag.Replica) bool {
		return !isReachable(&replica) && replica.Mode != ag.ModeConfigurationOnly
	})

	if foundAtWork && (v.hasLostAllSynchronousSecondaries(primary) || mayHaveUnseenRival) {
		d.nextWatch.LogEndsAtSlowCommit = logEndsText(primary)
	}

	d.nextWatch.HasSeenPrimary = true

	// Two passes in quick succession have seen the same unacknowledged log. The third must not wait for its usual turn.
	wasSeenBefore := func(entry ag.Unacknowledged) bool { return entry.Since < v.input.Clock.Ended }
	if locksAreHeld && !logIsOverdue && slices.ContainsFunc(d.nextWatch.Unacknowledged, wasSeenBefore) {
		d.checkAgainSoon("the secondaries to acknowledge the transaction log")
	}
}

// hasLostAllSynchronousSecondaries reports whether the group has synchronous secondaries, and none is synchronized.
func (v *view) hasLostAllSynchronousSecondaries(primary *ag.Replica) bool {
	return len(v.authority.CommitRule.Members) > 1 &&
		!slices.ContainsFunc(v.connectedSynchronousSecondaries(primary), v.isReportedSynchronized)
}

// isAloneAndSuperseded reports whether no synchronous secondary is connected to the primary, and another replica
// shows a later promotion. The primary's commits wait once it has learned of that, which shows only while clients try
// to write. Only a new promotion of the primary ends the wait. A rebuild of the other replica does not.
func (v *view) isAloneAndSuperseded(primary *ag.Replica) bool {
	return isSuperseded(primary, v.snapshot) && len(v.connectedSynchronousSecondaries(primary)) == 0
}

// isSuperseded reports whether another replica's sequence number shows a later promotion than the primary's. A primary
// that has learned of such a promotion acknowledges no commit.
func isSuperseded(primary *ag.Replica, snapshot ag.Snapshot) bool {
	return slices.ContainsFunc(snapshot.Replicas, func(replica ag.Replica) bool {
		return promotionCount(replica.Local.Sequence) > promotionCount(primary.Local.Sequence)
	})
}

// promotionCount returns the upper 32 bits of a configuration sequence number, which each promotion raises by one.
func promotionCount(sequence int64) int64 { return sequence >> 32 }

// unacknowledgedCopies lists the databases on synchronized secondaries that have not acknowledged all of the primary's
// log. Commits may be waiting for them.
func (v *view) unacknowledgedCopies(primary *ag.Replica) []ag.Unacknowledged {
	var copies []ag.Unacknowledged
	for i := range v.snapshot.Replicas {
		secondary := &v.snapshot.Replicas[i]
		if secondary.Mode != ag.ModeSynchronous || secondary.SeenByPrimary == nil {
			continue
		}

		for _, acknowledged := range secondary.SeenByPrimary.Databases {
			if acknowledged.Sync != ag.SyncSynchronized || acknowledged.HardenedLSN == "" {
				continue
			}

			// acknowledged has the position that the primary has heard from the secondary. Log beyond it is
			// unacknowledged. Both servers are checked for such log, because the primary may report its slowest
			// secondary's position as its own.
			if hasHardenedBeyond(primary, acknowledged) || hasHardenedBeyond(secondary, acknowledged) {
				copies = append(copies, v.unacknowledgedEntry(secondary.Name, acknowledged))
			}
		}
	}

	return copies
}

// unacknowledgedEntry returns the entry that says since when a secondary's copy has been stuck at its log position.
// That is now, unless the previous pass saw the copy at the same position.
func (v *view) unacknowledgedEntry(replica string, db ag.Database) ag.Unacknowledged {
	entry := ag.Unacknowledged{Replica: replica, Database: db.Name, After: db.HardenedLSN, Since: v.input.Clock.Ended}
	for _, earlier := range v.watchSoFar.Unacknowledged {
		if earlier.Replica == entry.Replica && earlier.Database == entry.Database && earlier.After == entry.After {
			entry = earlier
		}
	}

	return entry
}

// hasHardenedBeyond reports whether the replica has hardened more of a database's log than the reference
// copy of that database has.
func hasHardenedBeyond(replica *ag.Replica, reference ag.Database) bool {
	replicaCopy := findDatabase(replica.Local.Databases, reference.Name)
	return replicaCopy != nil && ag.CompareLSN(replicaCopy.HardenedLSN, reference.HardenedLSN) > 0
}

// commitIsStalled reports whether a commit on the primary has waited too long for secondaries. logEndsAtSlowCommit says
// where the primary's logs ended when a slow commit was last seen. It is "" if none was seen.
func commitIsStalled(primary *ag.Replica, logEndsAtSlowCommit string) bool {
	if primary.Local.CommitWait >= slowCommitThreshold {
		return true
	}

	// When a client cancels a slow commit, CommitWait no longer shows it. The commit is still stuck if sessions wait
	// for locks, and the log has not grown since the commit was last seen.
	return primary.Local.LockWait > 0 && logEndsAtSlowCommit != "" && logEndsAtSlowCommit == logEndsText(primary)
}

// logEndsText returns where the logs of the replica's databases end, as one text that changes when any of them grows.
func logEndsText(replica *ag.Replica) string {
	ends := make([]string, len(replica.Local.Databases))
	for i, db := range replica.Local.Databases {
		ends[i] = db.HardenedLSN
	}

	slices.Sort(ends)

	return strings.Join(ends, " ")
}
