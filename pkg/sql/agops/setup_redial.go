package agops

import (
	"context"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// redialInterval is the longest pause that a primary was seen to make before it dials a lost replica again.
const redialInterval = 2 * time.Minute

// planRedial plans a restart of the primary's endpoint, which makes the primary dial its replicas at once (FG 4.7). It
// does so when a replica that commits need cannot join for lack of a connection. The restart disconnects every
// secondary, so it is planned only while too few are connected and the databases are unavailable anyway. It is never
// planned during a seeding or a revert.
func planRedial(draft *draftPlan, memory ag.Memory, snapshot ag.Snapshot, primary *ag.Replica, now time.Time) {
	connected := int32(0)
	joinIsStuck := false

	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]

		configured := configurationOf(primary, replica.Name)
		if replica.Name == primary.Name || configured == nil {
			continue
		}

		if replica.SeenByPrimary == nil || replica.SeenByPrimary.Seeding || replica.Reverting() {
			return
		}

		if configured.Mode != ag.ModeSynchronous {
			continue
		}

		if replica.SeenByPrimary.Connected {
			connected++
		} else if respondsWithoutGroup(replica) &&
			isUnfinished(memory.Setup, SetupStep{kind: stepJoin, replica: replica.Name}) {
			joinIsStuck = true
		}
	}

	step := SetupStep{kind: stepRedial, replica: primary.Name}
	isDue := now.Sub(lastTried(memory.Setup, step)) >= redialInterval

	if joinIsStuck && connected < primary.Local.RequiredToCommit && isDue {
		draft.addStep(step)
	}
}

// isUnfinished reports whether the last attempt at a step has failed, or did not end within its pass.
func isUnfinished(attempts []ag.SetupStep, step SetupStep) bool {
	return slices.ContainsFunc(attempts, func(t ag.SetupStep) bool {
		return t.Step == step.String() && t.LastError != ""
	})
}

func (s *Setup) restartPrimaryEndpoint(ctx context.Context, report *Report, step SetupStep) error {
	executor := SQLExecutor{Servers: s.Servers, Clock: s.Clock}
	pass := Pass{Key: report.Key, Snapshot: report.Snapshot}
	action := ag.RestartEndpoints{Replicas: []string{step.replica}}

	// A nil *ag.Error must not be returned as an error, which would not be nil.
	if failure := executor.restartEndpoints(ctx, pass, action); failure != nil {
		return failure
	}

	return nil
}
