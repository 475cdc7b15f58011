//go:build linux

package replace

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

const (
	// taskFreshness is how long a task allows its stage. An operator that has stopped asking may have
	// canceled it elsewhere.
	taskFreshness = 30 * time.Second
	// abandonAfter is how long a replacement waits for its task before it counts as canceled.
	abandonAfter = 24 * time.Hour
	// reviewInterval is the pause between two looks at the replaced databases.
	reviewInterval = 30 * time.Second
	// noteRetention is how long the note of a replacement that has ended is kept. Later, the GUID still
	// prevents a repetition.
	noteRetention = 30 * 24 * time.Hour
)

// Deps holds what a Replacer needs from the rest of the instance manager.
type Deps struct {
	LeaseState func() lease.State
	// Holds reports whether the Lease names this run of the instance manager as its holder.
	Holds   func() bool
	Restore func(ag.RestoreTask) ag.TaskAnswer
	// BackUp returns when the store has a new backup. With forGroup it continues the history of the group's databases.
	BackUp func(ctx context.Context, database string, kind chain.Kind, forGroup bool) (chain.Set, error)
	// Retire has the secondaries drop their copies of a database that has left the group, and returns the
	// record's entry for it.
	Retire func(name, family string) (ag.RecordedDatabase, error)
	// Holding returns the responding replicas that have a database under a name. known is false if none responds.
	Holding func(ctx context.Context, name string) (replicas []string, known bool)
	// Restored records that a name belongs to a restored database now.
	Restored func(name, family string) error
}

// Replacer runs the replacements of one server. It is safe for concurrent use.
type Replacer struct {
	*local.Server
	deps Deps
	wake local.Wake

	mu   sync.Mutex
	jobs map[string]*job
}

// New returns a Replacer. Replacements make progress only while Rounds runs.
func New(server *local.Server, deps Deps) *Replacer {
	return &Replacer{Server: server, deps: deps, wake: local.NewWake(), jobs: map[string]*job{}}
}

func (r *Replacer) now() time.Time { return r.Clock.Now().Wall.UTC() }

// Ask starts, continues or cancels a replacement, and says how far it is. It does not wait.
func (r *Replacer) Ask(t ag.ReplaceTask) ag.TaskAnswer {
	r.mu.Lock()
	defer r.mu.Unlock()

	j := r.jobs[t.Identity]
	if n, noted := r.findNote(t.Identity); noted && !n.Ended.IsZero() && !n.Moved {
		return finalAnswer(n)
	}

	if j == nil {
		j = r.addJob(t)
	}

	j.task, j.askedAt, j.asked = t, r.Clock.Now().Mono, true

	return j.answer
}

// addJob needs the lock.
func (r *Replacer) addJob(t ag.ReplaceTask) *job {
	j := &job{
		Replacer: r,
		task:     t,
		askedAt:  r.Clock.Now().Mono,
		answer:   ag.TaskAnswer{State: ag.TaskRunning, Step: "checking the database"},
	}
	r.jobs[t.Identity] = j
	r.wake.Signal()

	return j
}

// Loop runs the replacements until ctx ends, also those that an earlier run has begun. It sends nothing
// to a server without notes.
func (r *Replacer) Loop(ctx context.Context) {
	var working sync.WaitGroup
	defer working.Wait()
	review := time.NewTicker(reviewInterval)
	defer review.Stop()

	for {
		r.mu.Lock()
		for _, n := range r.Objects.Get().Replacements {
			if n.Ended.IsZero() && r.jobs[n.Identity] == nil {
				r.addJob(n.Task)
			}
		}

		for identity, j := range r.jobs {
			if !j.running {
				j.running = true
				working.Go(func() { r.runJob(ctx, identity, j) })
			}
		}

		r.mu.Unlock()

		select {
		case <-ctx.Done():
			return
		case <-r.wake:
		case <-review.C:
			r.LogOnce("replaced databases", r.reviewKeptDatabases(ctx))
		}
	}
}

func (r *Replacer) runJob(ctx context.Context, identity string, j *job) {
	j.run(ctx)
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.jobs, identity)
}

// reviewKeptDatabases releases a replaced database that a person has dropped, renamed or opened for writes. From then
// on it is like any other.
func (r *Replacer) reviewKeptDatabases(ctx context.Context) error {
	for _, n := range r.Objects.Get().Replacements {
		if n.Ended.IsZero() || !n.Keeps {
			continue
		}

		found, err := r.readDatabases(ctx, n.Task.KeptName())
		if err != nil {
			return err
		}

		if d := found[0]; !d.isStarting() && (!d.exists() || !d.readOnly) {
			if err := r.updateNotes(func(all []volume.ReplaceNote) []volume.ReplaceNote {
				for i := range all {
					all[i].Keeps = all[i].Keeps && all[i].Identity != n.Identity
				}

				return all
			}); err != nil {
				return err
			}
		}
	}

	return nil
}

func (r *Replacer) findNote(identity string) (volume.ReplaceNote, bool) {
	for _, n := range r.Objects.Get().Replacements {
		if n.Identity == identity {
			return n, true
		}
	}

	return volume.ReplaceNote{}, false
}

// updateNotes returns when the notes are on the disk.
func (r *Replacer) updateNotes(edit func([]volume.ReplaceNote) []volume.ReplaceNote) error {
	return r.Objects.Update(func(o *volume.Objects) { o.Replacements = edit(slices.Clone(o.Replacements)) })
}

func (r *Replacer) storeNote(n volume.ReplaceNote) error {
	now := r.now()

	return r.updateNotes(func(all []volume.ReplaceNote) []volume.ReplaceNote {
		return append(slices.DeleteFunc(all, func(x volume.ReplaceNote) bool {
			return x.Identity == n.Identity || (!x.Ended.IsZero() && !x.Keeps && now.Sub(x.Ended) > noteRetention)
		}), n)
	})
}

// finalAnswer is the answer about a replacement that has ended.
func finalAnswer(n volume.ReplaceNote) ag.TaskAnswer {
	a := ag.TaskAnswer{
		State:   ag.TaskDone,
		Restore: &n.Report,
		Replace: &ag.ReplaceReport{Kept: n.Keeps, Canceled: n.Canceled},
	}
	if n.Failure != "" {
		a.State = ag.TaskFailed
		a.Error = &ag.Error{Kind: ag.ErrConflict, Message: n.Failure}
	}

	return a
}
