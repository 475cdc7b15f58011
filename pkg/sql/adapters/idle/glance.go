package idle

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/observe"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// pollReplica glances at one replica until it has a cause to wake the group, or the next pass has ended.
func (w *Watcher) pollReplica(ctx context.Context, g *groupState, r *ag.Replica) {
	// The least time from one glance to the next keeps a manager that does not hold its answer from being
	// asked without pause.
	glance := w.pollManager
	least := ag.ChangePollHold / 2

	pause := time.Duration(0)
	bySQL := w.options.BySQL || !r.Manager.CountsChanges()
	if bySQL {
		glance, least, pause = w.pollBySQL, activeInterval, jitterFor(activeInterval, g.policy.UID+r.Name)
	}

	for w.waitForNextPoll(ctx, g, pause) {
		if w.options.OnPoll != nil {
			w.options.OnPoll(bySQL)
		}

		began := w.options.Clock.Now()
		if cause := glance(ctx, g, r); cause != "" {
			if ctx.Err() == nil {
				w.wakeGroup(g, cause)
			}

			return
		}

		pause = least - w.options.Clock.Since(began)
	}
}

// waitForNextPoll returns false if the rest or the process is over.
func (w *Watcher) waitForNextPoll(ctx context.Context, g *groupState, d time.Duration) bool {
	if d > 0 {
		t := w.options.Clock.NewTimer(d)
		defer t.Stop()

		select {
		case <-t.C():
		case <-g.superseded:
		case <-ctx.Done():
		}
	}

	select {
	case <-g.superseded:
		return false
	default:
		return ctx.Err() == nil
	}
}

// beginPoll begins a question whose answer is due after hold. The glance waits for half of the time that a pass gives a
// replica, and the pass that it starts waits for the other half.
func (w *Watcher) beginPoll(
	ctx context.Context,
	g *groupState,
	replica string,
	hold time.Duration,
) (context.Context, context.CancelFunc) {
	w.setResponseDue(g, replica, w.options.Clock.Now().Add(hold))
	return context.WithTimeout(ctx, hold+observe.Timeout(g.policy)/2)
}

// causeOfFailedPoll is the cause after an error. The replica still owes its answer in either case: a connection can
// time out just before its context does.
func causeOfFailedPoll(ctx context.Context) Cause {
	if ctx.Err() != nil {
		return Unreachable
	}

	return Failed
}

// pollManager is the glance at a replica whose manager counts the changes of its server.
func (w *Watcher) pollManager(ctx context.Context, g *groupState, r *ag.Replica) Cause {
	ctx, cancel := w.beginPoll(ctx, g, r.Name, ag.ChangePollHold)
	defer cancel()

	m, err := w.options.Managers.PollChanges(ctx, g.key, r.Name, r.Pod, r.Manager.Change)
	switch {
	case err != nil:
		return causeOfFailedPoll(ctx)
	case m.Nonce == r.Manager.Nonce && m.MeasuredAgo >= ag.ChangePollMaxAge:
		// The manager responds, but its server has owed it an answer since the next reading was due.
		w.setResponseDue(g, r.Name, w.options.Clock.Now().Add(g.policy.Timing.Renew-m.MeasuredAgo))
		return Unreachable
	}

	w.setResponseDue(g, r.Name, time.Time{})

	if !m.Unchanged(r.Manager.ChangePoll()) {
		return Changed
	}

	return ""
}

// pollBySQL is the glance at any other replica. It reads what a pass reads.
func (w *Watcher) pollBySQL(ctx context.Context, g *groupState, r *ag.Replica) Cause {
	ctx, cancel := w.beginPoll(ctx, g, r.Name, 0)
	defer cancel()

	now := w.options.Reader.Replica(ctx, g.key, g.policy.Group, g.snapshot, r.Name)
	if now.Local.Reach != ag.ReachOK || now.Manager.Reach != ag.ReachOK {
		return causeOfFailedPoll(ctx)
	}

	w.setResponseDue(g, r.Name, time.Time{})

	if !g.stableStates[r.Name].Equal(now) {
		return Changed
	}

	return ""
}
