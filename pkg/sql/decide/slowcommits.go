package decide

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ruleSlowCommits notices commits that wait for secondaries, for [Pass.Writes] to report. It remembers a slow commit
// for one more pass: a client that times out and retries begins a new wait, which that pass may find still short.
func ruleSlowCommits(v *view, d *draft) bool {
	const thisAndNextPass = 2

	watch := &d.result.Watch

	primary := v.confirmedPrimary()
	if primary == nil {
		watch.SlowCommits = 0
		watch.Unacknowledged = nil

		return false
	}

	watch.Unacknowledged = v.unacknowledgedCopies(primary)

	// If a client canceled its commit before any pass saw it wait, that commit shows only as log that is not
	// acknowledged, and in the locks that it keeps.
	logIsOverdue := slices.ContainsFunc(watch.Unacknowledged, func(u ag.Unacknowledged) bool {
		return v.timeSince(u.Since) >= slowCommitThreshold
	})
	lockWait := primary.Local.LockWait
	locksAreHeld := lockWait >= slowCommitThreshold || (lockWait > 0 && v.watch.SlowCommits > 0)

	switch {
	case commitIsStalled(primary, v.watch.SlowLog):
		watch.SlowCommits = thisAndNextPass
		watch.SlowLog = logEndsText(primary)
	case logIsOverdue && locksAreHeld:
		watch.SlowCommits = thisAndNextPass
	default:
		watch.SlowCommits = max(v.watch.SlowCommits-1, 0)
	}

	return false
}

// unacknowledgedCopies lists the copies that commits wait for, and that have not acknowledged all of the primary's log.
func (v *view) unacknowledgedCopies(primary *ag.Replica) []ag.Unacknowledged {
	var copies []ag.Unacknowledged
	for i := range v.snapshot.Replicas {
		secondary := &v.snapshot.Replicas[i]
		if secondary.Mode != ag.ModeSynchronous || secondary.Remote == nil {
			continue
		}

		for _, acknowledged := range secondary.Remote.Databases {
			if acknowledged.Sync != ag.SyncSynchronized || acknowledged.HardenedLSN == "" {
				continue
			}

			// A primary may show the lowest position of its secondaries as its own, so the secondary's counts too.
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
	for _, old := range v.watch.Unacknowledged {
		if old.Replica == entry.Replica && old.Database == entry.Database && old.After == entry.After {
			entry = old
		}
	}

	return entry
}

// hardenedBeyond reports whether the replica has hardened more log of that database than the given copy shows.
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

	// A slow commit that its client has canceled is no longer seen waiting. But it keeps its locks, other sessions wait
	// for those, and nothing has been written to the log since.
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
