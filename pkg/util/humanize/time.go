package humanize

import (
	"fmt"
	"time"
)

const day = 24 * time.Hour

// Seconds formats a number of seconds as a short duration, such as 5m10s.
func Seconds(seconds int64) string { return Age(time.Duration(seconds) * time.Second) }

// Age formats a duration: 8s, 5m10s, 3h12m, 1d12h, 41d.
func Age(d time.Duration) string {
	d = max(d, 0).Round(time.Second)
	switch {
	case d < time.Minute:
		return fmt.Sprintf("%ds", int(d/time.Second))
	case d < 10*time.Minute:
		return fmt.Sprintf("%dm%ds", int(d/time.Minute), int(d%time.Minute/time.Second))
	case d < time.Hour:
		return fmt.Sprintf("%dm", int(d/time.Minute))
	case d < day:
		if m := int(d % time.Hour / time.Minute); m > 0 {
			return fmt.Sprintf("%dh%dm", int(d/time.Hour), m)
		}

		return fmt.Sprintf("%dh", int(d/time.Hour))
	case d < 3*day && d%day >= time.Hour:
		return fmt.Sprintf("%dd%dh", int(d/day), int(d%day/time.Hour))
	}

	return fmt.Sprintf("%dd", int(d/day))
}

// AtMost is like [Age], but rounds up.
func AtMost(d time.Duration) string {
	unit := day

	switch {
	case d <= 10*time.Minute:
		unit = time.Second
	case d <= day:
		unit = time.Minute
	case d <= 3*day:
		unit = time.Hour
	}

	return Age((d + unit - 1).Truncate(unit))
}

// Duration formats a duration such as a timeout. Unlike [Age], it shows less than a second as 300ms and not as 0s.
func Duration(d time.Duration) string {
	if d > 0 && d < time.Second {
		return d.Round(time.Millisecond).String()
	}

	return Age(d)
}

// ExactIn formats a moment to the millisecond: "2026-12-17T15:02:31.25+01:00". Flags and manifests accept
// it as printed.
func ExactIn(t time.Time, zone *time.Location) string {
	return t.In(zone).Format("2006-01-02T15:04:05.999Z07:00")
}

// Exact formats a time in UTC, to the millisecond: "2026-12-17T14:02:31.25Z".
func Exact(t time.Time) string { return ExactIn(t, time.UTC) }

// Stamp formats a time in a zone, rounded down to the second: "2026-12-17T15:02:31+01:00".
func Stamp(t time.Time, zone *time.Location) string { return ExactIn(t.Truncate(time.Second), zone) }

// RFC3339 formats a time in UTC, rounded down to the second: "2026-12-17T14:02:31Z".
func RFC3339(t time.Time) string { return Stamp(t, time.UTC) }

// Zone names the zone of now, and its offset unless that is zero: "UTC", "CET (UTC+01:00)".
func Zone(now time.Time) string {
	if _, offset := now.Zone(); offset == 0 {
		return now.Format("MST")
	}

	return now.Format("MST (UTC-07:00)")
}

// Instant returns a time for JSON or YAML output: in UTC, or nil if it is zero, so that it is written as null.
func Instant(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}

	return new(t.UTC())
}
