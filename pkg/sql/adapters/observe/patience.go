package observe

import (
	"context"
	"sync"
	"time"

	"k8s.io/utils/clock"
)

// Timeouts shortens the wait for a server that has not answered the last time: a pass over a
// group with a silent node would otherwise last as long as its longest deadline, and
// every step of a failover with it. One that was given up on is asked once more in the
// background with the full time, so that a slow one is heard again.
//
// One Patience serves many groups. A nil one gives everybody the full time.
type Timeouts struct {
	clock clock.PassiveClock

	mu           sync.Mutex
	unresponsive map[string]*unresponsivePeer
}

// unresponsivePeer of one server or manager.
type unresponsivePeer struct {
	since      time.Time
	isRetrying bool
}

// shortTimeout is enough for a session that is open or a handshake on a healthy network.
const shortTimeout = 250 * time.Millisecond

// forgetAfter bounds what is kept of pods that are gone.
const forgetAfter = 10 * time.Minute

// NewTimeouts knows of no server yet.
func NewTimeouts(c clock.PassiveClock) *Timeouts {
	return &Timeouts{clock: c, unresponsive: map[string]*unresponsivePeer{}}
}

// timeoutFor is how long to wait for this one, given the full time.
func (p *Timeouts) timeoutFor(name string, full time.Duration) time.Duration {
	if p == nil {
		return full
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	if p.unresponsive[name] == nil {
		return full
	}

	return min(full, shortTimeout)
}

// recordOutcome takes down whether it answered in time, whatever the answer. ask is asking it
// again with the full time, and tells the same.
func (p *Timeouts) recordOutcome(
	ctx context.Context,
	name string,
	answered bool,
	full time.Duration,
	ask func(context.Context) bool,
) {
	if p == nil || (!answered && ctx.Err() != nil) {
		return
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	if answered {
		delete(p.unresponsive, name)
		return
	}

	now := p.clock.Now()
	for other, a := range p.unresponsive {
		if now.Sub(a.since) > forgetAfter && !a.isRetrying {
			delete(p.unresponsive, other)
		}
	}

	a := p.unresponsive[name]
	if a == nil {
		// It has just had the full time.
		p.unresponsive[name] = &unresponsivePeer{since: now}
		return
	}

	if a.isRetrying {
		return
	}

	a.isRetrying = true
	ctx = context.WithoutCancel(ctx)
	go func() {
		ctx, cancel := context.WithTimeout(ctx, full)
		defer cancel()
		heard := ask(ctx)
		p.mu.Lock()
		defer p.mu.Unlock()

		a.isRetrying = false
		if heard && p.unresponsive[name] == a {
			delete(p.unresponsive, name)
		}
	}()
}
