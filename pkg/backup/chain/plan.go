package chain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Step is one RESTORE statement.
type Step struct {
	Set Set `json:"set"`
	// StopAt is the value of STOPAT, in the local time of the server that wrote the log, or empty. A step that reaches
	// it ends the restore. Message 4322 says that the next step is needed.
	StopAt string `json:"stopAt,omitempty"`
}

// Restore is the way to one moment.
type Restore struct {
	// Steps are a full backup, perhaps a differential, and logs.
	Steps []Step `json:"steps"`
	// Until is the moment that the database has afterward. It is before the requested one only in SIMPLE recovery.
	Until time.Time `json:"until"`
	// Newer is set for the latest moment if newer backups exist that cannot be restored: it is the reach of the newest.
	Newer time.Time `json:"newer,omitzero"`
	// Loss is set if the moment lies in the time whose commits a forced failover can have lost, and no later one has
	// brought them back.
	Loss *Loss `json:"loss,omitempty"`
	// UnprovenAfter is set if the requested moment is the finish of a backup that is restored whole, and no log backup
	// shows what was committed until then. It is the start of that backup: the restore can lack later commits.
	UnprovenAfter time.Time `json:"unprovenAfter,omitzero"`
	// Notes say in sentences what differs from a plain restore to the requested moment.
	Notes []string `json:"notes,omitempty"`
}

// Loss is the time whose commits a forced failover can have lost.
type Loss struct {
	From  time.Time `json:"from"`
	Until time.Time `json:"until"`
	// Abandoned is true if the restore has these commits, and false if it can lack them.
	Abandoned bool `json:"abandoned,omitempty"`
}

// Bytes is the size of all steps in the store.
func (r Restore) Bytes() (n int64) {
	for i := range r.Steps {
		n += r.Steps[i].Set.Bytes()
	}

	return n
}

// Plan chooses the steps that restore the database that had a name at a moment. The zero time means the latest moment.
// It avoids the sets whose IDs are in refused. Every error is an [*Unreachable].
func Plan(a Archive, database string, at time.Time, refused []string) (Restore, error) {
	return newHistory(a, refused).planRestore(database, at.Truncate(resolution))
}

func (h *history) planRestore(database string, at time.Time) (Restore, error) {
	r, why := h.findRoute(database, at)
	if why != "" {
		return Restore{}, h.explainUnreachable(database, at, why)
	}

	g := goal{at: at, toEndOfLog: at.IsZero()}
	out := Restore{Until: r.head.Reach()}
	if !g.toEndOfLog && !at.After(out.Until) {
		out.Until = at
	}

	for _, s := range r.sets {
		step := Step{Set: *s}
		if g.needsStopAt(s) {
			step.StopAt = h.formatStopAt(s, at)
		}

		out.Steps = append(out.Steps, step)
	}

	if g.toEndOfLog {
		for _, s := range h.sets {
			if s.Database == database && s.Epoch >= r.head.Epoch && s.Reach().After(out.Until) && !h.isFromDeposedPrimary(s) {
				out.Newer = laterOf(out.Newer, s.Reach())
			}
		}
	}

	// SQL Server does not record at which moment between a backup's start and its finish the content ends.
	if out.Until.Equal(at) && r.head.End.Before(at) {
		out.UnprovenAfter = r.head.End
	}

	out.Loss = h.findLoss(r.head, out.Until)
	out.Notes = restoreNotes(out, database, at, h.failoverNotes(r.head, out.Until))

	return out, nil
}

func (h *history) findRoute(database string, at time.Time) (route, Reason) {
	if at.IsZero() {
		if r, ok := h.findNewestRoute(database); ok {
			return r, ""
		}

		return route{}, NoFullBackup
	}

	r, why := h.findExactRoute(database, at)
	if why != "" {
		if r, ok := h.findSimpleRecoveryRoute(database, at); ok {
			return r, ""
		}
	}

	return r, why
}

func laterOf(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}

	return a
}

