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

// advanceRequest advances the backup request in the resource's annotation, and returns its state for
// status.lastRequest. It returns nil if there is no open backup request, or if a running failover still occupies that
// field.
func (r *Reconciler) advanceRequest(ctx context.Context, sc *scope.Scope, f facts) *v1alpha1.LastRequestStatus {
	last := f.server.Status().LastRequest

	request := server.Unanswered(server.Request(f.server.Object()), last)
	if request == nil || !request.Kind.OfBackups() {
		return nil
	}

	failoverIsRunning := last != nil &&
		last.Result == v1alpha1.RequestRunning &&
		last.Kind == string(v1alpha1.RequestFailover)
	if failoverIsRunning && f.RoleChanging {
		return nil // the engine still needs status.lastRequest
	}

	if sc.Resource.GetGeneration() != f.server.Meta().Generation {
		f.Rejected = "" // that fault was found in an earlier spec
	}

	return r.stepRequest(ctx, f, request)
}

// stepRequest returns the state of a backup request, from the answers to its tasks so far. It sends the next tasks in
// the background, unless the previous ones are still being sent or this controller may no longer be the leader. Backups
// must never delay a failover, not even if an instance manager hangs (B4).
func (r *Reconciler) stepRequest(ctx context.Context, f facts, request *v1alpha1.Request) *v1alpha1.LastRequestStatus {
	var result v1alpha1.LastRequestStatus
	r.withState(f.server, func(state *serverState) {
		if state.request == nil || state.request.request.ID != request.ID {
			state.request = &progress{request: *request, tasks: map[taskKey]taskState{}}
		}

		current := state.request

		var calls []taskCall
		result, calls = current.nextStep(f)

		if len(calls) > 0 && !current.sending && !leader.IsLeadershipInDoubt(ctx) {
			current.sending = true
			key := ag.Key{Namespace: f.server.Namespace, Name: f.server.Name}
			r.senders.Go(func() { r.sendTasks(context.WithoutCancel(ctx), key, current, calls) })
		}
	})

	return &result
}

// sendTasks sends the tasks and records the answers. A task without an answer is sent again in the next pass.
func (r *Reconciler) sendTasks(ctx context.Context, key ag.Key, request *progress, calls []taskCall) {
	var calling sync.WaitGroup
	for _, call := range calls {
		calling.Go(func() {
			answer, err := tasks.Send(ctx, r.Tasks, tasks.Target{
				Key:     key,
				Replica: call.key.replica,
				Pod:     call.pod,
			}, call.task)
			if err != nil {
				answer = ag.TaskAnswer{State: ag.TaskRunning, Step: "waiting for the instance manager to respond"}
			}

			r.mu.Lock()
			defer r.mu.Unlock()
			request.recordAnswer(call.key, answer, r.Clock.Now())
		})
	}

	calling.Wait()
	r.mu.Lock()
	defer r.mu.Unlock()
	request.sending = false
}

// Wait returns when no task is being sent.
func (r *Reconciler) Wait() { r.senders.Wait() }
