package decide

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ruleFailback moves the primary to a more preferred replica once all is well and has been
// for the stability window.
func ruleFailback(v *view, d *draft) bool {
	p := v.confirmedPrimary()
	if p == nil || !v.policy.External || !v.policy.AutoFailover || p.Pod.Terminating || !allDatabasesOnline(p) {
		return false
	}

	want := v.morePreferredReplica(p)
	if want == "" || len(v.authority.Unfenced) > 0 || len(d.result.Memory.Recoveries) > 0 {
		return false
	}

	if since := d.result.Memory.LastRoleChangeAt; !since.IsZero() {
		if left := max(v.policy.Stability, v.policy.MinBetween) - timeBetween(since, v.now); left > 0 {
			d.checkAgainIn(min(left, time.Hour), "primaryStabilityWindow before the move back to %s", want)
			return false
		}
	}

	if why := d.result.Watch.Move.Holds(v.authority.Epoch, p, v.snapshot.Find(want), v.now); why != "" {
		d.reportFinding(want, ag.SymptomNone, "it is the preferred primary; %s", why)
		return false
	}

	return v.startSwitchover(d, ag.OperationSwitchover, want, want+" is the preferred primary",
		v.policy.SwitchoverMax, nil)
}

// morePreferredReplica is the most preferred replica that comes before the primary and can take over from
// it now, or nothing.
func (v *view) morePreferredReplica(p *ag.Replica) string {
	for _, name := range v.policy.Preferred {
		if name == p.Name {
			break
		}

		t := v.snapshot.Find(name)
		pol := v.policyOf(name)
		if t != nil && pol != nil && !pol.Fenced && !t.Upgrades(p) && v.whyNoSwitchoverTo(t).isZero() && nodeStays(t) {
			return name
		}
	}

	return ""
}
