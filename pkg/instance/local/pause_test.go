//go:build linux

package local

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestPause_AlignedLoopsWakeTogetherAndNeverLater(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		srv := &Server{Clock: testClock{time.Now()}}
		time.Sleep(123 * time.Millisecond)

		if got := srv.UntilNextRound(2 * time.Second); got != 2*time.Second {
			t.Errorf("a pause that is not aligned lasts %s", got)
		}

		srv.AlignPauses()

		origin := time.Now()
		for _, work := range []time.Duration{0, time.Millisecond, 1999 * time.Millisecond, 7 * time.Second} {
			time.Sleep(work)
			began := time.Now()
			srv.Pause(t.Context(), 2*time.Second)

			if took := time.Since(began); took <= 0 || took > 2*time.Second || time.Since(origin)%(2*time.Second) != 0 {
				t.Errorf("after %s of work the pause took %s, and ended %s after the start",
					work, took, time.Since(origin))
			}
		}
	})
}
