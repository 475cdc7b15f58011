package managerapi

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// changeParameter turns a request for the status into a glance. Its value is the number that the caller knows.
const changeParameter = "change"

// PollChanges waits until the manager's number differs from change, its reading is stale, or
// [ag.GlanceHold] has passed.
// The deadline should be [ag.GlanceTimeout]. Compare the answer with [ag.Glance.Unchanged]. A manager that counts
// no changes answers at once, with Change 0.
//
// A connection that fails is not replaced: its end is news for the caller. A canceled glance costs no connection.
func (c *Client) PollChanges(ctx context.Context, peer Peer, change int64) (ag.ChangePoll, error) {
	var g ag.ChangePoll
	err := c.getJSON(ctx, peer, getRequest{
		target:     PathStatus + "?" + changeParameter + "=" + strconv.FormatInt(change, 10),
		isLongPoll: true,
	}, &g)

	return g, err
}

// handleStatus answers with the whole status, or with a glance.
func (s *Server) handleStatus(w http.ResponseWriter, r *http.Request) {
	if s.authorizeCaller(w, r) == "" {
		return
	}

	query := r.URL.Query()
	if !query.Has(changeParameter) {
		writeJSON(w, truncateStatus(s.Handler.Status(r.Context())))
		return
	}

	change, err := strconv.ParseInt(query.Get(changeParameter), 10, 64)
	if err != nil {
		writeError(w, http.StatusBadRequest, errors.New("status: change is not a number"))
		return
	}

	writeJSON(w, s.Handler.PollChanges(r.Context(), change))
}

// Counter is the number of changes behind [Handler.Glance]. It begins at 1.
type Counter struct {
	nonce string
	now   func() time.Duration

	mu         sync.Mutex
	change     int64
	measuredAt time.Duration
	// wakeUp is closed and replaced when change rises, and after each reading.
	wakeUp chan struct{}
}

// NewCounter returns the counter of the run nonce, whose monotonic clock is now. Its reading is stale until Measured.
func NewCounter(nonce string, now func() time.Duration) *Counter {
	return &Counter{
		nonce:      nonce,
		now:        now,
		change:     1,
		measuredAt: now() - ag.ChangePollMaxAge,
		wakeUp:     make(chan struct{}),
	}
}

// Raise counts a change, and ends the glances that wait.
func (c *Counter) Raise() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.change++
	c.wakeWaiters()
}

func (c *Counter) wakeWaiters() {
	close(c.wakeUp)
	c.wakeUp = make(chan struct{})
}

// Measured records the time of the newest reading. Call it after Raise for that reading.
func (c *Counter) Measured(at time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.measuredAt = max(c.measuredAt, at)
	c.wakeWaiters()
}

// Now returns the number without waiting.
func (c *Counter) Now() ag.ChangePoll {
	g, _ := c.readState()
	return g
}

func (c *Counter) readState() (_ ag.ChangePoll, news <-chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()

	return ag.ChangePoll{Nonce: c.nonce, Change: c.change, MeasuredAgo: c.now() - c.measuredAt}, c.wakeUp
}

// Wait does what [Handler.Glance] promises. A reading in the second half of the hold ends it, so that the answers leave
// right after the readings, when the process is awake anyway.
func (c *Counter) Wait(ctx context.Context, change int64) ag.ChangePoll {
	for began := c.now(); ; {
		g, news := c.readState()

		held := c.now() - began
		wait := min(ag.ChangePollHold-held, ag.ChangePollMaxAge-g.MeasuredAgo)
		if g.Change != change || wait <= 0 || held-g.MeasuredAgo >= ag.ChangePollHold/2 || ctx.Err() != nil {
			return g
		}

		timer := time.NewTimer(wait)
		select {
		case <-timer.C:
		case <-news:
		case <-ctx.Done():
		}

		timer.Stop()
	}
}
