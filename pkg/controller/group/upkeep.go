package group

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"runtime/debug"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/leader"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/idle"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// upkeepTimeout is how long a pass waits for the upkeep that it has started. It equals the delay between
// two steps of a failover.
const upkeepTimeout = 200 * time.Millisecond

// idleTimeoutFactor is how many times longer a pass waits that has found nothing to do. Otherwise a busy processor would keep
// groups from resting, and so stay busy.
const idleTimeoutFactor = 5

// upkeeps runs the upkeep of each group, which is the work on its Kubernetes objects, in the background.
// An admission webhook can delay a write for as long as a whole failover takes, so neither the group's
// next step nor a queue worker may wait for it.
// At most one upkeep runs for each group, and none while another controller may lead.
type upkeeps struct {
	// waitTimeout is how long a pass waits for its upkeep. With zero, it waits until the upkeep has finished.
	waitTimeout time.Duration

	mu      sync.Mutex
	groups  map[types.NamespacedName]*upkeep
	stopped bool
	running sync.WaitGroup
}

// upkeep is the state of the upkeep of one group.
type upkeep struct {
	// report is the report of the engine's latest step, or nil if that step failed.
	report *agops.Report
	// group is the resource that the latest run uses. cancel cancels that run, and is nil once it has finished.
	group  *v1alpha1.SQLServerAvailabilityGroup
	cancel context.CancelFunc
	// last is the result of the latest run that was not canceled, or nil if there is none yet.
	last *upkeepResult
}

// upkeepResult is the result of one run.
type upkeepResult struct {
	group *v1alpha1.SQLServerAvailabilityGroup
	scope *scope.Scope
	err   error
}

// upkeepFunc runs one upkeep. It must call newest for the state of the servers just before it acts on that state.
type upkeepFunc func(
	ctx context.Context,
	group *v1alpha1.SQLServerAvailabilityGroup,
	newest func() *agops.Report,
) (*scope.Scope, error)

// startAndWait starts an upkeep unless one is in progress. It returns the latest result, and whether this call produced it.
func (u *upkeeps) startAndWait(
	ctx context.Context,
	group *v1alpha1.SQLServerAvailabilityGroup,
	report *agops.Report,
	keep upkeepFunc,
) (last *upkeepResult, fresh bool) {
	k, done := u.startUnlessRunning(ctx, group, report, keep)
	if done != nil {
		if patience := u.waitTimeout; patience > 0 {
			if report != nil && idle.Judge(report, idle.DefaultInterval).For > 0 {
				patience *= idleTimeoutFactor
			}

			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, patience)
			defer cancel()
		}

		select {
		case <-done:
		case <-ctx.Done():
		}
	}

	u.mu.Lock()
	defer u.mu.Unlock()

	if k.last == nil || k.last.group.UID != group.UID {
		return nil, false
	}

	return k.last, k.last.group == group
}

// startUnlessRunning starts an upkeep and returns a channel that is closed when it finishes. The channel is nil if none was started.
func (u *upkeeps) startUnlessRunning(
	ctx context.Context,
	group *v1alpha1.SQLServerAvailabilityGroup,
	report *agops.Report,
	keep upkeepFunc,
) (*upkeep, <-chan struct{}) {
	u.mu.Lock()
	defer u.mu.Unlock()
	key := client.ObjectKeyFromObject(group)

	if u.groups == nil {
		u.groups = map[types.NamespacedName]*upkeep{}
	}

	if u.groups[key] == nil {
		u.groups[key] = &upkeep{}
	}

	k := u.groups[key]
	k.report = report
	if k.cancel != nil && !hasSameInput(k.group, group) {
		k.cancel() // the spec or an annotation has changed; for example, the group may be paused now
	}

	if k.cancel != nil || u.stopped || leader.InDoubt(ctx) {
		return k, nil
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), kube.PassLimit)
	k.group = group
	k.cancel = cancel
	done := make(chan struct{})
	u.running.Go(func() {
		defer close(done)
		defer cancel()
		ctx, stop := leader.While(ctx)
		defer stop()
		result := runUpkeepSafely(ctx, group, keep, func() *agops.Report {
			u.mu.Lock()
			defer u.mu.Unlock()

			return k.report
		})
		u.mu.Lock()
		defer u.mu.Unlock()

		k.cancel = nil
		if result != nil {
			k.last = result
		}
	})

	return k, done
}

// runUpkeepSafely calls keep and logs its error. It returns nil if the run was canceled or panicked: a fault in one group
// must not crash the process.
func runUpkeepSafely(
	ctx context.Context,
	group *v1alpha1.SQLServerAvailabilityGroup,
	keep upkeepFunc,
	newest func() *agops.Report,
) *upkeepResult {
	log := ctrl.LoggerFrom(ctx)
	defer func() {
		if p := recover(); p != nil {
			log.Error(fmt.Errorf("panic: %v", p), "cannot keep the objects of the group",
				"stack", string(debug.Stack()))
		}
	}()

	sc, err := keep(ctx, group, newest)
	if errors.Is(ctx.Err(), context.Canceled) {
		return nil
	}

	if err != nil {
		log.Error(err, "cannot keep the objects of the group")
	}

	return &upkeepResult{group: group, scope: sc, err: err}
}

func hasSameInput(a, b *v1alpha1.SQLServerAvailabilityGroup) bool {
	return a.UID == b.UID && a.Generation == b.Generation && maps.Equal(a.Annotations, b.Annotations)
}

// forgetGroup cancels the upkeep of a deleted group. It returns the group's UID, or "" if no upkeep has run for it.
func (u *upkeeps) forgetGroup(key types.NamespacedName) types.UID {
	u.mu.Lock()
	defer u.mu.Unlock()
	k := u.groups[key]
	delete(u.groups, key)

	if k == nil || k.group == nil {
		return ""
	}

	if k.cancel != nil {
		k.cancel()
	}

	return k.group.UID
}

// Start blocks until ctx is done, then cancels all runs and waits for them. It implements manager.Runnable.
func (u *upkeeps) Start(ctx context.Context) error {
	<-ctx.Done()
	u.mu.Lock()

	u.stopped = true
	for _, k := range u.groups {
		if k.cancel != nil {
			k.cancel()
		}
	}

	u.mu.Unlock()
	u.running.Wait()

	return nil
}
