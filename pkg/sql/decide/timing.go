package decide

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// longerTimings returns the timings of the instance managers that may keep a write lease for longer than the policy
// says. That can happen because a manager reads its timing only when it starts.
//
// A manager of level 0 reports no timing. It runs with the values that the spec had at its start, and those are never
// shortened.
func (v *view) longerTimings() []ag.RunTiming {
	var timings []ag.RunTiming

	for i := range v.snapshot.Replicas {
		manager := v.snapshot.Replicas[i].Manager
		if hasKnownNonce(manager) && v.policy.Timing.Longest(manager.Timing) != v.policy.Timing {
			timings = append(timings, ag.RunTiming{
				PodUID: manager.PodUID,
				Nonce:  manager.Nonce,
				Timing: ag.Timing{}.Longest(manager.Timing),
			})
		}
	}

	// The manager that a failover waits for usually no longer responds. So its timing is remembered for as long as
	// it may hold a write lease.
	for _, remembered := range v.input.Memory.Timings {
		isListed := slices.ContainsFunc(timings, func(listed ag.RunTiming) bool {
			return listed.PodUID == remembered.PodUID && listed.Nonce == remembered.Nonce
		})
		if !isListed && v.mayHoldWriteLease(remembered) {
			timings = append(timings, remembered)
		}
	}

	slices.SortFunc(timings, func(a, b ag.RunTiming) int { return strings.Compare(a.PodUID+a.Nonce, b.PodUID+b.Nonce) })

	return timings
}

// mayHoldWriteLease reports whether the run with this timing is the holder, or has a revoked grant that is still
// listed as unfenced. If the Lease is lost or an earlier holder is unknown, any run may hold a write lease.
func (v *view) mayHoldWriteLease(timing ag.RunTiming) bool {
	run := ag.Run{PodUID: timing.PodUID, Nonce: timing.Nonce}
	if v.whyRecordIsLost() != "" || v.authority.Holder.Same(run) {
		return true
	}

	return slices.ContainsFunc(v.authority.Unfenced, func(g ag.Grant) bool { return g.Run.Zero() || g.Run.Same(run) })
}

// longestTiming returns the longest timing of the policy and of all runs that may hold a write lease. Every wait for
// a write lease to expire is computed from it (R9).
func (v *view) longestTiming() ag.Timing {
	longest := v.policy.Timing
	for _, manager := range v.managerTimings {
		if v.mayHoldWriteLease(manager) && !v.omits(ag.RuleWaitByLongestTiming) {
			longest = longest.Longest(manager.Timing)
		}
	}

	return longest
}
