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
	groups map[string]*rotationState
}

// rotationState is the state of one group. Only its passes use seen; the mutex guards the rest.
type rotationState struct {
	seen    rotation.Seen
	running *rotation.Step
	ended   *rotation.Outcome
	endedAt time.Time
}

// collectStep returns the state of a group with its step. A step counts as running until a pass begins after its end:
// an earlier snapshot may not show its effect.
func (x *Rotator) collectStep(
	uid string,
	began time.Time,
) (g *rotationState, running *rotation.Step, ended *rotation.Outcome) {
	x.mu.Lock()
	defer x.mu.Unlock()

	if x.groups == nil {
		x.groups = map[string]*rotationState{}
	}

	if x.groups[uid] == nil {
		x.groups[uid] = &rotationState{}
	}

	g = x.groups[uid]
	if g.ended != nil && !g.endedAt.After(began) {
		ended = g.ended
		g.ended = nil
		g.running = nil
	}

	return g, g.running, ended
}

func (x *Rotator) startStep(g *rotationState, report Report, step rotation.Step, e *Engine) {
	x.mu.Lock()
	g.running = &step
	x.mu.Unlock()
	x.Go(func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, rotationTimeout)
		defer cancel()
		started := e.clock.Now()

		certificate, err := rotationSteps{setup: x.Setup, report: &report}.runStep(ctx, step)
		o := rotation.Outcome{Step: step, Certificate: certificate, Err: mssql.AsError(err)}
		if certificate != "" {
			e.noteTrusted(&report, step.Replica, certificate)
		}

		e.reportProgress(Done{Key: report.Key, What: step.String(), Err: o.Err, Took: e.clock.Since(started)})
		x.mu.Lock()
		defer x.mu.Unlock()
		g.ended, g.endedAt = &o, e.clock.Now()
	})
}

func (x *Rotator) forgetGroup(uid string) {
	if x == nil {
		return
	}

	x.mu.Lock()
	defer x.mu.Unlock()
	delete(x.groups, uid)
}

// rotateCertificates plans the rotation of endpoint certificates, stores what the plan needs, and starts its step.
func (e *Engine) rotateCertificates(ctx context.Context, report *Report, began time.Time) error {
	if e.rotator == nil || report.Conflict || !report.Memory.Initialized || e.omit.Has("rotation") {
		return nil
	}

	g, running, ended := e.rotator.collectStep(report.Policy.UID, began)
	plan := rotation.Next(rotation.Input{
		Now:       report.Now,
		Policy:    report.Policy,
		Memory:    report.Memory,
		Authority: report.Authority,
		Snapshot:  report.Snapshot,
		Busy:      describeOtherWork(report),
		Running:   running,
		Ended:     ended,
		Seen:      g.seen,
	})
	g.seen = plan.Seen
	report.Rotation = plan.Progress

	after := report.Memory
	after.Rotation = plan.Rotation
	if err := e.saveMemory(ctx, report, after); err != nil {
		return absorbConflict(report, err)
	}

	if plan.Step != nil {
		e.rotator.startStep(g, *report, *plan.Step, e)
	}

	if plan.Step != nil || running != nil {
		report.Next = min(report.Next, followUpInterval)
	}

	return nil
}

// describeOtherWork tells a person what other work the pass has done on the group, or returns "".
func describeOtherWork(report *Report) string {
	if len(report.Outcomes) > 0 {
		return "the last change has not taken effect yet"
	}

	return report.Setup.Step
}
