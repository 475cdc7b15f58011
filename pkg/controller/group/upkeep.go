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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// upkeepPatience is how long a pass waits for the upkeep that it has begun: the pause between two steps of a failover.
const upkeepPatience = 200 * time.Millisecond

// upkeeps runs the upkeep of each group, the work on its Kubernetes objects, beside the passes. A write can wait for an
// admission webhook as long as a whole failover takes, so neither the next step of this group nor a worker of the queue
// waits for it. One group has one upkeep at a time.
type upkeeps struct {
	// patience is how long a pass waits; zero waits for the end.
	patience time.Duration

	mu      sync.Mutex
	groups  map[types.NamespacedName]*upkeep
	stopped bool
	running sync.WaitGroup
}

// upkeep is what is kept of one group.
type upkeep struct {
	// report is that of the newest step; nil when that failed.
	report *agops.Report
	// group is what the newest run works from, and cancel ends that run; nil when it has ended.
	group  *v1alpha1.SQLServerAvailabilityGroup
	cancel context.CancelFunc
	// last is the result of the newest run that was not canceled; nil before there is one.
	last *kept
}

// kept is the result of one run.
type kept struct {
	group *v1alpha1.SQLServerAvailabilityGroup
	scope *scope.Scope
	err   error
}

// keepFunc is one run. What it does with the servers' state it takes from newest, as late as it can.
type keepFunc func(ctx context.Context, group *v1alpha1.SQLServerAvailabilityGroup, newest func() *agops.Report) (*scope.Scope, error)

// run begins a run unless one is in progress. It returns the newest result, and whether that is of this very call.
func (u *upkeeps) run(ctx context.Context, group *v1alpha1.SQLServerAvailabilityGroup, report *agops.Report, keep keepFunc) (last *kept, fresh bool) {
	k, done := u.begin(ctx, group, report, keep)
	if done != nil {
		if u.patience > 0 {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, u.patience)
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

// begin gives a channel that is closed at the end of the run; nil when it has begun none.
func (u *upkeeps) begin(ctx context.Context, group *v1alpha1.SQLServerAvailabilityGroup, report *agops.Report, keep keepFunc) (*upkeep, <-chan struct{}) {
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
	if k.cancel != nil && !sameInput(k.group, group) {
		k.cancel() // the group may be paused by now
	}
	if k.cancel != nil || u.stopped {
		return k, nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), kube.PassLimit)
	k.group, k.cancel = group, cancel
	done := make(chan struct{})
	u.running.Go(func() {
		defer close(done)
		defer cancel()
		result := keepSafely(ctx, group, keep, func() *agops.Report {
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

// keepSafely logs what failed. A run that was canceled has no result, nor one that panicked: as in a pass, a fault
// with one group must not end the process.
func keepSafely(ctx context.Context, group *v1alpha1.SQLServerAvailabilityGroup, keep keepFunc, newest func() *agops.Report) *kept {
	log := ctrl.LoggerFrom(ctx)
	defer func() {
		if p := recover(); p != nil {
			log.Error(fmt.Errorf("panic: %v", p), "cannot keep the objects of the group", "stack", string(debug.Stack()))
		}
	}()
	sc, err := keep(ctx, group, newest)
	if errors.Is(ctx.Err(), context.Canceled) {
		return nil
	}
	if err != nil {
		log.Error(err, "cannot keep the objects of the group")
	}
	return &kept{group: group, scope: sc, err: err}
}

func sameInput(a, b *v1alpha1.SQLServerAvailabilityGroup) bool {
	return a.UID == b.UID && a.Generation == b.Generation && maps.Equal(a.Annotations, b.Annotations)
}

// forget ends the run of a group that is gone, and gives its UID if it had one.
func (u *upkeeps) forget(key types.NamespacedName) types.UID {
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

// Start ends all runs when ctx ends. It implements manager.Runnable.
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
