package agops

import (
	"context"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// redialInterval is the longest pause that a primary was seen to make before it dials a lost replica again.
const redialInterval = 2 * time.Minute

// planRedial ends that pause by a restart of the primary's endpoint (FG 4.7), when a replica that commits need
// cannot join for want of a connection. The restart disconnects every secondary: it is made only while too few
// are connected, so that the databases are closed as it is, and not during a seeding or a revert.
func planRedial(draft *draftPlan, memory ag.Memory, snapshot ag.Snapshot, primary *ag.Replica, now time.Time) {
	connected := int32(0)
	waits := false
	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]
		configured := configurationOf(primary, replica.Name)
		switch {
		case replica.Name == primary.Name || configured == nil:
		case replica.Remote == nil || replica.Remote.Seeding || replica.Reverting():
			return
		case configured.Mode != ag.ModeSynchronous:
		case replica.Remote.Connected:
			connected++
		case replica.Local.Reach == ag.ReachOK && replica.Local.Role == ag.RoleNone:
			waits = waits || isUnfinished(memory.Setup, SetupStep{kind: stepJoin, replica: replica.Name})
		}
	}

	step := SetupStep{kind: stepRedial, replica: primary.Name}
	if waits && connected < primary.Local.RequiredToCommit && now.Sub(lastTried(memory.Setup, step)) >= redialInterval {
		draft.steps = append(draft.steps, step)
	}
}

// isUnfinished: the newest attempt at this step has failed, or has not ended within its pass.
func isUnfinished(attempts []ag.SetupStep, step SetupStep) bool {
	return slices.ContainsFunc(attempts, func(t ag.SetupStep) bool {
		return t.Step == step.String() && t.LastError != ""
	})
}

func (s *Setup) restartPrimaryEndpoint(ctx context.Context, report *Report, step SetupStep) error {
	x := SQLExecutor{Servers: s.Servers, Clock: s.Clock}
	if e := x.restartEndpoints(ctx, Pass{Key: report.Key, Snapshot: report.Snapshot}, ag.RestartEndpoints{
		Replicas: []string{step.replica},
	}); e != nil {
		return e
	}

	return nil
}
