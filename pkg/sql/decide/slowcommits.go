package decide

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ruleSlowCommits remembers a slow commit for one more pass. A client that gives up and tries again begins a
// new wait, which one pass may find young.
func ruleSlowCommits(v *view, d *draft) bool {
	p := v.confirmedPrimary()
	w := &d.result.Watch
	if p == nil {
		w.SlowCommits = 0
		w.Unacknowledged = nil

		return false
	}

	w.Unacknowledged = v.unacknowledgedCopies(p)
	// A commit whose client gave up before any pass saw it wait shows only in the log, and in the locks that it keeps.
	overdue := slices.ContainsFunc(w.Unacknowledged, func(u ag.Unacknowledged) bool {
		return v.timeSince(u.Since) >= slowCommitThreshold
	})
	switch {
	case commitIsStalled(p, v.watch.SlowLog):
		w.SlowCommits, w.SlowLog = 2, logEndsText(p)
	case overdue && (p.Local.LockWait >= slowCommitThreshold || (p.Local.LockWait > 0 && v.watch.SlowCommits > 0)):
		w.SlowCommits = 2
	default:
		w.SlowCommits = max(v.watch.SlowCommits-1, 0)
	}

	return false
}

// unacknowledgedCopies lists the copies that commits wait for, and that have not acknowledged all of the primary's log.
func (v *view) unacknowledgedCopies(p *ag.Replica) []ag.Unacknowledged {
	var out []ag.Unacknowledged
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if r.Mode != ag.ModeSynchronous || r.Remote == nil {
			continue
		}

		for _, c := range r.Remote.Databases {
			// A primary may show the least position of its secondaries as its own, so the secondary's counts too.
			if c.Sync != ag.SyncSynchronized ||
				c.HardenedLSN == "" ||
				(!hardenedBeyond(p, c) && !hardenedBeyond(r, c)) {
				continue
			}

			u := ag.Unacknowledged{Replica: r.Name, Database: c.Name, After: c.HardenedLSN, Since: v.input.Clock.Ended}
			for _, old := range v.watch.Unacknowledged {
				if old.Replica == u.Replica && old.Database == u.Database && old.After == u.After {
					u = old
				}
			}

			out = append(out, u)
		}
	}

	return out
}

// hardenedBeyond reports whether the replica has more log of a database than c shows.
func hardenedBeyond(r *ag.Replica, c ag.Database) bool {
	own := findDatabase(r.Local.Databases, c.Name)
	return own != nil && ag.CompareLSN(own.HardenedLSN, c.HardenedLSN) > 0
}

// commitIsStalled: a commit waits for secondaries. Or one did, and its client has given up: it then keeps its locks,
// others wait for those, and nothing has been written to the log since.
func commitIsStalled(primary *ag.Replica, slowLog string) bool {
	l := primary.Local
	return l.CommitWait >= slowCommitThreshold || (l.LockWait > 0 && slowLog != "" && slowLog == logEndsText(primary))
}

func logEndsText(r *ag.Replica) string {
	ends := make([]string, len(r.Local.Databases))
	for i, db := range r.Local.Databases {
		ends[i] = db.HardenedLSN
	}

	slices.Sort(ends)

	return strings.Join(ends, " ")
}
