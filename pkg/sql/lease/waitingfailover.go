package lease

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A FAILOVER can wait for the recovery of its databases, and a server may keep it although its session is closed and
// its replica is offline. The operator cannot see that on a server that it cannot reach, and promotes another replica
// after the failover wait. So the instance manager kills a server whose FAILOVER still waits by then (R7).

// EndWaitingFailover is the name by which [ag.Omit] leaves this duty out. Managers of 0.4.0 do not have it.
const EndWaitingFailover = "end waiting failover"

// MustCheckFailover reports whether a FAILOVER may have been sent to this server under an authority that is ending.
func (s State) MustCheckFailover(server Server, now time.Duration) bool {
	mayWait := server.Role == ag.RoleSecondary || server.Role == ag.RoleResolving
	if !mayWait || server.NoWriteLease || s.Omit.Has("R7") || s.Omit.Has(EndWaitingFailover) {
		return false
	}

	since := s.PromotingSince

	// A seal precedes each grant. Until this run reads that grant, it may be the one that is promoted.
	if seal := s.Persisted.Seal; seal != nil && seal.Epoch > s.Persisted.Epoch {
		since = max(since, s.SealedAt)
	}

	if since == 0 {
		return false
	}

	authorityEnds := max(s.ProvenUntil, since+s.Timing.A+s.Timing.Q+s.Timing.L)

	return now >= authorityEnds-s.Timing.Q
}

// CheckedFailover enters the age of the oldest ALTER AVAILABILITY GROUP that runs on the server, 0 if none does.
// The verdict says whether the server must be killed.
func (s State) CheckedFailover(age time.Duration) (State, Verdict) {
	if age >= ag.LongAlter {
		why := fmt.Sprintf("R7: its FAILOVER has waited for %s, and nothing proves the authority to become primary",
			age)

		return s, Verdict{OK: true, Why: why}
	}

	// Only the holder is sent a FAILOVER.
	if age == 0 && s.GrantedEpoch == 0 {
		s.PromotingSince = 0
	}

	return s, Verdict{}
}

// Promoted enters that the server is PRIMARY, so that no FAILOVER waits there.
func (s State) Promoted() State {
	s.PromotingSince = 0

	return s
}

// notePromotion remembers when this run first read that it is being promoted.
func (s State) notePromotion(a ag.Authority, now time.Duration) State {
	if s.PromotingSince == 0 && a.Operation != nil && a.Operation.Phase == ag.PhasePromoting {
		s.PromotingSince = now
	}

	return s
}
