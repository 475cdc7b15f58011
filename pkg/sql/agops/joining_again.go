package agops

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// attempt identifies what is tried with a database: adding it to the group, or deleting it.
type attempt struct {
	database string
	deletes  bool
}

// failure is the last of a series of failed tries at one attempt.
type failure struct {
	tries int32
	at    time.Time
	err   error
}

// pauseAfter returns the back-off after a number of failed attempts. It doubles each time, and is retryAfter from
// maxAttempts on.
func pauseAfter(attempts int32) time.Duration {
	if attempts >= maxAttempts {
		return retryAfter
	}

	return firstDelay << max(attempts-1, 0)
}

// checkBackoff returns the last failure while it is too early for another attempt, and otherwise nil. The controller
// keeps asking, and each attempt suspends failover for the whole group for a while, or leaves a backup on the volume.
func (j *Joining) checkBackoff(db *database) error {
	if j.Window == nil {
		return nil
	}

	last := j.Window.lastFailure(attempt{database: db.name, deletes: j.Task.Delete})
	if last.err == nil {
		return nil
	}

	// After a failure for lack of space, the next attempt waits until there is space or the backup is not needed.
	if isNoSpaceError(last.err) {
		free, err := j.FreeBytes()
		if err == nil && free < db.bytes && !db.canBackUpLog() {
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

// isNoSpaceError reports whether err says that the volume had no space for a backup.
func isNoSpaceError(err error) bool {
	reason, _ := ag.SplitPersonError(err.Error())
	return reason == ag.ReasonNoSpace
}

// recordAttempt remembers how an attempt ended, for [Joining.checkBackoff]. It ignores one in which nothing could be
// sent, and one that was left to a person for another reason than lack of space.
func (j *Joining) recordAttempt(db *database, err error) {
	if j.Window == nil {
		return
	}

	if cause := mssql.AsError(err); cause != nil {
		isLeftToPerson := cause.Kind == ag.ErrPerson && !isNoSpaceError(cause)
		if cause.Kind == ag.ErrUnreachable || isLeftToPerson {
			return
		}
	}

	j.Window.recordAttempt(attempt{database: db.name, deletes: j.Task.Delete}, j.Clock.Now(), err)
}

func (w *JoinWindow) lastFailure(key attempt) failure {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.failed[key]
}

// recordAttempt counts a failure. A success clears the earlier failures.
func (w *JoinWindow) recordAttempt(key attempt, now time.Time, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if err == nil {
		delete(w.failed, key)
		return
	}

	if w.failed == nil {
		w.failed = map[attempt]failure{}
	}

	w.failed[key] = failure{tries: w.failed[key].tries + 1, at: now, err: err}
}
