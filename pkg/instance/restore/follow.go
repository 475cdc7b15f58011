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
// [Standing.Problem], and is tried again. The database is dropped only to start again from a full backup
// that leads further.
type Follow struct {
	// Identity and Name are those of an [ag.RestoreTask]. Source is the name of the database in the backups.
	Identity, Name, Source string
	Backups                Followed
	// EnableBroker turns Service Broker on after the recovery, whatever the backups say.
	EnableBroker bool
	// Round makes the job look at once whenever it changes. [Standing.Round] shows when that look has ended.
	Round string
	// Ends is asked after each look that leaves the database usable, also after one that has failed. If
	// it returns true, the database is recovered. It is called from another goroutine, and only with a
	// look that began after it was given.
	Ends func(Standing) bool
}

// Standing is how far a database that follows has come.
type Standing struct {
	// Usable is true if the database can be recovered as it is. Last is then the newest set that it contains.
	Usable bool
	Last   chain.Set
	// Looked is when the last look began, and Round is that of the [Follow] then. Both are zero until a
	// look has ended in this run.
	Looked time.Time
	Round  string
	// Newer and Reason are those of a [chain.Continuation]: there are newer backups to which no way leads.
	Newer  time.Time
	Reason chain.Reason
	// Problem says why the last look has failed.
	Problem string
}

// Current reports whether the database had all backups at the last look.
func (s Standing) Current() bool {
	return s.Usable && !s.Looked.IsZero() && s.Newer.IsZero() && s.Problem == ""
}

// follower is what a job that follows shares with its caller.
type follower struct {
	wake local.Wake

	mu       sync.Mutex
	request  Follow
	standing Standing
}

// Follow starts or continues a restore that follows its backups. It does not wait. The answer is as that of
// [Restorer.Ask], and is Running until the database is recovered. After a restart of the instance manager, the restore
// continues with the next call.
func (r *Restorer) Follow(f Follow) (ag.TaskAnswer, Standing) {
	r.mu.Lock()

	x := r.followers[f.Identity]
	if x == nil {
		x = &follower{wake: local.NewWake(), request: f}
		if n, _ := r.findNote(f.Identity); n.Following.Position != nil {
			x.standing = Standing{Usable: n.Following.Applying == nil, Last: n.Following.Position.Last}
		}

		r.followers[f.Identity] = x
	}

	r.mu.Unlock()

	x.mu.Lock()
	if x.request.Round != f.Round {
		x.wake.Signal()
	}

	x.request = f
	x.mu.Unlock()

	t := ag.RestoreTask{Identity: f.Identity, Name: f.Name, Outcome: ag.RestoreOrdinary}
	t.Source.Database = f.Source
	answer := r.Ask(t)
	_, standing := x.readState()

	return answer, standing
}

func (x *follower) readState() (Follow, Standing) {
	x.mu.Lock()
	defer x.mu.Unlock()

	return x.request, x.standing
}

func (x *follower) publishStanding(s Standing) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.standing = s
}

// waitForNextPoll waits for the next look. It returns false if ctx ends first.
func (x *follower) waitForNextPoll(ctx context.Context, pause time.Duration) bool {
	timer := time.NewTimer(pause)
	defer timer.Stop()

	select {
	case <-ctx.Done():
		return false
	case <-x.wake:
	case <-timer.C:
	}

	return true
}
