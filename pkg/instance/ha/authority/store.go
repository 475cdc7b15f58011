//go:build linux

package authority

import (
	"fmt"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// store holds the lease.State of this run, and every change goes through it. Disk writes never block readers, because
// both renewal loops need the state all the time.
type store struct {
	// writeMu serializes disk writes. It must be locked before mu.
	writeMu sync.Mutex

	mu    sync.Mutex
	state lease.State
	// stored is the state that was last written to the disk.
	stored lease.Persisted
	// storing is true while a background write is in progress. failed is the result of the last one.
	storing       bool
	backgroundErr error

	file *volume.StateFile
}

func newStore(s lease.State, m *volume.StateFile) *store {
	return &store{state: s, stored: m.Get().Authority, file: m}
}

// currentState returns the current state.
func (a *store) currentState() lease.State {
	a.mu.Lock()
	defer a.mu.Unlock()

	return a.state
}

// updateDurably applies a change that is a promise to others. The change is on the disk before it is visible; if the write
// fails, nothing changes.
func (a *store) updateDurably(change func(lease.State) lease.State) (lease.State, error) {
	a.writeMu.Lock()
	defer a.writeMu.Unlock()

	for {
		next, done := a.applyIfStored(change)
		if done {
			return next, nil
		}

		if err := a.writeToDisk(next.Persisted); err != nil {
			return a.currentState(), err
		}

		// The state may have changed during the write, so apply the change again to the current state.
	}
}

// applyIfStored applies the change if the disk already has its persistent part.
func (a *store) applyIfStored(change func(lease.State) lease.State) (next lease.State, done bool) {
	a.mu.Lock()
	defer a.mu.Unlock()

	next = change(a.state)
	done = next.Persisted.Equal(a.stored)
	if done {
		a.state = next
	}

	return next, done
}

// updateAndStoreLater applies a change at once and writes it in the background, so that a full or stalled volume neither hides new
// facts nor delays a renewal. The error is that of the last background write; the next change tries again.
func (a *store) updateAndStoreLater(change func(lease.State) lease.State) (lease.State, error) {
	a.mu.Lock()
	defer a.mu.Unlock()

	a.state = change(a.state)
	if !a.storing && !a.state.Persisted.Equal(a.stored) {
		a.storing = true
		go a.storeInBackground()
	}

	return a.state, a.backgroundErr
}

// storeInBackground writes the state until the disk is up to date or a write fails.
func (a *store) storeInBackground() {
	for more := true; more; {
		err := a.flush()
		a.mu.Lock()
		a.backgroundErr = err
		a.storing = err == nil && !a.state.Persisted.Equal(a.stored)
		more = a.storing
		a.mu.Unlock()
	}
}

// flush waits until the persistent part of the current state is on the disk.
func (a *store) flush() error {
	a.writeMu.Lock()
	defer a.writeMu.Unlock()
	a.mu.Lock()
	next, done := a.state.Persisted, a.state.Persisted.Equal(a.stored)
	a.mu.Unlock()

	if done {
		return nil
	}

	return a.writeToDisk(next)
}

// writeToDisk stores next durably. The caller must hold a.writing.
func (a *store) writeToDisk(next lease.Persisted) error {
	if _, err := a.file.Update(func(p *volume.State) { p.Authority = next }); err != nil {
		return fmt.Errorf("store the highest epoch and seal: %w", err)
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	a.stored = next

	return nil
}
