package main

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestLedger_KeepsRangesGapsAndUnknownRows(t *testing.T) {
	t.Parallel()
	at := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	l := &ledger{client: "a"}
	l.ack(1, at)
	l.ack(2, at.Add(100*time.Millisecond))
	l.fail(3, true, errors.New("broken"), at.Add(time.Second))
	l.fail(4, false, errors.New("refused"), at.Add(2*time.Second))
	l.ack(4, at.Add(5*time.Second))

	got := l.report(at.Add(6 * time.Second))
	want := Report{
		Client:       "a",
		Acknowledged: []Range{{First: 1, Last: 2}, {First: 4, Last: 4}},
		Count:        3,
		Unknown:      []int64{3},
		Gaps:         []Gap{{From: at.Add(100 * time.Millisecond), Seconds: 4.9, Failed: at.Add(time.Second)}},
		LongestGap:   4.9,
		Waited:       5.9,
		LastAck:      at.Add(5 * time.Second),
		LastError:    "refused",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}

	if got := l.report(at.Add(15 * time.Second)).LongestGap; got != 10 {
		t.Errorf("the running gap is %v, want 10", got)
	}

	l.reset(at.Add(20 * time.Second))

	if got := l.report(at.Add(21 * time.Second)); got.LongestGap != 1 || len(got.Gaps) != 0 {
		t.Errorf("after a reset: %+v", got)
	}
}

func TestLedger_AGapHasOnlyItsOwnConnections(t *testing.T) {
	t.Parallel()
	at := func(second int64) time.Time { return time.Unix(second, 0) }
	l := &ledger{}

	l.noteFailedConnection(at(0), errors.New("starting"), at(1))
	l.noteLogin(at(2))
	l.ack(1, at(3))
	l.noteFailedConnection(at(2), errors.New("broken"), at(4))
	l.noteFailedConnection(at(5), errors.New("refused"), at(7))
	l.noteLogin(at(8))
	l.ack(2, at(9))
	l.ack(3, at(11))

	want := []Gap{
		{
			From:    at(3),
			Seconds: 6,
			Attempts: []Attempt{
				{From: at(3), Seconds: 1, Error: "broken"},
				{From: at(5), Seconds: 2, Error: "refused"},
			},
			Connected: at(8),
		},
		{From: at(9), Seconds: 2},
	}
	if diff := cmp.Diff(want, l.report(at(11)).Gaps); diff != "" {
		t.Error(diff)
	}
}
