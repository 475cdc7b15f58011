package agops

import (
	"context"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// redialEvery is the longest pause that a primary was seen to make before it dials a lost replica again.
const redialEvery = 2 * time.Minute

// planRedial ends that pause by a restart of the primary's endpoint (FG 4.7), when a replica that commits need
// cannot join for want of a connection. The restart disconnects every secondary: it is made only while too few
// are connected, so that the databases are closed as it is, and not during a seeding or a revert.
func planRedial(d *draftPlan, m ag.Memory, snap ag.Snapshot, primary *ag.Replica, now time.Time) {
	connected := int32(0)
	waits := false
	for i := range snap.Replicas {
		r := &snap.Replicas[i]
		c := configuredAs(primary, r.Name)
		switch {
		case r.Name == primary.Name || c == nil:
		case r.Remote == nil || r.Remote.Seeding || r.Reverting():
			return
		case c.Mode != ag.ModeSynchronous:
		case r.Remote.Connected:
			connected++
		case r.Local.Reach == ag.ReachOK && r.Local.Role == ag.RoleNone:
			waits = waits || unfinished(m.Setup, SetupStep{kind: stepJoin, replica: r.Name})
		}
	}

	step := SetupStep{kind: stepRedial, replica: primary.Name}
	if waits && connected < primary.Local.RequiredToCommit && now.Sub(lastTried(m.Setup, step)) >= redialEvery {
		d.steps = append(d.steps, step)
	}
}

// unfinished: the newest attempt at this step has failed, or has not ended within its pass.
func unfinished(tried []ag.SetupStep, step SetupStep) bool {
	return slices.ContainsFunc(tried, func(t ag.SetupStep) bool { return t.Step == step.String() && t.LastError != "" })
}

func (s *Setup) redial(ctx context.Context, r *Report, step SetupStep) error {
	x := SQLExecutor{Servers: s.Servers, Clock: s.Clock}
	if e := x.restartEndpoints(ctx, Pass{Key: r.Key, Snapshot: r.Snapshot}, ag.RestartEndpoints{
		Replicas: []string{step.replica},
	}); e != nil {
		return e
	}

	return nil
}
