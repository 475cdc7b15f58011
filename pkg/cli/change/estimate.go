package change

import (
	"context"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// AddOutage adds what SQL Server has to redo and roll back after an immediate switchover to one of the targets.
func (c *Call) AddOutage(ctx context.Context, p *Plan, targets ...string) {
	if c.addEstimate(ctx, p, targets).Long() {
		p.Add("risk",
			"a database is closed during its redo, and rows are locked during a rollback; "+
				"once the target is the primary, maxSwitchoverDelaySeconds does not limit that. If you can, wait")
	}
}

// addRolloutOutage does the same for the switchover at the end of a rollout.
func (c *Call) addRolloutOutage(ctx context.Context, p *Plan, targets []string) {
	if c.addEstimate(ctx, p, targets).Long() {
		p.Add("waits", "the switchover waits for a shorter outage, for at most %s", humanize.Duration(ag.MoveWaitLimit))
	}
}

// addEstimate takes the operator's choice among the targets, or else the first.
func (c *Call) addEstimate(ctx context.Context, p *Plan, targets []string) ag.Outage {
	s := &c.Group.Status
	if s.PrimaryReplica == "" || len(targets) == 0 || targets[0] == "" {
		return ag.Outage{}
	}

	o := c.fetchManagerReport(ctx, s.PrimaryReplica).Outage(targets[max(0, slices.Index(targets, s.Elected))])
	p.Add("plus", "%s", o)

	return o
}
