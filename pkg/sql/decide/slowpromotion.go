package decide

import (
	"cmp"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// This file decides how long the operator waits for a promotion. Safety does not depend on it: it only delays the
// failover away from the target (R21), and the target keeps the Lease meanwhile.

const (
	// stallTimeout is how long the first attempt to promote a replica may be pending without progress.
	stallTimeout = 5 * time.Minute
	// maxDoublings is how often the time limits double for later attempts. It limits stallTimeout to about five hours.
	maxDoublings = 6
)

// isFailoverPending reports whether the holder's server shows that it is carrying out a FAILOVER.
func (v *view) isFailoverPending() bool {
	target := v.leaseHolder()
	if !hasOtherRole(target) || !mayBeRun(target, v.authority.Holder) {
		return false
	}

	state := target.Local.OperationalState

	return target.Local.FailoverWaits || state == ag.OperationalPendingFailover || state == ag.OperationalPending
}

// trackPromotion notes in the watch when the target of a promotion last made progress: a shorter redo queue, or one
// more database ONLINE. It resets the count of timeouts when the group has a primary again.
func (v *view) trackPromotion() {
	op := v.authority.Operation
	if op == nil && v.confirmedPrimary() != nil {
		v.watch.Timeouts = ag.PromotionTimeouts{}
	}

	target := v.leaseHolder()

	isPromoting := op != nil && op.Phase == ag.PhasePromoting
	if !isPromoting || !hasOtherRole(target) || !mayBeRun(target, v.authority.Holder) {
		return
	}

	var redoKB int64
	for _, db := range target.Local.Databases {
		redoKB += db.RedoQueueKB
	}

	promotion := &v.watch.Promotion
	now := v.input.Clock.Ended

	redoHasShrunk := lowerToNewMinimum(&promotion.RedoKB, redoKB)
	databaseCameOnline := lowerToNewMinimum(&promotion.NotOnline, int64(len(databasesNotOnline(target))))

	if redoHasShrunk || databaseCameOnline {
		promotion.Progressed = now
		promotion.Active = now
	}

	if v.isFailoverPending() {
		// The time without progress counts from when the failover is first seen pending, because earlier statements of
		// this phase may have been refused.
		promotion.Progressed = cmp.Or(promotion.Progressed, now)
		promotion.Active = now
	}
}

// lowerToNewMinimum keeps the lowest value so far in minimum, and reports whether value is below an earlier one. Only
// that is progress, so that values which go up and down cannot keep a promotion alive. Zero means unknown, as it does
// for the server.
func lowerToNewMinimum(minimum *int64, value int64) (hasFallen bool) {
	if value <= 0 {
		return false
	}

	hasFallen = value < *minimum
	if hasFallen || *minimum == 0 {
		*minimum = value
	}

	return hasFallen
}

// doubledPerAttempt returns a time limit for the current attempt to promote a replica: the limit of the first attempt,
// doubled for each earlier attempt that ran out of time.
func (v *view) doubledPerAttempt(firstLimit time.Duration) time.Duration {
	earlier := v.watch.Timeouts.Count
	if earlier > 0 && v.watch.Timeouts.Epoch == v.authority.Epoch {
		earlier-- // The count already includes the current attempt.
	}

	return firstLimit << min(earlier, maxDoublings)
}

// countTimeout counts the current attempt as timed out, once per epoch, if more time might have been enough for it.
func (v *view) countTimeout(d *draft) {
	timeouts := &d.result.Watch.Timeouts
	if timeouts.Epoch != v.authority.Epoch && v.promotionMayBeRunning() {
		timeouts.Count++
		timeouts.Epoch = v.authority.Epoch
	}
}

// promotionMayBeRunning reports whether the target responds, and nothing shows that its FAILOVER has ended.
func (v *view) promotionMayBeRunning() bool {
	if v.isFailoverPending() {
		return true
	}

	target := v.leaseHolder()

	return hasOtherRole(target) &&
		target.Local.OperationalState != ag.OperationalOffline &&
		v.promotionError(target) == ""
}

// promotionIsOutOfTime reports whether the promotion is to be abandoned.
func (v *view) promotionIsOutOfTime(op *ag.Operation) bool {
	if !v.isLate(op) {
		return false
	}

	if abortsAtDeadline(op) && v.isOverdue(op) {
		return true
	}

	// A promotion that is pending, or was so a moment ago, outlasts the deadline for as long as it makes progress.
	promotion := v.watch.Promotion

	wasJustActive := promotion.Active > 0 && v.timeSince(promotion.Active) < promotionTimeout
	if v.isFailoverPending() || wasJustActive {
		return v.timeSince(promotion.Progressed) >= v.doubledPerAttempt(stallTimeout)
	}

	// Without such a sign, only a later attempt gets more time, and only while its FAILOVER may still be running.
	firstLimit := v.timing.D() + recoverySlackSeconds*second
	limit := v.doubledPerAttempt(firstLimit)
	isFirstAttempt := limit == firstLimit

	return isFirstAttempt || !v.promotionMayBeRunning() || v.timeInPhase() >= limit
}

// abortsAtDeadline reports whether the operation is aborted at its deadline (maxSwitchoverDelaySeconds) even if it
// makes progress. That is so for a switchover whose old primary is waiting to take its role back.
func abortsAtDeadline(op *ag.Operation) bool {
	return op.Kind == ag.OperationSwitchover && op.Aborted == "" && !isSelfPromotion(op)
}
