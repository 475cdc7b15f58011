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

// idleTimeoutFactor multiplies the wait for the upkeep if the engine has found nothing to do. A group becomes idle only
// after a complete pass, so on a busy processor a short wait would keep all groups active, and the processor busy.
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
	// group is the resource that the latest run uses. cancelRun cancels that run, and is nil once it has finished.
	group     *v1alpha1.SQLServerAvailabilityGroup
	cancelRun context.CancelFunc
	// lastResult is the result of the latest run that was not canceled, or nil if there is none yet.
	lastResult *upkeepResult
}

// upkeepResult is the result of one run of the upkeep.
type upkeepResult struct {
	group *v1alpha1.SQLServerAvailabilityGroup
	scope *scope.Scope
	err   error
}

// upkeepFunc runs one upkeep. It must call latestReport for the state of the servers just before it acts on that state.
type upkeepFunc func(
	ctx context.Context,
	group *v1alpha1.SQLServerAvailabilityGroup,
	latestReport func() *agops.Report,
) (*scope.Scope, error)

// startAndWait starts an upkeep, which is the background work on a group's Kubernetes objects, and waits a short time
// for it. If one is already running, it neither starts nor waits. It returns the group's latest result, or nil. fresh
// is true if that result comes from the upkeep that startAndWait has just started.
func (u *upkeeps) startAndWait(
	ctx context.Context,
	group *v1alpha1.SQLServerAvailabilityGroup,
	report *agops.Report,
	run upkeepFunc,
) (last *upkeepResult, fresh bool) {
	if done := u.startUnlessRunning(ctx, group, report, run); done != nil {
		if timeout := u.waitTimeout; timeout > 0 { // without a timeout, wait until the upkeep ends
			// A group becomes idle only after a pass with a finished upkeep, so wait longer if it has
			// nothing else to do.
			mayBecomeIdle := report != nil && idle.Judge(report, idle.DefaultInterval).IdleFor > 0
			if mayBecomeIdle {
				timeout *= idleTimeoutFactor
			}

			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, timeout)
			defer cancel()
		}

		select {
		case <-done:
		case <-ctx.Done():
		}
	}

	return u.latestResult(group)
}

// latestResult returns the result of the group's latest upkeep, or nil. fresh is true if the calling pass started it.
func (u *upkeeps) latestResult(group *v1alpha1.SQLServerAvailabilityGroup) (last *upkeepResult, fresh bool) {
	u.mu.Lock()
	defer u.mu.Unlock()

	// A result with another UID belongs to an earlier group of the same name.
	state := u.groups[client.ObjectKeyFromObject(group)]
	if state == nil || state.lastResult == nil || state.lastResult.group.UID != group.UID {
		return nil, false
	}

	// Each pass reads its own copy of the group, so the pointer identifies the pass.
	return state.lastResult, state.lastResult.group == group
}

// noteReport stores the engine's report for an upkeep that is running, and cancels one whose input is outdated. It
// returns the group's state.
func (u *upkeeps) noteReport(group *v1alpha1.SQLServerAvailabilityGroup, report *agops.Report) *upkeep {
	u.mu.Lock()
	defer u.mu.Unlock()

	if u.groups == nil {
		u.groups = map[types.NamespacedName]*upkeep{}
	}

	key := client.ObjectKeyFromObject(group)
	if u.groups[key] == nil {
		u.groups[key] = &upkeep{}
	}

	state := u.groups[key]
	state.report = report

	if state.cancelRun != nil && !hasSameInput(state.group, group) {
		state.cancelRun() // the spec or an annotation has changed; for example, the group may be paused now
	}

	return state
}

// startUnlessRunning starts the background work on a group's Kubernetes objects (its upkeep), unless a run is in
// progress, the operator is stopping, or it may have lost its leadership. In any case it stores the engine's report,
// for the run to read.
//
// It returns a channel that is closed when the new run ends, or nil if no run was started.
func (u *upkeeps) startUnlessRunning(
	ctx context.Context,
	group *v1alpha1.SQLServerAvailabilityGroup,
	report *agops.Report,
	run upkeepFunc,
) <-chan struct{} {
	state := u.noteReport(group, report)

	u.mu.Lock()
	defer u.mu.Unlock()

	isRunning := state.cancelRun != nil
	if isRunning || u.stopped || leader.IsLeadershipInDoubt(ctx) {
		return nil
	}

	// The run outlives the pass that starts it.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), kube.PassTimeout)
	state.group = group
	state.cancelRun = cancel

	latestReport := func() *agops.Report {
		u.mu.Lock()
		defer u.mu.Unlock()

		return state.report
	}

	done := make(chan struct{})
	u.running.Go(func() {
		defer close(done)
		defer cancel()

		ctx, stop := leader.WhileLeading(ctx)
		defer stop()

		result := runUpkeepSafely(ctx, group, run, latestReport)

		u.mu.Lock()
		defer u.mu.Unlock()

		state.cancelRun = nil // marks the run as finished
		if result != nil {
			state.lastResult = result
		}
	})

	return done
}

// runUpkeepSafely calls run and logs its error. It returns nil if the run was canceled or has panicked: a fault in one
// group must not crash the process.
func runUpkeepSafely(
	ctx context.Context,
	group *v1alpha1.SQLServerAvailabilityGroup,
	run upkeepFunc,
	latestReport func() *agops.Report,
) *upkeepResult {
	log := ctrl.LoggerFrom(ctx)
	defer func() {
		if p := recover(); p != nil {
			log.Error(fmt.Errorf("panic: %v", p), "Cannot keep the objects of the group",
				"stack", string(debug.Stack()))
		}
	}()

	sc, err := run(ctx, group, latestReport)
	if errors.Is(ctx.Err(), context.Canceled) {
		return nil
	}

	if err != nil {
		log.Error(err, "Cannot keep the objects of the group")
	}

	return &upkeepResult{group: group, scope: sc, err: err}
}

// hasSameInput reports whether a and b are the same resource with the same spec and annotations.
func hasSameInput(a, b *v1alpha1.SQLServerAvailabilityGroup) bool {
	return a.UID == b.UID && a.Generation == b.Generation && maps.Equal(a.Annotations, b.Annotations)
}

// forgetGroup cancels the upkeep of a deleted group. It returns the group's UID, or "" if no upkeep has run for it.
func (u *upkeeps) forgetGroup(key types.NamespacedName) types.UID {
	u.mu.Lock()
	defer u.mu.Unlock()
	state := u.groups[key]
	delete(u.groups, key)

	if state == nil || state.group == nil {
		return ""
	}

	if state.cancelRun != nil {
		state.cancelRun()
	}

	return state.group.UID
}

// Start blocks until ctx is done, then cancels all runs and waits for them. It implements manager.Runnable.
func (u *upkeeps) Start(ctx context.Context) error {
	<-ctx.Done()
	u.mu.Lock()

	u.stopped = true
	for _, state := range u.groups {
		if state.cancelRun != nil {
			state.cancelRun()
		}
	}

	u.mu.Unlock()
	u.running.Wait()

	return nil
}
