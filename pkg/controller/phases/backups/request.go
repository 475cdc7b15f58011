package backups

import (
	"context"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/leader"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// askAgain is the time between two questions about a running task.
const askAgain = 2 * time.Second

// advance returns the state of the backup request in the annotation, or nil if there is none to answer.
// It sends the tasks in the background and uses their answers in the next pass, so that an instance
// manager that hangs delays no failover (B4).
func (k *Reconciler) advance(ctx context.Context, sc *scope.Scope, f facts) *v1alpha1.LastRequestStatus {
	last := f.server.Status().LastRequest

	q := server.Unanswered(server.Request(f.server.Object()), last)
	if q == nil || !q.Kind.OfBackups() {
		return nil
	}

	if last != nil &&
		last.Result == v1alpha1.RequestRunning &&
		last.Kind == string(v1alpha1.RequestFailover) &&
		f.Moving {
		return nil // the engine still needs status.lastRequest
	}

	if sc.Resource.GetGeneration() != f.server.Meta().Generation {
		f.Rejected = "" // that was found in an earlier spec
	}

	var answer v1alpha1.LastRequestStatus
	k.with(f.server, func(x *memory) {
		if x.request == nil || x.request.request.ID != q.ID {
			x.request = &progress{request: *q, parts: map[partKey]part{}}
		}

		var calls []call

		p := x.request
		answer, calls = p.step(f)
		if len(calls) > 0 && !p.asking && !leader.InDoubt(ctx) {
			p.asking = true
			k.asking.Go(func() {
				k.ask(context.WithoutCancel(ctx), ag.Key{Namespace: f.server.Namespace, Name: f.server.Name}, p, calls)
			})
		}
	})

	return &answer
}

// ask sends the tasks and records the answers. A task without an answer is sent again in the next pass.
func (k *Reconciler) ask(ctx context.Context, key ag.Key, p *progress, calls []call) {
	var all sync.WaitGroup
	for _, c := range calls {
		all.Go(func() {
			answer, err := tasks.Ask(ctx, k.Tasks, tasks.Target{Key: key, Replica: c.key.replica, Pod: c.pod}, c.task)
			if err != nil {
				answer = ag.TaskAnswer{State: ag.TaskRunning, Step: "waiting for the instance manager to respond"}
			}

			k.mu.Lock()
			defer k.mu.Unlock()
			p.note(c.key, answer, k.Clock.Now())
		})
	}

	all.Wait()
	k.mu.Lock()
	defer k.mu.Unlock()
	p.asking = false
}

// Wait returns when no task is being sent.
func (k *Reconciler) Wait() { k.asking.Wait() }
