package decide

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ruleHandover switches over before the primary stops, because its pod is terminating or a
// person fenced it. If no replica can take over without data loss, the primary stops cleanly,
// and its exit is the proof for a failover.
func ruleHandover(v *view, d *draft) bool {
	p := v.confirmedPrimary()
	if p == nil {
		return false
	}

	why, limit := v.whyPrimaryIsStopping(p)
	if why == "" {
		return false
	}

	target := v.switchoverTarget()
	if target == "" {
		d.reportFinding(p.Name, ag.SymptomNone, "%s and no replica can take over without data loss now: %s",
			why, v.readinessText(p.Name))
		d.checkAgainSoon("a replica that can take over")

		return false
	}

	return v.startSwitchover(d, ag.OperationHandover, target, why, limit, nil)
}

// whyPrimaryIsStopping says why the primary is about to stop, and how long it waits for a successor;
// empty when it stays. A fence is a person's word, so that preStopFailover has no say.
func (v *view) whyPrimaryIsStopping(p *ag.Replica) (why string, limit time.Duration) {
	switch {
	case p.Fenced:
		why = p.Name + " was fenced"
		if pol := v.policyOf(p.Name); pol != nil && pol.FencedWhy != "" {
			why += " " + pol.FencedWhy
		}

		return why, v.policy.SwitchoverMax
	case p.Pod.Terminating && v.policy.Handover && v.policy.External:
		why = advice.PodTerminating(p.Name)
		if p.Pod.NodeDraining {
			why = drainCause(p) + ", and " + why
		}

		if p.Pod.EndedBy != "" {
			why += " (" + p.Pod.EndedBy + ")"
		}

		return why, v.policy.HandoverMax
	}

	return "", 0
}
