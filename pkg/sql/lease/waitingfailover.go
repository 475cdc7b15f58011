package lease

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A FAILOVER can wait for the recovery of its databases, and a server may keep it although its session is closed and
// its replica is offline. The operator cannot see that on a server that it cannot reach, and promotes another replica
// after the failover wait. So the instance manager kills a server whose FAILOVER still waits by then (R7).

// MustCheckFailover reports whether the caller must now look for a FAILOVER statement that still waits on the server.
// That is so if this replica may have been sent one, and the failover wait is nearly over. The operator may then
// promote another replica, and a FAILOVER that completed afterwards would make a second primary.
func (s State) MustCheckFailover(server Server, now time.Duration) bool {
	if s.Omit.Has(ag.RuleStopExpiredPrimary) || s.Omit.Has(ag.FeatureEndWaitingFailover) {
		return false
	}

	canFailoverWait := server.Role == ag.RoleSecondary || server.Role == ag.RoleResolving
	if !canFailoverWait || server.NoWriteLease {
		return false
	}

	promotingSince := s.PromotingSince

	// A seal announces the next grant of the Lease, but not to whom. Until this instance manager has read that grant,
	// it must assume that its own server is the one being promoted.
	if seal := s.Persisted.Seal; seal != nil && seal.Epoch > s.Persisted.Epoch {
		promotingSince = max(promotingSince, s.SealedAt)
	}

	if promotingSince == 0 {
		return false
	}

	// A + Q + L is the failover wait without its margin. The check begins one statement timeout (Q) before the end.
	authorityEnds := max(s.ProvenUntil,
		promotingSince+s.Timing.ProofValidity+s.Timing.StatementTimeout+s.Timing.WriteLease)

	return now >= authorityEnds-s.Timing.StatementTimeout
}

// CheckedFailover decides whether the server must be killed because a FAILOVER still waits there. The age is that of
// the oldest ALTER AVAILABILITY GROUP that runs on the server, or 0 if none does.
//
// The verdict's OK is true for a kill. A younger statement than [ag.LongAlter] may be just a renewal of the write
// lease.
func (s State) CheckedFailover(age time.Duration) (State, Verdict) {
	if age >= ag.LongAlter {
		why := fmt.Sprintf("R7: its FAILOVER has waited for %s, and nothing proves the authority to become primary",
			age)

		return s, Verdict{OK: true, Why: why}
	}

	// No FAILOVER waits, and none will come, because only the holder of the Lease is sent one (GrantedEpoch is 0 for
	// all others). So the checks can end.
	if age == 0 && s.GrantedEpoch == 0 {
		s.PromotingSince = 0
	}

	return s, Verdict{}
}

// Promoted records that the server is PRIMARY, so that no FAILOVER waits there.
func (s State) Promoted() State {
	s.PromotingSince = 0

	return s
}

// notePromotion remembers when this instance manager first read in the Lease that its server is being promoted. The
// caller has checked that this container is the holder. [State.MustCheckFailover] counts from that time.
func (s State) notePromotion(record ag.Authority, now time.Duration) State {
	if s.PromotingSince == 0 && record.Operation != nil && record.Operation.Phase == ag.PhasePromoting {
		s.PromotingSince = now
	}

	return s
}
