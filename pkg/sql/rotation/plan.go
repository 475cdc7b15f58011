package rotation

import (
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// RetryAfter is the pause after an attempt that has failed.
	RetryAfter = time.Hour
	// DropAfter is how long the old certificates stay trusted after all replicas were connected with new ones.
	DropAfter = day
)

// Input is what one pass has seen.
type Input struct {
	Now       time.Time
	Policy    ag.Policy
	Memory    ag.Memory
	Authority ag.Authority
	Snapshot  ag.Snapshot
	// Busy names other work on the group, which comes first. It is "" if there is none.
	Busy string
	// Running is the step that was still in progress when the snapshot was begun, or nil.
	Running *Step
	// Ended is the step that has ended since the last pass, or nil.
	Ended *Outcome
	// Seen is from the last plan of this process.
	Seen Seen
}

// Plan is the next step, and what must be stored before it is taken.
type Plan struct {
	Rotation ag.Rotation
	Seen     Seen
	Step     *Step
	Progress Progress
}

// Progress is the state of a rotation, for people.
type Progress struct {
	// Known is false if the pass did not check the certificates.
	Known bool
	// Pending lists the replicas whose certificates are due, still being tested, or unknown.
	Pending []string
	// Doing is the step in progress, or what the rotation is waiting for.
	Doing string
}

// planner builds one plan.
type planner struct {
	Input
	out Plan
}

// Next returns the plan of one pass. At rest it has no step and changes nothing.
func Next(in Input) Plan {
	p := &planner{Input: in, out: Plan{Rotation: in.Memory.Rotation, Seen: in.Seen}}
	if in.Ended != nil {
		p.record(*in.Ended)
	}

	switch {
	case in.Running != nil:
		p.say("%s", in.Running)
	case in.Policy.Paused:
		p.say("the group is paused: %s", in.Policy.Commands().Resume())
	case in.Now.Before(p.out.Seen.retryAt):
		p.say("%s", p.out.Seen.lastError)
	case !p.trial():
		p.renew()
	}

	p.listPending()

	return p.out
}

func (p *planner) say(format string, args ...any) {
	p.out.Progress.Doing = fmt.Sprintf(format, args...)
}

func (p *planner) do(s Step) {
	p.out.Step = &s
	p.say("%s", s)
}

func (p *planner) listPending() {
	p.out.Progress.Known = true
	due := p.pending()
	for i := range p.Snapshot.Replicas {
		r := &p.Snapshot.Replicas[i]
		if !Responds(r) || r.Name == p.out.Rotation.Trial.Replica || slices.Contains(due, r) {
			p.out.Progress.Pending = append(p.out.Progress.Pending, r.Name)
		}
	}
}

// pausing reports whether the last failure is too recent for another attempt. A later request ends the pause.
func (p *planner) pausing() bool {
	failed := p.out.Rotation.FailedAt
	return !failed.IsZero() && !failed.Before(p.Policy.RotateBefore) && p.Now.Sub(failed) < RetryAfter
}

// renew takes the next step for the first certificate that is due, or finishes the rotation.
func (p *planner) renew() {
	due := p.pending()
	if p.pausing() {
		p.say("the next attempt is at %s", humanize.RFC3339(p.out.Rotation.FailedAt.Add(RetryAfter)))
		return
	}

	if len(due) == 0 {
		p.finish()
		return
	}

	p.out.Rotation.Leftovers = true

	p.out.Rotation.ConnectedAt = time.Time{}
	r := due[0]
	if i := slices.IndexFunc(due, p.expired); i >= 0 {
		r = due[i]
	} else if i := slices.IndexFunc(due, p.urgent); i >= 0 {
		r = due[i]
	}

	if why := p.waits(r); why != "" {
		p.say("%s", why)
		return
	}

	if ready := p.out.Seen.prepared; ready.replica != r.Name ||
		ready.servers != Servers(p.Snapshot) ||
		!ready.request.Equal(p.Policy.RotateBefore) {
		p.do(Step{Kind: Prepare, Replica: r.Name, servers: Servers(p.Snapshot), request: p.Policy.RotateBefore})
		return
	}

	p.change(r, p.out.Seen.prepared.certificate)
}

// waits returns why the certificate of r is not changed now, or "".
func (p *planner) waits(r *ag.Replica) string {
	switch {
	case p.expired(r): // no handshake succeeds, and a failover may be waiting for one
		return ""
	case p.urgent(r) && (p.Authority.Operation != nil || p.Memory.PrimaryFailure != nil):
		return "waiting for a primary"
	case p.urgent(r):
		return ""
	}

	why := p.unready()
	if why == "" &&
		slices.ContainsFunc(p.secondaries(), func(x *ag.Replica) bool { return p.canStepAside(p.primary(), x) }) {
		why = p.olderManager()
	}

	return why
}

// change makes the endpoint of r offer a certificate that all others trust.
func (p *planner) change(r *ag.Replica, certificate string) {
	p.out.Seen = Seen{errors: p.out.Seen.errors}

	p.out.Rotation.Trial = ag.Trial{}
	primary := p.primary()
	if primary == nil || p.expired(r) || p.tester(primary, r) == nil {
		// No connection can test the certificate, or there is none to return to.
		p.do(Step{Kind: Offer, Replica: r.Name, Certificate: certificate})
		return
	}

	p.out.Rotation.FailedAt = time.Time{}

	p.out.Rotation.Error = ""
	p.out.Rotation.Trial = ag.Trial{Replica: r.Name, Certificate: certificate, Previous: r.Local.EndpointCertificate}
	if r == primary {
		p.interrupt("", Step{Kind: Offer, Replica: r.Name, Certificate: certificate})
		return
	}

	p.reconnect(primary, r, certificate)
}

// finish drops the certificates that no endpoint has used for a day.
func (p *planner) finish() {
	rotation := &p.out.Rotation
	if *rotation == (ag.Rotation{}) {
		return
	}

	if why := p.unready(); why != "" {
		p.say("%s", why)
		return
	}

	switch {
	case rotation.ConnectedAt.IsZero():
		*rotation = ag.Rotation{Leftovers: true, ConnectedAt: p.Now}
	case p.Now.Sub(rotation.ConnectedAt) >= DropAfter:
		p.do(Step{Kind: Drop, UpTo: rotation.ConnectedAt})
	}
}
