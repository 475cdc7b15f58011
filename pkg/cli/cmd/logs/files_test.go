package logs

import (
	"testing"
	"time"
)

func TestMomentOf_FollowsTheChangesOfTheClocks(t *testing.T) {
	t.Parallel()

	zone := serverZone("Europe/Berlin", time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC), 59*time.Minute)

	var previous time.Time
	for _, c := range []struct{ local, utc string }{
		{local: "2026-03-29 01:59:00", utc: "2026-03-29 00:59:00"},
		{local: "2026-03-29 03:00:00", utc: "2026-03-29 01:00:00"},
		{local: "2026-10-25 02:50:00", utc: "2026-10-25 00:50:00"},
		{local: "2026-10-25 02:10:00", utc: "2026-10-25 01:10:00"},
		{local: "2026-10-25 02:55:00", utc: "2026-10-25 01:55:00"},
		{local: "2026-10-25 03:00:00", utc: "2026-10-25 02:00:00"},
	} {
		local, _ := time.Parse(time.DateTime, c.local)

		previous = momentOf(local, previous, zone)
		if got := previous.Format(time.DateTime); got != c.utc {
			t.Errorf("%s is %s in UTC, want %s", c.local, got, c.utc)
		}
	}
}

func TestServerZone_BelievesTheServerOverTheSpec(t *testing.T) {
	t.Parallel()

	now := time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)
	if _, offset := now.In(serverZone("Europe/Berlin", now, 0)).Zone(); offset != 0 {
		t.Errorf("the offset is %d s", offset)
	}
}
