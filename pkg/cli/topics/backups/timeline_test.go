package backups_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

var midnight = time.Date(2026, 12, 17, 0, 0, 0, 0, time.UTC)

func window(from, until time.Duration) backup.Window {
	return backup.Window{From: midnight.Add(from), Until: midnight.Add(until)}
}

func TestWindows_ShowHolesAndBranches_AndOnlyTimesThatCanBeRestored(t *testing.T) {
	t.Parallel()
	lost := window(5*time.Hour, 5*time.Hour+40*time.Second)
	lost.Abandoned = true
	windows := []backup.Window{
		window(2*time.Hour+100*time.Millisecond, 5*time.Hour),
		lost,
		window(5*time.Hour+time.Minute, 9*time.Hour+900*time.Millisecond),
	}

	now := midnight.Add(10 * time.Hour).In(time.FixedZone("CET", 3600))
	want := []string{
		"restorable  2026-12-17T03:00:01+01:00 to 2026-12-17T06:00:00+01:00",
		"abandoned   2026-12-17T06:00:00+01:00 to 2026-12-17T06:00:40+01:00 (may be lost in a forced failover)",
		"HOLE        2026-12-17T06:00:40+01:00 to 2026-12-17T06:01:00+01:00 (20s)",
		"restorable  2026-12-17T06:01:00+01:00 to 2026-12-17T10:00:00+01:00 (59m ago)",
	}
	if diff := cmp.Diff(want, backups.Texts(backups.WindowLines(windows, time.Time{}, now))); diff != "" {
		t.Error(diff)
	}

	if got := backups.Bar(
		windows, time.Time{}, midnight, midnight.Add(12*time.Hour-time.Second), 12,
	); got != "··███░████··" {
		t.Errorf("got %s", got)
	}

	if got := humanize.Zone(now); got != "CET (UTC+01:00)" {
		t.Errorf("got %s", got)
	}
}

func TestHoles_LeaveOutWhatAnAbandonedWindowCanRestore(t *testing.T) {
	t.Parallel()

	span := func(from, until int) backup.Window {
		return window(time.Duration(from)*time.Millisecond, time.Duration(until)*time.Millisecond)
	}

	for name, c := range map[string]struct {
		abandoned backup.Window
		want      []backup.Window
	}{
		"all of the gap":  {abandoned: span(20, 50)},
		"each moment":     {abandoned: span(21, 49)},
		"all but one":     {abandoned: span(22, 49), want: []backup.Window{span(20, 22)}},
		"more than it":    {abandoned: span(15, 55)},
		"its middle":      {abandoned: span(30, 40), want: []backup.Window{span(20, 30), span(40, 50)}},
		"an earlier time": {abandoned: span(12, 15), want: []backup.Window{span(20, 50)}},
	} {
		c.abandoned.Abandoned = true
		windows := []backup.Window{span(10, 20), c.abandoned, span(50, 60)}

		if diff := cmp.Diff(c.want, backups.Holes(windows, time.Time{})); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestWindows_OfSingleBackupsHaveNoHoles(t *testing.T) {
	t.Parallel()
	windows := []backup.Window{window(time.Hour, time.Hour), window(3*time.Hour, 3*time.Hour)}

	now := midnight.Add(4 * time.Hour)
	want := []string{"restorable  2026-12-17T01:00:00Z only", "restorable  2026-12-17T03:00:00Z only (1h ago)"}
	if diff := cmp.Diff(want, backups.Texts(backups.WindowLines(windows, time.Time{}, now))); diff != "" {
		t.Error(diff)
	}

	if got := backups.Bar(windows, time.Time{}, midnight, now, 4); got != "·|·|" {
		t.Errorf("got %s", got)
	}
}

func TestWindows_ABackupAfterTheNewestLogLeavesNoHole(t *testing.T) {
	t.Parallel()
	first := time.Hour + 300*time.Millisecond

	windows := []backup.Window{window(first, first), window(2*time.Hour, 3*time.Hour), window(4*time.Hour, 4*time.Hour)}
	want := []string{
		"restorable  2026-12-17T01:00:00.3Z only",
		"HOLE        2026-12-17T01:00:00.3Z to 2026-12-17T02:00:00Z (1h)",
		"restorable  2026-12-17T02:00:00Z to 2026-12-17T03:00:00Z",
		"restorable  2026-12-17T04:00:00Z only (1h ago)",
	}
	if diff := cmp.Diff(want,
		backups.Texts(backups.WindowLines(windows, midnight.Add(3*time.Hour), midnight.Add(5*time.Hour)))); diff != "" {
		t.Error(diff)
	}

	if holes := backups.Holes(windows, midnight.Add(210*time.Minute)); len(holes) != 2 {
		t.Errorf("with a later log that cannot be restored, the holes are %v", holes)
	}
}

func TestPrintable_QuotesOnlyWhatATerminalActsOn(t *testing.T) {
	t.Parallel()

	for name, want := range map[string]string{"a]'b/📦": "a]'b/📦", "a\x1b[2J\n": `"a\x1b[2J\n"`} {
		if got := backups.Printable(name); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestRestorable_BeginsWithAMomentThatAllDatabasesReach(t *testing.T) {
	t.Parallel()

	const ms = time.Millisecond
	for want, w := range map[string]backup.Window{
		"possible loss 1h · restorable from 2026-12-17T00:00:00.05Z (1h ago)": window(50*ms, 78*ms),
		"possible loss 1h · restorable from 2026-12-17T00:00:01Z (1h ago)":    window(900*ms, 1100*ms),
	} {
		state := status.Backups{Restorable: []backup.Restorable{{From: w.From, Until: w.Until, SavedUntil: w.Until}}}
		if got := backups.Restorable(state, w.Until.Add(time.Hour)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
