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
	// Aside is true if the instance manager reconnects, after it has stepped aside.
	Aside bool
	// UpTo is the time for [Obsolete].
	UpTo time.Time

	// servers and request are what a certificate is prepared for.
	servers      string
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

// Seen is what one process knows besides the stored state. Without it, a step is repeated or a wait begins again.
type Seen struct {
	prepared preparedCertificate
	// reconnectedAt is when the trial's reconnect was done, and downSince since when its connection is down.
	reconnectedAt, downSince time.Time
	// consecutiveErrors counts consecutive steps that have failed. None begins before retryAt.
	consecutiveErrors int
	retryAt           time.Time
	lastError         string
}

// preparedCertificate is a certificate that these servers trust.
type preparedCertificate struct {
	replica, certificate, servers string
	rotateBefore                  time.Time
}

const (
	// maxErrors is how many steps can fail before the attempt counts as failed, and errorPause the pause after each.
	maxErrors  = 5
	errorPause = 5 * time.Second
)

// recordOutcome takes in the result of a step.
func (p *planner) recordOutcome(o Outcome) {
	seen := &p.plan.Seen
	if o.Err != nil {
		p.recordError(o)
		return
	}

	if o.Step.Kind == Prepare {
		// This does not reset the errors: the step after it may be the one that keeps failing.
		seen.prepared = preparedCertificate{
			replica:      o.Step.Replica,
			certificate:  o.Certificate,
			servers:      o.Step.servers,
			rotateBefore: o.Step.rotateBefore,
		}

		return
	}

	seen.consecutiveErrors = 0
	switch o.Step.Kind {
	case Reconnect:
		seen.reconnectedAt = p.Now
	case Drop:
		p.plan.Rotation, *seen = ag.Rotation{}, Seen{}
	case Prepare, Offer, FallBack:
	}
}

func (p *planner) recordError(o Outcome) {
	seen := &p.plan.Seen

	seen.consecutiveErrors++
	seen.retryAt, seen.lastError = p.Now.Add(errorPause), fmt.Sprintf("%s has failed: %s", o.Step, o.Err.Error())
	if seen.consecutiveErrors < maxErrors || o.Step.Kind == FallBack {
		return
	}

	p.plan.Rotation.FailedAt = p.Now
	p.plan.Rotation.Error = seen.lastError
	*seen = Seen{}
}
