package group

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
)

// whyPrimaryWaits returns why a rollout should not replace the primary's pod yet, or "". The rollout waits for a moment
// at which the switchover to the successor causes a shorter outage. There is no wait if nextReplica is not the primary,
// or if a user's restart request names it (restartTarget).
func (r *Reconciler) whyPrimaryWaits(facts status.GroupFacts, nextReplica, restartTarget string) string {
	primary := facts.Report.Snapshot.Find(facts.Holder())
	successor := facts.Report.Snapshot.Find(facts.Report.Decision.Successor)
	if primary == nil || successor == nil {
		return ""
	}

	if nextReplica != primary.Name || nextReplica == restartTarget {
		return ""
	}

	var why string
	r.memory.updateState(facts.Group.UID, func(state *groupState) {
		report := facts.Report
		why = state.switchoverWait.WhyWait(report.Policy, report.Authority, primary, successor, report.Now)
	})

	return why
}
