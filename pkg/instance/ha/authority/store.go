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
	// onDisk is the state that was last written to the disk.
	onDisk lease.Persisted
	// storing is true while a background write is in progress.
	storing bool
	// backgroundErr is the result of the last background write.
	backgroundErr error

	file *volume.StateFile
}

func newStore(initial lease.State, file *volume.StateFile) *store {
	return &store{state: initial, onDisk: file.Get().Authority, file: file}
}

// currentState returns the current state.
func (s *store) currentState() lease.State {
	s.mu.Lock()
	defer s.mu.Unlock()

	return s.state
}

// updateDurably changes the state, and writes the result to the disk before anyone can see it. That is needed for
// promises to other replicas, which must survive a restart. If the write fails, nothing changes. The function change
// may be called more than once.
func (s *store) updateDurably(change func(lease.State) lease.State) (lease.State, error) {
	s.writeMu.Lock()
	defer s.writeMu.Unlock()

	for {
		// The change is applied only if the disk already has its result. Otherwise write that result first.
		next, applied := s.applyIfOnDisk(change)
		if applied {
			return next, nil
		}

		if err := s.writeToDisk(next.Persisted); err != nil {
			return s.currentState(), err
		}

		// The state may have changed during the write, so apply the change again to the current state.
	}
}

// applyIfOnDisk computes the changed state, and makes it the current one only if the disk already has its persistent
// part.
//
// If applied is false, nothing has changed, and the caller must write next.Persisted and try again.
func (s *store) applyIfOnDisk(change func(lease.State) lease.State) (next lease.State, applied bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	next = change(s.state)
	if !next.Persisted.Equal(s.onDisk) {
		return next, false
	}

	s.state = next

	return next, true
}

// updateAndStoreLater applies a change at once and writes it in the background, so that a full or stalled
// volume neither hides new facts nor delays a renewal. The error is that of the last background write;
// the next change tries again.
func (s *store) updateAndStoreLater(change func(lease.State) lease.State) (lease.State, error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.state = change(s.state)
	if !s.storing && !s.state.Persisted.Equal(s.onDisk) {
		s.storing = true
		go s.storeInBackground()
	}

	return s.state, s.backgroundErr
}

// storeInBackground writes the state until the disk is up to date or a write fails.
func (s *store) storeInBackground() {
	for {
		err := s.flush()

		s.mu.Lock()
		writeAgain := err == nil && !s.state.Persisted.Equal(s.onDisk)
		s.backgroundErr = err
		s.storing = writeAgain
		s.mu.Unlock()

		if !writeAgain {
			return
		}
	}
}

// flush waits until the persistent part of the current state is on the disk.
func (s *store) flush() error {
	s.writeMu.Lock()
	defer s.writeMu.Unlock()

	s.mu.Lock()
	current := s.state.Persisted
	alreadyStored := current.Equal(s.onDisk)
	s.mu.Unlock()

	if alreadyStored {
		return nil
	}

	return s.writeToDisk(current)
}

// writeToDisk stores next durably. The caller must hold s.writeMu.
func (s *store) writeToDisk(next lease.Persisted) error {
	if _, err := s.file.Update(func(p *volume.State) { p.Authority = next }); err != nil {
		return fmt.Errorf("store the highest epoch and seal: %w", err)
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.onDisk = next

	return nil
}
