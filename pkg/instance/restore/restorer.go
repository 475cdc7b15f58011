//go:build linux

package restore

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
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
	Others func(ctx context.Context, name string) []objectsync.PeerReport
	// HasDamagedLog reports whether the last log backup of a database has failed because of damage.
	HasDamagedLog func(database string) bool
	// Restorable says to which times the databases of this server can be restored.
	Restorable func() []backup.Restorable
	// FindDropObstacle returns why a damaged database cannot be dropped, or "".
	FindDropObstacle func(ctx context.Context, database string) (string, error)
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
	// wake tells Loop that a job is waiting.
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

// New returns a Restorer. Restores make progress only while Loop runs.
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

// Ask starts, continues or cancels a restore, and returns its progress. It does not wait, so the caller repeats the
// same task until the answer is final.
func (r *Restorer) Ask(task ag.RestoreTask) ag.TaskAnswer {
	r.mu.Lock()
	defer r.mu.Unlock()

	now := r.now()
	// Forget the jobs that ended long ago.
	maps.DeleteFunc(r.entries, func(_ string, e *entry) bool {
		return !e.ended.IsZero() && now.Sub(e.ended) > answerRetention
	})

	if task.Cancel {
		delete(r.followers, task.Identity)
	}

	// queued is the job in memory, which a restart loses. The note is the restore's record on the disk.
	queued := r.entries[task.Identity]
	note, hasNote := r.findNote(task.Identity)
	hasEnded := hasNote && !note.Ended.IsZero()
	wasCanceled := queued != nil && queued.job.canceled.Err() != nil

	switch {
	case queued != nil && queued.ended.IsZero():
		// The job is still running.
	case hasEnded && (note.Failure == nil || !task.Cancel):
		// The result stands. A successful restore cannot be canceled afterward.
		return finalAnswer(note)
	case task.Cancel && !hasNote:
		if wasCanceled || r.downloadedBytes(task.Identity) <= 0 {
			return ag.TaskAnswer{State: ag.TaskDone}
		}

		// There is no database yet, but a canceled job must delete the downloads.
		queued = r.enqueueJob(task, ag.TaskAnswer{})
	case task.Cancel && hasEnded:
		// The restore has failed, and has already cleaned up.
		return ag.TaskAnswer{State: ag.TaskDone}
	case task.Cancel:
		// A canceled job drops the database of the interrupted restore.
		task.Name = note.Name
		queued = r.enqueueJob(task, ag.TaskAnswer{})
	// Start a new restore, or resume an interrupted one.
	case queued == nil || wasCanceled:
		queued = r.enqueueJob(task, ag.TaskAnswer{})
	case queued.answer.State == ag.TaskRefused && now.Sub(queued.ended) >= recheckRefusalAfter:
		// Check a refused restore again. The new job inherits lastFullBackup, which limits how often it takes a full
		// backup.
		lastFull := queued.job.lastFullBackup
		queued = r.enqueueJob(task, queued.answer)
		queued.job.lastFullBackup = lastFull
	default:
		return queued.answer
	}

	if task.Cancel {
		queued.job.cancel()
	} else if queued.answer.State == ag.TaskRefused && !queued.job.checksPassed.Load() {
		// Repeat the refusal while the checks run again, so that the status does not change each time.
		return queued.answer
	}

	return queued.job.meter.progressAnswer()
}

// enqueueJob creates a job for the task, and wakes Loop to run it. previousRefusal is the answer of an earlier job that
// was refused, or empty. The caller must hold r.mu.
func (r *Restorer) enqueueJob(task ag.RestoreTask, previousRefusal ag.TaskAnswer) *entry {
	newJob := &job{
		Restorer: r,
		task:     task,
		tag:      restoreTag(r.Identity.Pod, task.Identity),
		meter:    progressMeter{now: r.now, activity: "checking the backups"},
	}
	// Only a log-shipping restore has a follower.
	newJob.follower = r.followers[task.Identity]
	newJob.meter.isForeign = newJob.foreignBackups() != nil

	newJob.canceled, newJob.cancel = context.WithCancel(context.Background())
	if task.Cancel {
		newJob.cancel()
	}

	queued := &entry{job: newJob, answer: previousRefusal}
	r.entries[task.Identity] = queued
	r.waiting = append(r.waiting, queued)
	r.wake.Signal()

	return queued
}

// isActive reports whether a restore has a job that has not ended.
func (r *Restorer) isActive(identity string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	e := r.entries[identity]

	return e != nil && e.ended.IsZero()
}

// reservedBytes returns, by volume, the space that running restores have reserved for database files that do not exist
// yet. The restore exceptIdentity is left out.
func (r *Restorer) reservedBytes(exceptIdentity string) spool.Need {
	bytes := spool.Need{}
	r.mu.Lock()
	defer r.mu.Unlock()

	for identity, e := range r.entries {
		if need := e.job.reservedSpace.Load(); need != nil && identity != exceptIdentity {
			for kind, n := range *need {
				bytes[kind] += n
			}
		}
	}

	return bytes
}

// Loop runs the restores until ctx ends, and then waits for them to stop.
func (r *Restorer) Loop(ctx context.Context) {
	// Downloads from before a restart are kept for a while. The sweep deletes those that no restore is using.
	keptFolders := r.clearSpool()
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
			keptFolders = slices.DeleteFunc(keptFolders, r.removeFolderIfUnused)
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

// runEntry runs the job of an entry to its end, and stores the answer in the entry.
func (r *Restorer) runEntry(ctx context.Context, queued *entry) {
	answer := queued.job.run(ctx)
	if answer.State != ag.TaskRefused {
		r.Log.Info(
			"Restore has stopped", "database", queued.job.task.Name, "state", string(answer.State), "err", answer.Error,
		)
	}

	r.mu.Lock()
	defer r.mu.Unlock()

	queued.answer = answer
	queued.ended = r.now()
}
