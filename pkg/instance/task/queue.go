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
	// databasesAtOnce is how many tasks work on databases at the same time.
	databasesAtOnce = 2
	// agreedAtOnce is how many additional tasks can run for databases that a user has explicitly requested. They wait
	// for seeding however long it takes, so they have their own limit and do not block the others.
	agreedAtOnce = 8
)

// Queue holds the running tasks: several for databases, or one of another kind. Their progress is stored
// in SQL Server, not here.
type Queue struct {
	clock clock.PassiveClock

	mu  sync.Mutex
	now []*entry
	// ended holds the final answers that were not fetched yet, by task ID.
	ended map[string]ended
	// begun passes new tasks to Serve.
	begun chan *entry
}

type ended struct {
	answer ag.TaskAnswer
	at     time.Time
}

type entry struct {
	doc    ag.Task
	answer ag.TaskAnswer
	// ctx is canceled after IdleTimeout without a request.
	ctx    context.Context
	cancel context.CancelFunc
	forget *time.Timer
}

// NewQueue returns an empty queue. Tasks make progress only while Serve runs.
func NewQueue() *Queue {
	return &Queue{
		clock: clock.RealClock{},
		begun: make(chan *entry, databasesAtOnce+agreedAtOnce),
		ended: map[string]ended{},
	}
}

// Ask begins a task, or reports its progress. A final answer is returned once; asking again after that begins the task
// again.
func (ts *Queue) Ask(t ag.Task) ag.TaskAnswer {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	maps.DeleteFunc(ts.ended, func(_ string, e ended) bool { return ts.clock.Since(e.at) > IdleTimeout })

	if e, ok := ts.ended[t.ID]; ok {
		delete(ts.ended, t.ID)
		return e.answer
	}

	if i := slices.IndexFunc(ts.now, func(x *entry) bool { return x.doc.ID == t.ID }); i >= 0 {
		ts.now[i].forget.Reset(IdleTimeout)
		return ts.now[i].answer
	}

	for _, x := range ts.now {
		// A database task can take hours, and a later grant makes it obsolete.
		if x.doc.Kind == ag.TaskDatabase && t.Epoch > x.doc.Epoch {
			x.cancel()
		}
	}

	if first := ts.before(t); first != nil {
		step := "waiting for an earlier task"
		if first.answer.Step != ag.StepBeginning {
			step += ": " + first.answer.Step
		}

		return ag.TaskAnswer{State: ag.TaskRunning, Step: step}
	}

	ctx, cancel := context.WithCancel(context.Background())
	next := &entry{
		doc:    t,
		answer: ag.TaskAnswer{State: ag.TaskRunning, Step: ag.StepBeginning},
		ctx:    ctx,
		cancel: cancel,
		forget: time.AfterFunc(IdleTimeout, cancel),
	}
	ts.now = append(ts.now, next)
	ts.begun <- next // never blocks: the buffer has room for the maximum number of tasks

	return next.answer
}

// before returns a running task that must finish before t can begin, or nil.
func (ts *Queue) before(t ag.Task) *entry {
	for _, x := range ts.now {
		if t.Database == nil || x.doc.Database == nil || strings.EqualFold(x.doc.Database.Name, t.Database.Name) {
			return x
		}
	}

	most := databasesAtOnce
	if agreed(t) {
		most = agreedAtOnce
	}

	var first *entry
	for _, x := range ts.now {
		if agreed(x.doc) != agreed(t) {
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

func agreed(t ag.Task) bool { return t.Database != nil && t.Database.Agreed }

// Databases returns the names of the databases that have a running task.
func (ts *Queue) Databases() []string {
	ts.mu.Lock()
	defer ts.mu.Unlock()

	var names []string
	for _, x := range ts.now {
		if x.doc.Database != nil {
			names = append(names, x.doc.Database.Name)
		}
	}

	return names
}

func (ts *Queue) tell(t *entry, answer ag.TaskAnswer) {
	ts.mu.Lock()
	defer ts.mu.Unlock()

	t.answer = answer
	if answer.State == ag.TaskRunning {
		return
	}

	t.forget.Stop()
	t.cancel()
	ts.ended[t.doc.ID] = ended{answer: answer, at: ts.clock.Now()}
	ts.now = slices.DeleteFunc(ts.now, func(x *entry) bool { return x == t })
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
		case t := <-ts.begun:
			working.Go(func() { ts.run(ctx, t, work) })
		}
	}
}

func (ts *Queue) run(ctx context.Context, t *entry, work Work) {
	stop := context.AfterFunc(ctx, t.cancel)
	defer stop()
	ts.tell(t, work(t.ctx, t.doc, func(step string, percent int) {
		ts.tell(t, ag.TaskAnswer{State: ag.TaskRunning, Step: step, Percent: percent})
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
