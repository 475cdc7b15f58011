package status

import (
	"cmp"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// restore is spec.restoreFrom of a server with its status. Both are nil on a server that never had that field.
type restore struct {
	from   *v1alpha1.ServerRestoreFrom
	status *v1alpha1.ServerRestoreStatus
}

func (r restore) verdict() Verdict {
	s := cmp.Or(r.status, &v1alpha1.ServerRestoreStatus{
		Reason:  v1alpha1.ReasonRestoringServer,
		Message: "waiting for the servers to start",
	})
	switch {
	case !v1alpha1.Restoring(r.from, r.status):
		return yes(s.Reason, s.Message)
	// status.restore keeps its reason: a planned cutover backs that database up
	case s.Reason == v1alpha1.ReasonStandby && s.Lacking() > 0:
		return no(v1alpha1.ReasonStandbyBehind, s.Message)
	}

	return no(s.Reason, s.Message)
}

// over adds the condition Restored to the verdicts. Until the data is back, the server is neither
// available nor healthy.
func (r restore) over(verdicts map[string]Verdict) map[string]Verdict {
	if r.from == nil && r.status == nil {
		return verdicts
	}

	verdicts[v1alpha1.ConditionRestored] = r.verdict()
	for _, t := range []string{v1alpha1.ConditionAvailable, v1alpha1.ConditionHealthy} {
		if _, has := verdicts[t]; has && v1alpha1.Restoring(r.from, r.status) {
			verdicts[t] = r.verdict()
		}
	}

	if v := r.verdict(); v.reason == v1alpha1.ReasonStandby { // it is as its manifest wants it
		verdicts[v1alpha1.ConditionReady] = yes(v.reason, v.message)
		if _, has := verdicts[v1alpha1.ConditionHealthy]; has {
			verdicts[v1alpha1.ConditionHealthy] = yes(v.reason, v.message)
		}
	}

	return verdicts
}

// phase replaces the phase of a server that would otherwise be said to run, or to create its group.
func (r restore) phase(phase v1alpha1.Phase, reason string) (v1alpha1.Phase, string) {
	v := r.verdict()
	starting := phase == v1alpha1.PhaseStarting
	switch {
	case !v1alpha1.Restoring(r.from, r.status),
		!starting && phase != v1alpha1.PhaseRunning && phase != v1alpha1.PhaseBootstrapping:
		return phase, reason
	case standsBy(v.reason):
		return v1alpha1.PhaseStandby, v.message
	case v.reason != v1alpha1.ReasonRestoringServer && v.reason != v1alpha1.ReasonCuttingOver:
		return v1alpha1.PhasePending, v.message
	case starting:
		return phase, reason
	}

	return v1alpha1.PhaseRestoring, v.message
}
