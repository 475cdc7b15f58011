package ag

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// assumedBytesPerSecond, in bytes a second, stands for the speed of a rollback, and of a redo that SQL Server
	// has not measured.
	assumedBytesPerSecond = 50 << 20
	// negligibleSeconds is the longest redo or rollback that no decision cares about.
	negligibleSeconds = 10
	// MoveWaitLimit is how long a rollout, a fail-back or a cordon waits for a shorter outage.
	MoveWaitLimit = 30 * time.Minute
	// moveWaitResetAfter is the time after which a move that is no longer wanted gets a new wait.
	moveWaitResetAfter = 10 * time.Minute
)

// Outage estimates the work that SQL Server adds to a change of the primary. Values that are unknown are nil.
type Outage struct {
	Target string `json:"target"`
	// RedoBytes is the sum of the target's redo queues. RedoSeconds is the time of the slowest, because
	// databases recover in parallel.
	RedoBytes   *int64 `json:"redoBytes"`
	RedoSeconds *int64 `json:"redoSeconds"`
	// RateAssumed is true if SQL Server reports no redo rate for that database.
	RateAssumed     bool              `json:"rateAssumed,omitempty"`
	Open            *OpenTransactions `json:"openTransactions"`
	RollbackSeconds *int64            `json:"rollbackSeconds"`
}

// EstimateOutage estimates a move to the target from its copies and from the primary's backlog, which may be nil.
func EstimateOutage(target string, copies []Database, primary *Backlog) Outage {
	o := Outage{Target: target}

	var bytes, slowest int64
	known := len(copies) > 0
	for _, d := range copies {
		rate := d.RedoRateKB << 10
		if rate <= 0 {
			rate = assumedBytesPerSecond
		}

		if seconds := d.RedoQueueKB << 10 / rate; seconds > slowest {
			slowest, o.RateAssumed = seconds, d.RedoRateKB <= 0
		}

		bytes, known = bytes+d.RedoQueueKB<<10, known && !d.RedoUnknown
	}

	if known {
		o.RedoBytes = &bytes
		o.RedoSeconds = &slowest
	}

	if primary != nil && primary.Open != nil {
		seconds := primary.Open.LogBytes / assumedBytesPerSecond
		o.Open = primary.Open
		o.RollbackSeconds = &seconds
	}

	return o
}

func isLong(seconds *int64) bool { return seconds != nil && *seconds > negligibleSeconds }

// Long reports whether redo or rollback is known to take more than a few seconds.
func (o Outage) Long() bool { return isLong(o.RedoSeconds) || isLong(o.RollbackSeconds) }

// RedoText says how long the databases stay closed for redo.
func (o Outage) RedoText() string {
	switch {
	case o.RedoSeconds == nil:
		return "redo time on " + o.Target + " unknown"
	case *o.RedoSeconds == 0:
		return "under 1s of redo on " + o.Target
	}

	size := humanize.Size(*o.RedoBytes)
	if o.RateAssumed {
		size += ", rate assumed"
	}

	return fmt.Sprintf("about %s of redo on %s (%s)", humanize.Seconds(*o.RedoSeconds), o.Target, size)
}

// RollbackText says how long the rows of open transactions stay locked.
func (o Outage) RollbackText() string {
	switch {
	case o.Open == nil:
		return "rollback time unknown"
	case *o.RollbackSeconds == 0:
		return "under 1s of rollback"
	}

	return fmt.Sprintf("roughly %s of rollback in %s (%s of log; oldest open transaction %s)",
		humanize.Seconds(*o.RollbackSeconds), o.Open.Database, humanize.Size(o.Open.LogBytes),
		humanize.Seconds(o.Open.OldestSeconds))
}

func (o Outage) String() string { return o.RedoText() + ", " + o.RollbackText() }

// RedoesLonger reports whether r is known to need clearly more time for its redo queues than o.
func (r *Replica) RedoesLonger(o *Replica) bool {
	own, other := EstimateOutage(r.Name, r.Local.Databases, nil).RedoSeconds,
		EstimateOutage(o.Name, o.Local.Databases, nil).RedoSeconds

	return own != nil && other != nil && *own > *other+negligibleSeconds
}

// MoveWait times the wait of a move that nothing forces. It is kept in the process, and the zero value is
// ready for use.
type MoveWait struct {
	Epoch int64     `json:"epoch"`
	Since time.Time `json:"since"`
	Last  time.Time `json:"last"`
}

// Holds returns why the primary of this epoch does not move to the target yet, or "". What is unknown holds nothing.
// The text has no measured value, because it is written to the status.
func (w *MoveWait) Holds(epoch int64, primary, target *Replica, now time.Time) string {
	o := EstimateOutage(target.Name, target.Local.Databases, primary.Manager.Backlog)
	if !o.Long() {
		return ""
	}

	if w.Epoch != epoch || now.Sub(w.Last) > moveWaitResetAfter || now.Before(w.Since) {
		w.Epoch = epoch
		w.Since = now
	}

	w.Last = now
	if now.Sub(w.Since) >= MoveWaitLimit {
		return ""
	}

	cause := "the redo queue of " + target.Name + " is short"
	if isLong(o.RollbackSeconds) {
		cause = "a large transaction in database " + o.Open.Database + " has ended"
	}

	return fmt.Sprintf("the switchover waits until %s, for at most %s", cause, humanize.Duration(MoveWaitLimit))
}
