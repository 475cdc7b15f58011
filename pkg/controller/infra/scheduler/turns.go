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
func (q *turnQueue) addWaiting(key ag.Key) {
	if !q.hasTurn(key) && !slices.Contains(q.waiting, key) {
		q.waiting = append(q.waiting, key)
	}
}

func (q *turnQueue) hasTurn(key ag.Key) bool {
	_, has := q.turns[key]
	return has
}

// longestWait estimates how long a waiting group must wait at most. The queue advances by maxActiveTurns groups in each
// activeTurnDuration, unless the limit of maxTurns holds it up.
func (q *turnQueue) longestWait(key ag.Key) time.Duration {
	return time.Duration(1+slices.Index(q.waiting, key)/maxActiveTurns) * activeTurnDuration
}

// removeGroup takes a group out of the queue, and ends its turn.
func (q *turnQueue) removeGroup(key ag.Key) {
	q.waiting = slices.DeleteFunc(q.waiting, func(k ag.Key) bool { return k == key })
	delete(q.turns, key)
}

// grantTurns lets the first waiting groups start a pass, and returns them. At most maxActiveTurns recent turns, and
// maxTurns of any age, may be in progress.
func (q *turnQueue) grantTurns(now time.Time) []ag.Key {
	if q.turns == nil {
		q.turns = map[ag.Key]time.Time{}
	}

	free := maxActiveTurns
	for _, began := range q.turns {
		if now.Sub(began) < activeTurnDuration {
			free--
		}
	}

	n := min(max(free, 0), maxTurns-len(q.turns), len(q.waiting))

	next := slices.Clone(q.waiting[:n])
	q.waiting = q.waiting[n:]
	for _, key := range next {
		q.turns[key] = now
	}

	return next
}

// Admit decides whether a group may have its pass now. It limits the concurrent passes, so that an overload does not
// cause more load. If it returns nil, the caller runs the pass and then calls [Scheduler.Done]. Otherwise the group
// waits for its turn, and the caller returns the result.
//
// An urgent group never waits. A group is urgent if the caller says so, if its last pass or a wake has marked it, or if
// its spec or annotations were edited.
func (s *Scheduler) Admit(group *v1alpha1.SQLServerAvailabilityGroup, isUrgent bool, now time.Time) *ctrl.Result {
	if s == nil {
		return nil
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	key := keyOf(group)
	state := s.stateOf(key)
	state.leaseOverdueAfter = leaseOverdueAfter(group)

	isUrgent = isUrgent || state.urgent || state.wasEdited(group)
	if isUrgent {
		s.turnQueue.removeGroup(key)
	} else {
		s.turnQueue.addWaiting(key)
	}

	s.enqueueNextTurns(now, key)

	state.waiting = !isUrgent && !s.turnQueue.hasTurn(key)
	if state.waiting {
		// Done queues the group when its turn comes. Nothing else notices that a turn has ended by time.
		return &ctrl.Result{RequeueAfter: s.turnQueue.longestWait(key), Priority: new(priorityUsual)}
	}

	state.urgent = false

	return nil
}

// Done gives the turn of a group to the next one that waits.
func (s *Scheduler) Done(key ag.Key, now time.Time) {
	if s == nil {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.turnQueue.removeGroup(key)
	s.enqueueNextTurns(now, key)
}

// HasWaitingGroups reports whether any group waits for its turn.
func (s *Scheduler) HasWaitingGroups() bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	return len(s.turnQueue.waiting) > 0
}

// enqueueNextTurns gives the free turns to waiting groups, and adds those to the work queue. It does not add
// currentGroup, which a worker is already handling.
func (s *Scheduler) enqueueNextTurns(now time.Time, currentGroup ag.Key) {
	for _, key := range s.turnQueue.grantTurns(now) {
		if key != currentGroup {
			s.enqueue(key, priorityUsual)
		}
	}

	s.Metrics.ShowWaiting(len(s.turnQueue.waiting))
}
