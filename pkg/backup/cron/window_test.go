package cron

import (
	"strings"
	"testing"
	"time"
)

func TestWindows_AreOpenFromTheirStartUntilTheirEnd(t *testing.T) {
	t.Parallel()

	w, err := ParseWindows("30 2 * * 0", "Europe/Berlin", time.Hour)
	if err != nil {
		t.Fatal(err)
	}

	for text, want := range map[string]struct {
		start string
		open  bool
	}{
		"2027-03-21T01:29:59Z": {start: "2027-03-21T01:30:00Z", open: false},
		"2027-03-21T01:30:00Z": {start: "2027-03-21T01:30:00Z", open: true},
		"2027-03-21T02:29:59Z": {start: "2027-03-21T01:30:00Z", open: true},
		"2027-03-21T02:30:00Z": {start: "2027-03-28T01:00:00Z", open: false}, // the clock skips 02:30
		"2027-10-31T01:45:00Z": {start: "2027-11-07T01:30:00Z", open: false}, // the second 02:45 of that night
	} {
		now, err := time.Parse(time.RFC3339, text)
		if err != nil {
			t.Fatal(err)
		}

		got := w.At(now)
		if start := got.Start.UTC().Format(time.RFC3339); start != want.start {
			t.Errorf("at %s: the window starts at %s, want %s", text, start, want.start)
		}

		if open := got.IsOpenAt(now); open != want.open {
			t.Errorf("at %s: open is %t, want %t", text, open, want.open)
		}

		if length := got.End.Sub(got.Start); length != time.Hour {
			t.Errorf("at %s: the window lasts %s, want an hour", text, length)
		}
	}
}

func TestWindows_ThatNeverOpenAreRefused(t *testing.T) {
	t.Parallel()

	for _, c := range [][3]string{
		{"Never", "", "five fields"},
		{"0 3 30 2 *", "", "never runs"},
		{"0 25 * * *", "", "the hour"},
		{"0 3 * * *", "Berlin", "spec.timezone"},
	} {
		_, err := ParseWindows(c[0], c[1], time.Hour)
		if err == nil || !strings.Contains(err.Error(), c[2]) || strings.Contains(err.Error(), " Never") {
			t.Errorf("%q: %v", c, err)
		}
	}
}
