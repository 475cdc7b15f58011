package lease

import "time"

// leaseUnits are those in which a server may count what remains of its write lease, the
// largest first. It is not documented which one it is (FG 11 no. 5).
var leaseUnits = [...]time.Duration{time.Millisecond, time.Microsecond, 100 * time.Nanosecond}

// maxPlausibleLease bounds what a server is believed to report.
const maxPlausibleLease = 24 * time.Hour

func ticksToDuration(ticks int64, unit time.Duration) time.Duration {
	return time.Duration(max(0, min(ticks, int64(maxPlausibleLease/unit)))) * unit
}

// WriteLeaseRenewed enters that the server has carried out a renewal, by an answer that arrived now.
func (s State) WriteLeaseRenewed(now time.Duration) State {
	s.RenewedAt = now
	return s
}

// MeasureUnit takes the unit from the first reading after a renewal of our own: the one in which
// about L remains. The units lie so far apart that no other fits.
func (s State) MeasureUnit(ticks int64, now time.Duration) State {
	if s.LeaseUnit > 0 ||
		s.RenewedAt == 0 ||
		s.RenewedAt <= s.JumpedAt ||
		now < s.RenewedAt ||
		now-s.RenewedAt > s.Timing.L/2 {
		return s
	}

	for _, unit := range leaseUnits {
		if left := ticksToDuration(ticks, unit); left >= s.Timing.L/4 && left <= s.Timing.L+s.Timing.Q {
			s.LeaseUnit = unit
			break
		}
	}

	return s
}

// WriteLeaseLeft is what remains of a write lease that the server reports so. While the unit is not
// known, it is a guess within L, by which no server is killed: only a promotion has renewed it then.
func (s State) WriteLeaseLeft(ticks int64) (left time.Duration, known bool) {
	if s.LeaseUnit > 0 || ticks <= 0 {
		return ticksToDuration(ticks, max(s.LeaseUnit, 1)), true
	}

	for _, unit := range leaseUnits {
		if left := ticksToDuration(ticks, unit); left <= s.Timing.L {
			return left, false
		}
	}

	return s.Timing.L, false
}

// WriteLeaseGuessed enters such a guess, which counts once: later ones would make the lease longer than it is.
func (s State) WriteLeaseGuessed(left, now time.Duration) State {
	if s.WriteLease.Known {
		return s
	}

	return s.WriteLeaseSeen(left, now)
}

// LongerThanRenewed is R6 before the unit is known: the server has refused a renewal because its write lease
// lasts longer (47119), and the clock has jumped since the grant.
func (s State) LongerThanRenewed() Verdict {
	if s.LeaseUnit > 0 || s.JumpedAt == 0 || s.JumpedAt < s.GrantedAt {
		return Verdict{}
	}

	return Verdict{OK: true, Why: "R6: after a clock jump the write lease lasts longer than " + s.Timing.L.String()}
}
