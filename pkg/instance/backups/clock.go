//go:build linux

package backups

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/cron"
)

// SQL Server maps the name of its time zone to rules of its own, so only its clock tells its local time.

const (
	// The offset of each time zone is a multiple of offsetStep, up to largestOffset.
	offsetStep    = 15 * time.Minute
	largestOffset = 14 * time.Hour
	reasonClock   = "ClockDiffers"
)

// serverClock returns the time zone of a server whose clock was about so far ahead of UTC at a moment. If the named
// zone had that offset then, it returns that zone and true. Otherwise it returns a zone with the fixed offset.
func serverClock(zoneName string, at time.Time, ahead time.Duration) (clock *time.Location, agrees bool) {
	seconds := int(ahead.Round(offsetStep).Seconds())
	if zone, err := cron.Zone(zoneName); err == nil {
		if _, offset := at.In(zone).Zone(); offset == seconds {
			return zone, true
		}
	}

	return time.FixedZone("", seconds), false
}

// noteClock records a problem if the clock of SQL Server disagrees with the time zone of the schedules.
func (a *archiver) noteClock(found surveyResult) {
	var differs error
	if clock, agrees := serverClock(a.policy.Zone, found.at, found.utcOffset); !agrees && a.isManaged() {
		differs = fmt.Errorf("it shows UTC%s; restores allow for that, and schedules follow the zone",
			found.at.In(clock).Format("-07:00"))
	}

	a.recordProblem(reasonClock, backup.SeverityNote,
		"the clock of SQL Server disagrees with the time zone "+cmp.Or(a.policy.Zone, "UTC"),
		"set spec.timezone to a zone with the offset that you want, or update the image", differs)
}

// notBefore converts a local time to UTC. shown holds the digits that a clock in the zone showed, which are ambiguous
// when daylight saving time ends. It returns the first matching moment that is not before from, or from
// if there is none.
func notBefore(from, shown time.Time, zone *time.Location) time.Time {
	var earliest time.Time

	// The offsets of the day before and the day after cover both sides of a change of the clocks.
	for _, near := range []time.Time{shown.Add(-24 * time.Hour), shown.Add(24 * time.Hour)} {
		_, offset := near.In(zone).Zone()
		candidate := shown.Add(-time.Duration(offset) * time.Second).UTC().Truncate(time.Millisecond)

		_, offsetAtCandidate := candidate.In(zone).Zone()
		if offsetAtCandidate != offset || candidate.Before(from) {
			continue
		}

		if earliest.IsZero() || candidate.Before(earliest) {
			earliest = candidate
		}
	}

	return cmp.Or(earliest, from)
}
