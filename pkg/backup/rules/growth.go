package rules

import "time"

// Growth follows a transaction log over time.
type Growth struct {
	// Busy is true if the log has changed within the last hour.
	Busy bool
	// LastBackupAt is when the log was last backed up, as far as that is known, and otherwise when it was first seen.
	LastBackupAt time.Time
	changedAt    time.Time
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

// observeLog compares two readings of a database, and records when its log was last backed up and last changed. It also
// samples the used space, from which the time until the log is full is estimated.
func (g *Growth) observeLog(previous, current Facts, at time.Time) {
	switch {
	case g.LastBackupAt.IsZero() && !current.Log.BackedUp.IsZero():
		g.LastBackupAt = current.Log.BackedUp
	case g.LastBackupAt.IsZero(), current.NextLogBackupLSN != previous.NextLogBackupLSN:
		g.LastBackupAt = at
	}

	if !previous.Log.End.IsZero() && current.Log.End != previous.Log.End {
		g.changedAt = at
	}

	g.Busy = at.Sub(g.changedAt) < idleLogInterval

	currentSample := sample{at: at, used: current.Log.Used}

	switch {
	case g.newest.at.IsZero(), currentSample.used < g.newest.used: // The measurement starts again after a truncation.
		g.older = currentSample
		g.newer = currentSample
	// The samples move up, so that the oldest stays between half an hour and an hour old.
	case at.Sub(g.newer.at) >= time.Hour/2:
		g.older = g.newer
		g.newer = currentSample
	}

	g.newest = currentSample
}

// observeRate updates the average rate at which log is written, from the difference between the current facts and the
// previous ones. It does nothing if they cannot tell how much was written in between.
func (d *Database) observeRate(current Facts, at time.Time) {
	elapsed := at.Sub(d.SeenAt)
	if d.Log.End.IsZero() || current.Log.End.IsZero() || elapsed <= 0 {
		return
	}

	var written int64

	switch {
	case d.NextLogBackupLSN.IsZero(): // There is no log chain.
		written = current.Log.Used - d.Log.Used
	case current.NextLogBackupLSN == d.NextLogBackupLSN: // There was no log backup in between.
		written = current.Log.NotBackedUp - d.Log.NotBackedUp
	case d.LastLog.At.Before(d.SeenAt): // There was one at an unknown time.
		return
	default: // This instance manager took one right after the previous facts.
		written = current.Log.NotBackedUp
	}

	if written < 0 {
		return
	}

	// This is a moving average over the last hour, or over the time observed so far.
	growth := &d.Growth
	growth.rateSpan = max(elapsed, min(growth.rateSpan+elapsed, time.Hour))
	growth.rate += (float64(written) - growth.rate*elapsed.Seconds()) / growth.rateSpan.Seconds()
}

// TimeUntilLogFull returns how long it takes the log to fill at its recent rate, with freeBytes left on its volume. It
// returns false if the log does not grow, or was not observed for long enough.
func (d *Database) TimeUntilLogFull(freeBytes int64) (time.Duration, bool) {
	const maxResult = 3650 * day // A slow rate must not overflow the duration.

	elapsed := d.Growth.newest.at.Sub(d.Growth.older.at)
	grownBytes := d.Growth.newest.used - d.Growth.older.used
	if elapsed < minRateSpan || grownBytes <= 0 {
		return 0, false
	}

	bytesLeft := float64(max(0, d.Log.Capacity(freeBytes)-d.Log.Used))
	timeLeft := bytesLeft / float64(grownBytes) * float64(elapsed)

	return time.Duration(min(timeLeft, float64(maxResult))), true
}

// isLogUnattended reports whether no software has backed up the log for a day, although 1 GiB waits for a backup or the
// log will be full within a day.
func (d *Database) isLogUnattended(situation Situation) bool {
	canBackUpLog := d.HasLogs() && d.State == "" && !d.NextLogBackupLSN.IsZero()
	if !canBackUpLog || situation.Now.Sub(d.Growth.LastBackupAt) < day {
		return false
	}

	untilFull, grows := d.TimeUntilLogFull(situation.LogVolumeFree)

	return d.Log.NotBackedUp >= 1<<30 || (grows && untilFull < day)
}
