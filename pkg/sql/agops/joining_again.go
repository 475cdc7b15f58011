package agops

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// attempt is what is tried with a database: to let it join, or to delete it.
type attempt struct {
	database string
	deletes  bool
}

// failure is how the newest of some tries has ended.
type failure struct {
	tries int32
	at    time.Time
	err   error
}

// pauseAfter so many failed attempts at one thing.
func pauseAfter(attempts int32) time.Duration {
	if attempts >= maxAttempts {
		return retryAfter
	}

	return firstDelay << max(attempts-1, 0)
}

// checkBackoff returns the last failure while it is too early for another attempt, and otherwise nil. The controller
// keeps asking, and each attempt suspends failover for the whole group for a while, or leaves a backup on the
// volume. After a failure for lack of space, the next attempt waits until there is space.
func (j *Joining) checkBackoff(db *database) error {
	if j.Window == nil {
		return nil
	}

	last := j.Window.lastFailure(attempt{database: db.name, deletes: j.Task.Delete})
	if last.err == nil {
		return nil
	}

	if isNoSpaceError(last.err) {
		if free, err := j.Free(); err == nil && free < db.bytes && !(db.fullRecovery && db.hasLogChain) {
			return last.err
		}

		return nil
	}

	pause := pauseAfter(last.tries)
	if j.Task.Agreed {
		pause = min(pause, manualActionDelay)
	}

	if j.Clock.Since(last.at) < pause {
		return last.err
	}

	return nil
}

// isNoSpaceError: the volume had none for a backup.
func isNoSpaceError(err error) bool {
	reason, _ := ag.PersonNeeded(err.Error())
	return reason == ag.ReasonNoSpace
}

// recordAttempt remembers how a try has ended. None has failed where nothing could be sent, or where a
// person has ended it.
func (j *Joining) recordAttempt(db *database, err error) {
	e := mssql.AsError(err)
	if j.Window == nil ||
		(e != nil && (e.Kind == ag.ErrUnreachable || (e.Kind == ag.ErrPerson && !isNoSpaceError(e)))) {
		return
	}

	j.Window.recordAttempt(attempt{database: db.name, deletes: j.Task.Delete}, j.Clock.Now(), err)
}

func (w *Window) lastFailure(a attempt) failure {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.failed[a]
}

func (w *Window) recordAttempt(a attempt, now time.Time, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if err == nil {
		delete(w.failed, a)
		return
	}

	if w.failed == nil {
		w.failed = map[attempt]failure{}
	}

	w.failed[a] = failure{tries: w.failed[a].tries + 1, at: now, err: err}
}
