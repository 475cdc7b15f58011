package decide

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ruleFailback moves the primary to a more preferred replica once all is well and has been
// for the stability window.
func ruleFailback(v *view, d *draft) bool {
	p := v.primary()
	if p == nil || !v.pol.External || !v.pol.AutoFailover || p.Pod.Terminating || !online(p) {
		return false
	}

	want := v.preferredTo(p)
	if want == "" || len(v.auth.Unfenced) > 0 || len(d.d.Memory.Recoveries) > 0 {
		return false
	}

	if since := d.d.Memory.LastRoleChangeAt; !since.IsZero() {
		if left := max(v.pol.Stability, v.pol.MinBetween) - elapsed(since, v.now); left > 0 {
			d.wait(min(left, time.Hour), "primaryStabilityWindow before the move back to %s", want)
			return false
		}
	}

	if why := d.d.Watch.Move.Holds(v.auth.Epoch, p, v.snap.Find(want), v.now); why != "" {
		d.find(want, ag.SymptomNone, "it is the preferred primary; %s", why)
		return false
	}

	return v.startSwitchover(d, ag.OperationSwitchover, want, want+" is the preferred primary",
		v.pol.SwitchoverMax, nil)
}

// preferredTo is the most preferred replica that comes before the primary and can take over from it now, or nothing.
func (v *view) preferredTo(p *ag.Replica) string {
	for _, name := range v.pol.Preferred {
		if name == p.Name {
			break
		}

		t := v.snap.Find(name)
		pol := v.policyOf(name)
		if t != nil && pol != nil && !pol.Fenced && !t.Upgrades(p) && v.plannedRefusal(t).none() && staying(t) {
			return name
		}
	}

	return ""
}
