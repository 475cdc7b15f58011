//go:build linux

package restore

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

const (
	// maxConcurrentRestores is how many restores work at the same time.
	maxConcurrentRestores = 2
	// recheckRefusalAfter is how long a refusal is repeated before the checks are made again.
	recheckRefusalAfter = 20 * time.Second
	// answerRetention is how long the final answer of a job stays in memory.
	answerRetention = 10 * time.Minute
)

// Deps holds what a Restorer needs from the rest of the instance manager.
type Deps struct {
	Site *spool.Site
	// BackUpLog returns when a new log backup of a database is in the store. damaged is true if the
	// database does not open.
	BackUpLog func(ctx context.Context, database string, damaged bool) (chain.Set, error)
	// BackUp does the same for another kind of backup. If it is nil, a restore that needs one is refused.
	BackUp func(ctx context.Context, database string, kind chain.Kind, forGroup bool) (chain.Set, error)
	// Others asks the other replicas what they have under a name.
	Others func(ctx context.Context, name string) []objectsync.Elsewhere
	// Restored records that a database has been recovered, before the restore counts as finished.
	Restored func(name, family string) error
	// RemoveFile deletes a file of the server. It can be nil.
	RemoveFile func(path string) error
}

// Restorer runs the restores of one server. It is safe for concurrent use.
type Restorer struct {
	*local.Server
	deps  Deps
	slots chan struct{}
	// wake tells Rounds that a job is waiting.
	wake local.Wake

	mu      sync.Mutex
	entries map[string]*entry
	waiting []*entry
	// followers has the newest [Follow] of each identity.
	followers map[string]*follower

	// reviewing serializes changes to the notes of restores that have ended.
	reviewing   sync.Mutex
	planLimiter planLimiter
}

// entry is a job in the queue.
type entry struct {
	job *job
	// answer is final if ended is set. Before that it is the previous refusal, or empty.
	answer ag.TaskAnswer
	ended  time.Time
}

// New returns a Restorer. Restores make progress only while Rounds runs.
func New(server *local.Server, deps Deps) *Restorer {
	return &Restorer{
		Server:    server,
		deps:      deps,
		slots:     make(chan struct{}, maxConcurrentRestores),
		wake:      local.NewWake(),
		entries:   map[string]*entry{},
		followers: map[string]*follower{},
	}
}

func (r *Restorer) now() time.Time { return r.Clock.Now().Wall.UTC() }

// Ask starts, continues or cancels a restore, and says how far it is. It does not wait.
func (r *Restorer) Ask(t ag.RestoreTask) ag.TaskAnswer {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.now()
	maps.DeleteFunc(r.entries, func(_ string, e *entry) bool {
		return !e.ended.IsZero() && now.Sub(e.ended) > answerRetention
	})

	if t.Cancel {
		delete(r.followers, t.Identity)
	}

	e := r.entries[t.Identity]
	n, noted := r.findNote(t.Identity)
	switch {
	case e != nil && e.ended.IsZero():
	case noted && !n.Ended.IsZero() && (n.Failure == nil || !t.Cancel):
		return finalAnswer(n)
	case t.Cancel && !noted && (e == nil || e.job.canceled.Err() == nil) && r.downloadedBytes(t.Identity) > 0:
		e = r.enqueueJob(t, ag.TaskAnswer{})
	case t.Cancel && (!noted || !n.Ended.IsZero()):
		return ag.TaskAnswer{State: ag.TaskDone}
	case t.Cancel:
		t.Name = n.Name
		e = r.enqueueJob(t, ag.TaskAnswer{})
	case e == nil || e.job.canceled.Err() != nil:
		e = r.enqueueJob(t, ag.TaskAnswer{})
	case e.answer.State == ag.TaskRefused && now.Sub(e.ended) >= recheckRefusalAfter:
		lastFull := e.job.lastFull
		e = r.enqueueJob(t, e.answer)
		e.job.lastFull = lastFull
	default:
		return e.answer
	}

	if t.Cancel {
		e.job.cancel()
	} else if e.answer.State == ag.TaskRefused && !e.job.started.Load() {
		return e.answer // so a status does not change with each round of checks
	}

	return e.job.meter.progressAnswer()
}

func (r *Restorer) enqueueJob(t ag.RestoreTask, previous ag.TaskAnswer) *entry {
	j := &job{
		Restorer: r,
		task:     t,
		tag:      tagOf(r.Identity.Pod, t.Identity),
		meter:    progressMeter{now: r.now, activity: "checking the backups"},
	}
	j.follower = r.followers[t.Identity]

	j.meter.isForeign = j.foreignBackups() != nil
	j.canceled, j.cancel = context.WithCancel(context.Background())
	if t.Cancel {
		j.cancel()
	}

	e := &entry{job: j, answer: previous}
	r.entries[t.Identity], r.waiting = e, append(r.waiting, e)
	r.wake.Signal()

	return e
}

// isActive reports whether a restore has a job that has not ended.
func (r *Restorer) isActive(identity string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	e := r.entries[identity]

	return e != nil && e.ended.IsZero()
}

// reservedBytes returns the bytes that the databases of all restores but one are about to take.
func (r *Restorer) reservedBytes(except string) spool.Need {
	bytes := spool.Need{}
	r.mu.Lock()
	defer r.mu.Unlock()

	for identity, e := range r.entries {
		if need := e.job.reservedSpace.Load(); need != nil && identity != except {
			for kind, n := range *need {
				bytes[kind] += n
			}
		}
	}

	return bytes
}

// Loop runs the restores until ctx ends, and then waits for them to stop.
func (r *Restorer) Loop(ctx context.Context) {
	kept := r.clearSpool()
	sweep := time.NewTicker(downloadRetention)
	defer sweep.Stop()
	var working sync.WaitGroup
	defer working.Wait()
	working.Go(func() { r.reviewLoop(ctx) })

	for {
		select {
		case <-ctx.Done():
			return
		case <-sweep.C:
			kept = slices.DeleteFunc(kept, r.removeUnclaimed)
		case <-r.wake:
		}

		r.mu.Lock()
		for _, e := range r.waiting {
			working.Go(func() { r.runEntry(ctx, e) })
		}

		r.waiting = nil
		r.mu.Unlock()
	}
}

func (r *Restorer) runEntry(ctx context.Context, e *entry) {
	answer := e.job.run(ctx)
	if answer.State != ag.TaskRefused {
		r.Log.Info(
			"Restore has stopped", "database", e.job.task.Name, "state", string(answer.State), "err", answer.Error,
		)
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	e.answer, e.ended = answer, r.now()
}
