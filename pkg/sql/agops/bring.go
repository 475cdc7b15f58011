package agops

import (
	"context"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// copyObjectsTimeout is how long a switchover waits for logins and jobs.
const copyObjectsTimeout = 5 * time.Second

// copyObjectsBeforeSwitchover asks the next primary to copy logins and jobs while the present one can still be
// asked. The switchover continues whatever the result is.
func (e *Engine) copyObjectsBeforeSwitchover(ctx context.Context, report *Report) {
	target := report.Snapshot.Find(switchoverTarget(*report))
	if target == nil || target.Manager.Objects == nil || e.setup == nil || e.setup.Tasks == nil {
		return
	}

	started := e.clock.Now()
	_, err := e.setup.awaitTask(ctx, report, target, copyObjectsTimeout, ag.Task{
		ID:    fmt.Sprintf("objects/%d/%d", report.Authority.Epoch, report.Authority.Swaps),
		Kind:  ag.TaskObjects,
		AGUID: report.Policy.UID,
		Epoch: report.Authority.Epoch,
	})
	failed := mssql.AsError(err)
	e.reportProgress(Done{
		Key:  report.Key,
		What: "copy logins and jobs to " + target.Name,
		Err:  failed,
		Took: e.clock.Since(started),
	})

	if failed != nil {
		report.Events = append(report.Events, ag.Event{
			Type:    ag.EventWarning,
			Reason:  ag.EventObjectsDiffer,
			Message: fmt.Sprintf("%s may lack logins or jobs after the switchover: %s", target.Name, failed.Message),
		})
	}
}

// switchoverTarget is who becomes primary when this pass begins a switchover.
func switchoverTarget(report Report) string {
	if report.Authority.Operation != nil {
		return "" // it has begun before
	}

	for _, a := range report.Decision.Actions {
		if swap, ok := a.(ag.Swap); ok &&
			swap.Next.Operation != nil &&
			swap.Next.Operation.Phase == ag.PhaseDemoting &&
			swap.Next.Operation.Target != swap.Next.Operation.From {
			return swap.Next.Operation.Target
		}
	}

	return ""
}
