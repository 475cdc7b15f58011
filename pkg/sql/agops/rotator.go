package agops

import (
	"context"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/rotation"
)

// rotationTimeout is the deadline of one step of a rotation.
const rotationTimeout = 30 * time.Second

// Rotator takes the steps that package rotation chooses. They run in the background, at most one for each group, so
// that a server that hangs delays no pass and no failover.
type Rotator struct {
	// Setup provides the connections.
	Setup *Setup
	// Go runs a step in a goroutine of its own. The context ends with the process.
	Go func(step func(context.Context))

	mu     sync.Mutex
	groups map[string]*rotating
}

// rotating is the state of one group. Only its passes use seen; the mutex guards the rest.
type rotating struct {
	seen    rotation.Seen
	running *rotation.Step
	ended   *rotation.Outcome
	endedAt time.Time
}

// collect returns the state of a group with its step. A step counts as running until a pass begins after its end: an
// earlier snapshot may not show its effect.
func (x *Rotator) collect(uid string, began time.Time) (g *rotating, running *rotation.Step, ended *rotation.Outcome) {
	x.mu.Lock()
	defer x.mu.Unlock()

	if x.groups == nil {
		x.groups = map[string]*rotating{}
	}

	if x.groups[uid] == nil {
		x.groups[uid] = &rotating{}
	}

	g = x.groups[uid]
	if g.ended != nil && !g.endedAt.After(began) {
		ended = g.ended
		g.ended = nil
		g.running = nil
	}

	return g, g.running, ended
}

func (x *Rotator) start(g *rotating, r Report, step rotation.Step, e *Engine) {
	x.mu.Lock()
	g.running = &step
	x.mu.Unlock()
	x.Go(func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, rotationTimeout)
		defer cancel()
		started := e.clock.Now()

		certificate, err := rotationSteps{setup: x.Setup, r: &r}.take(ctx, step)
		o := rotation.Outcome{Step: step, Certificate: certificate, Err: mssql.AsError(err)}
		if certificate != "" {
			e.noteTrusted(&r, step.Replica, certificate)
		}

		e.tell(Done{Key: r.Key, What: step.String(), Err: o.Err, Took: e.clock.Since(started)})
		x.mu.Lock()
		defer x.mu.Unlock()
		g.ended, g.endedAt = &o, e.clock.Now()
	})
}

func (x *Rotator) forget(uid string) {
	if x == nil {
		return
	}

	x.mu.Lock()
	defer x.mu.Unlock()
	delete(x.groups, uid)
}

// rotate plans the rotation of endpoint certificates, stores what the plan needs, and starts its step.
func (e *Engine) rotate(ctx context.Context, r *Report, began time.Time) error {
	if e.rotator == nil || r.Conflict || !r.Memory.Initialized || e.omit.Has("rotation") {
		return nil
	}

	g, running, ended := e.rotator.collect(r.Policy.UID, began)
	plan := rotation.Next(rotation.Input{
		Now:       r.Now,
		Policy:    r.Policy,
		Memory:    r.Memory,
		Authority: r.Authority,
		Snapshot:  r.Snapshot,
		Busy:      busyWith(r),
		Running:   running,
		Ended:     ended,
		Seen:      g.seen,
	})
	g.seen = plan.Seen
	r.Rotation = plan.Progress

	after := r.Memory
	after.Rotation = plan.Rotation
	if err := e.save(ctx, r, after); err != nil {
		return conflict(r, err)
	}

	if plan.Step != nil {
		e.rotator.start(g, *r, *plan.Step, e)
	}

	if plan.Step != nil || running != nil {
		r.Next = min(r.Next, soon)
	}

	return nil
}

// busyWith tells a person what other work the pass has done on the group, or returns "".
func busyWith(r *Report) string {
	if len(r.Outcomes) > 0 {
		return "the last change has not taken effect yet"
	}

	return r.Setup.Step
}
