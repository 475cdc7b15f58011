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

// PollChanges asks a manager whether anything has changed since its count of changes was knownCount. The manager holds
// the response back until the count differs, its data is stale, or [ag.ChangePollHold] has passed. A manager that
// counts no changes responds at once, with Change 0. The deadline of ctx should be [ag.ChangePollTimeout].
//
// A failed poll is not repeated, because the caller must learn of the failure. A canceled poll keeps its connection.
func (c *Client) PollChanges(ctx context.Context, peer Peer, knownCount int64) (ag.ChangePoll, error) {
	var poll ag.ChangePoll
	err := c.getJSON(ctx, peer, getRequest{
		target:     PathStatus + "?" + changeParameter + "=" + strconv.FormatInt(knownCount, 10),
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

// RecordReading records when SQL Server was last read, and wakes the waiting change polls. If that reading has found a
// change, call Raise first.
func (c *ChangeCounter) RecordReading(at time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.measuredAt = max(c.measuredAt, at)
	c.wakeWaiters()
}

// Current returns the current count without waiting.
func (c *ChangeCounter) Current() ag.ChangePoll {
	poll, _ := c.readState()
	return poll
}

// readState returns the current count, and a channel that is closed at the next change or reading.
func (c *ChangeCounter) readState() (_ ag.ChangePoll, wakeUp <-chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()

	return ag.ChangePoll{Nonce: c.nonce, Change: c.change, MeasuredAgo: c.now() - c.measuredAt}, c.wakeUp
}

// Wait blocks until the count of changes differs from knownCount, and returns the current count. It also returns when
// ctx ends, when the last reading of SQL Server is too old, or after ag.ChangePollHold. A new reading in the second
// half of that time ends the wait early, because the process is awake then anyway.
func (c *ChangeCounter) Wait(ctx context.Context, knownCount int64) ag.ChangePoll {
	began := c.now()
	for {
		poll, wakeUp := c.readState()

		waited := c.now() - began
		remaining := min(ag.ChangePollHold-waited, ag.ChangePollMaxAge-poll.MeasuredAgo)
		changed := poll.Change != knownCount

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