// findLossOfUnreplicatedLog finds the forced failovers that can have lost what a head's database committed at a time, because it had
// not reached the next primary.
func (h *history) findLossOfUnreplicatedLog(head *Set, at time.Time) (loss *Loss) {
	for _, epoch := range h.epochs {
		t := h.terms[epoch]
		if !t.forced || !t.since.After(at) || h.isSettledByReturn(epoch, head, at) {
			continue
		}

		for _, s := range t.starts {
			if !h.descendsFromAny(s.fork, h.lineOf(branchOf(head)).forkLimits) {
				if from := h.lastSharedMoment(head, epoch, s); !from.IsZero() && at.After(from) {
					loss = loss.combinedWith(Loss{From: from, Until: t.since, Abandoned: true})
				}

				continue
			}

			l := h.lineOf(branch{epoch: epoch, fork: s.fork})
			from := l.lastSurvivingMoment(epoch, s, head.Database)
			if point, left := l.forkLimits[head.LastFork]; from.IsZero() &&
				left &&
				point.Less(head.LastLSN) &&
				head.Epoch > 0 &&
				head.Epoch < epoch {
				// no backup of the surviving line is older, but the fork shows that the head is not on it
				from = h.terms[head.Epoch].since
			}

			if !from.IsZero() && at.After(from) {
				hasTail := head.Epoch < epoch || h.returnedPastTerm(head, epoch)
				loss = loss.combinedWith(Loss{From: from, Until: t.since, Abandoned: hasTail && !h.isOnLine(l, head)})
			}
		}
	}

	return loss
}

// lastSharedMoment returns the last moment that a forced term is known to share with a head that ends above its start, or zero.
// It serves when the log backup that shows the origin of the term's fork is lost.
func (h *history) lastSharedMoment(head *Set, epoch int64, began termStart) (at time.Time) {
	same := func(s *Set) bool { return s.Database == head.Database && s.Family == head.Family }
	above := func(s *Set) bool { return began.lsn.Block().Less(s.LastLSN.Block()) }
	if head.Epoch == 0 ||
		head.Epoch != h.terms[epoch].previousEpoch ||
		h.forkOrigins[began.fork].parent != "" ||
		began.lsn.IsZero() ||
		!above(head) ||
		!slices.ContainsFunc(h.sets, func(s *Set) bool {
			return same(s) && s.Epoch == epoch && s.LastFork == began.fork
		}) {
		return at
	}

	at = h.terms[head.Epoch].since
	for _, s := range h.sets {
		if same(s) && s.Epoch == head.Epoch && !above(s) {
			at = laterOf(at, s.Reach())
		}
	}

	return at
}

// combinedWith adds the loss of a later failover. Commits that a restore may lack matter more than those that it has.
// The receiver can be nil.
func (l *Loss) combinedWith(next Loss) *Loss {
	switch {
	case l == nil || (l.Abandoned && !next.Abandoned):
	case l.Abandoned != next.Abandoned:
		return l
	case l.From.Before(next.From):
		next.From = l.From
	}

	return &next
}

// lastSurvivingMoment returns the last moment whose commits are known to have reached a term. Sets of another name show only that
// the line had begun: a restored copy that fails over before its first log backup seems to continue its source.
func (l *line) lastSurvivingMoment(epoch int64, began termStart, database string) time.Time {
	at := began.lastCommit
	for _, sets := range [][]*Set{l.dataBackups, l.logs} {
		for _, s := range sets {
			if s.Epoch < epoch && (s.Database == database || at.IsZero()) {
				at = laterOf(at, s.Reach())
			}
		}
	}

	return at
}

func restoreNotes(r Restore, database string, at time.Time, ofFailovers []string) (out []string) {
	if r.Until.Before(at) {
		out = append(out,
			fmt.Sprintf("%s is restorable to %s only (SIMPLE recovery)", database, humanize.Exact(r.Until)))
	}

	if !r.UnprovenAfter.IsZero() {
		out = append(out, fmt.Sprintf(
			"this restore of %s can lack commits between %s and %s, which were made while its last backup ran",
			database, humanize.Exact(r.UnprovenAfter), humanize.Exact(r.Until)))
	}

	if !r.Newer.IsZero() {
		out = append(out,
			fmt.Sprintf("the backups of %s after %s, until %s, cannot be restored: a backup that they need is missing",
				database, humanize.Exact(r.Until), humanize.Exact(r.Newer)))
	}

	out = append(out, ofFailovers...)
	for _, step := range slices.Backward(r.Steps) {
		if s := step.Set; s.Database != database {
			return append(out,
				fmt.Sprintf("this database still had the name %s at %s", s.Database, humanize.Exact(s.Reach())))
		}
	}

	return out
}
