package group

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
)

// whyPrimaryWaits returns why a rollout should not replace the primary's pod yet, or "". There is no wait if
// nextReplica is not the primary. The rollout waits while the switchover would leave a database behind. Unless a user's
// restart request names the primary (restartTarget), it also waits for a moment at which the outage is shorter.
func (r *Reconciler) whyPrimaryWaits(facts status.GroupFacts, nextReplica, restartTarget string) string {
	primary := facts.Report.Snapshot.Find(facts.Holder())
	successor := facts.Report.Snapshot.Find(facts.Report.Decision.Successor)
	if primary == nil || successor == nil || nextReplica != primary.Name {
		return ""
	}

	if why := facts.RolloutPolicy().WhyDatabasesBlockSwitchover(primary, successor.Name); why != "" {
		// A group takes one request at a time, so the restart is in the way of that switchover.
		if restart := facts.Scope.Restart; restart != nil {
			why += ". Before that switchover, cancel the restart: " + facts.Report.Policy.Commands().Cancel(restart.ID)
		}

		return why
	}

	if nextReplica == restartTarget {
		return ""
	}

	var why string
	r.memory.updateState(facts.Group.UID, func(state *groupState) {
		report := facts.Report
		why = state.switchoverWait.WhyWait(report.Policy, report.Authority, primary, successor, report.Now)
	})

	return why
}
