package v1alpha1

import (
	"testing"
	"time"
)

// TestTimingProfiles_AreFrozen: instance managers read their timing at their start only, and a
// controller of a later release waits for the end of their write lease. With other numbers
// under an old name two servers would write. New numbers get a new profile.
func TestTimingProfiles_AreFrozen(t *testing.T) {
	t.Parallel()

	ms := func(renew, call, a, q, l, m int64) Timing {
		d := func(n int64) time.Duration { return time.Duration(n) * time.Millisecond }
		return Timing{Renew: d(renew), Call: d(call), A: d(a), Q: d(q), L: d(l), M: d(m)}
	}
	for profile, want := range map[TimingProfile]Timing{
		"":         ms(2000, 1500, 5500, 2000, 15000, 1500),
		"Balanced": ms(2000, 1500, 5500, 2000, 15000, 1500),
		"Fast":     ms(1500, 1000, 4000, 2000, 10000, 1000),
		"Tolerant": ms(2000, 1500, 6000, 3000, 30000, 2000),
	} {
		if got := (TimingSpec{Profile: profile}).Effective(); got != want {
			t.Errorf("profile %q is %+v and was %+v in an earlier release", profile, got, want)
		}
	}
}
