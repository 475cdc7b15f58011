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

// taskPollInterval is the time between two questions about a running task.
const taskPollInterval = 2 * time.Second

// advanceRequest returns the state of the backup request in the annotation, or nil if there is none to answer.
// It sends the tasks in the background and uses their answers in the next pass, so that an instance
// manager that hangs delays no failover (B4).
func (k *Reconciler) advanceRequest(ctx context.Context, sc *scope.Scope, f facts) *v1alpha1.LastRequestStatus {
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
	k.withState(f.server, func(x *serverState) {
		if x.request == nil || x.request.request.ID != q.ID {
			x.request = &progress{request: *q, tasks: map[taskKey]taskState{}}
		}

		var calls []taskCall

		p := x.request
		answer, calls = p.nextStep(f)
		if len(calls) > 0 && !p.sending && !leader.InDoubt(ctx) {
			p.sending = true
			k.senders.Go(func() {
				k.sendTasks(context.WithoutCancel(ctx), ag.Key{Namespace: f.server.Namespace, Name: f.server.Name}, p, calls)
			})
		}
	})

	return &answer
}

// sendTasks sends the tasks and records the answers. A task without an answer is sent again in the next pass.
func (k *Reconciler) sendTasks(ctx context.Context, key ag.Key, p *progress, calls []taskCall) {
	var all sync.WaitGroup
	for _, c := range calls {
		all.Go(func() {
			answer, err := tasks.Ask(ctx, k.Tasks, tasks.Target{Key: key, Replica: c.key.replica, Pod: c.pod}, c.task)
			if err != nil {
				answer = ag.TaskAnswer{State: ag.TaskRunning, Step: "waiting for the instance manager to respond"}
			}

			k.mu.Lock()
			defer k.mu.Unlock()
			p.recordAnswer(c.key, answer, k.Clock.Now())
		})
	}

	all.Wait()
	k.mu.Lock()
	defer k.mu.Unlock()
	p.sending = false
}

// Wait returns when no task is being sent.
func (k *Reconciler) Wait() { k.senders.Wait() }
