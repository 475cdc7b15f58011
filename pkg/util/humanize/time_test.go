package humanize

import (
	"testing"
	"time"
)

func TestAtMost_NeverRoundsDown(t *testing.T) {
	t.Parallel()

	for d, want := range map[time.Duration]string{
		-time.Second:                 "0s",
		time.Millisecond:             "1s",
		10*time.Minute + time.Second: "11m",
		3 * time.Hour:                "3h",
		25*time.Hour + time.Second:   "1d2h",
		4*24*time.Hour + time.Second: "5d",
	} {
		if got := AtMost(d); got != want {
			t.Errorf("%s: got %s, want %s", d, got, want)
		}
	}
}
