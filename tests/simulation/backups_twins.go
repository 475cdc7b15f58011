//go:build linux

package simulation

import (
	"sync"
	"sync/atomic"
	"time"
)

// twinBatches finds workers that send the same batch in the same instant. The zero value is ready for use.
type twinBatches struct {
	mu      sync.Mutex
	instant time.Duration
	senders map[uint64]*atomic.Int32
}

// enter records the draw of a batch. Once the instant has passed, hasTwin tells whether another one had the same.
func (t *twinBatches) enter(now time.Duration, draw uint64) (hasTwin func() bool) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.senders == nil || t.instant != now {
		t.instant = now
		t.senders = map[uint64]*atomic.Int32{}
	}
	if t.senders[draw] == nil {
		t.senders[draw] = &atomic.Int32{}
	}

	senders := t.senders[draw]
	senders.Add(1)

	return func() bool { return senders.Load() > 1 }
}
