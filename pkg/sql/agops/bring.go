package agops

import (
	"context"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// bringTimeout is how long a switchover waits for logins and jobs.
const bringTimeout = 5 * time.Second

// bringObjects asks the next primary to copy logins and jobs while the present one can still be
// asked. The switchover continues whatever the result is.
func (e *Engine) bringObjects(ctx context.Context, r *Report) {
	target := r.Snapshot.Find(switchoverTarget(*r))
	if target == nil || target.Manager.Objects == nil || e.setup == nil || e.setup.Tasks == nil {
		return
	}

	started := e.clock.Now()
	_, err := e.setup.task(ctx, r, target, bringTimeout, ag.Task{
		ID:    fmt.Sprintf("objects/%d/%d", r.Authority.Epoch, r.Authority.Swaps),
		Kind:  ag.TaskObjects,
		AGUID: r.Policy.UID,
		Epoch: r.Authority.Epoch,
	})
	failed := mssql.AsError(err)
	e.tell(Done{Key: r.Key, What: "copy logins and jobs to " + target.Name, Err: failed, Took: e.clock.Since(started)})

	if failed != nil {
		r.Events = append(r.Events, ag.Event{
			Type:    ag.EventWarning,
			Reason:  ag.EventObjectsDiffer,
			Message: fmt.Sprintf("%s may lack logins or jobs after the switchover: %s", target.Name, failed.Message),
		})
	}
}

// switchoverTarget is who becomes primary when this pass begins a switchover.
func switchoverTarget(r Report) string {
	if r.Authority.Operation != nil {
		return "" // it has begun before
	}

	for _, a := range r.Decision.Actions {
		if swap, ok := a.(ag.Swap); ok &&
			swap.Next.Operation != nil &&
			swap.Next.Operation.Phase == ag.PhaseDemoting &&
			swap.Next.Operation.Target != swap.Next.Operation.From {
			return swap.Next.Operation.Target
		}
	}

	return ""
}
