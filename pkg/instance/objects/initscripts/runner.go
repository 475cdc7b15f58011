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
	runID string
	stop  context.CancelFunc
	done  chan struct{}
}

// New returns a Runner whose Loop the caller starts.
func New(server *local.Server, create Create) *Runner {
	return &Runner{Server: server, create: create, queue: task.NewQueue(), working: map[string]work{}}
}

// Ask starts a task for init scripts, or reports its progress if it has been started. A task that stops or drops a run
// first cancels the scripts of that run.
func (r *Runner) Ask(t ag.Task) ag.TaskAnswer {
	if t.Init.Stop || t.Init.Drop {
		r.mu.Lock()
		if running := r.working[temporaryLoginName(t.Database.Name)]; running.runID == t.Init.Run {
			running.stop()
		}

		r.mu.Unlock()
	}

	return r.queue.StartOrPoll(t)
}

// Loop serves the tasks for init scripts until ctx ends. It also removes leftover temporary logins, after each start of
// SQL Server and after a failed task.
func (r *Runner) Loop(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() {
		r.queue.Serve(ctx, func(ctx context.Context, t ag.Task, progress func(string, int)) ag.TaskAnswer {
			report, err := r.Do(ctx, *t.Database, *t.Init, progress)
			return task.Finished(ag.TaskAnswer{Init: report}, err)
		})
	})

	sweptStart := int64(-1) // the number of the server start in which the last sweep ran
	for r.Pause(ctx, sweepEvery) {
		view := r.View.Snapshot()

		start := r.Starts.Load()
		serving := view.HasAcceptedLogin && view.Serving()
		if serving && (r.needsSweep.Swap(false) || sweptStart != start) {
			err := r.Sweep(ctx)
			r.LogOnce("temporary logins of init scripts", err)

			if err != nil {
				r.needsSweep.Store(true)
			}

			sweptStart = start
		}
	}
}

// reserveDatabase makes sure that only one task works on a database, which the name of its temporary login identifies.
// It returns the function that ends the reservation. If another task has the database, release is nil, and busy is
// closed when that task ends.
func (r *Runner) reserveDatabase(login string, newWork work) (release func(), busy <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if other, taken := r.working[login]; taken {
		return nil, other.done
	}

	newWork.done = make(chan struct{})
	r.working[login] = newWork

	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.working, login)
		close(newWork.done)
	}, nil
}

// Do carries out one task for a database's init scripts. It first waits until no other task works on that database. The
// report is nil if there is an error.
func (r *Runner) Do(
	ctx context.Context,
	databaseTask ag.DatabaseTask,
	initTask ag.InitTask,
	progress func(string, int),
) (*ag.InitReport, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	job := r.newJob(databaseTask.Name)

	newWork := work{stop: stop}
	if len(initTask.Scripts) > 0 {
		newWork.runID = initTask.Run
	}

	release, busy := r.reserveDatabase(job.login, newWork)
	for release == nil {
		select {
		case <-busy:
		case <-ctx.Done():
			return nil, ctx.Err()
		}

		release, busy = r.reserveDatabase(job.login, newWork)
	}

	defer release()

	report, err := job.runTask(ctx, databaseTask, initTask, progress)
	if err != nil {
		r.needsSweep.Store(true) // the temporary login may be left
		return nil, err
	}

	return &report, nil
}

// Adopt must be called before another kind of task uses a database. It returns the state of the database's init
// scripts. If they did not finish, it marks the database as kept: from now on it can hold a user's data, so it must not
// be dropped as unfinished.
func (r *Runner) Adopt(ctx context.Context, name string) (*ag.InitReport, error) {
	job := r.newJob(name)
	release, _ := r.reserveDatabase(job.login, work{})
	if release == nil {
		return nil, &ag.Error{
			Kind:    ag.ErrUnreachable,
			Message: "waiting for the init scripts of database " + name + " to end",
		}
	}

	defer release()

	db, err := job.readDatabase(ctx)
	if err != nil || db == nil {
		return nil, nil // the task itself tells what is wrong with the database
	}

	if db.toReport().State == ag.InitUnfinished {
		if err = job.markKept(ctx, db); err != nil {
			return nil, fmt.Errorf("record that database %s is used without its init scripts: %w", name, err)
		}
	}

	report := db.toReport()

	return &report, nil
}

// Sweep drops the temporary logins that init scripts have left behind, and gives their databases to sa. It skips a
// login that a task is using.
func (r *Runner) Sweep(ctx context.Context) error {
	logins, err := r.SysadminRows(ctx, statementTimeout, tsql.InitLogins())
	if err != nil || len(logins) == 0 {
		return err
	}

	databases, err := r.SysadminRows(ctx, statementTimeout, tsql.InitDatabases(""))
	if err != nil {
		return err
	}

	var lastErr error
	for _, login := range logins {
		job := newJobForLogin(r, login.Text(tsql.LoginColumn), databases)
		if release, _ := r.reserveDatabase(job.login, work{}); release != nil {
			if err := job.cleanUp(ctx); err != nil {
				lastErr = err
			}

			release()
		}
	}

	return lastErr
}

// newJobForLogin returns the job that cleans up after a temporary login. The job's database is the one that the login
// owns, or else the one from which the login's name was derived. There may be none.
func newJobForLogin(runner *Runner, login string, databases []mssql.Row) *job {
	j := &job{runner: runner, login: login}
	for _, row := range databases {
		name := row.Text(tsql.DatabaseName)
		if row.Text(tsql.InitOwner) == login || (j.databaseName == "" && temporaryLoginName(name) == login) {
			j.databaseName = name
		}
	}

	return j
}
