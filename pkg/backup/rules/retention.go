package rules

import "time"

// leastPauseForSpace separates two runs of the retention for a full store, which can accept and refuse uploads in turn.
const leastPauseForSpace = time.Hour

// RetentionRuns remembers the earlier runs of the retention, to tell when one before the daily run can free space.
type RetentionRuns struct {
	// Days is the retention period of the last run.
	Days int32
	// ForSpaceAt is when the last run for a full store began.
	ForSpaceAt time.Time
}

// CanFreeMore reports whether the period was lowered or the store has become full since the last run. fullSince is zero
// unless the store is full.
func (r RetentionRuns) CanFreeMore(now time.Time, days int32, fullSince time.Time) bool {
	hasBecomeFull := fullSince.After(r.ForSpaceAt) && now.Sub(r.ForSpaceAt) >= leastPauseForSpace

	return days < r.Days || hasBecomeFull
}

// Record notes a run that begins now.
func (r *RetentionRuns) Record(now time.Time, days int32, fullSince time.Time) {
	r.Days = days
	if !fullSince.IsZero() {
		r.ForSpaceAt = now
	}
}
