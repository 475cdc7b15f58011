package decide

import (
	"cmp"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// How long a promotion is awaited. Nothing here is proof: it only delays R21, and the target keeps its grant meanwhile.

const (
	// stallPatience is how long the first attempt may be pending without progress.
	stallPatience = 5 * time.Minute
	// maxDoublings limits that to about five hours for later attempts.
	maxDoublings = 6
)

// failoverPending tells whether the holder's server shows that it is carrying out a FAILOVER.
func (v *view) failoverPending() bool {
	t := v.holder()
	if !notPrimary(t) || !sameRun(t, v.auth.Holder) {
		return false
	}

	l := t.Local

	return l.FailoverWaits ||
		l.OperationalState == ag.OperationalPendingFailover ||
		l.OperationalState == ag.OperationalPending
}

// lookAtPromotion carries forward how far the target is. Only a new best value is progress, so that values which go up
// and down cannot keep a promotion alive.
func (v *view) lookAtPromotion() {
	op, t, w := v.auth.Operation, v.holder(), &v.watch.Promotion
	if op == nil && v.primary() != nil {
		v.watch.Timeouts = ag.PromotionTimeouts{}
	}

	if op == nil || op.Phase != ag.PhasePromoting || !notPrimary(t) || !sameRun(t, v.auth.Holder) {
		return
	}

	var redo int64
	for _, db := range t.Local.Databases {
		redo += db.RedoQueueKB
	}

	lower := func(least *int64, now int64) {
		if now > 0 && now < *least {
			w.Progressed = v.in.Clock.Ended
			w.Active = v.in.Clock.Ended
		}

		if now > 0 && (*least == 0 || now < *least) { // a server that does not know shows 0
			*least = now
		}
	}
	lower(&w.RedoKB, redo)
	lower(&w.NotOnline, int64(len(notOnline(t))))

	if v.failoverPending() {
		w.Progressed = cmp.Or(w.Progressed, v.in.Clock.Ended) // earlier statements of this phase may have been refused
		w.Active = v.in.Clock.Ended
	}
}

// doubled is a time of the first attempt, doubled for each earlier attempt that ran out of time.
func (v *view) doubled(first time.Duration) time.Duration {
	n := v.watch.Timeouts.Count
	if n > 0 && v.watch.Timeouts.Epoch == v.auth.Epoch {
		n--
	}

	return first << min(n, maxDoublings)
}

// countTimeout counts this attempt as one for which more time might have been enough.
func (v *view) countTimeout(d *draft) {
	if w := &d.d.Watch.Timeouts; w.Epoch != v.auth.Epoch && v.mayBeWorking() {
		w.Count = w.Count + 1
		w.Epoch = v.auth.Epoch
	}
}

// mayBeWorking: the target responds, and nothing shows that its FAILOVER has ended.
func (v *view) mayBeWorking() bool {
	t := v.holder()

	return v.failoverPending() ||
		(notPrimary(t) && t.Local.OperationalState != ag.OperationalOffline && v.refusedPromotion(t) == "")
}

// outOfTime tells whether the promotion is to be given up. One that is pending, or was so a moment ago, outlasts the
// deadline of its operation, unless that is maxSwitchoverDelay.
func (v *view) outOfTime(op *ag.Operation) bool {
	w := v.watch.Promotion
	switch {
	case !v.late(op):
		return false
	case abortsAtDeadline(op) && v.overdue(op):
		return true
	case v.failoverPending() || (w.Active > 0 && v.since(w.Active) < promotionPatience):
		return v.since(w.Progressed) >= v.doubled(stallPatience)
	}

	first := v.tm.D() + recoverySlack*second

	return v.doubled(first) == first || !v.mayBeWorking() || v.inPhase() >= v.doubled(first)
}

// abortsAtDeadline: a switchover whose old primary is waiting to take its role back.
func abortsAtDeadline(op *ag.Operation) bool {
	return op.Kind == ag.OperationSwitchover && op.Aborted == "" && !renewing(op)
}
