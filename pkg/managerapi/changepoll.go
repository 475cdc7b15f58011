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

// changeParameter turns a request for the status into a change poll. Its value is the count of changes that the caller
// knows.
const changeParameter = "change"

// PollChanges waits until the manager's count of changes differs from change, its last reading of the server is stale,
// or [ag.ChangePollHold] has passed. The deadline should be [ag.ChangePollTimeout]. Compare the response with
// [ag.ChangePoll.Unchanged]. A manager that counts no changes responds at once, with Change 0.
//
// A connection that fails is not replaced, because the caller must learn of the failure. Canceling a poll does not
// close its connection.
func (c *Client) PollChanges(ctx context.Context, peer Peer, change int64) (ag.ChangePoll, error) {
	var poll ag.ChangePoll
	err := c.getJSON(ctx, peer, getRequest{
		target:     PathStatus + "?" + changeParameter + "=" + strconv.FormatInt(change, 10),
		isLongPoll: true,
	}, &poll)

	return poll, err
}

// handleStatus responds with the whole status or, if the request has changeParameter, to a change poll.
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

// ChangeCounter counts the changes for [Handler.PollChanges], and lets callers wait for the next one. It begins at 1.
type ChangeCounter struct {
	nonce string
	now   func() time.Duration

	mu         sync.Mutex
	change     int64
	measuredAt time.Duration
	// wakeUp is closed and replaced when change rises, and after each reading.
	wakeUp chan struct{}
}

// NewChangeCounter returns a counter for the run of the instance manager that nonce identifies. now is a monotonic
// clock. The reading counts as stale until Measured is called.
func NewChangeCounter(nonce string, now func() time.Duration) *ChangeCounter {
	return &ChangeCounter{
		nonce:      nonce,
		now:        now,
		change:     1,
		measuredAt: now() - ag.ChangePollMaxAge,
		wakeUp:     make(chan struct{}),
	}
}

// Raise counts a change, and ends the change polls that wait.
func (c *ChangeCounter) Raise() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.change++
	c.wakeWaiters()
}

func (c *ChangeCounter) wakeWaiters() {
	close(c.wakeUp)
	c.wakeUp = make(chan struct{})
}

// Measured records the time of the newest reading. Call it after Raise for that reading.
func (c *ChangeCounter) Measured(at time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.measuredAt = max(c.measuredAt, at)
	c.wakeWaiters()
}

// Now returns the current count without waiting.
func (c *ChangeCounter) Now() ag.ChangePoll {
	g, _ := c.readState()
	return g
}

// readState returns the current count, and a channel that is closed at the next change or reading.
func (c *ChangeCounter) readState() (_ ag.ChangePoll, wakeUp <-chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()

	return ag.ChangePoll{Nonce: c.nonce, Change: c.change, MeasuredAgo: c.now() - c.measuredAt}, c.wakeUp
}

// Wait blocks as [Handler.PollChanges] describes. A reading in the second half of ag.ChangePollHold also ends the wait,
// so that responses are sent right after the readings, when the process is awake anyway.
func (c *ChangeCounter) Wait(ctx context.Context, change int64) ag.ChangePoll {
	began := c.now()
	for {
		poll, wakeUp := c.readState()

		waited := c.now() - began
		remaining := min(ag.ChangePollHold-waited, ag.ChangePollMaxAge-poll.MeasuredAgo)
		changed := poll.Change != change

		measuredInSecondHalf := waited-poll.MeasuredAgo >= ag.ChangePollHold/2
		isDue := remaining <= 0 || measuredInSecondHalf
		if changed || isDue || ctx.Err() != nil {
			return poll
		}

		timer := time.NewTimer(remaining)
		select {
		case <-timer.C:
		case <-wakeUp:
		case <-ctx.Done():
		}

		timer.Stop()
	}
}
