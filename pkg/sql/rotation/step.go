package rotation

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Kind says what a step does. Every step can be repeated.
type Kind string

const (
	// Prepare has a server create its next certificate, and all others that respond trust it.
	Prepare Kind = "prepare"
	// Offer changes the certificate of an endpoint and does not restart it.
	Offer Kind = "offer"
	// Reconnect restarts the endpoint of a secondary, with another certificate if the step names one.
	Reconnect Kind = "reconnect"
	// FallBack gives an endpoint its old certificate again.
	FallBack Kind = "fall back"
	// Drop removes obsolete certificates and their logins from all servers.
	Drop Kind = "drop"
)

// Step is one piece of work on the servers.
type Step struct {
	Kind        Kind
	Replica     string
	Certificate string
	// StepsAside is true if the secondary's instance manager does the reconnect, after it has asked the primary to stop
	// waiting for this secondary.
	StepsAside bool
	// DropCreatedUpTo is the latest creation time of a certificate that Drop removes. See [IsObsolete].
	DropCreatedUpTo time.Time

	// serverRuns and rotateBefore are the servers' runs and the request for which Prepare prepares a certificate.
	serverRuns   string
	rotateBefore time.Time
}

// String says what happens during the step.
func (s Step) String() string {
	switch s.Kind {
	case Prepare:
		return "creating a new endpoint certificate for " + s.Replica
	case Offer:
		return "changing the endpoint certificate of " + s.Replica
	case Reconnect:
		return "reconnecting " + s.Replica
	case FallBack:
		return "restoring the old endpoint certificate of " + s.Replica
	case Drop:
		return "dropping the old endpoint certificates"
	}

	return string(s.Kind)
}

// Outcome is the result of a step.
type Outcome struct {
	Step Step
	// Certificate is the one that [Prepare] has made trusted.
	Certificate string
	Err         *ag.Error
}

// Seen is what one process remembers between passes, besides the stored state. If it is lost, a step is repeated or a
// wait starts over.
type Seen struct {
	prepared preparedCertificate
	// reconnectedAt is when the trial's reconnect was done.
	reconnectedAt time.Time
	// downSince is when the trial's connection was first seen to be down.
	downSince time.Time
	// consecutiveErrors counts the steps that have failed in a row. No step begins before retryAt.
	consecutiveErrors int
	retryAt           time.Time
	lastError         string
}

// preparedCertificate is a new certificate of a replica that the other servers trust already.
type preparedCertificate struct {
	replica, certificate string
	// serverRuns is the result of [IdentifyServerRuns], and rotateBefore the policy's request, at the time
	// of the preparation.
	serverRuns   string
	rotateBefore time.Time
}

const (
	// maxErrors is the number of consecutive failed steps at which the attempt counts as failed.
	maxErrors = 5
	// errorPause follows each failed step.
	errorPause = 5 * time.Second
)

// recordOutcome notes the result of the rotation step that has just ended, so that the next step can build on it. After
// the last step, which drops the old certificates, it clears the whole state.
func (p *planner) recordOutcome(outcome Outcome) {
	if outcome.Err != nil {
		p.recordError(outcome)
		return
	}

	seen := &p.plan.Seen
	if outcome.Step.Kind == Prepare {
		// All servers trust the new certificate now. The count of errors stays, because the step after this one may be
		// the one that keeps failing.
		seen.prepared = preparedCertificate{
			replica:      outcome.Step.Replica,
			certificate:  outcome.Certificate,
			serverRuns:   outcome.Step.serverRuns,
			rotateBefore: outcome.Step.rotateBefore,
		}

		return
	}

	seen.consecutiveErrors = 0

	switch outcome.Step.Kind {
	case Reconnect:
		seen.reconnectedAt = p.Now
	case Drop:
		// The rotation is complete.
		p.plan.Rotation = ag.Rotation{}
		p.plan.Seen = Seen{}
	case Prepare, Offer, FallBack:
	}
}

// recordError schedules a retry after a failed step. After maxErrors failures in a row, it marks the whole attempt as
// failed. The return to the old certificate is retried without a limit.
func (p *planner) recordError(outcome Outcome) {
	seen := &p.plan.Seen
	seen.consecutiveErrors++
	seen.retryAt = p.Now.Add(errorPause)
	seen.lastError = fmt.Sprintf("%s has failed: %s", outcome.Step, outcome.Err.Error())

	if seen.consecutiveErrors < maxErrors || outcome.Step.Kind == FallBack {
		return
	}

	p.plan.Rotation.FailedAt = p.Now
	p.plan.Rotation.Error = seen.lastError
	p.plan.Seen = Seen{}
}
