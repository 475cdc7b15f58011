package scheduler

import (
	"slices"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// maxActiveTurns is how many groups have a turn at a time. A limit on passes in progress adapts to the machine: the
	// slower the operator or the API server is, the fewer passes begin. Without it, healthy replicas would miss their
	// deadlines, and each miss causes new logins, a write of the status and further passes.
	maxActiveTurns = 8
	// activeTurnDuration is the time after which a pass no longer counts against that limit, because it
	// waits for a server.
	activeTurnDuration = 2 * time.Second
	// maxTurns limits all turns, however old. It leaves half of the workers to the urgent groups.
	maxTurns = 32
)

// turnQueue holds the groups that want a pass and are not urgent, in the order in which they came. A turn is the
// permission to run one pass.
type turnQueue struct {
	waiting []ag.Key
	// turns has the time at which each turn began.
	turns map[ag.Key]time.Time
}

// addWaiting puts a group at the end of the queue, unless it already waits or has a turn.
func (l *turnQueue) addWaiting(key ag.Key) {
	if !l.hasTurn(key) && !slices.Contains(l.waiting, key) {
		l.waiting = append(l.waiting, key)
	}
}

func (l *turnQueue) hasTurn(key ag.Key) bool {
	_, has := l.turns[key]
	return has
}

// longestWait returns the time until a waiting group has its turn at the latest, unless maxTurns are taken.
func (l *turnQueue) longestWait(key ag.Key) time.Duration {
	return time.Duration(1+slices.Index(l.waiting, key)/maxActiveTurns) * activeTurnDuration
}

// removeGroup takes a group out of the queue, and ends its turn.
func (l *turnQueue) removeGroup(key ag.Key) {
	l.waiting = slices.DeleteFunc(l.waiting, func(k ag.Key) bool { return k == key })
	delete(l.turns, key)
}

// grantTurns gives out the turns that are free, and returns the groups that got one.
func (l *turnQueue) grantTurns(now time.Time) []ag.Key {
	if l.turns == nil {
		l.turns = map[ag.Key]time.Time{}
	}

	free := maxActiveTurns
	for _, began := range l.turns {
		if now.Sub(began) < activeTurnDuration {
			free--
		}
	}

	n := min(max(free, 0), maxTurns-len(l.turns), len(l.waiting))

	next := slices.Clone(l.waiting[:n])
	l.waiting = l.waiting[n:]
	for _, key := range next {
		l.turns[key] = now
	}

	return next
}

// Admit must precede every pass. If it returns a result, the group must wait for its turn, and the caller returns that
// result. Otherwise the caller runs the pass, and then calls [Scheduler.Done].
//
// A group does not wait if it is urgent, which means that clients or a user may be waiting for it. isUrgent says
// whether Kubernetes shows that. The Scheduler itself knows it from the last pass, from a changed spec or annotation,
// from a change poll that has found a change, and from a Lease that is long overdue.
func (p *Scheduler) Admit(group *v1alpha1.SQLServerAvailabilityGroup, isUrgent bool, now time.Time) *ctrl.Result {
	if p == nil {
		return nil
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	key := keyOf(group)
	state := p.stateOf(key)
	state.leaseOverdueAfter = leaseOverdue(group)

	isUrgent = isUrgent || state.urgent || state.wasEdited(group)
	if isUrgent {
		p.turnQueue.removeGroup(key)
	} else {
		p.turnQueue.addWaiting(key)
	}

	p.enqueueNextTurns(now, key)

	state.waiting = !isUrgent && !p.turnQueue.hasTurn(key)
	if state.waiting {
		// Done queues the group when its turn comes. Nothing else notices that a turn has ended by time.
		return &ctrl.Result{RequeueAfter: p.turnQueue.longestWait(key), Priority: new(priorityUsual)}
	}

	state.urgent = false

	return nil
}

// Done gives the turn of a group to the next one that waits.
func (p *Scheduler) Done(key ag.Key, now time.Time) {
	if p == nil {
		return
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.turnQueue.removeGroup(key)
	p.enqueueNextTurns(now, key)
}

// GroupsWait reports whether any group waits for its turn.
func (p *Scheduler) GroupsWait() bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	return len(p.turnQueue.waiting) > 0
}

// enqueueNextTurns gives out the free turns, and adds those groups to the work queue. It skips the group caller,
// because a worker is already handling that one.
func (p *Scheduler) enqueueNextTurns(now time.Time, caller ag.Key) {
	for _, key := range p.turnQueue.grantTurns(now) {
		if key != caller {
			p.enqueue(key, priorityUsual)
		}
	}

	p.Metrics.ShowWaiting(len(p.turnQueue.waiting))
}
