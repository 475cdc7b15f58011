package decide

import (
	"cmp"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ruleOperation continues, finishes or cancels the operation that the Lease records. An operation of another process is
// left alone until its deadline, after which any process may end it (R2).
func ruleOperation(v *view, d *draft) verdict {
	op := v.authority.Operation
	if op == nil {
		return tryNextRule
	}

	mayTakeOver := v.isOverdue(op) && !v.omits(ag.RuleOperationDeadline)
	if !v.ownsOperation(op) && !mayTakeOver {
		d.reportFinding("", ag.SymptomNone, "%s to %s is driven by %s",
			op.Kind, cmp.Or(op.Target, "no replica yet"), op.Owner)
		d.checkAgainSoon("the %s of %s", op.Kind, op.Owner)

		return claimPass
	}

	switch op.Phase {
	case ag.PhaseDemoting:
		return v.continueDemoting(d, op)
	case ag.PhaseFencing:
		return v.continueFencing(d, op)
	case ag.PhasePromoting:
		return v.continuePromoting(d, op)
	case ag.PhasePublishing:
		return v.continuePublishing(d, op)
	case ag.PhaseCreating:
		return v.continueCreating(d, op)
	}

	return v.cancelOperation(d, op, "its phase "+string(op.Phase)+" is unknown")
}

// ownsOperation reports whether this process may continue the operation without waiting for its deadline.
func (v *view) ownsOperation(op *ag.Operation) bool {
	if op.Owner == "" || op.Owner == v.input.Observer {
		return true
	}

	// A controller takes over from another controller at once, because leader election has replaced the other one.
	return strings.HasPrefix(op.Owner, "controller/") && strings.HasPrefix(v.input.Observer, "controller/")
}

// isOverdue reports whether the operation has passed its deadline (R2). The time counts on this process's own clock,
// from when it first saw the operation.
func (v *view) isOverdue(op *ag.Operation) bool {
	allowed := max(op.Deadline.Sub(op.StartedAt), 0)
	return v.timeSince(v.watchSoFar.OperationSeenAt) >= allowed
}

// timeInPhase returns how long this process has seen the operation in its current phase.
func (v *view) timeInPhase() time.Duration { return v.timeSince(v.watchSoFar.PhaseSeenAt) }

// continueCreating waits while the bootstrap creates the group, and finishes the operation when its target is PRIMARY.
func (v *view) continueCreating(d *draft, op *ag.Operation) verdict {
	if target := v.snapshot.Find(op.Target); isPrimary(target) && mayBeRun(target, v.authority.Holder) {
		return v.finishOperation(d, op, target)
	}

	if v.isOverdue(op) {
		return v.cancelOperation(d, op, "the group was not created in time")
	}

	d.checkAgainSoon("the group to be created on %s", op.Target)

	return claimPass
}

// cancelOperation ends an operation without a role change. Its request, if it has one, fails with NoSafeCandidate.
func (v *view) cancelOperation(d *draft, op *ag.Operation, why string) verdict {
	return v.cancelFor(d, op, ag.ReasonNoSafeCandidate, why)
}

// cancelFor is like [view.cancelOperation], but the operation's request fails with the given reason code.
func (v *view) cancelFor(d *draft, op *ag.Operation, reason, why string) verdict {
	return v.cancelWith(d, op, v.authority.Clone(), reason, why)
}

// cancelWith is like [view.cancelFor], but stores the other changes of next in the same write of the Lease.
func (v *view) cancelWith(d *draft, op *ag.Operation, next ag.Authority, reason, why string) verdict {
	next.Operation = nil

	result := v.failedResult(op, why)
	if result != nil {
		result.Reason = reason
	}

	d.addAction(ag.Swap{Next: next, Why: string(op.Kind) + " cancelled: " + why, Result: result})
	d.addEvent(ag.EventWarning, ag.EventAborted, "The %s to %s was canceled: %s", op.Kind, op.Target, why)
	d.checkAgainSoon("the next check")

	return claimPass
}

// finishOperation ends an operation that has led to a primary: its target or, after an abort, another replica. It
// removes the operation from the Lease, adds it to the history and answers its request.
func (v *view) finishOperation(d *draft, op *ag.Operation, primary *ag.Replica) verdict {
	next := v.withConfirmedPrimary(primary)
	next.Operation = nil

	outcome := ag.ChangeDone
	result := v.doneResult(op, primary.Name)

	// op.Aborted is the reason for an abort. The history says "aborted" only if the old primary is back in its role.
	if op.AbortReason != "" {
		if primary.Name == op.From {
			outcome = ag.ChangeAborted
		}

		// The request has succeeded despite the abort if the replica that it names has become the primary.
		request := v.input.Request
		gotRequestedTarget := request != nil && request.ID == op.RequestID && request.Target == primary.Name
		if !gotRequestedTarget {
			result = v.failedResult(op, op.AbortReason)
		}
	}

	why := primary.Name + " is PRIMARY and ONLINE"
	notOnline := ""
	if !allDatabasesOnline(primary) {
		notOnline = "; " + notOnlineText(primary)
		why = primary.Name + " is PRIMARY" + notOnline
	}

	if result != nil {
		result.Message += notOnline
	}

	d.addAction(ag.Swap{
		Next:   next,
		Why:    why,
		Change: v.historyEntry(op, primary.Name, outcome, v.authority.Epoch),
		Result: result,
	})
	d.addEvent(ag.EventNormal, ag.EventPublished, "%s is primary (%s, epoch %d)%s",
		primary.Name, op.Kind, v.authority.Epoch, publishedCause(op)+notOnline)
	d.checkAgainSoon("the labels")

	return claimPass
}

// publishedCause returns the end of the event about a new primary: why the operation was aborted, or else why it was
// started.
func publishedCause(op *ag.Operation) string {
	if why := cmp.Or(op.AbortReason, op.Cause); why != "" {
		return ": " + why
	}

	return ""
}

// historyEntry returns the row of the history for an operation that has ended with this primary. The row of an aborted
// operation names the original target instead.
func (v *view) historyEntry(op *ag.Operation, primary, result string, epoch int64) *ag.RoleChange {
	to := primary
	if result == ag.ChangeAborted {
		to = cmp.Or(op.FirstTarget, op.Target)
	}

	return &ag.RoleChange{
		Kind:        changeKind(op.Kind),
		From:        op.From,
		To:          to,
		Cause:       op.Cause,
		RequestID:   op.RequestID,
		Epoch:       epoch,
		StartedAt:   op.StartedAt,
		CompletedAt: v.now,
		Result:      result,
		Timeline:    append(append([]ag.Step(nil), op.Steps...), ag.Step{At: v.now, What: primary + " is PRIMARY"}),
	}
}

// changeKind returns what the history calls this kind of operation.
func changeKind(k ag.OperationKind) string {
	switch k {
	case ag.OperationBootstrap:
		return ag.ChangeBootstrap
	case ag.OperationSwitchover, ag.OperationHandover:
		return ag.ChangePlanned
	case ag.OperationForced:
		return ag.ChangeForced
	case ag.OperationFailover:
	}

	return ag.ChangeAutomatic
}

// runningResult returns the result that marks the operation's request as running, or nil if there is no request.
func runningResult(op *ag.Operation) *ag.Result {
	if op == nil || op.RequestID == "" {
		return nil
	}

	return &ag.Result{ID: op.RequestID, Kind: requestFailover, Target: op.Target, Result: ResultRunning}
}

// doneResult returns the result that marks the operation's request as done, or nil if there is no request.
func (v *view) doneResult(op *ag.Operation, primary string) *ag.Result {
	if op.RequestID == "" {
		return nil
	}

	return &ag.Result{
		ID:          op.RequestID,
		Kind:        requestFailover,
		Target:      op.Target,
		Result:      ResultDone,
		Message:     primary + " is primary",
		CompletedAt: v.now,
	}
}

// failedResult returns the result that marks the operation's request as failed, or nil if there is no request.
func (v *view) failedResult(op *ag.Operation, why string) *ag.Result {
	if op.RequestID == "" {
		return nil
	}

	return &ag.Result{
		ID:          op.RequestID,
		Kind:        requestFailover,
		Target:      cmp.Or(op.FirstTarget, op.Target),
		Result:      ResultFailed,
		Reason:      ag.ReasonNoSafeCandidate,
		Message:     why,
		CompletedAt: v.now,
	}
}
