//go:build linux

package monitor

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const unknownShare = -1

// position is one reading of how far a database copy has come in its recovery, rollback or revert.
type position struct {
	database string
	// kind is empty if the server names no work. A rollback may show in nothing but a falling undoLSN.
	kind ag.WorkKind
	// doneShare is the share of the work that is done, between 0 and 1, or unknownShare.
	doneShare float64
	undoLSN   string
	redoQueue *int64
}

// isAheadOf reports whether any measure shows progress since an earlier reading.
func (p position) isAheadOf(earlier position) bool {
	hasUndoneMore := p.undoLSN != "" && ag.CompareLSN(p.undoLSN, earlier.undoLSN) < 0
	hasRedoneMore := p.redoQueue != nil && earlier.redoQueue != nil && *p.redoQueue < *earlier.redoQueue

	return p.doneShare > earlier.doneShare || hasUndoneMore || hasRedoneMore
}

// workHistory holds the first and the last reading of one phase of work on a database.
type workHistory struct {
	first, last position
	// began is the time of the first reading.
	began time.Duration
	// advancingUntil is the time until which the work counts as advancing. It is zero until progress has been seen.
	advancingUntil time.Duration
}

// isNewPhase reports whether a reading begins a new phase of work, whose progress cannot be compared with the earlier
// readings. That is so if the kind of work has changed, or if the completed share has fallen or is known for the first
// time.
func (h workHistory) isNewPhase(reading position) bool {
	hasFirstShare := reading.doneShare >= 0 && h.first.doneShare < 0

	return reading.kind != h.last.kind || reading.doneShare < h.last.doneShare || hasFirstShare
}

// describeWork returns the work of the last reading. If the work advances, it estimates the remaining time from the
// progress since the first reading.
func (h workHistory) describeWork(now time.Duration) ag.Work {
	first := h.first
	last := h.last
	work := ag.Work{
		Database:  last.database,
		Kind:      cmp.Or(last.kind, ag.WorkRollingBack),
		Advancing: now < h.advancingUntil,
	}

	// Progress is measured as a share if the server reports one, and otherwise in bytes of the redo queue.
	gained := last.doneShare - first.doneShare
	left := 1 - last.doneShare

	if last.doneShare >= 0 {
		work.Percent = ptr.To(int(100 * last.doneShare))
	} else if last.redoQueue != nil && first.redoQueue != nil {
		gained = float64(*first.redoQueue - *last.redoQueue)
		left = float64(*last.redoQueue)
	}

	if work.Advancing && gained > 0 && left > 0 {
		work.LeftSeconds = ptr.To(max(1, int64(left/gained*(now-h.began).Seconds())))
	}

	return work
}

// progressTracker derives the speed of work from consecutive readings, by database.
type progressTracker map[string]workHistory

// recordBacklog records the readings of the copies that cannot be used yet and of those that can, and returns their
// work. Both share one history, so a recovery still counts as advancing when it opens its database for the rollback.
func (t *progressTracker) recordBacklog(busy, usable []position, now time.Duration) *ag.Backlog {
	// In a usable database, the undo LSN also falls when transactions end. Only the share that the server names counts.
	usable = slices.DeleteFunc(usable, func(p position) bool { return p.doneShare == unknownShare })
	for i := range usable {
		usable[i].undoLSN = ""
	}

	var backlog ag.Backlog

	for _, work := range t.recordReadings(slices.Concat(busy, usable), now) {
		switch isUsable := slices.ContainsFunc(usable, func(p position) bool { return p.database == work.Database }); {
		case !isUsable:
			backlog.Work = append(backlog.Work, work)
		case work.Advancing:
			backlog.RollsBackOnline = true
		}
	}

	return &backlog
}

// recordReadings adds the newest reading to the history of each database, and returns the recoveries, rollbacks and
// reverts in progress. It forgets the databases that have no reading.
func (t *progressTracker) recordReadings(readings []position, now time.Duration) []ag.Work {
	previous := *t
	*t = progressTracker{}

	var inProgress []ag.Work

	for _, reading := range readings {
		history, seen := previous[reading.database]

		switch {
		case !seen || history.isNewPhase(reading):
			history = workHistory{first: reading, began: now, advancingUntil: history.advancingUntil}
		case reading.isAheadOf(history.last):
			history.advancingUntil = now + ag.WorkGracePeriod
		}

		history.last = reading
		(*t)[reading.database] = history

		// If the server names no work, only an undo LSN that has been seen to fall shows a rollback.
		showsRollback := history.advancingUntil != 0 && reading.undoLSN != ""
		if reading.kind != "" || showsRollback {
			inProgress = append(inProgress, history.describeWork(now))
		}
	}

	return inProgress
}
