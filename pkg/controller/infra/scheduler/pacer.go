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

// Rester watches resting groups. *rest.Watcher implements it.
type Rester interface {
	Passed(*agops.Report) idle.Verdict
	Stop(ag.Key)
}

// Scheduler holds the pace of all groups. It is safe for concurrent use. With a nil Pacer, no group rests or waits.
type Scheduler struct {
	// Rest must be set before the first pass.
	Rest    Rester
	Metrics *metrics.Metrics

	mu        sync.Mutex
	queue     priorityqueue.PriorityQueue[reconcile.Request]
	groups    map[ag.Key]*groupState
	turnQueue turnQueue
	outages   map[ag.Key]*outage
	// watchedGroups and resting count the groups with that field set.
	watchedGroups, idleGroups int
}

// groupState is the pace of one group.
type groupState struct {
	// watched is true if its last pass has read the servers.
	watched, idle bool
	// mayBeIdle is true if its last pass has found no reason of the operator's own against a rest.
	mayBeIdle bool
	// waiting is true while it waits for its turn, and pressing if its next pass does not wait.
	waiting, urgent bool
	// leaseOverdueAfter is the time after which a renewal of its Lease is overdue, or 0 if nothing renews the Lease.
	leaseOverdueAfter time.Duration
	// generation and annotations are those of its last pass. changed is when they last differed, or zero.
	generation  int64
	annotations map[string]string
	editedAt    time.Time
}

// wasEdited reports whether the spec or an annotation has changed since the last pass.
func (g *groupState) wasEdited(now *v1alpha1.SQLServerAvailabilityGroup) bool {
	return g.generation != 0 && (g.generation != now.Generation || !maps.Equal(g.annotations, now.Annotations))
}

func keyOf(g *v1alpha1.SQLServerAvailabilityGroup) ag.Key {
	return ag.Key{Namespace: g.Namespace, Name: g.Name}
}

// Start connects the Pacer to the work queue of the groups. It implements source.Source.
func (p *Scheduler) Start(_ context.Context, q workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	queue, ok := q.(priorityqueue.PriorityQueue[reconcile.Request])
	if !ok {
		return errors.New("the work queue of the groups has no priorities")
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.queue = queue

	return nil
}

// String names the source in the log.
func (*Scheduler) String() string { return "wakes of resting groups" }

// Wake starts a pass over a group, or another one after the pass in progress. It does not block.
//
// A late answer is also what an overload looks like, so that pass waits for its turn.
func (p *Scheduler) Wake(key ag.Key, cause idle.Cause) {
	p.wakeGroup(key, cause, func(*groupState) bool { return cause != idle.Unreachable })
}

// WakeOverdue is Wake for a group whose Lease has not been renewed for that long. The pass waits for its turn until the
// Lease is long overdue.
func (p *Scheduler) WakeOverdue(key ag.Key, since time.Duration) {
	p.wakeGroup(key, causeLeaseOverdue, func(g *groupState) bool {
		return since >= longOverdueFactor*g.leaseOverdueAfter
	})
}

func (p *Scheduler) wakeGroup(key ag.Key, cause idle.Cause, pressing func(*groupState) bool) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if g := p.groups[key]; g != nil {
		g.urgent = g.urgent || pressing(g)
		p.setGroupFlags(g, g.watched, false)
	}

	p.Metrics.CountWake(string(cause))
	p.enqueue(key, priorityUrgent)
}

// Unattended returns the groups that get no passes at present, each with the time after which a renewal
// of its Lease is overdue.
func (p *Scheduler) Unattended() map[ag.Key]time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()

	out := make(map[ag.Key]time.Duration, p.idleGroups)
	for key, g := range p.groups {
		switch {
		case g.leaseOverdueAfter == 0:
		case g.idle:
			out[key] = g.leaseOverdueAfter
		case g.waiting:
			out[key] = longOverdueFactor * g.leaseOverdueAfter
		}
	}

	return out
}

// Calm reports whether a group rests, or may do so after a pass that has already begun.
func (p *Scheduler) Calm(key ag.Key) bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	return p.groups[key] != nil && p.groups[key].mayBeIdle
}

// After must follow every pass. It returns when the next one is due, which is after awake unless the group now rests.
func (p *Scheduler) After(ctx context.Context, pass Pass, awake time.Duration) ctrl.Result {
	if p == nil {
		return ctrl.Result{RequeueAfter: awake}
	}

	key := keyOf(pass.Group)
	// The lock makes the wake of a glance that fails at once follow the record of the rest.
	p.mu.Lock()
	defer p.mu.Unlock()
	verdict := idle.Verdict{Why: pass.whyNotIdle()}

	g := p.stateOf(key)
	g.mayBeIdle = verdict.Why == ""
	if g.mayBeIdle {
		verdict = p.Rest.Passed(pass.Report)
	} else {
		p.Rest.Stop(key)
	}

	if g.wasEdited(pass.Group) {
		g.editedAt = pass.Now
	}

	g.generation = pass.Group.Generation
	g.annotations = pass.Group.Annotations
	p.setGroupFlags(g, pass.Report != nil, verdict.For > 0)
	p.Metrics.CountPass()

	switch {
	case verdict.For > 0:
		return ctrl.Result{RequeueAfter: pass.idleDuration(verdict.For, g.editedAt), Priority: new(priorityRoutine)}
	case pass.isUrgent():
		g.urgent = true
		return ctrl.Result{RequeueAfter: awake, Priority: new(priorityUrgent)}
	}

	ctrl.LoggerFrom(ctx).V(1).Info("the group does not rest", "why", verdict.Why)

	return ctrl.Result{RequeueAfter: awake, Priority: new(priorityUsual)}
}

// Forget ends the rest of a deleted group, and drops its state.
func (p *Scheduler) Forget(key ag.Key) {
	if p == nil {
		return
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.Rest.Stop(key)

	if g := p.groups[key]; g != nil {
		p.setGroupFlags(g, false, false)
		delete(p.groups, key)
	}

	p.turnQueue.removeGroup(key)
	delete(p.outages, key)
}

// stateOf returns the state of a group, which it creates if needed. The caller holds the lock, as for mark and enqueue.
func (p *Scheduler) stateOf(key ag.Key) *groupState {
	if p.groups == nil {
		p.groups = map[ag.Key]*groupState{}
	}

	if p.groups[key] == nil {
		p.groups[key] = &groupState{}
	}

	return p.groups[key]
}

func (p *Scheduler) setGroupFlags(g *groupState, watched, resting bool) {
	count := func(is bool) int {
		if is {
			return 1
		}

		return 0
	}
	p.watchedGroups += count(watched) - count(g.watched)
	p.idleGroups += count(resting) - count(g.idle)
	g.watched = watched
	g.idle = resting
	p.Metrics.ShowGroups(p.watchedGroups, p.idleGroups)
}

func (p *Scheduler) enqueue(key ag.Key, priority int) {
	if p.queue != nil { // before that, no group has had a pass
		p.queue.AddWithOpts(priorityqueue.AddOpts{Priority: &priority}, reconcile.Request{
			NamespacedName: types.NamespacedName(key),
		})
	}
}
