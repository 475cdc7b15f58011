package lease

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Instant is one reading of both clocks of this machine, taken together.
type Instant struct {
	// Mono is the monotonic clock since the manager's start.
	Mono time.Duration
	// Wall is the wall clock.
	Wall time.Time
}

// A larger jump of the wall clock against the monotonic clock invalidates every proof of authority (R6), because
// SQL Server's write lease and SYSUTCDATETIME may run on the wall clock; no source says which clock they use.
const (
	maxBackwardJump = 500 * time.Millisecond
	maxForwardJump  = time.Second
)

// HasWallClockJumped reports whether the wall clock has moved against the monotonic clock between two readings: back by
// more than 0.5 s, or forward by more than 1 s.
func HasWallClockJumped(last, now Instant) bool {
	drift := wallClockDrift(last, now)
	return drift < -maxBackwardJump || drift > maxForwardJump
}

// wallClockDrift returns how much further the wall clock has advanced than the monotonic clock between two readings.
func wallClockDrift(last, now Instant) time.Duration {
	// Round(0) strips the monotonic reading from a time.Time, which Sub would otherwise use.
	wallElapsed := now.Wall.Round(0).Sub(last.Wall.Round(0))
	return wallElapsed - (now.Mono - last.Mono)
}

// Tick stores a reading of the clocks, and reports whether the wall clock has jumped since the previous one. A jump can
// lengthen SQL Server's write lease, so it cancels the proof of authority (R6). The caller must then read the remaining
// write lease, and pass it to [State.ShouldKill].
func (s State) Tick(now Instant) (next State, jumped bool) {
	if !s.LastClockReading.Wall.IsZero() &&
		HasWallClockJumped(s.LastClockReading, now) &&
		!s.Omit.Has(ag.RuleClockJumpVoidsRenewals) {
		s.Proof = Proof{}
		s.JumpedAt = now.Mono
		s.JumpUnchecked = true
		jumped = true
	}

	s.LastClockReading = now

	return s, jumped
}
