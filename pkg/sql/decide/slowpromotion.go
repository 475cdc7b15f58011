package decide

import (
	"cmp"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// How long a promotion is awaited. Nothing here is proof: it only delays R21, and the target keeps its grant meanwhile.

const (
	// stallTimeout is how long the first attempt may be pending without progress.
	stallTimeout = 5 * time.Minute
	// maxDoublings limits that to about five hours for later attempts.
	maxDoublings = 6
)

// isFailoverPending tells whether the holder's server shows that it is carrying out a FAILOVER.
func (v *view) isFailoverPending() bool {
	t := v.leaseHolder()
	if !hasOtherRole(t) || !mayBeRun(t, v.authority.Holder) {
		return false
	}

	l := t.Local

	return l.FailoverWaits ||
		l.OperationalState == ag.OperationalPendingFailover ||
		l.OperationalState == ag.OperationalPending
}

// trackPromotion carries forward how far the target is. Only a new best value is progress, so that values which go up
// and down cannot keep a promotion alive.
func (v *view) trackPromotion() {
	op, t, w := v.authority.Operation, v.leaseHolder(), &v.watch.Promotion
	if op == nil && v.confirmedPrimary() != nil {
		v.watch.Timeouts = ag.PromotionTimeouts{}
	}

	if op == nil || op.Phase != ag.PhasePromoting || !hasOtherRole(t) || !mayBeRun(t, v.authority.Holder) {
		return
	}

	var redo int64
	for _, db := range t.Local.Databases {
		redo += db.RedoQueueKB
	}

	lower := func(least *int64, now int64) {
		if now > 0 && now < *least {
			w.Progressed = v.input.Clock.Ended
			w.Active = v.input.Clock.Ended
		}

		if now > 0 && (*least == 0 || now < *least) { // a server that does not know shows 0
			*least = now
		}
	}
	lower(&w.RedoKB, redo)
	lower(&w.NotOnline, int64(len(databasesNotOnline(t))))

	if v.isFailoverPending() {
		// earlier statements of this phase may have been refused
		w.Progressed = cmp.Or(w.Progressed, v.input.Clock.Ended)
		w.Active = v.input.Clock.Ended
	}
}

// doubledPerAttempt is a time of the first attempt, doubled for each earlier attempt that ran out of time.
func (v *view) doubledPerAttempt(first time.Duration) time.Duration {
	n := v.watch.Timeouts.Count
	if n > 0 && v.watch.Timeouts.Epoch == v.authority.Epoch {
		n--
	}

	return first << min(n, maxDoublings)
}

// countTimeout counts this attempt as one for which more time might have been enough.
func (v *view) countTimeout(d *draft) {
	if w := &d.result.Watch.Timeouts; w.Epoch != v.authority.Epoch && v.promotionMayBeRunning() {
		w.Count = w.Count + 1
		w.Epoch = v.authority.Epoch
	}
}

// promotionMayBeRunning: the target responds, and nothing shows that its FAILOVER has ended.
func (v *view) promotionMayBeRunning() bool {
	t := v.leaseHolder()

	return v.isFailoverPending() ||
		(hasOtherRole(t) && t.Local.OperationalState != ag.OperationalOffline && v.promotionError(t) == "")
}

// promotionIsOutOfTime tells whether the promotion is to be given up. One that is pending, or was so a moment ago,
// outlasts the deadline of its operation, unless that is maxSwitchoverDelay.
func (v *view) promotionIsOutOfTime(op *ag.Operation) bool {
	w := v.watch.Promotion
	switch {
	case !v.isLate(op):
		return false
	case abortsAtDeadline(op) && v.isOverdue(op):
		return true
	case v.isFailoverPending() || (w.Active > 0 && v.timeSince(w.Active) < promotionTimeout):
		return v.timeSince(w.Progressed) >= v.doubledPerAttempt(stallTimeout)
	}

	first := v.timing.D() + recoverySlack*second

	return v.doubledPerAttempt(first) == first ||
		!v.promotionMayBeRunning() ||
		v.timeInPhase() >= v.doubledPerAttempt(first)
}

// abortsAtDeadline: a switchover whose old primary is waiting to take its role back.
func abortsAtDeadline(op *ag.Operation) bool {
	return op.Kind == ag.OperationSwitchover && op.Aborted == "" && !isSelfPromotion(op)
}
