package scheduler

import (
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/metrics"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/idle"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// Priorities in the work queue. Every result names one, because the queue otherwise keeps the low one of
// the first listing.
const (
	priorityUrgent = 10
	// priorityUsual is also the priority of an event.
	priorityUsual   = 0
	priorityRoutine = -50
)

// causeLeaseOverdue is the cause of a wake by a Lease that is not renewed.
const causeLeaseOverdue idle.Cause = "lease"

// IdleWatcher watches idle groups for changes. *idle.Watcher implements it.
type IdleWatcher interface {
	AfterPass(*agops.Report) idle.Verdict
	Stop(ag.Key)
}

// Scheduler decides when each group gets its next pass. It is safe for concurrent use. With a nil Scheduler, no group
// is idle or waits for its turn.
type Scheduler struct {
	// IdleWatcher watches the idle groups. It must be set before the first pass.
	IdleWatcher IdleWatcher
	Metrics     *metrics.Metrics

	mu        sync.Mutex
	queue     priorityqueue.PriorityQueue[reconcile.Request]
	groups    map[ag.Key]*groupState
	turnQueue turnQueue
	outages   map[ag.Key]*outage
	// watchedGroups and idleGroups count the groups that are watched and idle, for the metrics.
	watchedGroups, idleGroups int
}

// groupState is what the Scheduler knows about one group.
type groupState struct {
	// watched is true if the group's last pass has read the servers.
	watched bool
	// idle is true while the group gets change polls instead of passes.
	idle bool
	// mayBeIdle is true if the last pass has found no work of the operator's own. The engine may still have some.
	mayBeIdle bool
	// waiting is true while the group waits for its turn.
	waiting bool
	// urgent is true if the next pass must not wait for a turn.
	urgent bool
	// leaseOverdueAfter is the time after which a renewal of the Lease is overdue, or 0 if nothing renews the Lease.
	leaseOverdueAfter time.Duration
	// generation and annotations are those of the last pass. editedAt is when they last changed, or zero.
	generation  int64
	annotations map[string]string
	editedAt    time.Time
}

// wasEdited reports whether the spec or an annotation has changed since the last pass.
func (g *groupState) wasEdited(current *v1alpha1.SQLServerAvailabilityGroup) bool {
	return g.generation != 0 && (g.generation != current.Generation || !maps.Equal(g.annotations, current.Annotations))
}

func keyOf(g *v1alpha1.SQLServerAvailabilityGroup) ag.Key {
	return ag.Key{Namespace: g.Namespace, Name: g.Name}
}

// Start connects the Scheduler to the work queue of the groups. It implements source.Source.
func (s *Scheduler) Start(_ context.Context, q workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	queue, ok := q.(priorityqueue.PriorityQueue[reconcile.Request])
	if !ok {
		return errors.New("the work queue of the groups has no priorities")
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.queue = queue

	return nil
}

// String names the source in the log.
func (*Scheduler) String() string { return "wakes of idle groups" }

// Wake starts a pass over a group, or another one after the pass in progress. It does not block.
//
// If the cause is an unreachable replica, the pass waits for its turn, because an overload also makes replicas respond
// late.
func (s *Scheduler) Wake(key ag.Key, cause idle.Cause) {
	s.wakeGroup(key, cause, func(*groupState) bool { return cause != idle.Unreachable })
}

// WakeOverdue starts a pass over a group whose Lease has not been renewed in time. The pass skips the wait for a turn
// only if the renewal is long overdue.
func (s *Scheduler) WakeOverdue(key ag.Key, unrenewedFor time.Duration) {
	s.wakeGroup(key, causeLeaseOverdue, func(state *groupState) bool {
		return unrenewedFor >= longOverdueFactor*state.leaseOverdueAfter
	})
}

// wakeGroup ends a group's idle time and queues it. isUrgent says whether the pass may skip the wait for a turn. It is
// called with the lock held.
func (s *Scheduler) wakeGroup(key ag.Key, cause idle.Cause, isUrgent func(*groupState) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if state := s.groups[key]; state != nil {
		state.urgent = state.urgent || isUrgent(state)
		s.setGroupFlags(state, state.watched, false) // no longer idle
	}

	s.Metrics.CountWake(string(cause))
	s.enqueue(key, priorityUrgent)
}

// GroupsWithoutPasses returns the groups that are idle or wait for their turn. No pass watches their Leases, so the
// caller must. The value for each group is how long its Lease may go without a renewal.
func (s *Scheduler) GroupsWithoutPasses() map[ag.Key]time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()

	out := make(map[ag.Key]time.Duration, s.idleGroups)
	for key, state := range s.groups {
		switch {
		case state.leaseOverdueAfter == 0: // nothing renews this Lease
		case state.idle:
			out[key] = state.leaseOverdueAfter
		case state.waiting:
			out[key] = longOverdueFactor * state.leaseOverdueAfter
		}
	}

	return out
}

// MayBeIdle reports whether a group is idle, or may become idle after a pass that has already begun.
func (s *Scheduler) MayBeIdle(key ag.Key) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	return s.groups[key] != nil && s.groups[key].mayBeIdle
}

