package decide

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// maxReadingGapRenewals between two readings of one row, in renew intervals, and at least
// minAllowedReadingGap: a pass over a group with a silent replica takes several seconds.
const (
	maxReadingGapRenewals = 5
	minAllowedReadingGap  = 10 * time.Second
)

// updateWatch carries the watch forward over this pass' reading of the Lease.
func (v *view) updateWatch() ag.Watch {
	return Look(v.input.Watch, v.authority, v.input.Clock, v.timing.Renew)
}

// Look carries the watch forward over one reading of the Lease that began and ended at
// these times: what is seen for the first time counts from its end, what was seen before
// keeps its start. A caller that has the Lease's events calls it for each of them, with renew
// 0, so that an event is not counted as a reading of its own.
func Look(old ag.Watch, a ag.Authority, c ag.Clock, renew time.Duration) ag.Watch {
	end := c.Ended
	w := ag.Watch{
		Renewals:    a.Renewals,
		Epoch:       a.Epoch,
		Seen:        end,
		Lags:        old.Lags,
		Seedings:    old.Seedings,
		Recoveries:  old.Recoveries,
		NotWriting:  old.NotWriting,
		Died:        old.Died,
		CommitsWait: old.CommitsWait,
		Isolated:    old.Isolated,
		SlowCommits: old.SlowCommits,
		SlowLog:     old.SlowLog,
		Request:     old.Request,
		Drain:       old.Drain,
		Reads:       ag.Reads{From: end, Last: end, Counted: 1, CountedAt: end},
	}

	w.Move = old.Move
	w.Unacknowledged = old.Unacknowledged
	if old.Epoch == w.Epoch && old.Renewals == w.Renewals && old.Seen <= end {
		w.Seen = old.Seen
		w.Reads = countReading(old.Reads, w.Reads, c, renew)
	}

	for _, g := range a.Unfenced {
		s := ag.Sighting{Epoch: g.Epoch, Seen: end, From: end}
		known := false
		for _, o := range old.Unfenced {
			if o.Epoch == g.Epoch && o.Seen <= end {
				s = o
				known = true
			}
		}

		// The holder's last renewal is the text on which it was taken away: when this
		// process has seen that very text before, the holder had no later proof.
		if !known && g.Renewals != "" && old.Epoch == g.Epoch && old.Renewals == g.Renewals && old.Seen <= end {
			s.From = old.Seen
		}

		w.Unfenced = append(w.Unfenced, s)
	}

	w.Timeouts = old.Timeouts
	if op := a.Operation; op != nil {
		phase := fmt.Sprintf("%s/%s/%d", op.ID, op.Phase, a.Epoch)
		w.Operation = phase

		w.OperationSeen = end
		w.OperationPhase = end
		if operationID(old.Operation) == op.ID && old.OperationSeen <= end {
			w.OperationSeen = old.OperationSeen
			if old.Operation == phase {
				w.OperationPhase = old.OperationPhase
				w.Offline = old.Offline
				w.Promotion = old.Promotion
			}
		}
	}

	return w
}

// countReading is one more reading of a row, or the first of a new one after too long a pause.
func countReading(row, first ag.Reads, c ag.Clock, renew time.Duration) ag.Reads {
	switch {
	case row.Counted == 0 || row.Last > c.Ended || c.Began-row.Last > max(maxReadingGapRenewals*renew, minAllowedReadingGap):
		return first
	case renew > 0 && c.Began-row.CountedAt >= strikeRenewals*renew:
		row.Counted = min(row.Counted+1, 1000)
		row.CountedAt = c.Ended
	}

	row.Last = c.Ended

	return row
}

func operationID(phase string) string {
	for i := range phase {
		if phase[i] == '/' {
			return phase[:i]
		}
	}

	return ""
}

// timeSince is how long something that was first seen at t has lasted, never overstated.
func (v *view) timeSince(t time.Duration) time.Duration {
	return max(v.input.Clock.Began-t, 0)
}
