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
	// reconnectTimeout is how long a connection may stay down before the old certificate is restored.
	reconnectTimeout = 60 * time.Second
	// reconnectTimeoutWhileBlocked applies instead while commits are blocked.
	reconnectTimeoutWhileBlocked = 15 * time.Second
)

// continueTrial continues the test of a new certificate, and reports whether that test is still in progress. If it is
// not, the renewal of the next certificate can begin.
func (p *planner) continueTrial() bool {
	trial := p.plan.Rotation.Trial
	hasFailed := !p.plan.Rotation.FailedAt.IsZero()

	renewing := p.Snapshot.Find(trial.Replica)
	switch {
	case renewing == nil:
		p.endTrial()
		return false
	case Responds(renewing) && !strings.EqualFold(renewing.Local.EndpointCertificate, trial.Certificate):
		// Either the old certificate was restored, or the change has not happened. Shortly after the start of the
		// trial, an instance manager may still be making the change.
		hasJustStarted := trial.Running(p.Authority.Epoch, p.Now) && p.Now.Sub(trial.StartedAt) < proofTime
		if !hasFailed && hasJustStarted {
			p.setProgress("waiting for %s to change its certificate", renewing.Name)
			return true
		}

		p.endTrial()

		return false
	case !Responds(renewing) || p.stablePrimary() == nil:
		p.plan.Seen.downSince = time.Time{}
		p.setProgress("%s", p.whyGroupNotReady())

		return p.holdUnlessUrgent()
	case hasFailed:
		p.restoreOldCertificate(renewing)
		return true
	}

	return p.evaluateTrial(p.stablePrimary(), renewing)
}

func (p *planner) endTrial() {
	p.plan.Rotation.Trial = ag.Trial{}
	p.plan.Seen.reconnectedAt = time.Time{}
	p.plan.Seen.downSince = time.Time{}
}

// holdUnlessUrgent keeps a trial that cannot continue now, or ends it if the renewal of another certificate is urgent.
// It reports whether the trial is still in progress.
func (p *planner) holdUnlessUrgent() bool {
	if slices.ContainsFunc(p.replicasDueForRenewal(), p.isRenewalUrgent) {
		p.endTrial()
		return false
	}

	return true
}

// evaluateTrial tests the new certificate that the endpoint of the replica renewing now offers. The test has passed
// when the connection is still up proofTime after a reconnect. It reports whether the trial is still in progress.
func (p *planner) evaluateTrial(primary, renewing *ag.Replica) bool {
	seen := &p.plan.Seen
	if p.plan.Rotation.Trial.Epoch != p.Authority.Epoch {
		seen.reconnectedAt = time.Time{} // A handshake with an earlier primary proves nothing.
	}

	if down := p.findDisconnectedSecondary(primary, renewing); down != nil {
		p.awaitConnection(primary, renewing, down)
		return true
	}

	seen.downSince = time.Time{}

	hasReconnected := !seen.reconnectedAt.IsZero()
	testSecondary := p.chooseTestSecondary(primary, renewing)
	switch {
	case hasReconnected && p.Now.Sub(seen.reconnectedAt) < proofTime:
		p.setProgress("testing the new certificate of %s", renewing.Name)
	case hasReconnected || testSecondary == nil:
		// The test has passed, or no secondary can run it.
		p.endTrial()
		return false
	case p.whyGroupNotReady() != "":
		p.setProgress("%s", p.whyGroupNotReady())
		return p.holdUnlessUrgent()
	default:
		p.reconnectSecondary(primary, testSecondary, "")
	}

	return true
}

// findDisconnectedSecondary returns a secondary whose missing connection may be due to the new certificate of the
// replica renewing, or nil.
func (p *planner) findDisconnectedSecondary(primary, renewing *ag.Replica) *ag.Replica {
	secondaries := p.respondingSecondaries()
	trial := p.plan.Rotation.Trial

	for _, secondary := range secondaries {
		testsPrimary := renewing == primary && secondary.Name == trial.ViaSecondary && trial.Epoch == p.Authority.Epoch
		if !isConnected(secondary) && (secondary == renewing || testsPrimary) {
			return secondary
		}
	}

	// The primary's certificate is also suspect if no secondary at all is connected.
	if renewing == primary && len(secondaries) > 0 && !slices.ContainsFunc(secondaries, isConnected) {
		return secondaries[0]
	}

	return nil
}

// awaitConnection gives the secondary down time to connect. When that time is over, it marks the attempt as failed, and
// restores the old certificate of the replica renewing.
func (p *planner) awaitConnection(primary, renewing, down *ag.Replica) {
	seen := &p.plan.Seen
	if seen.downSince.IsZero() {
		seen.downSince = p.Now
	}

	timeout := reconnectTimeout
	if p.countSpareSecondaries(primary, "") < 0 {
		timeout = reconnectTimeoutWhileBlocked
	}

	if p.Now.Sub(seen.downSince) < timeout {
		p.setProgress("waiting for %s to reconnect", down.Name)
		return
	}

	p.plan.Rotation.FailedAt = p.Now
	p.plan.Rotation.Error = fmt.Sprintf(
		"%s did not connect within %s after %s changed its endpoint certificate (%s), so %[3]s keeps the old one",
		down.Name, humanize.Age(timeout), renewing.Name, connectError(down),
	)
	p.restoreOldCertificate(renewing)
}

func (p *planner) restoreOldCertificate(replica *ag.Replica) {
	p.takeStep(Step{Kind: FallBack, Replica: replica.Name, Certificate: p.plan.Rotation.Trial.Previous})
}

// reconnectSecondary restarts the endpoint of a secondary to force a handshake. The endpoint changes to certificate,
// unless that is "".
func (p *planner) reconnectSecondary(primary, secondary *ag.Replica, certificate string) {
	p.takeDisruptiveStep(secondary.Name, Step{
		Kind:        Reconnect,
		Replica:     secondary.Name,
		Certificate: certificate,
		Aside:       p.canStepAside(primary, secondary) && p.whyManagerTooOld() == "",
	})
}

// takeDisruptiveStep takes a step that can cut connections, and records it in the trial, so that no repair of a replica
// begins meanwhile. reconnecting names the secondary that reconnects, or is "" for a change on the primary.
func (p *planner) takeDisruptiveStep(reconnecting string, step Step) {
	trial := &p.plan.Rotation.Trial
	trial.ViaSecondary = reconnecting
	trial.Epoch = p.Authority.Epoch
	trial.StartedAt = p.Now

	p.takeStep(step)
}
