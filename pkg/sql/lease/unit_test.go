package lease

import (
	"testing"
	"time"
)

func TestMeasureUnit(t *testing.T) {
	t.Parallel()
	jumped := holder().RecordWriteLeaseRenewed(20 * time.Second)

	jumped.JumpedAt = 21 * time.Second
	renewed := holder().RecordWriteLeaseRenewed(20 * time.Second)
	for name, tt := range map[string]struct {
		s     State
		ticks int64
		at    time.Duration
		want  time.Duration
	}{
		"milliseconds": {
			s:     renewed,
			ticks: 13_000,
			at:    22 * time.Second,
			want:  time.Millisecond,
		},
		"microseconds": {
			s:     renewed,
			ticks: 13_000_000,
			at:    22 * time.Second,
			want:  time.Microsecond,
		},
		"100 ns":                               {s: renewed, ticks: 130_000_000, at: 22 * time.Second, want: 100},
		"no renewal of our own":                {s: holder(), ticks: 13_000, at: 22 * time.Second, want: 0},
		"a renewal of long ago":                {s: renewed, ticks: 13_000, at: 30 * time.Second, want: 0},
		"a clock that jumped since":            {s: jumped, ticks: 13_000, at: 22 * time.Second, want: 0},
		"a lease that another made longer":     {s: renewed, ticks: 3_600_000, at: 22 * time.Second, want: 0},
		"a lease that has ended, all the same": {s: renewed, ticks: 0, at: 22 * time.Second, want: 0},
	} {
		if got := tt.s.MeasureUnit(tt.ticks, tt.at).WriteLeaseTickUnit; got != tt.want {
			t.Errorf("%s: unit %s, want %s", name, got, tt.want)
		}
	}
}

// A day instead of 15 seconds would let a primary write on without authority.
func TestWriteLeaseLeft_IsNeverMoreThanLUntilTheUnitIsKnown(t *testing.T) {
	t.Parallel()

	s := holder()
	s.ProvenUntil = 0 // before the first proof, the promotion's own lease counts
	for _, unit := range possibleTickUnits {
		left, known := s.WriteLeaseLeft(int64(13 * time.Second / unit))
		if known || left != 13*time.Second {
			t.Errorf("unit %s: %s left, known: %t", unit, left, known)
		}

		guessed := s.RecordWriteLeaseGuess(left,
			12*time.Second).RecordWriteLeaseGuess(s.Timing.WriteLease, 20*time.Second)
		if end, known := guessed.writeDeadline(); !known || end != 25*time.Second {
			t.Errorf("unit %s: writes end at %s", unit, end)
		}
	}

	if left, known := s.WriteLeaseLeft(0); left != 0 || !known {
		t.Errorf("0 is 0 in each unit: %s, known: %t", left, known)
	}

	s.WriteLeaseTickUnit = time.Millisecond
	if left, known := s.WriteLeaseLeft(3_600_000); left != time.Hour || !known {
		t.Errorf("%s left, known: %t", left, known)
	}
}
