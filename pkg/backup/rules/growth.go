package rules

import "time"

// Growth follows a transaction log over time.
type Growth struct {
	// Busy is true if the log has changed within the last hour.
	Busy bool
	// Moved is when the log was last backed up, as far as that is known, and otherwise when it was first seen.
	Moved     time.Time
	changedAt time.Time
	// The rate is measured from older, which is between half an hour and an hour old, to newest.
	older, newer, newest sample
	// rate is the bytes of log that are written in a second, averaged over rateSpan, which grows to an hour.
	rate     float64
	rateSpan time.Duration
}

type sample struct {
	at   time.Time
	used int64
}

// minRateSpan is the least time from which a rate is derived.
const minRateSpan = 5 * time.Minute

func (g *Growth) observeLog(before, f Facts, at time.Time) {
	switch {
	case g.Moved.IsZero() && !f.Log.BackedUp.IsZero():
		g.Moved = f.Log.BackedUp
	case g.Moved.IsZero(), f.NextLog != before.NextLog:
		g.Moved = at
	}

	if !before.Log.End.IsZero() && f.Log.End != before.Log.End {
		g.changedAt = at
	}

	g.Busy = at.Sub(g.changedAt) < quietInterval
	now := sample{at: at, used: f.Log.Used}
	switch {
	case g.newest.at.IsZero(), now.used < g.newest.used:
		g.older = now
		g.newer = now
	case at.Sub(g.newer.at) >= time.Hour/2:
		g.older = g.newer
		g.newer = now
	}

	g.newest = now
}

// observeRate skips a survey that cannot tell how much was written since the one before.
func (d *Database) observeRate(f Facts, at time.Time) {
	g := &d.Growth

	span := at.Sub(d.SeenAt)
	written := f.Log.Unsaved - d.Log.Unsaved
	switch {
	case d.Log.End.IsZero(), f.Log.End.IsZero(), span <= 0:
		return
	case d.NextLog.IsZero():
		written = f.Log.Used - d.Log.Used
	case f.NextLog == d.NextLog:
	case d.LastLog.At.Before(d.SeenAt):
		return
	default:
		written = f.Log.Unsaved
	}

	if written >= 0 {
		g.rateSpan = max(span, min(g.rateSpan+span, time.Hour))
		g.rate += (float64(written) - g.rate*span.Seconds()) / g.rateSpan.Seconds()
	}
}

// UntilFull is how long the log lasts at its recent rate. It returns false if the log does not grow.
func (d *Database) UntilFull(free int64) (time.Duration, bool) {
	g := d.Growth

	span := g.newest.at.Sub(g.older.at)
	grown := g.newest.used - g.older.used
	if span < minRateSpan || grown <= 0 {
		return 0, false
	}

	left := float64(max(0, d.Log.Capacity(free)-d.Log.Used))

	return time.Duration(min(left/float64(grown)*float64(span), float64(3650*day))), true
}

// isLogUnattended reports whether no software backs up a log that needs it.
func (d *Database) isLogUnattended(s Situation) bool {
	if !d.HasLogs() || d.State != "" || d.NextLog.IsZero() || s.Now.Sub(d.Growth.Moved) < day {
		return false
	}

	lasts, grows := d.UntilFull(s.Free)

	return d.Log.Unsaved >= 1<<30 || (grows && lasts < day)
}
