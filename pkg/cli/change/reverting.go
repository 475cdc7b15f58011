package change

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// AddRevertWarning makes the plan ask before a replica stops that undoes log with pages from the primary. Only the
// replica itself can tell, because the primary shows such a copy as NOT SYNCHRONIZING.
func (c *Call) AddRevertWarning(ctx context.Context, plan *Plan, replica string) {
	status := cluster.StatusOf(c.Group, replica)
	if status == nil || !status.Reachable || IsSynchronized(status) {
		return
	}

	backlog := c.fetchManagerReport(ctx, replica).Backlog
	if backlog == nil {
		return
	}

	for _, work := range backlog.Work {
		if work.Kind == ag.WorkReverting {
			plan.Add("risk", "%s is reverting %s; a stop can damage that copy", replica, work.Database)
			plan.Raise(Outage)

			return
		}
	}
}
