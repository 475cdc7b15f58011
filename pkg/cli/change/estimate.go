package change

import (
	"context"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// AddOutage adds to the plan how long redo and rollback would prolong an immediate switchover to one of the targets. A
// long estimate also gets a warning.
func (c *Call) AddOutage(ctx context.Context, plan *Plan, targets ...string) {
	if c.addEstimate(ctx, plan, targets).Long() {
		plan.Add("risk",
			"a database is closed during its redo, and rows are locked during a rollback; "+
				"once the target is the primary, maxSwitchoverDelaySeconds does not limit that. If you can, wait")
	}
}

// addRolloutOutage adds the estimated outage of the switchover at the end of a rollout. The operator delays that
// switchover while the estimate is long.
func (c *Call) addRolloutOutage(ctx context.Context, plan *Plan, targets []string) {
	if c.addEstimate(ctx, plan, targets).Long() {
		plan.Add("waits", "the switchover waits for a shorter outage, for at most %s",
			humanize.Duration(ag.MoveWaitLimit))
	}
}

// addEstimate asks the primary how long redo and rollback would prolong a switchover to one of the targets. It adds
// that estimate to the plan and returns it. Without a primary or a target it adds nothing.
func (c *Call) addEstimate(ctx context.Context, plan *Plan, targets []string) ag.Outage {
	status := &c.Group.Status
	if status.PrimaryReplica == "" || len(targets) == 0 || targets[0] == "" {
		return ag.Outage{}
	}

	report := c.fetchManagerReport(ctx, status.PrimaryReplica)

	// The estimate is for the replica that the operator has elected if that is a target, and else for the first.
	target := targets[0]
	if slices.Contains(targets, status.Elected) {
		target = status.Elected
	}

	outage := report.Outage(target)
	plan.Add("plus", "%s", outage)

	return outage
}
