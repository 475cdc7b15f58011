//go:build linux

package restore

import (
	"context"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Followed are [Backups] that grow. Plan is asked only for the latest moment: at the start, and when Next
// cannot reach the newest set.
type Followed interface {
	Backups
	// Next continues a database, as [chain.Next] does. It is called every 30 s, so it must be cheap when
	// nothing is new.
	Next(ctx context.Context, from chain.Position, refused []string) (chain.Continuation, error)
}

// Follow asks for a database that stays RESTORING and takes each new backup. Each member but Identity and Name can
// change from one call to the next. To cancel it, use [Restorer.Ask].
//
// Until the database has its full backup, it is refused or fails like any restore. From then on a failure is only a
// [FollowStatus.Problem], and is tried again. The database is dropped only to start again from a full backup
// that leads further.
type Follow struct {
	// Identity and Name are those of an [ag.RestoreTask]. Source is the name of the database in the backups.
	Identity, Name, Source string
	Backups                Followed
	// EnableBroker turns Service Broker on after the recovery, whatever the backups say.
	EnableBroker bool
	// StopAt is the moment after which no commit is restored, as STOPAT takes it, or "". It is only for [Foreign]
	// backups, and must not change.
	StopAt string
	// Round makes the job poll at once whenever it changes. [FollowStatus.Round] shows when that poll has ended.
	Round string
	// ShouldRecover is asked after each poll that leaves the database usable, also after one that has failed. If
	// it returns true, the database is recovered. It is called from another goroutine, and only with a
	// poll that began after it was given.
	ShouldRecover func(FollowStatus) bool
}

// FollowStatus is how far a database that follows has come.
type FollowStatus struct {
	// Usable is true if the database can be recovered as it is. Last is then the newest set that it contains.
	Usable bool
	Last   chain.Set
	// HasStopped is true if the database has reached [Follow.StopAt] inside Last, and takes no more backups.
	HasStopped bool
	// PolledAt is when the last poll began, and Round is that of the [Follow] then. Both are zero until a
	// poll has ended in this run.
	PolledAt time.Time
	Round    string
	// Newer, Reason and Lack are those of a [chain.Continuation]: there are newer backups to which no way leads.
	Newer  time.Time
	Reason chain.Reason
	Lack   string
	// Problem says why the last poll has failed.
	Problem string
}

// HasAllBackups reports whether the database can be recovered, and had all backups at the last poll. It is false if
// that poll has found newer backups that do not continue the database (Newer).
func (s FollowStatus) HasAllBackups() bool {
	lastPollSucceeded := !s.PolledAt.IsZero() && s.Problem == ""

	return s.Usable && lastPollSucceeded && s.Newer.IsZero()
}

// follower is what a job that follows shares with its caller.
type follower struct {
	wake local.Wake

	mu      sync.Mutex
	request Follow
	status  FollowStatus
}

// Follow starts or continues a restore that keeps applying new backups, as in log shipping. It does not wait. The
// answer has the progress, and stays Running until the database is recovered. The status tells up to which backup the
// database is restored.
func (r *Restorer) Follow(request Follow) (ag.TaskAnswer, FollowStatus) {
	// The job runs in another goroutine, and reads the newest request from this shared state.
	shared := r.findOrAddFollower(request)

	shared.mu.Lock()
	// A caller changes Round to ask for an immediate poll of the backups.
	if shared.request.Round != request.Round {
		shared.wake.Signal()
	}

	shared.request = request
	shared.mu.Unlock()

	task := ag.RestoreTask{Identity: request.Identity, Name: request.Name, Outcome: ag.RestoreOrdinary}
	task.Source.Database = request.Source
	answer := r.Ask(task)
	_, status := shared.readState()

	return answer, status
}

// findOrAddFollower returns the state that a log-shipping job shares with its caller, and creates it at
// the first request. A new follower takes its status from the note, the restore's record on the disk, so
// that the status survives a restart.
func (r *Restorer) findOrAddFollower(request Follow) *follower {
	r.mu.Lock()
	defer r.mu.Unlock()

	if known := r.followers[request.Identity]; known != nil {
		return known
	}

	added := &follower{wake: local.NewWake(), request: request}
	if note, _ := r.findNote(request.Identity); note.Following.Position != nil {
		// While a set is only partly applied (Applying), the database cannot be recovered.
		added.status = FollowStatus{Usable: note.Following.Applying == nil, Last: note.Following.Position.Last}
	}

	r.followers[request.Identity] = added

	return added
}

// readState returns the caller's newest request, and the status that the job has published.
func (f *follower) readState() (Follow, FollowStatus) {
	f.mu.Lock()
	defer f.mu.Unlock()

	return f.request, f.status
}

// publishStatus stores the status that [Restorer.Follow] returns from now on.
func (f *follower) publishStatus(s FollowStatus) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.status = s
}

// waitForNextPoll sleeps for the pause, or until the caller asks for an immediate poll. It returns false if ctx ends
// first.
func (f *follower) waitForNextPoll(ctx context.Context, pause time.Duration) bool {
	timer := time.NewTimer(pause)
	defer timer.Stop()

	select {
	case <-ctx.Done():
		return false
	case <-f.wake:
	case <-timer.C:
	}

	return true
}
