package scheduler

import (
	"slices"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// atOnce is how many groups have a turn at a time. A limit on passes in progress adapts to the machine: the slower
	// the operator or the API server is, the fewer passes begin. Without it, healthy replicas would miss their
	// deadlines, and each miss causes new logins, a write of the status and further passes.
	atOnce = 8
	// longestTurn is the time after which a pass no longer counts against that limit, because it waits for a server.
	longestTurn = 2 * time.Second
	// maxTurns limits all turns, however old. It leaves half of the workers to the pressing groups.
	maxTurns = 32
)

// line holds the groups that want a pass and are not pressing, in the order in which they came.
type line struct {
	waiting []ag.Key
	// turns has the time at which each turn began.
	turns map[ag.Key]time.Time
}

// join puts a group at the end of the line, unless it is in it.
func (l *line) join(key ag.Key) {
	if !l.hasTurn(key) && !slices.Contains(l.waiting, key) {
		l.waiting = append(l.waiting, key)
	}
}

func (l *line) hasTurn(key ag.Key) bool {
	_, has := l.turns[key]
	return has
}

// longestWait is when a waiting group has its turn at the latest, unless maxTurns are taken.
func (l *line) longestWait(key ag.Key) time.Duration {
	return time.Duration(1+slices.Index(l.waiting, key)/atOnce) * longestTurn
}

// leave takes a group out of the line, and ends its turn.
func (l *line) leave(key ag.Key) {
	l.waiting = slices.DeleteFunc(l.waiting, func(k ag.Key) bool { return k == key })
	delete(l.turns, key)
}

// advance gives out the turns that are free, and returns the groups that got one.
func (l *line) advance(now time.Time) []ag.Key {
	if l.turns == nil {
		l.turns = map[ag.Key]time.Time{}
	}

	free := atOnce
	for _, began := range l.turns {
		if now.Sub(began) < longestTurn {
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

// Admit must precede every pass. If it returns a result, the group waits for its turn, and the caller
// returns that result.
// Otherwise the caller calls [Pacer.Done] after the pass.
//
// A group does not wait if clients or a person may be waiting for it. pressing tells whether Kubernetes shows that. The
// Pacer itself knows it from the last pass, from a changed annotation, from a glance that has found a change, and from
// a Lease that is long overdue.
func (p *Scheduler) Admit(group *v1alpha1.SQLServerAvailabilityGroup, pressing bool, now time.Time) *ctrl.Result {
	if p == nil {
		return nil
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	key := keyOf(group)
	g := p.group(key)
	g.overdue = leaseOverdue(group)

	pressing = pressing || g.pressing || g.edited(group)
	if pressing {
		p.line.leave(key)
	} else {
		p.line.join(key)
	}

	p.advance(now, key)

	g.waiting = !pressing && !p.line.hasTurn(key)
	if g.waiting {
		// Done queues the group when its turn comes. Nothing else notices that a turn has ended by time.
		return &ctrl.Result{RequeueAfter: p.line.longestWait(key), Priority: new(usual)}
	}

	g.pressing = false

	return nil
}

// Done gives the turn of a group to the next one that waits.
func (p *Scheduler) Done(key ag.Key, now time.Time) {
	if p == nil {
		return
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.line.leave(key)
	p.advance(now, key)
}

// GroupsWait reports whether any group waits for its turn.
func (p *Scheduler) GroupsWait() bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	return len(p.line.waiting) > 0
}

// advance queues the groups whose turn has come, except for the one that a worker is calling for.
func (p *Scheduler) advance(now time.Time, caller ag.Key) {
	for _, key := range p.line.advance(now) {
		if key != caller {
			p.enqueue(key, usual)
		}
	}

	p.Metrics.ShowWaiting(len(p.line.waiting))
}
