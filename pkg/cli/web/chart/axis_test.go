package chart

import (
	"strings"
	"testing"
	"time"
	_ "time/tzdata"
)

func TestTicks_AreRoundInTheZone(t *testing.T) {
	t.Parallel()

	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}

	until := time.Date(2026, 10, 26, 14, 7, 9, 0, berlin) // the clocks were put back on the day before
	for length, want := range map[time.Duration]string{
		2 * time.Minute: "14:05:30 14:06:00 14:06:30",
		time.Hour:       "13:15 13:30 13:45 14:00",
		48 * time.Hour:  "25 Oct 12:00 26 Oct",
		400 * day:       "31 Dec 11 Apr 21 Jul",
		0:               "",
	} {
		var got []string
		for _, tick := range (Axis{From: until.Add(-length).UTC(), Until: until}).Ticks(4) {
			got = append(got, tick.Label)
		}

		if strings.Join(got, " ") != want {
			t.Errorf("%s: %q, want %q", length, got, want)
		}
	}
}
