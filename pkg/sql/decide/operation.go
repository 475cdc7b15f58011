package decide

import (
	"cmp"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ruleOperation continues, finishes or cancels the operation in flight (R2).
func ruleOperation(v *view, d *draft) bool {
	op := v.authority.Operation
	if op == nil {
		return false
	}

	if !v.ownsOperation(op) && (!v.isOverdue(op) || v.omits("R2")) {
		d.reportFinding("", ag.SymptomNone, "%s to %s is driven by %s",
			op.Kind, cmp.Or(op.Target, "no replica yet"), op.Owner)
		d.checkAgainSoon("the %s of %s", op.Kind, op.Owner)

		return true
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

// ownsOperation: this process, or one like it that it succeeds, started the operation. A
// controller takes over from another controller at once: leader election has replaced it.
func (v *view) ownsOperation(op *ag.Operation) bool {
	return op.Owner == "" ||
		op.Owner == v.input.Observer ||
		(strings.HasPrefix(op.Owner, "controller/") && strings.HasPrefix(v.input.Observer, "controller/"))
}

// isOverdue: this process has seen the operation for longer than it was given (R2).
func (v *view) isOverdue(op *ag.Operation) bool {
	return v.timeSince(v.watch.OperationSeen) >= max(op.Deadline.Sub(op.StartedAt), 0)
}

// timeInPhase is how long this process has seen the present phase.
func (v *view) timeInPhase() time.Duration { return v.timeSince(v.watch.OperationPhase) }

// continueCreating: the bootstrap makes the group; it ends when its target is PRIMARY.
func (v *view) continueCreating(d *draft, op *ag.Operation) bool {
	if t := v.snapshot.Find(op.Target); isPrimary(t) && mayBeRun(t, v.authority.Holder) {
		return v.finishOperation(d, op, t)
	}

	if v.isOverdue(op) {
		return v.cancelOperation(d, op, "the group was not created in time")
	}

	d.checkAgainSoon("the group to be created on %s", op.Target)

	return true
}

// cancelOperation ends an operation without a role change.
func (v *view) cancelOperation(d *draft, op *ag.Operation, why string) bool {
	return v.cancelFor(d, op, ag.ReasonNoSafeCandidate, why)
}

// cancelFor is cancel with the reason that the operation's request is answered with.
func (v *view) cancelFor(d *draft, op *ag.Operation, reason, why string) bool {
	return v.cancelWith(d, op, v.authority.Clone(), reason, why)
}

// cancelWith cancels the operation, and stores the other changes of next in the same write.
func (v *view) cancelWith(d *draft, op *ag.Operation, next ag.Authority, reason, why string) bool {
	next.Operation = nil

	result := v.failedResult(op, why)
	if result != nil {
		result.Reason = reason
	}

	d.addAction(ag.Swap{Next: next, Why: string(op.Kind) + " cancelled: " + why, Result: result})
	d.addEvent(ag.EventWarning, ag.EventAborted, "The %s to %s was canceled: %s", op.Kind, op.Target, why)
	d.checkAgainSoon("the next check")

	return true
}

// finishOperation ends an operation whose target is PRIMARY.
func (v *view) finishOperation(d *draft, op *ag.Operation, t *ag.Replica) bool {
	next := v.withConfirmedPrimary(t)

	done := ag.ChangeDone
	result := v.doneResult(op, t.Name)
	if op.Aborted != "" {
		if t.Name == op.From {
			done = ag.ChangeAborted
		}

		if q := v.input.Request; q == nil || q.ID != op.RequestID || q.Target != t.Name {
			result = v.failedResult(op, op.Aborted)
		}
	}

	next.Operation = nil

	why := t.Name + " is PRIMARY and ONLINE"
	rest := ""
	if !allDatabasesOnline(t) {
		rest = "; " + notOnlineText(t)
		why = t.Name + " is PRIMARY" + rest
	}

	if result != nil {
		result.Message += rest
	}

	d.addAction(ag.Swap{
		Next:   next,
		Why:    why,
		Change: v.historyEntry(op, t.Name, done, v.authority.Epoch),
		Result: result,
	})
	d.addEvent(ag.EventNormal, ag.EventPublished, "%s is primary (%s, epoch %d)%s",
		t.Name, op.Kind, v.authority.Epoch, publishedCause(op)+rest)
	d.checkAgainSoon("the labels")

	return true
}

// publishedCause is the end of the event about a new primary: why the operation was started, or why it was aborted.
func publishedCause(op *ag.Operation) string {
	if why := cmp.Or(op.Aborted, op.Cause); why != "" {
		return ": " + why
	}

	return ""
}

// historyEntry is the row of the history for an operation that has ended with this primary. A
// move that was given up names the replica to which it was to go.
func (v *view) historyEntry(op *ag.Operation, primary, result string, epoch int64) *ag.RoleChange {
	to := primary
	if result == ag.ChangeAborted {
		to = cmp.Or(op.First, op.Target)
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

// changeKind is the word of the history.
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

func (v *view) runningResult(op *ag.Operation) *ag.Result {
	if op == nil || op.RequestID == "" {
		return nil
	}

	return &ag.Result{ID: op.RequestID, Kind: requestFailover, Target: op.Target, Result: ResultRunning}
}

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

func (v *view) failedResult(op *ag.Operation, why string) *ag.Result {
	if op.RequestID == "" {
		return nil
	}

	return &ag.Result{
		ID:          op.RequestID,
		Kind:        requestFailover,
		Target:      cmp.Or(op.First, op.Target),
		Result:      ResultFailed,
		Reason:      ag.ReasonNoSafeCandidate,
		Message:     why,
		CompletedAt: v.now,
	}
}
