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
	// patience is how long a connection may stay down before the old certificate returns, and blockedTimeout the same
	// while commits are blocked.
	patience       = 60 * time.Second
	blockedTimeout = 15 * time.Second
)

// trial continues the test of a new certificate. It reports false if there is none, so that the next one can begin.
func (p *planner) trial() bool {
	t := p.out.Rotation.Trial
	r := p.Snapshot.Find(t.Replica)
	switch {
	case r == nil:
		return p.endTrial()
	case Responds(r) && !strings.EqualFold(r.Local.EndpointCertificate, t.Certificate):
		// The old certificate is back, or the change has not happened. In the second case an instance
		// manager may still be at it.
		if p.out.Rotation.FailedAt.IsZero() &&
			t.Running(p.Authority.Epoch, p.Now) &&
			p.Now.Sub(t.StartedAt) < proofTime {
			p.say("waiting for %s to change its certificate", r.Name)
			return true
		}

		return p.endTrial()
	case !Responds(r) || p.primary() == nil:
		p.out.Seen.downSince = time.Time{}
		p.say("%s", p.unready())

		return p.holdUnlessUrgent()
	case !p.out.Rotation.FailedAt.IsZero():
		p.fallBack(r)
		return true
	}

	return p.judge(p.primary(), r)
}

func (p *planner) endTrial() bool {
	p.out.Rotation.Trial = ag.Trial{}
	p.out.Seen.reconnectedAt = time.Time{}
	p.out.Seen.downSince = time.Time{}

	return false
}

// holdUnlessUrgent keeps a trial that cannot continue, unless another certificate cannot wait for it.
func (p *planner) holdUnlessUrgent() bool {
	return !slices.ContainsFunc(p.pending(), p.urgent) || p.endTrial()
}

// judge decides on the certificate that the endpoint of r now offers.
func (p *planner) judge(primary, r *ag.Replica) bool {
	seen := &p.out.Seen
	if p.out.Rotation.Trial.Epoch != p.Authority.Epoch {
		seen.reconnectedAt = time.Time{} // that was a handshake with another primary
	}

	if down := p.disconnected(primary, r); down != nil {
		p.awaitConnection(primary, r, down)
		return true
	}

	seen.downSince = time.Time{}
	via := p.tester(primary, r)
	switch {
	case !seen.reconnectedAt.IsZero() && p.Now.Sub(seen.reconnectedAt) < proofTime:
		p.say("testing the new certificate of %s", r.Name)
	case !seen.reconnectedAt.IsZero() || via == nil:
		return p.endTrial()
	case p.unready() != "":
		p.say("%s", p.unready())
		return p.holdUnlessUrgent()
	default:
		p.reconnect(primary, via, "")
	}

	return true
}

// disconnected returns a secondary that should be connected by the certificate of r and is not, or nil.
func (p *planner) disconnected(primary, r *ag.Replica) *ag.Replica {
	others := p.secondaries()
	t := p.out.Rotation.Trial
	for _, x := range others {
		if !connected(x) && (x == r || (r == primary && x.Name == t.Via && t.Epoch == p.Authority.Epoch)) {
			return x
		}
	}

	if r == primary && len(others) > 0 && !slices.ContainsFunc(others, connected) {
		return others[0]
	}

	return nil
}

// awaitConnection gives a secondary time to connect, and then returns to the old certificate.
func (p *planner) awaitConnection(primary, r, down *ag.Replica) {
	seen := &p.out.Seen
	if seen.downSince.IsZero() {
		seen.downSince = p.Now
	}

	limit := patience
	if p.spare(primary, "") < 0 {
		limit = blockedTimeout
	}

	if p.Now.Sub(seen.downSince) < limit {
		p.say("waiting for %s to reconnect", down.Name)
		return
	}

	p.out.Rotation.FailedAt = p.Now
	p.out.Rotation.Error = fmt.Sprintf(
		"%s did not connect within %s after %s changed its endpoint certificate (%s), so %[3]s keeps the old one",
		down.Name, humanize.Age(limit), r.Name, connectError(down),
	)
	p.fallBack(r)
}

func (p *planner) fallBack(r *ag.Replica) {
	p.do(Step{Kind: FallBack, Replica: r.Name, Certificate: p.out.Rotation.Trial.Previous})
}

// reconnect forces a handshake of a secondary, with another certificate unless that is "".
func (p *planner) reconnect(primary, r *ag.Replica, certificate string) {
	p.interrupt(r.Name, Step{
		Kind:        Reconnect,
		Replica:     r.Name,
		Certificate: certificate,
		Aside:       p.canStepAside(primary, r) && p.olderManager() == "",
	})
}

// interrupt takes a step that can cut connections, and records that, so that no repair begins.
func (p *planner) interrupt(via string, s Step) {
	t := &p.out.Rotation.Trial
	t.Via = via
	t.Epoch = p.Authority.Epoch
	t.StartedAt = p.Now
	p.do(s)
}
