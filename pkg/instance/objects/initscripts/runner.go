//go:build linux

package initscripts

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/task"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// sweepEvery is the pause between two attempts to remove temporary logins that are left.
const sweepEvery = 5 * time.Second

// Create creates a database if it may be created, as the login that owner returns. It calls owner only then.
type Create func(
	ctx context.Context,
	t ag.DatabaseTask,
	owner func(context.Context) (string, error),
	progress func(string, int),
) error

// Runner carries out the tasks of the kind init.
type Runner struct {
	*local.Server
	create Create
	queue  *task.Queue
	// needsSweep is true while a temporary login may be left.
	needsSweep atomic.Bool

	mu sync.Mutex
	// working holds the work on each database, by the name of its temporary login.
	working map[string]work
}

type work struct {
	run  string
	stop context.CancelFunc
	done chan struct{}
}

// New returns a runner whose Rounds the caller starts.
func New(server *local.Server, create Create) *Runner {
	return &Runner{Server: server, create: create, queue: task.NewQueue(), working: map[string]work{}}
}

// Ask begins a task, or reports its progress.
func (r *Runner) Ask(t ag.Task) ag.TaskAnswer {
	if t.Init.Stop || t.Init.Drop {
		r.mu.Lock()
		if w := r.working[loginOf(t.Database.Name)]; w.run == t.Init.Run {
			w.stop()
		}

		r.mu.Unlock()
	}

	return r.queue.Ask(t)
}

// Loop carries out tasks, and cleans up after each start of the server, until ctx ends.
func (r *Runner) Loop(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() {
		r.queue.Serve(ctx, func(ctx context.Context, t ag.Task, progress func(string, int)) ag.TaskAnswer {
			report, err := r.Do(ctx, *t.Database, *t.Init, progress)
			return task.Finished(ag.TaskAnswer{Init: report}, err)
		})
	})

	for swept := int64(-1); r.Pause(ctx, sweepEvery); {
		v := r.View.Snapshot()
		start := r.Starts.Load()
		if v.Accepted && v.Serving() && (r.needsSweep.Swap(false) || swept != start) {
			err := r.Sweep(ctx)
			if r.LogOnce("temporary logins of init scripts", err); err != nil {
				r.needsSweep.Store(true)
			}

			swept = start
		}
	}
}

// reserveDatabase reserves a database. If other work has it, busy is closed when that ends.
func (r *Runner) reserveDatabase(login string, w work) (release func(), busy <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if other, taken := r.working[login]; taken {
		return nil, other.done
	}

	w.done = make(chan struct{})
	r.working[login] = w

	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.working, login)
		close(w.done)
	}, nil
}

// Do carries out one task. The report is nil if there is an error.
func (r *Runner) Do(
	ctx context.Context,
	t ag.DatabaseTask,
	init ag.InitTask,
	progress func(string, int),
) (*ag.InitReport, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	j := r.newJob(t.Name)

	w := work{stop: stop}
	if len(init.Scripts) > 0 {
		w.run = init.Run
	}

	release, busy := r.reserveDatabase(j.login, w)
	for ; release == nil; release, busy = r.reserveDatabase(j.login, w) {
		select {
		case <-busy:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}

	defer release()

	report, err := j.runTask(ctx, t, init, progress)
	if err != nil {
		r.needsSweep.Store(true)
		return nil, err
	}

	return &report, nil
}

// Adopt is called before another task uses a database, and returns its record. From then on an unfinished database can
// hold a person's data, so it never counts as unfinished again.
func (r *Runner) Adopt(ctx context.Context, name string) (*ag.InitReport, error) {
	j := r.newJob(name)
	release, _ := r.reserveDatabase(j.login, work{})
	if release == nil {
		return nil, &ag.Error{
			Kind:    ag.ErrUnreachable,
			Message: "waiting for the init scripts of database " + name + " to end",
		}
	}

	defer release()

	d, err := j.readDatabase(ctx)
	if err != nil || d == nil {
		return nil, nil // the task itself tells what is wrong with the database
	}

	if d.toReport().State == ag.InitUnfinished {
		if err = j.markKept(ctx, d); err != nil {
			return nil, fmt.Errorf("record that database %s is used without its init scripts: %w", name, err)
		}
	}

	report := d.toReport()

	return &report, nil
}

// Sweep removes the temporary logins that no task uses, and takes their databases from them.
func (r *Runner) Sweep(ctx context.Context) error {
	logins, err := r.SysadminRows(ctx, statementTimeout, tsql.InitLogins())
	if err != nil || len(logins) == 0 {
		return err
	}

	databases, err := r.SysadminRows(ctx, statementTimeout, tsql.InitDatabases(""))
	if err != nil {
		return err
	}

	var failed error
	for _, l := range logins {
		j := newJobForLogin(r, l.Text(tsql.LoginColumn), databases)
		if release, _ := r.reserveDatabase(j.login, work{}); release != nil {
			if err := j.cleanUp(ctx); err != nil {
				failed = err
			}

			release()
		}
	}

	return failed
}

// newJobForLogin finds the database of a temporary login. The job has no name if there is none.
func newJobForLogin(r *Runner, login string, databases []mssql.Row) *job {
	j := &job{runner: r, login: login}
	for _, d := range databases {
		name := d.Text(tsql.DatabaseName)
		if d.Text(tsql.InitOwner) == login || (j.name == "" && loginOf(name) == login) {
			j.name = name
		}
	}

	return j
}
