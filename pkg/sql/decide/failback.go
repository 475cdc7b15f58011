package decide

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ruleFailback switches over to a replica that the spec prefers to the current primary. It waits until the group is
// healthy and the last role change is older than the stability window.
func ruleFailback(v *view, d *draft) verdict {
	if !v.policy.IsClusterTypeExternal || !v.policy.AutoFailover {
		return tryNextRule
	}

	primary := v.confirmedPrimary()
	if primary == nil || primary.Pod.Terminating || !allDatabasesOnline(primary) {
		return tryNextRule
	}

	target := v.morePreferredReplica(primary)
	// The group is not healthy while a former primary is not proven unable to write, or a replica is under repair.
	isStillRecovering := len(v.authority.UnfencedGrants) > 0 || len(d.nextMemory.Recoveries) > 0

	if target == "" || isStillRecovering {
		return tryNextRule
	}

	if lastChange := d.nextMemory.LastRoleChangeAt; !lastChange.IsZero() {
		window := max(v.policy.StabilityWindow, v.policy.MinTimeBetweenFailovers)
		if remaining := window - timeBetween(lastChange, v.now); remaining > 0 {
			d.checkAgainIn(min(remaining, time.Hour), "primaryStabilityWindow before the move back to %s", target)
			return tryNextRule
		}
	}

	if why := v.policy.WhyDatabasesBlockSwitchover(primary, target); why != "" {
		d.reportFinding(target, ag.SymptomNone, "it is the preferred primary, but %s", why)
		return tryNextRule
	}

	// A fail-back is not urgent, so it waits for a moment at which the outage is short.
	if why := d.nextWatch.Move.WhyWait(v.policy, v.authority, primary, v.snapshot.Find(target), v.now); why != "" {
		d.reportFinding(target, ag.SymptomNone, "it is the preferred primary; %s", why)
		return tryNextRule
	}

	return v.startSwitchover(d, ag.OperationSwitchover, target, target+" is the preferred primary",
		v.policy.MaxSwitchoverDelay, nil /* no request */)
}

// morePreferredReplica returns the first of the preferred primaries that ranks above the current primary and can take
// over from it now, or "".
func (v *view) morePreferredReplica(primary *ag.Replica) string {
	for _, name := range v.policy.PreferredPrimaries {
		if name == primary.Name {
			break
		}

		replica := v.snapshot.Find(name)
		spec := v.policyOf(name)

		if replica == nil || spec == nil || spec.Fenced {
			continue
		}

		// A replica with a newer major version would upgrade the databases, which cannot be undone.
		if !replica.WouldUpgradeDatabases(primary) && v.canSwitchOverTo(replica) && nodeIsNotDraining(replica) {
			return name
		}
	}

	return ""
}
