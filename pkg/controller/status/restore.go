package status

import (
	"cmp"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// serverRestore is spec.restoreFrom of a server with its status. Both are nil on a server that never had that field.
type serverRestore struct {
	from   *v1alpha1.ServerRestoreFrom
	status *v1alpha1.ServerRestoreStatus
}

func (r serverRestore) judgeRestored() Verdict {
	s := cmp.Or(r.status, &v1alpha1.ServerRestoreStatus{
		Reason:  v1alpha1.ReasonRestoringServer,
		Message: "waiting for the servers to start",
	})
	switch {
	case !v1alpha1.Restoring(r.from, r.status):
		return trueVerdict(s.Reason, s.Message)
	// status.restore keeps its reason: a planned cutover backs that database up
	case s.Reason == v1alpha1.ReasonStandby && s.Lacking() > 0:
		return falseVerdict(v1alpha1.ReasonStandbyBehind, s.Message)
	}

	return falseVerdict(s.Reason, s.Message)
}

// overrideVerdicts adds the condition Restored to the verdicts. Until the data is back, the server is neither
// available nor healthy.
func (r serverRestore) overrideVerdicts(verdicts map[string]Verdict) map[string]Verdict {
	if r.from == nil && r.status == nil {
		return verdicts
	}

	verdicts[v1alpha1.ConditionRestored] = r.judgeRestored()
	for _, t := range []string{v1alpha1.ConditionAvailable, v1alpha1.ConditionHealthy} {
		if _, has := verdicts[t]; has && v1alpha1.Restoring(r.from, r.status) {
			verdicts[t] = r.judgeRestored()
		}
	}

	if v := r.judgeRestored(); v.reason == v1alpha1.ReasonStandby { // it is as its manifest wants it
		verdicts[v1alpha1.ConditionReady] = trueVerdict(v.reason, v.message)
		if _, has := verdicts[v1alpha1.ConditionHealthy]; has {
			verdicts[v1alpha1.ConditionHealthy] = trueVerdict(v.reason, v.message)
		}
	}

	return verdicts
}

// overridePhase replaces the phase of a server that would otherwise be said to run, or to create its group.
func (r serverRestore) overridePhase(phase v1alpha1.Phase, reason string) (v1alpha1.Phase, string) {
	v := r.judgeRestored()
	starting := phase == v1alpha1.PhaseStarting
	switch {
	case !v1alpha1.Restoring(r.from, r.status),
		!starting && phase != v1alpha1.PhaseRunning && phase != v1alpha1.PhaseBootstrapping:
		return phase, reason
	case isStandbyReason(v.reason):
		return v1alpha1.PhaseStandby, v.message
	case v.reason != v1alpha1.ReasonRestoringServer && v.reason != v1alpha1.ReasonCuttingOver:
		return v1alpha1.PhasePending, v.message
	case starting:
		return phase, reason
	}

	return v1alpha1.PhaseRestoring, v.message
}
