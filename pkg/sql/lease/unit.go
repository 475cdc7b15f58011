package lease

import "time"

// leaseUnits are the units in which a server may report its remaining write lease, the largest first. Which one it uses
// is not documented (FG 11 no. 5).
var leaseUnits = [...]time.Duration{time.Millisecond, time.Microsecond, 100 * time.Nanosecond}

// maxPlausibleLease limits the remaining write lease that a server is believed to report.
const maxPlausibleLease = 24 * time.Hour

// ticksToDuration converts what the server reports to a duration between 0 and maxPlausibleLease.
func ticksToDuration(ticks int64, unit time.Duration) time.Duration {
	maxTicks := int64(maxPlausibleLease / unit)
	return time.Duration(max(0, min(ticks, maxTicks))) * unit
}

// WriteLeaseRenewed records that the server has just confirmed a renewal of the write lease.
func (s State) WriteLeaseRenewed(now time.Duration) State {
	s.RenewedAt = now
	return s
}

// MeasureUnit finds out the undocumented unit of ticks, the remaining write lease that the server reports, and stores
// it in LeaseUnit. Soon after a renewal, most of a full write lease (Timing.WriteLease) must remain. The possible units
// differ by a factor of ten or more, so only one of them gives such a result.
func (s State) MeasureUnit(ticks int64, now time.Duration) State {
	if s.LeaseUnit > 0 {
		return s
	}

	isRenewedSinceJump := s.RenewedAt != 0 && s.RenewedAt > s.JumpedAt
	isRenewalRecent := now >= s.RenewedAt && now-s.RenewedAt <= s.Timing.WriteLease/2

	if !isRenewedSinceJump || !isRenewalRecent {
		return s
	}

	for _, unit := range leaseUnits {
		if left := ticksToDuration(ticks, unit); left >= s.Timing.WriteLease/4 &&
			left <= s.Timing.WriteLease+s.Timing.StatementTimeout {
			s.LeaseUnit = unit
			break
		}
	}

	return s
}

// WriteLeaseLeft converts the remaining write lease that the server reports (ticks) to a duration. known is false if
// the unit of ticks has not been measured yet. The duration is then the largest guess that is at most one full write
// lease (Timing.WriteLease). Such a guess gets no server killed, and only a promotion can have renewed
// the write lease by then.
func (s State) WriteLeaseLeft(ticks int64) (left time.Duration, known bool) {
	// An expired write lease is 0 in any unit. The max only avoids a division by zero.
	if s.LeaseUnit > 0 || ticks <= 0 {
		return ticksToDuration(ticks, max(s.LeaseUnit, 1)), true
	}

	for _, unit := range leaseUnits {
		if left := ticksToDuration(ticks, unit); left <= s.Timing.WriteLease {
			return left, false
		}
	}

	return s.Timing.WriteLease, false
}

// WriteLeaseGuessed records a guess of [State.WriteLeaseLeft], but only if nothing is known yet. Later guesses would
// make the write lease seem longer than it is.
func (s State) WriteLeaseGuessed(left, now time.Duration) State {
	if s.WriteLease.Known {
		return s
	}

	return s.WriteLeaseSeen(left, now)
}

// ShouldKillAfterRefusedRenewal decides whether to kill a server that has refused a renewal because its write lease
// already lasts longer (Msg 47119). The verdict is OK, for a kill, if the wall clock has jumped since this container
// was granted the Lease: the jump may have extended the write lease (R6).
func (s State) ShouldKillAfterRefusedRenewal() Verdict {
	// Once the unit is known in which the server reports its write lease, [State.ShouldKill] decides from that report.
	if s.LeaseUnit > 0 || s.JumpedAt == 0 || s.JumpedAt < s.GrantedAt {
		return Verdict{}
	}

	return Verdict{
		OK:  true,
		Why: "R6: after a clock jump the write lease lasts longer than " + s.Timing.WriteLease.String(),
	}
}
