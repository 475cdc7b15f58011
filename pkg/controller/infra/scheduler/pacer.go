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
	urgent = 10
	// usual is also the priority of an event.
	usual   = 0
	routine = -50
)

// unrenewed is the cause of a wake by a Lease that is not renewed.
const unrenewed idle.Cause = "lease"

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

	mu      sync.Mutex
	queue   priorityqueue.PriorityQueue[reconcile.Request]
	groups  map[ag.Key]*group
	line    line
	outages map[ag.Key]*outage
	// watched and resting count the groups with that field set.
	watched, resting int
}

// group is the pace of one group.
type group struct {
	// watched is true if its last pass has read the servers.
	watched, resting bool
	// calm is true if its last pass has found no reason of the operator's own against a rest.
	calm bool
	// waiting is true while it waits for its turn, and pressing if its next pass does not wait.
	waiting, pressing bool
	// overdue is the time after which a renewal of its Lease is overdue, or 0 if nothing renews the Lease.
	overdue time.Duration
	// generation and annotations are those of its last pass. changed is when they last differed, or zero.
	generation  int64
	annotations map[string]string
	changed     time.Time
}

// edited reports whether the spec or an annotation has changed since the last pass.
func (g *group) edited(now *v1alpha1.SQLServerAvailabilityGroup) bool {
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
	p.wake(key, cause, func(*group) bool { return cause != idle.Unreachable })
}

// WakeOverdue is Wake for a group whose Lease has not been renewed for that long. The pass waits for its turn until the
// Lease is long overdue.
func (p *Scheduler) WakeOverdue(key ag.Key, since time.Duration) {
	p.wake(key, unrenewed, func(g *group) bool { return since >= longFactor*g.overdue })
}

func (p *Scheduler) wake(key ag.Key, cause idle.Cause, pressing func(*group) bool) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if g := p.groups[key]; g != nil {
		g.pressing = g.pressing || pressing(g)
		p.mark(g, g.watched, false)
	}

	p.Metrics.CountWake(string(cause))
	p.enqueue(key, urgent)
}

// Unattended returns the groups that get no passes at present, each with the time after which a renewal
// of its Lease is overdue.
func (p *Scheduler) Unattended() map[ag.Key]time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()

	out := make(map[ag.Key]time.Duration, p.resting)
	for key, g := range p.groups {
		switch {
		case g.overdue == 0:
		case g.resting:
			out[key] = g.overdue
		case g.waiting:
			out[key] = longFactor * g.overdue
		}
	}

	return out
}

// Calm reports whether a group rests, or may do so after a pass that has already begun.
func (p *Scheduler) Calm(key ag.Key) bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	return p.groups[key] != nil && p.groups[key].calm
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
	verdict := idle.Verdict{Why: pass.whyAwake()}

	g := p.group(key)
	g.calm = verdict.Why == ""
	if g.calm {
		verdict = p.Rest.Passed(pass.Report)
	} else {
		p.Rest.Stop(key)
	}

	if g.edited(pass.Group) {
		g.changed = pass.Now
	}

	g.generation = pass.Group.Generation
	g.annotations = pass.Group.Annotations
	p.mark(g, pass.Report != nil, verdict.For > 0)
	p.Metrics.CountPass()

	switch {
	case verdict.For > 0:
		return ctrl.Result{RequeueAfter: pass.shorten(verdict.For, g.changed), Priority: new(routine)}
	case pass.pressing():
		g.pressing = true
		return ctrl.Result{RequeueAfter: awake, Priority: new(urgent)}
	}

	ctrl.LoggerFrom(ctx).V(1).Info("the group does not rest", "why", verdict.Why)

	return ctrl.Result{RequeueAfter: awake, Priority: new(usual)}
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
		p.mark(g, false, false)
		delete(p.groups, key)
	}

	p.line.leave(key)
	delete(p.outages, key)
}

// group returns the state of a group, which it creates if needed. The caller holds the lock, as for mark and enqueue.
func (p *Scheduler) group(key ag.Key) *group {
	if p.groups == nil {
		p.groups = map[ag.Key]*group{}
	}

	if p.groups[key] == nil {
		p.groups[key] = &group{}
	}

	return p.groups[key]
}

func (p *Scheduler) mark(g *group, watched, resting bool) {
	count := func(is bool) int {
		if is {
			return 1
		}

		return 0
	}
	p.watched += count(watched) - count(g.watched)
	p.resting += count(resting) - count(g.resting)
	g.watched = watched
	g.resting = resting
	p.Metrics.ShowGroups(p.watched, p.resting)
}

func (p *Scheduler) enqueue(key ag.Key, priority int) {
	if p.queue != nil { // before that, no group has had a pass
		p.queue.AddWithOpts(priorityqueue.AddOpts{Priority: &priority}, reconcile.Request{
			NamespacedName: types.NamespacedName(key),
		})
	}
}
