package chain

import (
	"time"
	_ "time/tzdata" // A plan must not depend on the zone database of the machine.
)

// loadZone returns nil for a name that is unknown.
func (h *history) loadZone(name string) *time.Location {
	zone, known := h.zones[name]
	if !known && name != "Local" {
		zone, _ = time.LoadLocation(name)
		h.zones[name] = zone
	}

	return zone
}

// serverZoneOf returns the local time of the server that wrote a set, or nil if it is unknown.
func (h *history) serverZoneOf(s *Set) *time.Location {
	if zone := h.loadZone(s.Zone); s.UTCOffset == nil || (zone != nil && s.fitsZone(zone)) {
		return zone
	}

	return time.FixedZone("", *s.UTCOffset*60)
}

// fitsZone reports whether the server's clock can have followed a zone when the set was finished.
func (s *Set) fitsZone(zone *time.Location) bool {
	return s.UTCOffset == nil || *s.UTCOffset*60 == offsetAt(s.Finish, zone)
}

func offsetAt(t time.Time, zone *time.Location) (seconds int) {
	_, seconds = t.In(zone).Zone()
	return seconds
}

// needsStopAt reports whether a log needs STOPAT.
func (g goal) needsStopAt(s *Set) bool {
	return s.Kind == Log && !g.toEndOfLog && !s.Finish.Before(g.at) && (!s.BulkLogged || s.Finish.After(g.at))
}

// whyCannotStop says why a log that follows another set cannot stop at the goal, if it must.
func (h *history) whyCannotStop(previous, s *Set, g goal) Reason {
	if !g.needsStopAt(s) {
		return ""
	}

	if s.BulkLogged {
		return BulkLogged
	}

	zone := h.serverZoneOf(s)
	if zone == nil {
		return UnknownZone
	}

	if !previous.fitsZone(zone) { // It is unknown which commits of the log have which offset.
		return ClockChanged
	}

	// The log has local times only. If the clock went back within it, STOPAT cannot tell the two passes apart.
	if change, shift := findClockSetBack(zone, g.at); shift > 0 && previous.End.Before(change) && !s.Finish.Before(change) &&
		!g.at.Before(change.Add(-shift)) && g.at.Before(change.Add(shift)) {
		return DoubledHour
	}

	return ""
}

// findClockSetBack returns when and by how much the clock goes back within half a day of a time. The shift is zero
// if it does not.
func findClockSetBack(zone *time.Location, near time.Time) (change time.Time, shift time.Duration) {
	early := near.Add(-12 * time.Hour).In(zone)
	late := near.Add(12 * time.Hour).In(zone)

	_, before := early.Zone()
	_, after := late.Zone()
	if after >= before {
		return time.Time{}, 0
	}

	change, _ = late.ZoneBounds()

	return change.UTC(), time.Duration(before-after) * time.Second
}

// formatStopAt writes a moment as a datetime of the server that wrote a log. That type has only the milliseconds 0, 3 and 7,
// and SQL Server rounds others to the nearest, which can be a later one.
func (h *history) formatStopAt(s *Set, at time.Time) string {
	excess := [10]int{0, 1, 2, 0, 1, 2, 3, 0, 1, 2}[at.Nanosecond()/int(resolution)%10]
	return at.Add(-time.Duration(excess) * time.Millisecond).In(h.serverZoneOf(s)).Format("2006-01-02T15:04:05.000")
}
