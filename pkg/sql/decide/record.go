package decide

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/repair"
)

// maxHistory is how many role changes are remembered.
const maxHistory = 10

// RecordOutcomes returns a copy of the memory that includes the outcomes of one pass's actions, so that the next
// decision knows them. outcomes lists the actions that were tried, in order.
func RecordOutcomes(memory ag.Memory, outcomes []ag.Outcome, now time.Time) ag.Memory {
	memory = cloneMemory(memory)

	for _, outcome := range outcomes {
		switch action := outcome.Action.(type) {
		case ag.Swap:
			if outcome.Err == nil {
				recordSwap(&memory, action, now)
			}
		case ag.Promote:
			recordPromote(&memory, action, outcome.Err, now)
		case ag.Reseat:
			recordRepairError(&memory, action.Replica, outcome.Err)
		case ag.Rejoin:
			recordRepairError(&memory, action.Replica, outcome.Err)
		case ag.Reseed:
			recordRepairError(&memory, action.Replica, outcome.Err)
		case ag.TakeOffline:
			recordRepairError(&memory, action.Replica, outcome.Err)
		case ag.RestartEndpoints:
			// The first replica is the one that is being repaired.
			if len(action.Replicas) > 0 {
				recordRepairError(&memory, action.Replicas[0], outcome.Err)
			}
		case ag.Promise, ag.Reattach, ag.StartEndpoints, ag.ResumeDatabase, ag.SetRoleLabel, ag.Seal:
			// The next snapshot shows their effect.
		}
	}

	return memory
}

// recordSwap updates the memory after a successful write of the Lease (a swap). Such a write can complete a role
// change, which is added to the history. It can also carry the result of a person's request.
func recordSwap(memory *ag.Memory, swap ag.Swap, now time.Time) {
	if swap.Change != nil {
		change := *swap.Change
		if change.CompletedAt.IsZero() {
			change.CompletedAt = now
		}

		memory.History = append([]ag.RoleChange{change}, memory.History...)
		if len(memory.History) > maxHistory {
			memory.History = memory.History[:maxHistory]
		}

		memory.LastRoleChangeAt = change.CompletedAt
		// Responses to earlier FAILOVER statements no longer matter.
		memory.Promotion = nil
		memory.Refusals = nil
	}

	if swap.Result != nil {
		result := *swap.Result

		memory.LastResult = &result
		if result.Result != ResultRunning {
			memory.HandledRequest = result.ID
		}
	}
}

// recordPromote remembers the response to FAILOVER. It also lists a replica that has refused with Msg 41142 (not
// synchronized), so that the next elections pass it over.
func recordPromote(memory *ag.Memory, action ag.Promote, err *ag.Error, now time.Time) {
	promotion := &ag.Promotion{Replica: action.Replica, Epoch: action.Epoch, At: now, Accepted: err == nil}
	memory.Promotion = promotion

	if err == nil {
		memory.NoPrimarySince = time.Time{} // The target may become PRIMARY, and write without being seen.
		return
	}

	promotion.Kind = err.Kind
	promotion.Msg = err.Number
	promotion.Message = err.Message

	if err.Has(ag.MsgNotSynchronized) {
		promotion.Msg = ag.MsgNotSynchronized
		refused := ag.Refusal{Replica: action.Replica, Epoch: action.Epoch, Sequence: action.Guard.Sequence, At: now}
		memory.Refusals = append(withoutRefusal(memory.Refusals, action.Replica), refused)
	}
}

// recordRepairError stores the error number of a replica's latest repair step, from which the next step is chosen. err
// is nil if the step has succeeded. The attempt itself was counted when the step was planned.
func recordRepairError(memory *ag.Memory, replica string, err *ag.Error) {
	for i := range memory.Recoveries {
		recovery := &memory.Recoveries[i]
		if recovery.Replica != replica {
			continue
		}

		switch {
		case err != nil && err.Has(ag.MsgResourcePreviousError):
			// One statement can return several errors. This one (Msg 41104) has repair steps of its own, so it wins.
			recovery.LastMsg = ag.MsgResourcePreviousError
		case err != nil:
			recovery.LastMsg = err.Number
		case recovery.LastMsg != repair.MsgOlderVersion:
			// Success clears the error. Only the error about an older version stays, because it later tells package
			// repair to resume the copies when the replica has been upgraded.
			recovery.LastMsg = 0
		}
	}
}

// withoutRefusal returns a copy of the list of refused promotions without the entries of the named replica.
func withoutRefusal(refusals []ag.Refusal, replica string) []ag.Refusal {
	var others []ag.Refusal
	for _, refused := range refusals {
		if refused.Replica != replica {
			others = append(others, refused)
		}
	}

	return others
}

// cloneMemory returns a copy of the memory that this package can change without changing the original.
func cloneMemory(memory ag.Memory) ag.Memory {
	if memory.PrimaryFailure != nil {
		failure := *memory.PrimaryFailure
		memory.PrimaryFailure = &failure
	}

	if memory.LastResult != nil {
		result := *memory.LastResult
		memory.LastResult = &result
	}

	if memory.Promotion != nil {
		promotion := *memory.Promotion
		memory.Promotion = &promotion
	}

	memory.Recoveries = append([]ag.Recovery(nil), memory.Recoveries...)
	memory.Blocks = append([]ag.Block(nil), memory.Blocks...)
	memory.History = append([]ag.RoleChange(nil), memory.History...)
	memory.Refusals = append([]ag.Refusal(nil), memory.Refusals...)

	return memory
}
