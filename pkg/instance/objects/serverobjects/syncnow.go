//go:build linux

package serverobjects

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// freshReadTimeout is how long a request from another instance manager waits for a new read of the
	// primary's objects.
	// After that, the request gets the last published list.
	freshReadTimeout = 1500 * time.Millisecond
	// syncNowTimeout bounds a comparison that a switchover waits for.
	syncNowTimeout = 10 * time.Second
)

// awaitRound waits until the next round is due or requested. The caller must close the returned channel, if there is
// one, after that round.
func (cp *Copier) awaitRound(ctx context.Context, wait time.Duration) chan struct{} {
	if wait <= watchInterval { // a longer pause limits the load on the server, and must not end early
		wait = cp.UntilNextRound(wait)
	}

	timer := time.NewTimer(wait)
	defer timer.Stop()

	select {
	case <-timer.C:
	case <-ctx.Done():
	case asked := <-cp.roundAsked:
		return asked
	}

	return nil
}

// requestRound requests a new round and waits for it to end. It reports whether the round ended within limit.
func (cp *Copier) requestRound(ctx context.Context, limit time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	done := make(chan struct{})
	select {
	case cp.roundAsked <- done:
	case <-ctx.Done():
		return false
	}

	select {
	case <-done:
		return true
	case <-ctx.Done():
		return false
	}
}

// syncRequest holds the ID and the result of the most recent SyncNow request.
type syncRequest struct {
	mu     sync.Mutex
	id     string
	answer ag.TaskAnswer
}

// SyncNow starts a comparison with the primary in the background. A repeated call with the same id
// returns its progress or result.
func (cp *Copier) SyncNow(id string) ag.TaskAnswer {
	if cp.lister == nil {
		return ag.TaskAnswer{State: ag.TaskDone} // copying is turned off
	}

	request := &cp.syncRequest
	request.mu.Lock()
	defer request.mu.Unlock()

	if request.id == id {
		return request.answer
	}

	request.id = id
	request.answer = ag.TaskAnswer{State: ag.TaskRunning, Step: "the logins and jobs of the primary are being compared"}
	go func() {
		done := cp.requestRound(context.Background(), syncNowTimeout)
		answer := cp.syncResult(done)
		request.mu.Lock()
		defer request.mu.Unlock()

		if request.id == id {
			request.answer = answer
		}
	}()

	return request.answer
}

// syncResult reports the logins and jobs that still differ after a comparison.
func (cp *Copier) syncResult(compared bool) ag.TaskAnswer {
	text := "they were not compared in time"
	if compared {
		status := cp.Status(cp.Clock.Now(), "")
		switch {
		case status == nil:
			text = "they were never compared"
		case status.Problem != "":
			text = status.Problem
		case status.DifferenceCount > 0:
			text = fmt.Sprintf("%d logins differ, such as %s, which %s",
				status.DifferenceCount, status.Differences[0].Login, status.Differences[0].What)
		case status.JobCount > 0:
			text = fmt.Sprintf("%d jobs differ, such as: %s", status.JobCount, status.Jobs[0])
		default:
			return ag.TaskAnswer{State: ag.TaskDone}
		}
	}

	return ag.TaskAnswer{State: ag.TaskFailed, Error: &ag.Error{Kind: ag.ErrConflict, Message: text}}
}
