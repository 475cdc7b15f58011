package rotation

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// proofTime is how long after a reconnect the primary must still report the connection. It is longer than the
	// session timeout of 10 s, for which the primary may report the old one.
	proofTime = 12 * time.Second
	// reconnectTimeout is how long a connection may stay down before the old certificate returns, and reconnectTimeoutWhileBlocked the same
	// while commits are blocked.
	reconnectTimeout             = 60 * time.Second
	reconnectTimeoutWhileBlocked = 15 * time.Second
)

// continueTrial continues the test of a new certificate. It reports false if there is none, so that the next one can begin.
func (p *planner) continueTrial() bool {
	t := p.plan.Rotation.Trial
	r := p.Snapshot.Find(t.Replica)
	switch {
	case r == nil:
		return p.endTrial()
	case Responds(r) && !strings.EqualFold(r.Local.EndpointCertificate, t.Certificate):
		// The old certificate is back, or the change has not happened. In the second case an instance
		// manager may still be at it.
		if p.plan.Rotation.FailedAt.IsZero() &&
			t.Running(p.Authority.Epoch, p.Now) &&
			p.Now.Sub(t.StartedAt) < proofTime {
			p.setProgress("waiting for %s to change its certificate", r.Name)
			return true
		}

		return p.endTrial()
	case !Responds(r) || p.stablePrimary() == nil:
		p.plan.Seen.downSince = time.Time{}
		p.setProgress("%s", p.whyGroupNotReady())

		return p.holdUnlessUrgent()
	case !p.plan.Rotation.FailedAt.IsZero():
		p.restoreOldCertificate(r)
		return true
	}

	return p.evaluateTrial(p.stablePrimary(), r)
}

func (p *planner) endTrial() bool {
	p.plan.Rotation.Trial = ag.Trial{}
	p.plan.Seen.reconnectedAt = time.Time{}
	p.plan.Seen.downSince = time.Time{}

	return false
}

// holdUnlessUrgent keeps a trial that cannot continue, unless another certificate cannot wait for it.
func (p *planner) holdUnlessUrgent() bool {
	return !slices.ContainsFunc(p.replicasDueForRenewal(), p.isRenewalUrgent) || p.endTrial()
}

// evaluateTrial decides on the certificate that the endpoint of r now offers.
func (p *planner) evaluateTrial(primary, r *ag.Replica) bool {
	seen := &p.plan.Seen
	if p.plan.Rotation.Trial.Epoch != p.Authority.Epoch {
		seen.reconnectedAt = time.Time{} // that was a handshake with another primary
	}

	if down := p.findDisconnectedSecondary(primary, r); down != nil {
		p.awaitConnection(primary, r, down)
		return true
	}

	seen.downSince = time.Time{}
	via := p.chooseTestSecondary(primary, r)
	switch {
	case !seen.reconnectedAt.IsZero() && p.Now.Sub(seen.reconnectedAt) < proofTime:
		p.setProgress("testing the new certificate of %s", r.Name)
	case !seen.reconnectedAt.IsZero() || via == nil:
		return p.endTrial()
	case p.whyGroupNotReady() != "":
		p.setProgress("%s", p.whyGroupNotReady())
		return p.holdUnlessUrgent()
	default:
		p.reconnectSecondary(primary, via, "")
	}

	return true
}

// findDisconnectedSecondary returns a secondary that should be connected by the certificate of r and is not, or nil.
func (p *planner) findDisconnectedSecondary(primary, r *ag.Replica) *ag.Replica {
	others := p.respondingSecondaries()
	t := p.plan.Rotation.Trial
	for _, x := range others {
		if !isConnected(x) && (x == r || (r == primary && x.Name == t.Via && t.Epoch == p.Authority.Epoch)) {
			return x
		}
	}

	if r == primary && len(others) > 0 && !slices.ContainsFunc(others, isConnected) {
		return others[0]
	}

	return nil
}

// awaitConnection gives a secondary time to connect, and then returns to the old certificate.
func (p *planner) awaitConnection(primary, r, down *ag.Replica) {
	seen := &p.plan.Seen
	if seen.downSince.IsZero() {
		seen.downSince = p.Now
	}

	limit := reconnectTimeout
	if p.countSpareSecondaries(primary, "") < 0 {
		limit = reconnectTimeoutWhileBlocked
	}

	if p.Now.Sub(seen.downSince) < limit {
		p.setProgress("waiting for %s to reconnect", down.Name)
		return
	}

	p.plan.Rotation.FailedAt = p.Now
	p.plan.Rotation.Error = fmt.Sprintf(
		"%s did not connect within %s after %s changed its endpoint certificate (%s), so %[3]s keeps the old one",
		down.Name, humanize.Age(limit), r.Name, connectError(down),
	)
	p.restoreOldCertificate(r)
}

func (p *planner) restoreOldCertificate(r *ag.Replica) {
	p.takeStep(Step{Kind: FallBack, Replica: r.Name, Certificate: p.plan.Rotation.Trial.Previous})
}

// reconnectSecondary forces a handshake of a secondary, with another certificate unless that is "".
func (p *planner) reconnectSecondary(primary, r *ag.Replica, certificate string) {
	p.takeDisruptiveStep(r.Name, Step{
		Kind:        Reconnect,
		Replica:     r.Name,
		Certificate: certificate,
		Aside:       p.canStepAside(primary, r) && p.whyManagerTooOld() == "",
	})
}

// takeDisruptiveStep takes a step that can cut connections, and records that, so that no repair begins.
func (p *planner) takeDisruptiveStep(via string, s Step) {
	t := &p.plan.Rotation.Trial
	t.Via = via
	t.Epoch = p.Authority.Epoch
	t.StartedAt = p.Now
	p.takeStep(s)
}
