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
	plan Plan
}

// Next returns the plan of one pass. At rest it has no step and changes nothing.
func Next(in Input) Plan {
	p := &planner{Input: in, plan: Plan{Rotation: in.Memory.Rotation, Seen: in.Seen}}
	if in.Ended != nil {
		p.recordOutcome(*in.Ended)
	}

	switch {
	case in.Running != nil:
		p.setProgress("%s", in.Running)
	case in.Policy.Paused:
		p.setProgress("the group is paused: %s", in.Policy.Commands().Resume())
	case in.Now.Before(p.plan.Seen.retryAt):
		p.setProgress("%s", p.plan.Seen.lastError)
	case !p.continueTrial():
		p.renewNextCertificate()
	}

	p.listPending()

	return p.plan
}

func (p *planner) setProgress(format string, args ...any) {
	p.plan.Progress.Doing = fmt.Sprintf(format, args...)
}

func (p *planner) takeStep(s Step) {
	p.plan.Step = &s
	p.setProgress("%s", s)
}

func (p *planner) listPending() {
	p.plan.Progress.Known = true
	due := p.replicasDueForRenewal()
	for i := range p.Snapshot.Replicas {
		r := &p.Snapshot.Replicas[i]
		if !Responds(r) || r.Name == p.plan.Rotation.Trial.Replica || slices.Contains(due, r) {
			p.plan.Progress.Pending = append(p.plan.Progress.Pending, r.Name)
		}
	}
}

// isPausedAfterFailure reports whether the last failure is too recent for another attempt. A later request ends the pause.
func (p *planner) isPausedAfterFailure() bool {
	failed := p.plan.Rotation.FailedAt
	return !failed.IsZero() && !failed.Before(p.Policy.RotateBefore) && p.Now.Sub(failed) < RetryAfter
}

// renewNextCertificate takes the next step for the first certificate that is due, or finishes the rotation.
func (p *planner) renewNextCertificate() {
	due := p.replicasDueForRenewal()
	if p.isPausedAfterFailure() {
		p.setProgress("the next attempt is at %s", humanize.RFC3339(p.plan.Rotation.FailedAt.Add(RetryAfter)))
		return
	}

	if len(due) == 0 {
		p.finishRotation()
		return
	}

	p.plan.Rotation.Leftovers = true

	p.plan.Rotation.ConnectedAt = time.Time{}
	r := due[0]
	if i := slices.IndexFunc(due, p.isCertificateExpired); i >= 0 {
		r = due[i]
	} else if i := slices.IndexFunc(due, p.isRenewalUrgent); i >= 0 {
		r = due[i]
	}

	if why := p.whyNotRenewNow(r); why != "" {
		p.setProgress("%s", why)
		return
	}

	if ready := p.plan.Seen.prepared; ready.replica != r.Name ||
		ready.servers != Servers(p.Snapshot) ||
		!ready.rotateBefore.Equal(p.Policy.RotateBefore) {
		p.takeStep(Step{Kind: Prepare, Replica: r.Name, servers: Servers(p.Snapshot), rotateBefore: p.Policy.RotateBefore})
		return
	}

	p.changeCertificate(r, p.plan.Seen.prepared.certificate)
}

// whyNotRenewNow returns why the certificate of r is not changed now, or "".
func (p *planner) whyNotRenewNow(r *ag.Replica) string {
	switch {
	case p.isCertificateExpired(r): // no handshake succeeds, and a failover may be waiting for one
		return ""
	case p.isRenewalUrgent(r) && (p.Authority.Operation != nil || p.Memory.PrimaryFailure != nil):
		return "waiting for a primary"
	case p.isRenewalUrgent(r):
		return ""
	}

	why := p.whyGroupNotReady()
	if why == "" &&
		slices.ContainsFunc(p.respondingSecondaries(), func(x *ag.Replica) bool { return p.canStepAside(p.stablePrimary(), x) }) {
		why = p.whyManagerTooOld()
	}

	return why
}

// changeCertificate makes the endpoint of r offer a certificate that all others trust.
func (p *planner) changeCertificate(r *ag.Replica, certificate string) {
	p.plan.Seen = Seen{consecutiveErrors: p.plan.Seen.consecutiveErrors}

	p.plan.Rotation.Trial = ag.Trial{}
	primary := p.stablePrimary()
	if primary == nil || p.isCertificateExpired(r) || p.chooseTestSecondary(primary, r) == nil {
		// No connection can test the certificate, or there is none to return to.
		p.takeStep(Step{Kind: Offer, Replica: r.Name, Certificate: certificate})
		return
	}

	p.plan.Rotation.FailedAt = time.Time{}

	p.plan.Rotation.Error = ""
	p.plan.Rotation.Trial = ag.Trial{Replica: r.Name, Certificate: certificate, Previous: r.Local.EndpointCertificate}
	if r == primary {
		p.takeDisruptiveStep("", Step{Kind: Offer, Replica: r.Name, Certificate: certificate})
		return
	}

	p.reconnectSecondary(primary, r, certificate)
}

// finishRotation drops the certificates that no endpoint has used for a day.
func (p *planner) finishRotation() {
	rotation := &p.plan.Rotation
	if *rotation == (ag.Rotation{}) {
		return
	}

	if why := p.whyGroupNotReady(); why != "" {
		p.setProgress("%s", why)
		return
	}

	switch {
	case rotation.ConnectedAt.IsZero():
		*rotation = ag.Rotation{Leftovers: true, ConnectedAt: p.Now}
	case p.Now.Sub(rotation.ConnectedAt) >= DropAfter:
		p.takeStep(Step{Kind: Drop, UpTo: rotation.ConnectedAt})
	}
}
