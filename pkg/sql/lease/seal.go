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

// TakeSeal accepts or refuses a seal. A seal is a promise to confirm no primary whose grant of the Lease has an epoch
// below seal.Epoch. It is requested just before the Lease is granted in that epoch, so that the old primary cannot keep
// writing on this replica's confirmations (R22).
//
// The caller must write the returned state's Persisted to the volume before it sends an acceptance.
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

// dropLostSeal removes the seal if the grant of the Lease that it announced can no longer succeed. The seal is this
// replica's promise not to confirm the old primary. A seal whose grant has succeeded stays, because the Lease's new
// epoch rules out the old primary anyway.
func (s State) dropLostSeal(record ag.Authority, sentAt time.Duration) State {
	seal := s.Persisted.Seal
	// A Lease that was read before the seal was accepted says nothing about the grant.
	if seal == nil || sentAt < s.SealedAt {
		return s
	}

	// The grant is a compare-and-swap on seal.Version. The Lease has another version but not the new epoch, so that
	// swap must fail.
	if record.Epoch < seal.Epoch && record.Version != seal.Version {
		s.Persisted.Seal = nil
	}

	return s
}
