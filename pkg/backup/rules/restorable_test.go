package rules

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

func TestRestorable_SpansNoHole(t *testing.T) {
	t.Parallel()

	healed := now.Add(-day)
	lastLog := now.Add(-time.Minute)

	dataBackupNow := func(d *Database, _ *Situation) {
		d.History.Differential = SetSummary{Start: now, End: now, Finish: now, Last: lsn(11), Epoch: 3}
		d.History.Until = now
	}
	spanEnds := func(until time.Time, last uint32) change {
		return func(d *Database, _ *Situation) { d.History.Span = Span{From: healed, Until: until, Last: lsn(last)} }
	}
	outdated := func(d *Database, _ *Situation) { d.History.Span.IsOutdated = true }

	for name, c := range map[string]struct {
		change
		from, until time.Time
		isLive      bool
	}{
		"an unbroken chain":           {change: all(), from: healed, until: lastLog, isLive: true},
		"a data backup after the log": {change: dataBackupNow, from: healed, until: lastLog, isLive: true},
		"a data backup after a hole": {
			change: all(dataBackupNow, spanEnds(healed.Add(time.Hour), 5)), from: now, until: now, isLive: true,
		},
		"a data backup after a log backup of other software": {
			change: all(dataBackupNow, func(d *Database, _ *Situation) { d.NextLogBackupLSN = lsn(10) }),
			from:   now, until: now, isLive: true,
		},
		"beyond its own backups": {change: spanEnds(now, 9), from: healed, until: now, isLive: true},
		"a log backup that is not listed yet": {
			change: all(spanEnds(now.Add(-time.Hour), 5), outdated), from: healed, until: now.Add(-time.Hour), isLive: true,
		},
		"not listed yet": {change: all(spanEnds(time.Time{}, 0), outdated), until: lastLog},
		"a hole": {
			change: all(hole(0), func(d *Database, _ *Situation) { d.History.Log.End = now }), from: healed, until: lastLog,
		},
		"a hole that backups under another name fill": {change: hole(0), from: healed, until: lastLog, isLive: true},
		"no log chain": {
			change: func(d *Database, _ *Situation) { d.NextLogBackupLSN = chain.LSN{} }, from: healed, until: lastLog,
		},
		"on a secondary": {change: func(_ *Database, s *Situation) { s.RunsRestores = false }, from: healed, until: lastLog},
	} {
		d, s := healthy(t)
		s.RunsRestores = true
		d.LastLog.UnbrokenFrom = lsn(1)
		d.History.Log.End = lastLog
		d.SeenAt = now.Add(time.Second)
		d.History.Full.Last, d.History.Differential.Last = lsn(2), lsn(3)
		all(spanEnds(lastLog, 9), c.change)(d, &s)

		if got := d.Restorable(s); !got.From.Equal(c.from) || !got.Until.Equal(c.until) || got.LiveLog != c.isLive {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestRestorable_DoesNotCountALogBackupThatARestorePassesOver(t *testing.T) {
	t.Parallel()

	d, s := healthy(t)
	unchanged(d, &s)

	began := now.Add(-time.Hour)
	d.LastLog.At = began.Add(500 * time.Millisecond)
	d.History.Differential = SetSummary{Start: began, End: began, Finish: began.Add(time.Second), Last: lsn(8)}
	d.History.Log = SetSummary{Start: d.LastLog.At, End: d.LastLog.At, Finish: began.Add(time.Second), Last: lsn(9)}
	s.Slots.IdleLog = began
	d.Observe(d.Facts, now)

	if _, isDue := d.NextLogBackup(s); !isDue || !d.Restorable(s).SavedUntil.Equal(began) {
		t.Errorf("another log backup is due: %t; %+v", isDue, d.Restorable(s))
	}
}
