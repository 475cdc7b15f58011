package lease

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Seal announces a grant of the Lease. An instance manager that has accepted it no longer gives failsafe confirmations
// to holders below Epoch (R22).
type Seal struct {
	AGUID string `json:"agUID" keep:"id"`
	Epoch int64  `json:"epoch" keep:"id"`
	// Version is the resourceVersion of the Lease that the announced grant replaces by compare-and-swap.
	Version string `json:"version"`
}

// SealAnswer says whether the instance manager has accepted a [Seal], or what it knows that speaks against the
// promotion.
type SealAnswer struct {
	OK  bool   `json:"ok"`
	Why string `json:"why,omitempty"`
	// SealedEpoch is the epoch of the seal that applies now.
	SealedEpoch int64 `json:"sealedEpoch,omitempty"`
}

// TakeSeal accepts or refuses the seal of a process that is about to grant the Lease. The caller must write the
// returned state's Persisted to the volume before it sends an acceptance.
func (s State) TakeSeal(seal Seal, now time.Duration) (State, SealAnswer) {
	switch {
	case seal.AGUID != s.AGUID:
		return s, SealAnswer{Why: fmt.Sprintf("the seal is of another resource (%s, not %s)", seal.AGUID, s.AGUID)}
	case seal.Epoch == s.Persisted.Epoch:
		// That epoch has already begun, so the holders of lower epochs are refused anyway.
		return s, SealAnswer{OK: true, SealedEpoch: seal.Epoch}
	case seal.Epoch < s.Persisted.Epoch:
		return s, SealAnswer{
			Why: fmt.Sprintf("epoch %d was seen already, the seal is for %d", s.Persisted.Epoch, seal.Epoch),
		}
	case s.Persisted.Seal != nil && s.Persisted.Seal.Epoch > seal.Epoch:
		return s, SealAnswer{
			Why:         fmt.Sprintf("a seal for epoch %d is in force", s.Persisted.Seal.Epoch),
			SealedEpoch: s.Persisted.Seal.Epoch,
		}
	}

	s.Persisted.Seal = &seal
	s.SealedAt = now

	return s, SealAnswer{OK: true, SealedEpoch: seal.Epoch}
}

// dropLostSeal removes the seal if the grant that it announced can no longer succeed: the Lease, read after the seal
// was taken, has changed its version without reaching the seal's epoch. A seal whose epoch has begun stays, because it
// refuses only what the record refuses too.
func (s State) dropLostSeal(record ag.Authority, sentAt time.Duration) State {
	seal := s.Persisted.Seal
	if seal == nil || sentAt < s.SealedAt {
		return s
	}

	if record.Epoch < seal.Epoch && record.Version != seal.Version {
		s.Persisted.Seal = nil
	}

	return s
}
