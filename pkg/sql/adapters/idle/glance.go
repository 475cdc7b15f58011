package idle

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/observe"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// watch glances at one replica until it has a cause to wake the group, or the next pass has ended.
func (w *Watcher) watch(ctx context.Context, g *group, r *ag.Replica) {
	// The least time from one glance to the next keeps a manager that does not hold its answer from being
	// asked without pause.
	glance := w.await
	least := ag.ChangePollHold / 2

	pause := time.Duration(0)
	bySQL := w.o.BySQL || !r.Manager.CountsChanges()
	if bySQL {
		glance, least, pause = w.read, awakeInterval, spread(awakeInterval, g.policy.UID+r.Name)
	}

	for w.sleep(ctx, g, pause) {
		if w.o.OnPoll != nil {
			w.o.OnPoll(bySQL)
		}

		began := w.o.Clock.Now()
		if cause := glance(ctx, g, r); cause != "" {
			if ctx.Err() == nil {
				w.wake(g, cause)
			}

			return
		}

		pause = least - w.o.Clock.Since(began)
	}
}

// sleep returns false if the rest or the process is over.
func (w *Watcher) sleep(ctx context.Context, g *group, d time.Duration) bool {
	if d > 0 {
		t := w.o.Clock.NewTimer(d)
		defer t.Stop()

		select {
		case <-t.C():
		case <-g.over:
		case <-ctx.Done():
		}
	}

	select {
	case <-g.over:
		return false
	default:
		return ctx.Err() == nil
	}
}

// ask begins a question whose answer is due after hold. The glance waits for half of the time that a pass gives a
// replica, and the pass that it starts waits for the other half.
func (w *Watcher) ask(
	ctx context.Context,
	g *group,
	replica string,
	hold time.Duration,
) (context.Context, context.CancelFunc) {
	w.expect(g, replica, w.o.Clock.Now().Add(hold))
	return context.WithTimeout(ctx, hold+observe.Timeout(g.policy)/2)
}

// unanswered is the cause after an error. The replica still owes its answer in either case: a connection can time out
// just before its context does.
func unanswered(ctx context.Context) Cause {
	if ctx.Err() != nil {
		return Unreachable
	}

	return Failed
}

// await is the glance at a replica whose manager counts the changes of its server.
func (w *Watcher) await(ctx context.Context, g *group, r *ag.Replica) Cause {
	ctx, cancel := w.ask(ctx, g, r.Name, ag.ChangePollHold)
	defer cancel()

	m, err := w.o.Managers.PollChanges(ctx, g.key, r.Name, r.Pod, r.Manager.Change)
	switch {
	case err != nil:
		return unanswered(ctx)
	case m.Nonce == r.Manager.Nonce && m.MeasuredAgo >= ag.ChangePollMaxAge:
		// The manager responds, but its server has owed it an answer since the next reading was due.
		w.expect(g, r.Name, w.o.Clock.Now().Add(g.policy.Timing.Renew-m.MeasuredAgo))
		return Unreachable
	}

	w.expect(g, r.Name, time.Time{})

	if !m.Unchanged(r.Manager.ChangePoll()) {
		return Changed
	}

	return ""
}

// read is the glance at any other replica. It reads what a pass reads.
func (w *Watcher) read(ctx context.Context, g *group, r *ag.Replica) Cause {
	ctx, cancel := w.ask(ctx, g, r.Name, 0)
	defer cancel()

	now := w.o.Reader.Replica(ctx, g.key, g.policy.Group, g.snapshot, r.Name)
	if now.Local.Reach != ag.ReachOK || now.Manager.Reach != ag.ReachOK {
		return unanswered(ctx)
	}

	w.expect(g, r.Name, time.Time{})

	if !g.seen[r.Name].Equal(now) {
		return Changed
	}

	return ""
}
