//go:build linux

package monitor

import (
	"cmp"
	"time"

	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const unknownShare = -1

// position is one reading of a copy that cannot be used yet.
type position struct {
	database string
	// kind is empty if the server names no work. A rollback may show in nothing but a falling undoLSN.
	kind ag.WorkKind
	// done is between 0 and 1, or unknownShare.
	done      float64
	undoLSN   string
	redoQueue *int64
}

func (p position) isAheadOf(o position) bool {
	return p.done > o.done || (p.undoLSN != "" && ag.CompareLSN(p.undoLSN, o.undoLSN) < 0) ||
		(p.redoQueue != nil && o.redoQueue != nil && *p.redoQueue < *o.redoQueue)
}

// workHistory is the first and the last reading of one piece of work. It counts as advancing before until.
type workHistory struct {
	first, last           position
	began, advancingUntil time.Duration
}

// progressTracker derives the speed of work from consecutive readings, by database.
type progressTracker map[string]workHistory

func (all *progressTracker) recordReadings(readings []position, now time.Duration) (out []ag.Work) {
	before := *all
	*all = progressTracker{}
	for _, p := range readings {
		c, seen := before[p.database]
		switch {
		case !seen || p.kind != c.last.kind || p.done < c.last.done || (p.done >= 0 && c.first.done < 0):
			// the next phase counts from 0 again
			c = workHistory{first: p, began: now, advancingUntil: c.advancingUntil}
		case p.isAheadOf(c.last):
			c.advancingUntil = now + ag.WorkGracePeriod
		}

		c.last = p
		(*all)[p.database] = c
		if p.kind == "" && (c.advancingUntil == 0 || p.undoLSN == "") {
			continue
		}

		w := ag.Work{Database: p.database, Kind: cmp.Or(p.kind, ag.WorkRollingBack), Advancing: now < c.advancingUntil}

		gained := p.done - c.first.done
		left := 1 - p.done
		if p.done >= 0 {
			w.Percent = ptr.To(int(100 * p.done))
		} else if p.redoQueue != nil && c.first.redoQueue != nil {
			gained = float64(*c.first.redoQueue - *p.redoQueue)
			left = float64(*p.redoQueue)
		}

		if w.Advancing && gained > 0 && left > 0 {
			w.LeftSeconds = ptr.To(max(1, int64(left/gained*(now-c.began).Seconds())))
		}

		out = append(out, w)
	}

	return out
}
