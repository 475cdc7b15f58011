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

// serverClock returns the local time of a server whose clock was about so far ahead of UTC at a moment:
// the named zone if that agrees.
func serverClock(zoneName string, at time.Time, ahead time.Duration) (clock *time.Location, agrees bool) {
	seconds := int(ahead.Round(offsetStep).Seconds())
	if zone, err := cron.Zone(zoneName); err == nil {
		if _, offset := at.In(zone).Zone(); offset == seconds {
			return zone, true
		}
	}

	return time.FixedZone("", seconds), false
}

// noteClock reports a clock that disagrees with the zone of the schedules.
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

// notBefore returns the first moment from a time on at which the clocks of a zone show the digits of shown. If they do
// not show them any more, it returns that time.
func notBefore(from, shown time.Time, zone *time.Location) time.Time {
	best := time.Time{}
	for _, near := range []time.Time{shown.Add(-24 * time.Hour), shown.Add(24 * time.Hour)} {
		_, offset := near.In(zone).Zone()
		at := shown.Add(-time.Duration(offset) * time.Second).UTC().Truncate(time.Millisecond)
		if _, then := at.In(zone).Zone(); then == offset && !at.Before(from) && (best.IsZero() || at.Before(best)) {
			best = at
		}
	}

	return cmp.Or(best, from)
}
