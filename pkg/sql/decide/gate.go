package decide

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// rulePausedOrNotCreated stops all later rules while the group is paused or has not been created yet. Not even the
// upkeep rules, such as the one for role labels, run then.
func rulePausedOrNotCreated(v *view, d *draft) verdict {
	switch {
	case v.policy.Paused:
		hold := v.policy.Hold()

		d.skipsUpkeep = true
		d.addBlock(ag.ReasonPaused, noSafetyRule, wholeGroup,
			"the group is %s: nothing is done until it is %s", hold.State, hold.Ended)

		return claimPass
	case !v.policy.Initialized:
		d.skipsUpkeep = true
		d.reportFinding(wholeGroup, ag.SymptomNone, notCreated)

		return claimPass
	}

	return tryNextRule
}
