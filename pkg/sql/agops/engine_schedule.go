package agops

import (
	"context"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Intervals between passes.
const (
	// idleInterval applies when all is well. These passes find the failures that cause no event.
	idleInterval = 2 * time.Second
	// followUpInterval applies after an action, whose effect is about to become visible.
	followUpInterval = time.Second
	// roleChangeInterval is the pause between passes while an operation makes progress. Clients cannot write meanwhile.
	roleChangeInterval = 200 * time.Millisecond
	// conflictInterval is short, because the other process has already written its change.
	conflictInterval = 200 * time.Millisecond
)

// scheduleNextPass sets report.Next, the pause before the next pass. The pause is shortened when a wait is about to
// end, after an action, and during a switchover or failover. The last of these that applies wins. None applies while
// the promotion is being watched.
func (e *Engine) scheduleNextPass(report *Report, passBegan time.Duration) {
	if e.promotions.follow(*report) {
		return
	}

	if wait := report.Decision.Wait; wait != nil {
		untilWaitEnds := max(wait.Until.Sub(report.Now), followUpInterval)
		report.Next = min(report.Next, untilWaitEnds)
	}

	if len(report.Outcomes) > 0 {
		report.Next = followUpInterval
	}

	if isRoleChangeProgressing(*report) || isReattaching(*report) {
		report.Next = pauseDuringRoleChange(report.Decision.Wait, e.clock.Since(e.started)-passBegan)
	}
}

// isPassOutdated reports whether the Lease has changed since this pass loaded it.
//
// The Lease is read again only if an instance manager has seen a higher change count than the loaded one. If it still
// has the loaded count, it was restored to an older state (R4), and the pass is not outdated.
func (e *Engine) isPassOutdated(
	ctx context.Context,
	key ag.Key,
	loadedRecord ag.Authority,
	snapshot ag.Snapshot,
) (bool, error) {
	if loadedRecord.ChangeCount <= 0 || snapshot.HighestChangeCount() <= loadedRecord.ChangeCount {
		return false, nil
	}

	current, err := e.store.Load(ctx, key)
	if err != nil {
		return false, err
	}

	return current.Authority.ChangeCount != loadedRecord.ChangeCount, nil
}

// isRoleChangeProgressing reports whether a switchover or failover is in progress and not blocked.
func isRoleChangeProgressing(report Report) bool {
	operation := report.Authority.Operation
	return operation != nil && operation.Phase != ag.PhaseCreating && len(report.Decision.Blocks) == 0
}

// isReattaching reports whether the secondaries of a new primary are about to follow it. A replica that takes longer
// gains nothing from close passes.
func isReattaching(report Report) bool {
	const usualDuration = 30 * time.Second

	return report.Decision.AwaitsSecondaries && report.Now.Sub(report.Memory.LastRoleChangeAt) < usualDuration
}

// pauseDuringRoleChange returns the pause before the next pass of a switchover or failover, normally
// roleChangeInterval.
//
// If the decision waits for a timer that would expire during that pause or the next pass, the pause lasts exactly until
// the timer expires. No time is then lost while clients cannot write.
func pauseDuringRoleChange(wait *ag.Wait, passDuration time.Duration) time.Duration {
	if wait == nil || wait.ExactDelay <= 0 {
		return roleChangeInterval
	}

	remaining := wait.ExactDelay - passDuration
	if remaining > 0 && remaining < roleChangeInterval+passDuration {
		return remaining
	}

	return roleChangeInterval
}

// hasTimeForSetup reports whether the pass can afford a step of the setup, which may take seconds. It cannot if an
// action other than a label has failed or has cut connections, if the primary is suspected to be down, or while
// secondaries are being reattached.
func hasTimeForSetup(report Report) bool {
	for _, outcome := range report.Outcomes {
		_, isLabel := outcome.Action.(ag.SetRoleLabel)
		if (outcome.Err != nil && !isLabel) || outcome.Action.Disruptive() {
			return false
		}
	}

	// The setup writes to the Lease too, which would make a lost record look current (R4).
	isRecordLost := slices.ContainsFunc(report.Decision.Blocks, func(block ag.Block) bool {
		return block.Reason == ag.ReasonAuthorityLost
	})

	return report.Memory.PrimaryFailure == nil && !isRecordLost && !isReattaching(report)
}
