package declared

import (
	"context"
	"slices"
	"sync"
	"time"

	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// maxTurn is how long a pass waits for its task, before it lets the next object have the turn.
	maxTurn = 3 * time.Second
	// minPollInterval is the delay before the first poll of that task. A check that finds nothing takes about as long.
	minPollInterval = 20 * time.Millisecond
)

// Turns lets the objects of one kind send their checks to a server one after the other, the urgent ones first.
//
// An instance manager runs one login task or two database tasks at a time, and does not remember whom it has turned
// away. If all objects asked at once, chance would decide which comes next, and the others would ask again every
// second. An object that waits here costs no request, and gets a pass when its turn comes.
//
// Turns is safe for concurrent use. Nothing waits until its Source has started.
type Turns struct {
	mu   sync.Mutex
	wake func(reconcile.Request)
	// lines has an entry for each server on which an object has the turn.
	lines map[ag.Key]*line
	// places has the server of each object that waits or has the turn.
	places map[reconcile.Request]ag.Key
	// unfinished has the objects whose last pass has left a check running.
	unfinished map[reconcile.Request]bool
}

// line holds the objects that want to send a check to one server.
type line struct {
	holder          reconcile.Request
	isHolderUrgent  bool
	urgent, routine []reconcile.Request
}

// Source returns the event source that starts the pass of an object whose turn has come.
func (t *Turns) Source() source.Source {
	return source.Func(func(_ context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
		t.mu.Lock()
		defer t.mu.Unlock()

		t.wake = queue.Add
		t.lines = map[ag.Key]*line{}
		t.places = map[reconcile.Request]ag.Key{}
		t.unfinished = map[reconcile.Request]bool{}

		return nil
	})
}

// turn is what one pass has to do with Turns.
type turn struct {
	turns  *Turns
	object reconcile.Request
	// isHeld and isAwaited are both false if the pass has not asked for the turn.
	isHeld, isAwaited bool
	isCheckRunning    bool
}

// TakeTurn reports whether the pass may send its check now. If not, the pass must end without a result.
func (s Server) TakeTurn(isUrgent bool) bool {
	turns := s.turn.turns

	turns.mu.Lock()
	defer turns.mu.Unlock()

	if turns.wake == nil {
		return true
	}

	s.turn.isHeld = turns.join(s.turn.object, s.Key, isUrgent)
	s.turn.isAwaited = !s.turn.isHeld

	return s.turn.isHeld
}

// IsCheckDue reports whether the object asks for a check, or its last pass has left one running.
func (s Server) IsCheckDue() bool {
	turns := s.turn.turns

	turns.mu.Lock()
	defer turns.mu.Unlock()

	return s.check != nil || turns.unfinished[s.turn.object]
}

// join puts an object into the line of a server, and reports whether it has the turn. An object that is already waiting
// keeps its place, unless it has become urgent. The caller holds t.mu.
func (t *Turns) join(object reconcile.Request, server ag.Key, isUrgent bool) bool {
	if place, isInLine := t.places[object]; isInLine && place != server {
		t.leave(object) // the object was created again, for another server
	}

	t.places[object] = server

	waiting := t.lines[server]
	switch {
	case waiting == nil:
		t.lines[server] = &line{holder: object, isHolderUrgent: isUrgent}
		return true
	case waiting.holder == object:
		return true
	case slices.Contains(waiting.urgent, object):
	case isUrgent:
		waiting.routine = without(waiting.routine, object)
		waiting.urgent = append(waiting.urgent, object)
	case !slices.Contains(waiting.routine, object):
		waiting.routine = append(waiting.routine, object)
	}

	return false
}

// leave takes an object out of its line. If it had the turn, the next one gets it. Urgent and routine objects
// alternate, so that urgent ones that keep failing cannot hold up the routine checks. The caller holds t.mu.
func (t *Turns) leave(object reconcile.Request) {
	server, isInLine := t.places[object]
	if !isInLine {
		return
	}

	delete(t.places, object)

	waiting := t.lines[server]
	isRoutineNext := len(waiting.routine) > 0 && (waiting.isHolderUrgent || len(waiting.urgent) == 0)

	switch {
	case waiting.holder != object:
		waiting.urgent, waiting.routine = without(waiting.urgent, object), without(waiting.routine, object)
		return
	case isRoutineNext:
		waiting.holder, waiting.routine = waiting.routine[0], waiting.routine[1:]
	case len(waiting.urgent) > 0:
		waiting.holder, waiting.urgent = waiting.urgent[0], waiting.urgent[1:]
	default:
		delete(t.lines, server)
		return
	}

	waiting.isHolderUrgent = !isRoutineNext
	t.wake(waiting.holder)
}

func without(objects []reconcile.Request, object reconcile.Request) []reconcile.Request {
	return slices.DeleteFunc(objects, func(other reconcile.Request) bool { return other == object })
}

// end must follow every pass. Only a pass that has asked for the turn in vain leaves its object in the line, so an
// object that is gone or needs no check any more hands the turn on.
func (t *turn) end() {
	t.turns.mu.Lock()
	defer t.turns.mu.Unlock()

	if t.turns.wake == nil || t.isAwaited {
		return
	}

	t.turns.leave(t.object)
	delete(t.turns.unfinished, t.object)

	if t.isCheckRunning {
		t.turns.unfinished[t.object] = true
	}
}

// await calls send. If the pass has the turn, it does so again until the task has ended or the turn is over, at growing
// intervals. So most checks take one pass, which reads the object's Secrets once. A nil turn calls send once.
func (t *turn) await(ctx context.Context, send func() (ag.TaskAnswer, error)) (ag.TaskAnswer, error) {
	if t == nil {
		return send()
	}

	// The pass itself waits here, which a test's fake clock would never end.
	clk := clock.RealClock{}
	start := clk.Now()

	for {
		answer, err := send()

		t.isCheckRunning = err == nil && answer.State == ag.TaskRunning
		if !t.isCheckRunning || !t.isHeld || clk.Since(start) >= maxTurn {
			return answer, err
		}

		select {
		case <-ctx.Done():
			return answer, nil
		case <-clk.After(max(minPollInterval, clk.Since(start)/4)):
		}
	}
}
