//go:build linux

package serverobjects

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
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

// awaitRound waits until the next round of copying is due, or until a caller requests one. For a request it returns a
// channel, which must be closed after the round. Otherwise it returns nil. A step of a handover ends the wait too, and
// runs before the round.
func (cp *Copier) awaitRound(ctx context.Context, session *local.SysadminSession, wait time.Duration) chan struct{} {
	// A short pause is aligned with the other loops. A longer one limits the load on the server, and must not end
	// early.
	if wait <= watchInterval {
		wait = cp.UntilNextRound(wait)
	}

	timer := time.NewTimer(wait)
	defer timer.Stop()

	select {
	case <-timer.C:
	case <-ctx.Done():
	case asked := <-cp.roundRequests:
		return asked
	case step := <-cp.handover.steps:
		step(session)
	}

	return nil
}

// requestRound requests a new round and waits for it to end. It reports whether the round ended within limit.
func (cp *Copier) requestRound(ctx context.Context, limit time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	done := make(chan struct{})
	select {
	case cp.roundRequests <- done:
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

// SyncNow starts to compare this server's logins and jobs with the primary's, in the background. A switchover waits for
// that. A repeated call with the same id returns the progress or the result.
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
		answer := cp.syncResult(cp.compareNow())
		request.mu.Lock()
		defer request.mu.Unlock()

		if request.id == id {
			request.answer = answer
		}
	}()

	return request.answer
}

// compareNow requests a round, and reports whether it has ended in time. An instance manager that has just started may
// not know its server's role or the primary yet, so that a round does nothing. Such a round is repeated.
func (cp *Copier) compareNow() bool {
	ctx, cancel := context.WithTimeout(context.Background(), syncNowTimeout)
	defer cancel()

	for cp.requestRound(ctx, syncNowTimeout) {
		if cp.Status(cp.Clock.Now(), "") != nil {
			return true
		}

		local.Sleep(ctx, firstCopyPoll)
	}

	return false
}

// ReadBeforeStop lets a primary that is about to stop record its latest drops. After the next start, a login or job
// that is missing without such a record is created again from the other replicas.
func (cp *Copier) ReadBeforeStop(ctx context.Context) {
	if cp.lister != nil && cp.View.Snapshot().Local.Role == ag.RolePrimary {
		cp.requestRound(ctx, freshReadTimeout)
	}
}

// syncResult returns the answer to a SyncNow request. It is a failure if the comparison has not ended in time, has met
// a problem, or has left logins or jobs that differ.
func (cp *Copier) syncResult(endedInTime bool) ag.TaskAnswer {
	text := "they were not compared in time"
	if endedInTime {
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
