package decide

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// longerTimings are the managers that may use a write lease for longer than the policy
// says. Managers read their timing at their start only, and one that has to be waited for
// is mostly one that no longer answers: what it said is remembered as long as it may hold a
// write lease. One of level 0 does not say; it runs with the spec's numbers of its start,
// which are never shortened.
func (v *view) longerTimings() []ag.RunTiming {
	var out []ag.RunTiming
	for i := range v.snapshot.Replicas {
		m := v.snapshot.Replicas[i].Manager
		if m.Reach == ag.ReachOK && m.Nonce != "" && v.policy.Timing.Longest(m.Timing) != v.policy.Timing {
			out = append(out, ag.RunTiming{PodUID: m.PodUID, Nonce: m.Nonce, Timing: ag.Timing{}.Longest(m.Timing)})
		}
	}

	for _, t := range v.input.Memory.Timings {
		said := slices.ContainsFunc(out, func(o ag.RunTiming) bool {
			return o.PodUID == t.PodUID && o.Nonce == t.Nonce
		})
		if !said && v.mayHoldWriteLease(t) {
			out = append(out, t)
		}
	}

	slices.SortFunc(out, func(a, b ag.RunTiming) int { return strings.Compare(a.PodUID+a.Nonce, b.PodUID+b.Nonce) })

	return out
}

// mayHoldWriteLease: the Lease names this run, or it was taken away from it and its end is
// not proven. Without a record that proves anything it may be any run.
func (v *view) mayHoldWriteLease(t ag.RunTiming) bool {
	run := ag.Run{PodUID: t.PodUID, Nonce: t.Nonce}

	return v.whyRecordIsLost() != "" || v.authority.Holder.Same(run) ||
		slices.ContainsFunc(v.authority.Unfenced, func(g ag.Grant) bool { return g.Run.Zero() || g.Run.Same(run) })
}

// longestTiming is what every wait for the end of a holder's authority is computed from.
func (v *view) longestTiming() ag.Timing {
	longest := v.policy.Timing
	for _, t := range v.managerTimings {
		if v.mayHoldWriteLease(t) && !v.omits("R9 timing") {
			longest = longest.Longest(t.Timing)
		}
	}

	return longest
}
