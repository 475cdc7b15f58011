//go:build linux

package task

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

const (
	// IdleTimeout is the time without a request after which a task is canceled.
	IdleTimeout = 10 * time.Minute
	// maxDatabaseTasks is how many tasks work on databases at the same time.
	maxDatabaseTasks = 2
	// maxUserRequestedTasks is how many additional tasks can run for databases that a user has explicitly requested. They wait
	// for seeding however long it takes, so they have their own limit and do not block the others.
	maxUserRequestedTasks = 8
)

// Queue holds the running tasks: several for databases, or one of another kind. Their progress is stored
// in SQL Server, not here.
type Queue struct {
	clock clock.PassiveClock

	mu      sync.Mutex
	running []*runningTask
	// finished holds the final answers that were not fetched yet, by task ID.
	finished map[string]finalAnswer
	// started passes new tasks to Serve.
	started chan *runningTask
}

type finalAnswer struct {
	answer     ag.TaskAnswer
	finishedAt time.Time
}

type runningTask struct {
	request ag.Task
	answer  ag.TaskAnswer
	// ctx is canceled after IdleTimeout without a request.
	ctx       context.Context
	cancel    context.CancelFunc
	idleTimer *time.Timer
}

// NewQueue returns an empty queue. Tasks make progress only while Serve runs.
func NewQueue() *Queue {
	return &Queue{
		clock:    clock.RealClock{},
		started:  make(chan *runningTask, maxDatabaseTasks+maxUserRequestedTasks),
		finished: map[string]finalAnswer{},
	}
}

// Ask begins a task, or reports its progress. A final answer is returned once; asking again after that begins the task
// again.
func (ts *Queue) Ask(t ag.Task) ag.TaskAnswer {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	maps.DeleteFunc(ts.finished, func(_ string, e finalAnswer) bool { return ts.clock.Since(e.finishedAt) > IdleTimeout })

	if e, ok := ts.finished[t.ID]; ok {
		delete(ts.finished, t.ID)
		return e.answer
	}

	if i := slices.IndexFunc(ts.running, func(x *runningTask) bool { return x.request.ID == t.ID }); i >= 0 {
		ts.running[i].idleTimer.Reset(IdleTimeout)
		return ts.running[i].answer
	}

	for _, x := range ts.running {
		// A database task can take hours, and a later grant makes it obsolete.
		if x.request.Kind == ag.TaskDatabase && t.Epoch > x.request.Epoch {
			x.cancel()
		}
	}

	if first := ts.findBlocker(t); first != nil {
		step := "waiting for an earlier task"
		if first.answer.Step != ag.StepBeginning {
			step += ": " + first.answer.Step
		}

		return ag.TaskAnswer{State: ag.TaskRunning, Step: step}
	}

	ctx, cancel := context.WithCancel(context.Background())
	next := &runningTask{
		request:   t,
		answer:    ag.TaskAnswer{State: ag.TaskRunning, Step: ag.StepBeginning},
		ctx:       ctx,
		cancel:    cancel,
		idleTimer: time.AfterFunc(IdleTimeout, cancel),
	}
	ts.running = append(ts.running, next)
	ts.started <- next // never blocks: the buffer has room for the maximum number of tasks

	return next.answer
}

// findBlocker returns a running task that must finish before t can begin, or nil.
func (ts *Queue) findBlocker(t ag.Task) *runningTask {
	for _, x := range ts.running {
		if t.Database == nil || x.request.Database == nil || strings.EqualFold(x.request.Database.Name, t.Database.Name) {
			return x
		}
	}

	most := maxDatabaseTasks
	if isUserRequested(t) {
		most = maxUserRequestedTasks
	}

	var first *runningTask
	for _, x := range ts.running {
		if isUserRequested(x.request) != isUserRequested(t) {
			continue
		}

		if first == nil {
			first = x
		}

		most--
	}

	if most <= 0 {
		return first
	}

	return nil
}

func isUserRequested(t ag.Task) bool { return t.Database != nil && t.Database.Agreed }

// Databases returns the names of the databases that have a running task.
func (ts *Queue) Databases() []string {
	ts.mu.Lock()
	defer ts.mu.Unlock()

	var names []string
	for _, x := range ts.running {
		if x.request.Database != nil {
			names = append(names, x.request.Database.Name)
		}
	}

	return names
}

func (ts *Queue) recordAnswer(t *runningTask, answer ag.TaskAnswer) {
	ts.mu.Lock()
	defer ts.mu.Unlock()

	t.answer = answer
	if answer.State == ag.TaskRunning {
		return
	}

	t.idleTimer.Stop()
	t.cancel()
	ts.finished[t.request.ID] = finalAnswer{answer: answer, finishedAt: ts.clock.Now()}
	ts.running = slices.DeleteFunc(ts.running, func(x *runningTask) bool { return x == t })
}

// Refused returns the answer for a task that is not carried out.
func Refused(format string, args ...any) ag.TaskAnswer {
	return ag.TaskAnswer{
		State: ag.TaskRefused,
		Error: &ag.Error{Kind: ag.ErrConflict, Message: fmt.Sprintf(format, args...)},
	}
}

// Work carries out one task and returns its final answer. It may report progress on the way.
type Work func(ctx context.Context, t ag.Task, progress func(step string, percent int)) ag.TaskAnswer

// Serve runs work for each task that begins, in a goroutine of its own. When ctx ends, it cancels the
// tasks and waits for them.
func (ts *Queue) Serve(ctx context.Context, work Work) {
	var working sync.WaitGroup
	defer working.Wait()

	for {
		select {
		case <-ctx.Done():
			return
		case t := <-ts.started:
			working.Go(func() { ts.runTask(ctx, t, work) })
		}
	}
}

func (ts *Queue) runTask(ctx context.Context, t *runningTask, work Work) {
	stop := context.AfterFunc(ctx, t.cancel)
	defer stop()
	ts.recordAnswer(t, work(t.ctx, t.request, func(step string, percent int) {
		ts.recordAnswer(t, ag.TaskAnswer{State: ag.TaskRunning, Step: step, Percent: percent})
	}))
}

// Finished marks an answer as done, or as failed with err. What the task has found stays in the answer.
func Finished(answer ag.TaskAnswer, err error) ag.TaskAnswer {
	answer.State = ag.TaskDone
	if err != nil {
		answer.State, answer.Error = ag.TaskFailed, mssql.AsError(err)
	}

	return answer
}
