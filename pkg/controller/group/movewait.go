package group

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
)

// whyPrimaryWaits returns why the pod of the replica next is not replaced yet, or "". Only the primary waits, and only
// for a successor. It does not wait if it is restartTarget, the replica that a restart request names.
func (r *Reconciler) whyPrimaryWaits(facts status.GroupFacts, next, restartTarget string) string {
	primary := facts.Report.Snapshot.Find(facts.Holder())
	successor := facts.Report.Snapshot.Find(facts.Report.Decision.Successor)
	if primary == nil || successor == nil {
		return ""
	}

	if next != primary.Name || next == restartTarget {
		return ""
	}

	var why string
	r.memory.updateState(facts.Group.UID, func(state *groupState) {
		why = state.switchoverWait.WhyWait(facts.Report.Authority.Epoch, primary, successor, facts.Report.Now)
	})

	return why
}
