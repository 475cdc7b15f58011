package cron

import (
	"fmt"
	"time"
)

// Windows are periods of one length that begin at the slots of a schedule.
type Windows struct {
	schedule Schedule
	zone     *time.Location
	length   time.Duration
}

// Window is one period. It includes Start, but not End.
type Window struct{ Start, End time.Time }

// ParseWindows reads five cron fields and the name of a zone. It refuses a schedule without slots.
func ParseWindows(schedule, zone string, length time.Duration) (w Windows, err error) {
	if w.schedule, err = parseFields(schedule, fiveFields, ""); err != nil {
		return w, err
	}

	if w.zone, err = Zone(zone); err != nil {
		return w, fmt.Errorf("spec.timezone: %w", err)
	}

	w.length = length

	return w, nil
}

// At returns the window that is open now, or else the next one to open.
func (w Windows) At(now time.Time) Window {
	// A window that is still open began less than its length ago, so the search starts that far back.
	start := Next(w.schedule, w.zone, now.Add(-w.length))
	return Window{Start: start, End: start.Add(w.length)}
}

// IsOpenAt reports whether a time lies in the window.
func (w Window) IsOpenAt(now time.Time) bool { return !now.Before(w.Start) && now.Before(w.End) }
