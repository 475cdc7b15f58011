package lease

import "time"

// WriteLease is SQL Server's own write lease as far as it can be known from outside.
type WriteLease struct {
	// Known is false until the first renewal or reading.
	Known bool
	// MayLastUntil is the latest moment at which it can still be valid.
	MayLastUntil time.Duration
}

// RecordWriteLeaseRenewalSent records that a renewal of the write lease is about to be sent. It assumes the latest
// possible end of that write lease, in which the statement takes its whole timeout.
func (s State) RecordWriteLeaseRenewalSent(now time.Duration) State {
	return s.extendWriteLease(now + s.Timing.StatementTimeout + s.Timing.WriteLease)
}

// RecordRemainingWriteLease records the remaining write lease that the server has just reported. That can be more than
// this run has renewed, because the controller's promotion renews the write lease too.
func (s State) RecordRemainingWriteLease(remaining, now time.Duration) State {
	return s.extendWriteLease(now + remaining)
}

// extendWriteLease records that the write lease may be valid until the given time. It never shortens the write lease.
func (s State) extendWriteLease(until time.Duration) State {
	if !s.WriteLease.Known || until > s.WriteLease.MayLastUntil {
		s.WriteLease = WriteLease{Known: true, MayLastUntil: until}
	}

	return s
}

// IsWriteLeaseExpired reports whether the write lease has certainly expired. It allows a margin for clocks that run at
// different speeds, and is false while nothing is known about the write lease.
func (s State) IsWriteLeaseExpired(now time.Duration) bool {
	return s.WriteLease.Known && now > s.WriteLease.MayLastUntil+s.Timing.ClockMargin
}
