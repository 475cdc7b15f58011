package decide

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ruleSlowCommits notices commits that wait for secondaries, for [Pass.Writes] to report.
//
// A slow commit still counts in the next pass. A client that times out and retries begins a new wait, and the next pass
// may see that wait while it is still short.
func ruleSlowCommits(v *view, d *draft) {
	const thisAndNextPass = 2

	primary := v.confirmedPrimary()
	if primary == nil {
		d.nextWatch.SlowCommitPassesLeft = 0
		d.nextWatch.Unacknowledged = nil
		d.nextWatch.Stall = ag.Stall{}

		return
	}

	d.nextWatch.Unacknowledged = v.unacknowledgedCopies(primary)
	d.nextWatch.Stall = v.observeUnexplainedStall(primary, len(d.nextWatch.Unacknowledged) > 0)

	// A client may cancel its commit before any pass sees it wait. Two signs of that commit remain: log that a
	// secondary has not acknowledged, and locks that other sessions wait for.
	logIsOverdue := slices.ContainsFunc(d.nextWatch.Unacknowledged, func(u ag.Unacknowledged) bool {
		return v.timeSince(u.Since) >= slowCommitThreshold
	})
	lockWait := primary.Local.LockWait
	locksAreHeld := lockWait >= slowCommitThreshold || (lockWait > 0 && v.watchSoFar.SlowCommitPassesLeft > 0)

	switch {
	case commitIsStalled(primary, v.watchSoFar.LogEndsAtSlowCommit):
		d.nextWatch.SlowCommitPassesLeft = thisAndNextPass
		d.nextWatch.LogEndsAtSlowCommit = logEndsText(primary)
	case logIsOverdue && locksAreHeld:
		d.nextWatch.SlowCommitPassesLeft = thisAndNextPass
	default:
		d.nextWatch.SlowCommitPassesLeft = max(v.watchSoFar.SlowCommitPassesLeft-1, 0)
	}
}

// unacknowledgedCopies lists the copies that commits wait for, and that have not acknowledged all of the primary's log.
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

			// acknowledged is what the primary has heard from the secondary. The primary may report its slowest
			// secondary's position as its own, which hides the gap. More log on the secondary itself reveals it too.
			if hardenedBeyond(primary, acknowledged) || hardenedBeyond(secondary, acknowledged) {
				copies = append(copies, v.unacknowledgedEntry(secondary.Name, acknowledged))
			}
		}
	}

	return copies
}

// unacknowledgedEntry returns the entry for a copy that has not acknowledged all log. If the copy has not advanced
// since the last pass, that is the old entry, so that the wait keeps its start.
func (v *view) unacknowledgedEntry(replica string, db ag.Database) ag.Unacknowledged {
	entry := ag.Unacknowledged{Replica: replica, Database: db.Name, After: db.HardenedLSN, Since: v.input.Clock.Ended}
	for _, old := range v.watchSoFar.Unacknowledged {
		if old.Replica == entry.Replica && old.Database == entry.Database && old.After == entry.After {
			entry = old
		}
	}

	return entry
}

// hardenedBeyond reports whether the replica has written (hardened) the log of database db past db.HardenedLSN.
func hardenedBeyond(replica *ag.Replica, db ag.Database) bool {
	own := findDatabase(replica.Local.Databases, db.Name)
	return own != nil && ag.CompareLSN(own.HardenedLSN, db.HardenedLSN) > 0
}

// commitIsStalled reports whether a commit on the primary waits too long for secondaries. lastSlowLog is the
// [logEndsText] from when a slow commit was last seen, or "".
func commitIsStalled(primary *ag.Replica, lastSlowLog string) bool {
	if primary.Local.CommitWait >= slowCommitThreshold {
		return true
	}

	// When a client cancels a slow commit, CommitWait no longer shows it. The commit is still stuck if sessions wait
	// for locks, and the log has not grown since the commit was last seen.
	return primary.Local.LockWait > 0 && lastSlowLog != "" && lastSlowLog == logEndsText(primary)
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
