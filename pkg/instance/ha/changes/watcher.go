//go:build linux

package changes

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/observe"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// readInterval is the interval between two readings. [ag.GlanceStale] relies on it.
	readInterval = 2 * time.Second
	// readTimeout limits a reading, with its login.
	readTimeout = 10 * time.Second
	// slowPauseFactor times the duration of a slow reading is the pause after it. The group does not rest meanwhile, so the
	// operator sends the same batch, and a server that is already overloaded must not get it twice.
	slowPauseFactor = 4
)

// Watcher reads what a pass of the operator reads, and compares it in the same way. It has a session and a loop of its
// own, so that a locked catalog never delays the write lease. A nil Watcher counts nothing.
type Watcher struct {
	*local.Server
	status  func() ag.ManagerStatus
	counter *managerapi.Counter

	// Only the loop uses the rest. last is nil after a reading has failed.
	batch       string
	lastReading *observe.Stable
}

// New returns a watcher whose loop the caller starts. status returns the instance manager's status without the number.
// The result is nil for a standalone server, and for a group whose timing asks for fewer readings.
func New(server *local.Server, status func() ag.ManagerStatus) *Watcher {
	if server.Config.Group == "" || server.Timing().Renew > readInterval {
		return nil
	}

	now := func() time.Duration { return server.Clock.Now().Mono }

	return &Watcher{
		Server:  server,
		status:  status,
		counter: managerapi.NewCounter(server.Run.Nonce, now),
		batch:   tsql.Observe(server.Config.Group),
	}
}

// Now returns the number without waiting.
func (w *Watcher) Now() ag.ChangePoll {
	if w == nil {
		return ag.ChangePoll{}
	}

	return w.counter.Now()
}

// PollChanges answers for [managerapi.Handler].
func (w *Watcher) PollChanges(ctx context.Context, change int64) ag.ChangePoll {
	if w == nil {
		return ag.ChangePoll{}
	}

	return w.counter.Wait(ctx, change)
}

// Loop counts changes until ctx ends.
func (w *Watcher) Loop(ctx context.Context) {
	if w == nil {
		return
	}

	s := w.NewSession()
	defer s.Close()

	for w.Pause(ctx, readInterval) {
		began := w.Clock.Now().Mono
		seen := w.tryReadState(ctx, s)
		now := w.Clock.Now().Mono
		w.countIfChanged(seen)

		if seen != nil {
			w.counter.Measured(now)
		}

		if took := now - began; took > readInterval {
			local.Sleep(ctx, slowPauseFactor*took)
		}
	}
}

// countIfChanged counts a difference from the last reading. The first failure is one, and so is the first success after it.
func (w *Watcher) countIfChanged(seen *observe.Stable) {
	if (seen == nil) != (w.lastReading == nil) || (seen != nil && !seen.Equal(*w.lastReading)) {
		w.counter.Raise()
	}

	w.lastReading = seen
}

// tryReadState returns nil if the server does not serve or does not respond.
func (w *Watcher) tryReadState(ctx context.Context, s *local.Session) *observe.Stable {
	if v := w.View.Snapshot(); !v.Accepted || !v.Serving() {
		s.Close()
		return nil
	}

	seen, err := w.queryState(ctx, s)
	if ctx.Err() == nil {
		w.LogOnce("changes of the server", err)
	}

	if err == nil {
		return &seen
	}

	// after an error of the server the session is fine, and a login is expensive
	if mssql.AsError(err).Kind != ag.ErrMsg {
		s.Close()
	}

	return nil
}

func (w *Watcher) queryState(ctx context.Context, s *local.Session) (observe.Stable, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()

	c, err := s.Open(ctx)
	if err != nil {
		return observe.Stable{}, err
	}

	results, err := c.Query(ctx, w.batch)
	if err != nil {
		return observe.Stable{}, err
	}

	return observe.StableFrom(results, w.Identity.Pod, w.status())
}
