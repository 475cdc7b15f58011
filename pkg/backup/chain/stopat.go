package chain

import (
	"time"
	_ "time/tzdata" // A plan must not depend on the zone database of the machine.
)

// halfDay is how far to either side of a time findClockSetBack looks.
const halfDay = 12 * time.Hour

// loadZone returns the time zone with an IANA name, or nil if the name is unknown. "Local" counts as unknown, because a
// plan must not depend on the machine.
func (h *history) loadZone(name string) *time.Location {
	zone, cached := h.zones[name]
	if !cached && name != "Local" {
		zone, _ = time.LoadLocation(name)
		h.zones[name] = zone
	}

	return zone
}

// serverZoneOf returns the time zone of the server that wrote a set, or nil if it is unknown. If the recorded UTC
// offset contradicts the named zone, the offset counts.
func (h *history) serverZoneOf(set *Set) *time.Location {
	zone := h.loadZone(set.Zone)
	if set.UTCOffset == nil || (zone != nil && set.hasOffsetOfZone(zone)) {
		return zone
	}

	return time.FixedZone("", *set.UTCOffset*secondsPerMinute)
}

const secondsPerMinute = 60

// hasOffsetOfZone reports whether the UTC offset that the set recorded agrees with a time zone at the set's finish. A
// set without a recorded offset agrees with every zone.
func (s *Set) hasOffsetOfZone(zone *time.Location) bool {
	return s.UTCOffset == nil || *s.UTCOffset*secondsPerMinute == offsetAt(s.Finish, zone)
}

func offsetAt(t time.Time, zone *time.Location) (seconds int) {
	_, seconds = t.In(zone).Zone()
	return seconds
}

// needsStopAt reports whether a set is a log backup that can have commits after the goal's moment, and so must be
// restored with STOPAT.
func (g goal) needsStopAt(set *Set) bool {
	if set.Kind != Log || g.toEndOfLog {
		return false
	}

	if set.BulkLogged {
		// SQL Server refuses STOPAT for such a backup, so a restore to exactly its finish takes all of it.
		return set.Finish.After(g.at)
	}

	return !set.Finish.Before(g.at)
}

// whyCannotStop returns why STOPAT cannot end a restore at the target moment inside a log backup. It returns "" if it
// can, or if the backup needs no STOPAT. The log backup has the commits since the end of previousSet.
func (h *history) whyCannotStop(previousSet, log *Set, target goal) Reason {
	if !target.needsStopAt(log) {
		return ""
	}

	if log.BulkLogged {
		return BulkLogged
	}

	zone := h.serverZoneOf(log)
	if zone == nil {
		return UnknownZone
	}

	if !previousSet.hasOffsetOfZone(zone) { // It is unknown which commits of the log have which offset.
		return ClockChanged
	}

	// The log has local times only. If the clock went back within it, some local times occur twice, and STOPAT cannot
	// tell which is meant.
	if change, shift := findClockSetBack(zone, target.at); shift > 0 {
		logSpansChange := previousSet.End.Before(change) && !log.Finish.Before(change)
		localTimeOccursTwice := !target.at.Before(change.Add(-shift)) && target.at.Before(change.Add(shift))
		if logSpansChange && localTimeOccursTwice {
			return DoubledHour
		}
	}

	return ""
}

// findClockSetBack returns when and by how much the clock of a zone goes back within half a day of a time, as at the
// end of daylight saving time. The shift is zero if the clock does not go back.
func findClockSetBack(zone *time.Location, near time.Time) (change time.Time, shift time.Duration) {
	early := near.Add(-halfDay).In(zone)
	late := near.Add(halfDay).In(zone)

	_, offsetBefore := early.Zone()
	_, offsetAfter := late.Zone()
	if offsetAfter >= offsetBefore {
		return time.Time{}, 0
	}

	change, _ = late.ZoneBounds()

	return change.UTC(), time.Duration(offsetBefore-offsetAfter) * time.Second
}

// formatStopAt returns the value of STOPAT for a moment: a datetime in the local time of the server that wrote a log
// backup. The milliseconds of a datetime end in 0, 3 or 7, and SQL Server rounds others to the nearest of these, which
// can be later than the moment. So formatStopAt rounds down.
func (h *history) formatStopAt(log *Set, at time.Time) string {
	excessByLastDigit := [10]int{0, 1, 2, 0, 1, 2, 3, 0, 1, 2}
	lastDigit := at.Nanosecond() / int(resolution) % 10
	rounded := at.Add(-time.Duration(excessByLastDigit[lastDigit]) * time.Millisecond)

	return rounded.In(h.serverZoneOf(log)).Format("2006-01-02T15:04:05.000")
}
