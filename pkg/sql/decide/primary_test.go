package decide

import (
	"testing"
	"time"
)

func TestTheWaitBetweenFailoversEndsWhenThePrimaryCannotWrite(t *testing.T) {
	t.Parallel()

	const writeTimeLeft = 3 * time.Second

	in := settledInput(t)
	in.Policy.MinTimeBetweenFailovers = time.Minute
	in.Memory.LastRoleChangeAt = in.Now

	v := newView(in)
	v.watchSoFar.RenewalSeenAt = in.Clock.Began - v.maxWriteTimeAfterRenewal() + writeTimeLeft
	d := newDraft(v)

	if !v.awaitMinTimeBetweenFailovers(d) {
		t.Fatal("the failover does not wait")
	}

	if got := d.result.Wait.Until.Sub(in.Now); got != writeTimeLeft {
		t.Errorf("the announced wait is %s, want %s", got, writeTimeLeft)
	}
}
