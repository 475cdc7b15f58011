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

// earlyWakeBackoff is how long a group stays awake if a glance has ended its rest within that time. Otherwise a glance
// that always fails would cause more passes than a group gets that never rests.
const earlyWakeBackoff = 10 * time.Second

// Watcher knows which groups rest, and glances at their replicas. After every pass of a group, its caller calls either
// [Watcher.Passed] or [Watcher.Stop]. One Watcher serves many groups, and is safe for concurrent use.
type Watcher struct {
	options Options

	mu     sync.Mutex
	groups map[ag.Key]*groupState
}

// groupState is what the last pass of a group has left. The mutex guards the fields after seen.
type groupState struct {
	key      ag.Key
	policy   ag.Policy
	snapshot ag.Snapshot
	// stableStates is what each replica said in that pass.
	stableStates map[string]observe.Stable

	// idleSince is zero unless the group rests.
	idleSince   time.Time
	activeUntil time.Time
	// responseDueAt has, for each replica that owes an answer, the time from which it does.
	responseDueAt map[string]time.Time
	// superseded is closed when the next pass has ended.
	superseded chan struct{}
}

// New returns a Watcher that knows no group yet.
func New(o Options) *Watcher {
	if o.Wake == nil {
		o.Interval = 0
	}

	return &Watcher{options: o, groups: map[ag.Key]*groupState{}}
}

// Passed takes the report of a pass that has succeeded, and returns whether the group now rests. If so, glances run
// until the next call for the group, and the caller owes it a pass after [Verdict.For]. An earlier pass does no harm.
//
// A group rests only after two passes in a row that saw the same. A pass asks server and manager at the same time, so
// the number of a single pass may already count a change that its snapshot lacks.
func (w *Watcher) Passed(r *agops.Report) Verdict {
	v := Judge(r, w.options.Interval)
	if v.For == 0 {
		w.Stop(r.Key)
		return v
	}

	g := &groupState{
		key:           r.Key,
		policy:        r.Policy,
		snapshot:      r.Snapshot,
		stableStates:  map[string]observe.Stable{},
		responseDueAt: map[string]time.Time{},
		superseded:    make(chan struct{}),
	}
	for i := range r.Snapshot.Replicas {
		name := r.Snapshot.Replicas[i].Name
		g.stableStates[name] = observe.StableOf(r.Snapshot, name)
	}

	if why := w.recordPass(g); why != "" {
		return Verdict{Why: why}
	}

	for i := range g.snapshot.Replicas {
		w.options.Go(func(ctx context.Context) { w.pollReplica(ctx, g, &g.snapshot.Replicas[i]) })
	}

	return v
}

// recordPass puts the state of a pass in the place of that of the pass before. It returns why the group does
// not rest yet, or "".
func (w *Watcher) recordPass(g *groupState) string {
	w.mu.Lock()
	defer w.mu.Unlock()

	before, now := w.groups[g.key], w.options.Clock.Now()
	w.groups[g.key] = g
	if before != nil {
		close(before.superseded)
		g.activeUntil = before.activeUntil
	}

	switch {
	case before == nil || !g.hasSameState(before):
		return "the last two passes differ"
	case now.Before(g.activeUntil):
		return "the last rest has ended at once"
	}

	g.idleSince = now

	return ""
}

// hasSameState reports whether two passes have seen the same states and numbers.
func (g *groupState) hasSameState(o *groupState) bool {
	return maps.EqualFunc(g.stableStates, o.stableStates, observe.Stable.Equal) &&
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
		close(g.superseded)
		delete(w.groups, key)
	}
}

// IsIdle reports whether the group rests, and no glance has woken it.
func (w *Watcher) IsIdle(key ag.Key) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	g := w.groups[key]

	return g != nil && !g.idleSince.IsZero()
}

// Count is the number of groups that rest.
func (w *Watcher) Count() int {
	w.mu.Lock()
	defer w.mu.Unlock()

	n := 0
	for _, g := range w.groups {
		if !g.idleSince.IsZero() {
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

	if g := w.groups[key]; g != nil && !g.responseDueAt[replica].IsZero() {
		return max(w.options.Clock.Since(g.responseDueAt[replica]), 0)
	}

	return 0
}

// setResponseDue records from when a replica owes an answer. The zero time means that it owes none.
func (w *Watcher) setResponseDue(g *groupState, replica string, due time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	g.responseDueAt[replica] = due
}

// wakeGroup ends the rest, unless it is over already.
func (w *Watcher) wakeGroup(g *groupState, cause Cause) {
	w.mu.Lock()

	rests := w.groups[g.key] == g && !g.idleSince.IsZero()
	if rests && w.options.Clock.Since(g.idleSince) < earlyWakeBackoff {
		g.activeUntil = w.options.Clock.Now().Add(earlyWakeBackoff)
	}

	g.idleSince = time.Time{}
	w.mu.Unlock()

	if rests {
		w.options.Wake(g.key, cause)
	}
}
