package idle

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/observe"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// Cause is why a glance has woken a group. It is fit for the label of a metric.
type Cause string

const (
	// Changed means that a replica says something else than in the last pass.
	Changed Cause = "changed"
	// Unreachable means that the answer of a server or an instance manager is overdue.
	Unreachable Cause = "silent"
	// Failed means that a connection was closed or refused, or that the answer was an error.
	Failed Cause = "failed"
)

// Reader reads one replica in full. [observe.Observer] implements it.
type Reader interface {
	Replica(ctx context.Context, key ag.Key, group string, s ag.Snapshot, name string) observe.Stable
}

// Managers asks instance managers that count their changes.
type Managers interface {
	// PollChanges returns as soon as the manager's number differs from change, and after [ag.GlanceHold] at the latest.
	PollChanges(ctx context.Context, key ag.Key, replica string, pod ag.Pod, change int64) (ag.ChangePoll, error)
}

// Options make a [Watcher].
type Options struct {
	// Interval is the longest rest. With two seconds or less, no group rests.
	Interval time.Duration
	Reader   Reader
	Managers Managers
	Clock    clock.Clock
	// Go runs the glances at one replica in a goroutine of their own. The context ends with the process.
	Go func(glances func(context.Context))
	// Wake must start a pass of the group soon, or another one after the pass in progress. It must not block. It is
	// called at most once for each rest. With nil, no group rests.
	Wake func(ag.Key, Cause)
	// BySQL ignores the managers' numbers, so that every glance reads the server. It is for measurements.
	BySQL bool
	// OnPoll, if set, hears of every glance.
	OnPoll func(bySQL bool)
}

// restless is how long a group stays awake if a glance has ended its rest within that time. Otherwise a glance that
// always fails would cause more passes than a group gets that never rests.
const restless = 10 * time.Second

// Watcher knows which groups rest, and glances at their replicas. After every pass of a group, its caller calls either
// [Watcher.Passed] or [Watcher.Stop]. One Watcher serves many groups, and is safe for concurrent use.
type Watcher struct {
	o Options

	mu     sync.Mutex
	groups map[ag.Key]*group
}

// group is what the last pass of a group has left. The mutex guards the fields after seen.
type group struct {
	key      ag.Key
	policy   ag.Policy
	snapshot ag.Snapshot
	// seen is what each replica said in that pass.
	seen map[string]observe.Stable

	// restsSince is zero unless the group rests.
	restsSince time.Time
	awakeUntil time.Time
	// due has, for each replica that owes an answer, the time from which it does.
	due map[string]time.Time
	// over is closed when the next pass has ended.
	over chan struct{}
}

// New returns a Watcher that knows no group yet.
func New(o Options) *Watcher {
	if o.Wake == nil {
		o.Interval = 0
	}

	return &Watcher{o: o, groups: map[ag.Key]*group{}}
}

// Passed takes the report of a pass that has succeeded, and returns whether the group now rests. If so, glances run
// until the next call for the group, and the caller owes it a pass after [Verdict.For]. An earlier pass does no harm.
//
// A group rests only after two passes in a row that saw the same. A pass asks server and manager at the same time, so
// the number of a single pass may already count a change that its snapshot lacks.
func (w *Watcher) Passed(r *agops.Report) Verdict {
	v := Judge(r, w.o.Interval)
	if v.For == 0 {
		w.Stop(r.Key)
		return v
	}

	g := &group{
		key:      r.Key,
		policy:   r.Policy,
		snapshot: r.Snapshot,
		seen:     map[string]observe.Stable{},
		due:      map[string]time.Time{},
		over:     make(chan struct{}),
	}
	for i := range r.Snapshot.Replicas {
		name := r.Snapshot.Replicas[i].Name
		g.seen[name] = observe.StableOf(r.Snapshot, name)
	}

	if why := w.replace(g); why != "" {
		return Verdict{Why: why}
	}

	for i := range g.snapshot.Replicas {
		w.o.Go(func(ctx context.Context) { w.watch(ctx, g, &g.snapshot.Replicas[i]) })
	}

	return v
}

// replace puts the state of a pass in the place of that of the pass before. It returns why the group does
// not rest yet, or "".
func (w *Watcher) replace(g *group) string {
	w.mu.Lock()
	defer w.mu.Unlock()

	before, now := w.groups[g.key], w.o.Clock.Now()
	w.groups[g.key] = g
	if before != nil {
		close(before.over)
		g.awakeUntil = before.awakeUntil
	}

	switch {
	case before == nil || !g.sameAs(before):
		return "the last two passes differ"
	case now.Before(g.awakeUntil):
		return "the last rest has ended at once"
	}

	g.restsSince = now

	return ""
}

// sameAs reports whether two passes have seen the same states and numbers.
func (g *group) sameAs(o *group) bool {
	return maps.EqualFunc(g.seen, o.seen, observe.Stable.Equal) &&
		slices.EqualFunc(g.snapshot.Replicas, o.snapshot.Replicas, func(a, b ag.Replica) bool {
			return a.Manager.Change == b.Manager.Change
		})
}

// Stop ends the rest of a group and forgets it: after a pass that has failed, when the caller has a
// reason of its own to keep the group awake, and when the group is deleted. A glance in progress is left
// to end, so that its connection stays usable.
func (w *Watcher) Stop(key ag.Key) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if g := w.groups[key]; g != nil {
		close(g.over)
		delete(w.groups, key)
	}
}

// IsIdle reports whether the group rests, and no glance has woken it.
func (w *Watcher) IsIdle(key ag.Key) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	g := w.groups[key]

	return g != nil && !g.restsSince.IsZero()
}

// Count is the number of groups that rest.
func (w *Watcher) Count() int {
	w.mu.Lock()
	defer w.mu.Unlock()

	n := 0
	for _, g := range w.groups {
		if !g.restsSince.IsZero() {
			n++
		}
	}

	return n
}

// Overdue is for how long a replica has owed the answer to a glance, or 0. It is for [observe.Observer]:
// the pass asks the replica itself, but its wait does not begin from zero, so it ends when that of a
// group that never rests would have.
func (w *Watcher) Overdue(key ag.Key, replica string) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()

	if g := w.groups[key]; g != nil && !g.due[replica].IsZero() {
		return max(w.o.Clock.Since(g.due[replica]), 0)
	}

	return 0
}

// expect records from when a replica owes an answer. The zero time means that it owes none.
func (w *Watcher) expect(g *group, replica string, due time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	g.due[replica] = due
}

// wake ends the rest, unless it is over already.
func (w *Watcher) wake(g *group, cause Cause) {
	w.mu.Lock()

	rests := w.groups[g.key] == g && !g.restsSince.IsZero()
	if rests && w.o.Clock.Since(g.restsSince) < restless {
		g.awakeUntil = w.o.Clock.Now().Add(restless)
	}

	g.restsSince = time.Time{}
	w.mu.Unlock()

	if rests {
		w.o.Wake(g.key, cause)
	}
}