// ScheduleNextPass must follow every pass. It decides whether the group is now idle, and returns the delay and the
// priority of the next pass. The delay is activeDelay unless the group is idle.
func (s *Scheduler) ScheduleNextPass(ctx context.Context, pass Pass, activeDelay time.Duration) ctrl.Result {
	if s == nil {
		return ctrl.Result{RequeueAfter: activeDelay}
	}

	key := keyOf(pass.Group)

	// A change poll can fail at once. The lock makes its wake wait until the group has been recorded as idle.
	s.mu.Lock()
	defer s.mu.Unlock()

	// The operator's own work keeps a group active. If there is none, the IdleWatcher decides.
	verdict := idle.Verdict{Why: pass.whyNotIdle()}

	state := s.stateOf(key)
	state.mayBeIdle = verdict.Why == ""
	if state.mayBeIdle {
		verdict = s.IdleWatcher.AfterPass(pass.Report)
	} else {
		s.IdleWatcher.Stop(key)
	}

	// Remember the spec and the annotations, to detect the next edit.
	if state.wasEdited(pass.Group) {
		state.editedAt = pass.Now
	}

	state.generation = pass.Group.Generation
	state.annotations = pass.Group.Annotations
	isWatched := pass.Report != nil
	isIdle := verdict.IdleFor > 0
	s.setGroupFlags(state, isWatched, isIdle)
	s.Metrics.CountPass()

	switch {
	case isIdle:
		return ctrl.Result{
			RequeueAfter: pass.idleDuration(verdict.IdleFor, state.editedAt),
			Priority:     new(priorityRoutine),
		}
	case pass.isUrgent():
		state.urgent = true
		return ctrl.Result{RequeueAfter: activeDelay, Priority: new(priorityUrgent)}
	}

	ctrl.LoggerFrom(ctx).V(1).Info("The group is not idle", "why", verdict.Why)

	return ctrl.Result{RequeueAfter: activeDelay, Priority: new(priorityUsual)}
}

// Forget stops the change polls of a deleted group, and drops its state.
func (s *Scheduler) Forget(key ag.Key) {
	if s == nil {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.IdleWatcher.Stop(key)

	if state := s.groups[key]; state != nil {
		s.setGroupFlags(state, false, false) // neither watched nor idle
		delete(s.groups, key)
	}

	s.turnQueue.removeGroup(key)
	delete(s.outages, key)
}

// stateOf returns the state of a group, which it creates if needed. The caller must hold the lock.
func (s *Scheduler) stateOf(key ag.Key) *groupState {
	if s.groups == nil {
		s.groups = map[ag.Key]*groupState{}
	}

	if s.groups[key] == nil {
		s.groups[key] = &groupState{}
	}

	return s.groups[key]
}

// setGroupFlags sets whether a group is watched and idle, and updates the metrics that count such groups. The caller
// must hold the lock.
func (s *Scheduler) setGroupFlags(state *groupState, isWatched, isIdle bool) {
	count := func(is bool) int {
		if is {
			return 1
		}

		return 0
	}
	s.watchedGroups += count(isWatched) - count(state.watched)
	s.idleGroups += count(isIdle) - count(state.idle)
	state.watched = isWatched
	state.idle = isIdle
	s.Metrics.ShowGroups(s.watchedGroups, s.idleGroups)
}

// enqueue adds a group to the work queue. The caller must hold the lock.
func (s *Scheduler) enqueue(key ag.Key, priority int) {
	if s.queue != nil { // before Start, no group has had a pass
		s.queue.AddWithOpts(priorityqueue.AddOpts{Priority: &priority}, reconcile.Request{
			NamespacedName: types.NamespacedName(key),
		})
	}
}
