package managerapi

import (
	"crypto/x509"
	"slices"
	"sync"
	"time"
)

const (
	// idleTimeout is how long a manager keeps a connection without a request. Releases before 0.3.0 keep it for 30 s.
	idleTimeout = 2 * time.Minute
	// maxIdleTime is how long the client relies on that. It exceeds the time between two passes over a resting group.
	maxIdleTime = 100 * time.Second
	// maxIdlePerPod: one connection for glances, and one for a pass that begins while a glance is held.
	maxIdlePerPod = 2
)

// Kept holds idle connections to managers, by name, address and pod UID. It is safe for concurrent use, and its zero
// value is ready. The connections must support deadlines. An idle one costs no goroutine.
type Kept struct {
	mu   sync.Mutex
	idle map[Peer][]*conn
	// sweeper is nil while nothing is idle.
	sweeper *time.Timer
	closed  bool
}

// takeIdle returns the connection that was used last, or nil. One that was verified with other roots is not used again.
func (k *Kept) takeIdle(peer Peer, roots *x509.CertPool) *conn {
	k.mu.Lock()
	defer k.mu.Unlock()

	for list := k.idle[peer]; len(list) > 0; {
		c := list[len(list)-1]
		list = slices.Delete(list, len(list)-1, len(list))
		k.idle[peer] = list

		if c.isUsable(time.Now()) && (c.roots == roots || c.roots.Equal(roots)) {
			c.roots = roots
			return c
		}

		c.close()
	}

	return nil
}

func (k *Kept) putIdle(peer Peer, c *conn) {
	k.mu.Lock()
	defer k.mu.Unlock()

	if k.closed || c.mustClose || len(k.idle[peer]) >= maxIdlePerPod {
		c.close()
		return
	}

	if k.idle == nil {
		k.idle = map[Peer][]*conn{}
	}

	c.lastUsed = time.Now()

	k.idle[peer] = append(k.idle[peer], c)
	if k.sweeper == nil {
		k.sweeper = time.AfterFunc(maxIdleTime, k.closeExpired)
	}
}

// closeIdle closes the idle connections to a manager. k may be nil.
func (k *Kept) closeIdle(peer Peer) {
	if k == nil {
		return
	}

	k.mu.Lock()
	defer k.mu.Unlock()
	k.closeIf(peer, func(*conn) bool { return true })
}

// closeExpired closes the connections to pods that are no longer asked.
func (k *Kept) closeExpired() {
	k.mu.Lock()
	defer k.mu.Unlock()

	now := time.Now()
	for peer := range k.idle {
		k.closeIf(peer, func(c *conn) bool { return !c.isUsable(now) })
	}

	k.sweeper = nil
	if len(k.idle) > 0 {
		k.sweeper = time.AfterFunc(maxIdleTime, k.closeExpired)
	}
}

func (k *Kept) closeIf(peer Peer, done func(*conn) bool) {
	list := slices.DeleteFunc(k.idle[peer], func(c *conn) bool {
		if !done(c) {
			return false
		}

		c.close()

		return true
	})
	if len(list) == 0 {
		delete(k.idle, peer)
		return
	}

	k.idle[peer] = list
}

// Close closes the idle connections, and those in use when their calls end.
func (k *Kept) Close() {
	k.mu.Lock()
	defer k.mu.Unlock()

	k.closed = true
	for peer := range k.idle {
		k.closeIf(peer, func(*conn) bool { return true })
	}

	if k.sweeper != nil {
		k.sweeper.Stop()
	}
}
