package agops

import (
	"context"
	"errors"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// executeActions carries out the actions in order, and adds their outcomes to the report. It stops at the first error.
//
// There are three exceptions. A failed [ag.Reattach] stops nothing.
// If only some of the replicas that were asked for a promise give it, the pass continues. The
// next write to the Lease (an [ag.Swap]) then records only the promises that were given. And a failed label stops only
// a switchover, which would take the primary offline although clients cannot be sent to its successor.
func (e *Engine) executeActions(ctx context.Context, report *Report, actions []ag.Action) {
	pass := Pass{
		Key:       report.Key,
		Policy:    report.Policy,
		Snapshot:  report.Snapshot,
		Authority: report.Authority,
		failovers: &e.failovers,
	}

	var askedToPromise, promised []string
	var doLabelsHang bool

	for _, action := range actions {
		label, isLabel := action.(ag.SetRoleLabel)
		mayFail := isLabel && !beginsSwitchover(pass.Authority, label)

		if mayFail && doLabelsHang && label.Role != ag.RolePrimary {
			continue
		}

		started := e.clock.Now()

		var failure *ag.Error
		if swap, ok := action.(ag.Swap); ok {
			swap = swap.WithConfirmedPromises(askedToPromise, promised)
			action = swap
			failure = e.executeSwap(ctx, report, &pass, swap, started)
		} else {
			failure = e.executor.Execute(ctx, pass, action)
		}

		outcome := ag.Outcome{Action: action, Err: failure, StartedAt: started, Took: e.clock.Since(started)}
		report.Outcomes = append(report.Outcomes, outcome)
		e.reportProgress(Done{Key: report.Key, What: action.String(), Err: failure, Took: outcome.Took})

		if promise, ok := action.(ag.Promise); ok {
			askedToPromise = promise.Replicas
			promised = promise.ConfirmedReplicas(failure)

			if len(promised) > 0 {
				continue
			}
		}

		if _, isReattach := action.(ag.Reattach); isReattach {
			continue
		}

		if mayFail {
			doLabelsHang = doLabelsHang || outcome.Took >= labelTimeout
			continue
		}

		if failure != nil {
			report.Conflict = failure.Kind == ag.ErrConflict
			return
		}
	}
}

// beginsSwitchover reports whether the label takes the primary out of the write Service in favor of another replica.
func beginsSwitchover(record ag.Authority, label ag.SetRoleLabel) bool {
	op := record.Operation
	isDemoting := op != nil && op.Phase == ag.PhaseDemoting

	return isDemoting && label.Replica == op.From && op.Target != op.From
}

func isFailedSwap(outcome ag.Outcome) bool {
	_, isSwap := outcome.Action.(ag.Swap)
	return isSwap && outcome.Err != nil
}

// executeSwap replaces the record in the Lease. On success, the report and the later actions of the pass get the new
// record. started is when the swap began, and the time limit of a promotion counts from then.
func (e *Engine) executeSwap(
	ctx context.Context,
	report *Report,
	pass *Pass,
	swap ag.Swap,
	started time.Time,
) *ag.Error {
	// The store refuses the swap if the spec's timing is no longer the one with which this pass has decided.
	if !e.omittedRules.Has(ag.RuleSwapChecksTiming) {
		swap.Timing = report.Policy.Timing
	}

	record, err := swapRecord(ctx, e.store, report, pass.Authority, swap)
	if err != nil {
		return asSwapError(err)
	}

	pass.Authority = record
	pass.LeaseWrittenAt = started
	report.Authority = record

	return nil
}

func (e *Engine) reportProgress(done Done) {
	if e.onProgress != nil {
		e.onProgress(done)
	}
}

// asSwapError classifies an error of the [Store] as a conflict or as a failure of the API server.
func asSwapError(err error) *ag.Error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, ErrChanged):
		return &ag.Error{Kind: ag.ErrConflict, Message: err.Error()}
	}

	return &ag.Error{Kind: ag.ErrAPI, Message: err.Error()}
}

// swapRecord writes swap.Next to the Lease, provided that the Lease still holds expectedRecord.
//
// The change count must never go back (R4), but an older release may have written the Lease without it. So the count is
// first raised to the highest value that an instance manager or the memory knows.
func swapRecord(
	ctx context.Context,
	store Store,
	report *Report,
	expectedRecord ag.Authority,
	swap ag.Swap,
) (ag.Authority, error) {
	swap.Next.ChangeCount = max(
		swap.Next.ChangeCount, report.Snapshot.HighestChangeCount(), report.Memory.HighestChangeCount,
	)

	return store.Swap(ctx, report.Key, expectedRecord, swap)
}
